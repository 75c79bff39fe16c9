package io.raftkv.server.keyspace;

import io.raftkv.raft.core.PeerProgress;
import io.raftkv.raft.core.RoleName;
import io.raftkv.raft.node.Environment;
import io.raftkv.raft.node.Loop;
import io.raftkv.raft.node.LoopBody;
import io.raftkv.raft.node.RaftStatus;
import io.raftkv.server.catalog.Catalog;
import io.raftkv.server.catalog.Changes;
import io.raftkv.server.catalog.Keyspace;
import io.raftkv.server.catalog.Machine.Health;
import io.raftkv.server.proto.CatalogChange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * On the leader of the first keyspace, records which machines answer, and then what the {@link Planner} decides. It
 * only edits the catalog, which checks each change, so a former leader that is still at work does no harm.
 */
final class Controller implements LoopBody {

    private static final Logger LOG = LoggerFactory.getLogger(Controller.class);

    private static final long LOOK_NANOS = Duration.ofSeconds(1).toNanos();
    private static final long SILENT_NANOS = Duration.ofSeconds(5).toNanos();

    /** How often the other machines check whether they lead: in time to notice a machine that is silent since then. */
    private static final long STANDBY_NANOS = SILENT_NANOS - LOOK_NANOS;

    /** How long the first keyspace that is added waits for all machines to report. */
    private static final long REPORTS_NANOS = Duration.ofMillis(500).toNanos();

    /** Everything that a plan depends on. */
    private record Basis(Catalog catalog, Set<Long> members, Set<Long> unsettled) {}

    private final FirstKeyspace first;
    private final ControlSettings settings;
    private final Loop loop;
    private final Attempts attempts;

    /** By machine. One with lost entries counts as down in the first keyspace, but its other replicas may serve. */
    private final Map<Long, Long> heardWithLostEntries = new HashMap<>();

    /** When each group becomes calm, in nanoseconds; only for those that are not. */
    private final Map<Long, Long> calmAt = new HashMap<>();

    /** The catalog at the last look; empty if this machine did not lead then. */
    private Catalog seen = Catalog.EMPTY;

    /** The last basis on which there was nothing to do. */
    private @Nullable Basis finished;

    private Set<PlacementPlan.Note> logged = Set.of();
    private long lastLook;

    /** Since when this machine has been leading and looking without a pause. */
    private long watchingSince;

    Controller(Environment environment, FirstKeyspace first, ControlSettings settings) {
        this.first = first;
        this.settings = settings;
        this.loop = environment.newLoop("keyspace-controller", this);
        this.attempts = new Attempts(loop::wake);
    }

    Loop loop() {
        return loop;
    }

    @Override
    public long run(long now) {
        Catalog catalog = first.store().catalog();
        RaftStatus status = first.node().status();
        if (catalog.keyspaces().isEmpty() || status.role() != RoleName.LEADER) {
            seen = Catalog.EMPTY;
            return catalog.keyspaces().isEmpty()
                    ? WHEN_WOKEN
                    : now + (status.leader() == 0 ? LOOK_NANOS : STANDBY_NANOS);
        }
        observe(catalog, now);
        try {
            if (attempts.mayBegin(now) && hearsMajority(status, now)) {
                return act(status, now);
            }
        } catch (RuntimeException e) {
            LOG.error("could not plan where keyspaces belong, will try again cause={}", e.toString(), e);
        }
        return Math.min(now + LOOK_NANOS, attempts.deadline(now));
    }

    private void observe(Catalog catalog, long now) {
        if (!seen.isUsed() || now - lastLook > SILENT_NANOS) {
            watchingSince = now;
        }
        lastLook = now;
        calmAt.values().removeIf(time -> time <= now);
        if (!catalog.equals(seen)) {
            boolean healthHasChanged = catalog.machines().stream()
                    .anyMatch(machine ->
                            machine.health() != seen.machine(machine.id()).health());
            for (Keyspace keyspace : catalog.keyspaces()) {
                if (healthHasChanged || !keyspace.equals(seen.keyspace(keyspace.group()))) {
                    calmAt.put(keyspace.group(), now + settings.calm().toNanos());
                }
            }
            seen = catalog;
        }
    }

    /** A leader that was paused or cut off would take all others for silent. */
    private static boolean hearsMajority(RaftStatus status, long now) {
        return status.configuration()
                .isMajority(member -> status.progress().stream()
                        .noneMatch(peer -> peer.server() == member && now - peer.lastContactNanos() >= SILENT_NANOS));
    }

    private long act(RaftStatus status, long now) {
        var changes = judgements(status, now);
        var members = status.configuration().members();
        if (changes.isEmpty() && status.configurationIsCommitted()) {
            boolean awaitsReports =
                    members.stream().map(seen::machine).anyMatch(machine -> machine.isUp() && !machine.hasReported());
            if (awaitsReports && now < watchingSince + REPORTS_NANOS) {
                return watchingSince + REPORTS_NANOS;
            }
            changes = plan(new Basis(seen, members, new HashSet<>(calmAt.keySet())));
        }
        if (!changes.isEmpty()) {
            attempts.begin(
                    CompletableFuture.allOf(changes.stream().map(first::record).toArray(CompletableFuture<?>[]::new)),
                    now);
        }
        return now + LOOK_NANOS;
    }

    private List<CatalogChange> judgements(RaftStatus status, long now) {
        var changes = new ArrayList<CatalogChange>();
        judge(status.self(), Health.UP, changes);
        for (PeerProgress peer : status.progress()) {
            if (status.configuration().contains(peer.server())) {
                judge(peer.server(), healthOf(peer, now), changes);
            }
        }
        return changes;
    }

    private Health healthOf(PeerProgress peer, long now) {
        Health known = seen.machine(peer.server()).health();
        long replaceAfter = settings.replaceAfter().toNanos();
        if (first.node().peersWithLostEntries().contains(peer.server())) {
            heardWithLostEntries.put(peer.server(), now);
        }
        long heard =
                Math.max(peer.lastContactNanos(), heardWithLostEntries.getOrDefault(peer.server(), Long.MIN_VALUE));
        if (now - heard < Math.min(SILENT_NANOS, replaceAfter)) {
            return peer.matchIndex() > 0 ? Health.UP : known; // a new leader has not heard from it yet
        }
        boolean isGone = known == Health.GONE || now - Math.max(heard, watchingSince) >= replaceAfter;
        return isGone ? Health.GONE : Health.SILENT;
    }

    private void judge(long machine, Health health, List<CatalogChange> changes) {
        if (seen.machine(machine).health() != health) {
            LOG.info("health of a machine has changed machine={} health={}", Long.toHexString(machine), health);
            changes.add(Changes.judge(machine, health));
        }
    }

    private List<CatalogChange> plan(Basis basis) {
        if (basis.equals(finished)) {
            return List.of();
        }
        PlacementPlan plan = Planner.plan(
                new Layout(seen, first.machineNames()), group -> !calmAt.containsKey(group), Planner.COPIES_AT_ONCE);
        for (PlacementPlan.Note note : plan.notes()) {
            if (!logged.contains(note)) {
                LOG.info("placement of a keyspace: {} keyspace={}", note.text(), note.keyspace());
            }
        }
        logged = new HashSet<>(plan.notes());
        finished = plan.steps().isEmpty() ? basis : null;
        return plan.steps();
    }
}
