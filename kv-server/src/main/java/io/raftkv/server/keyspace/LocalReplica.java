package io.raftkv.server.keyspace;

import io.raftkv.raft.core.RoleName;
import io.raftkv.raft.node.LoopBody;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.raft.node.RaftStatus;
import io.raftkv.raft.storage.Replica;
import io.raftkv.server.catalog.Assignment;
import io.raftkv.server.catalog.Assignment.Stage;
import io.raftkv.server.catalog.Catalog;
import io.raftkv.server.catalog.Changes;
import io.raftkv.server.catalog.Keyspace;
import io.raftkv.server.catalog.Machine;
import io.raftkv.server.catalog.Trouble;
import io.raftkv.server.proto.CatalogChange;
import io.raftkv.server.proto.CatalogChange.Report.Event;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The life of one replica on this machine. Used only by the loop of the {@link CatalogFollower}. */
final class LocalReplica {

    private static final Logger LOG = LoggerFactory.getLogger(LocalReplica.class);

    /** The pause after the disk has refused something, or a node has failed. */
    static final long RETRY_NANOS = Duration.ofSeconds(10).toNanos();

    /** How long the first leader waits for the other initial members. */
    private static final long INITIAL_MEMBERS_NANOS = Duration.ofSeconds(1).toNanos();

    private final Replica replica;
    private final FirstKeyspace first;
    private final LocalReplicas site;
    private final Runnable wake;
    private final Attempts attempts;
    private final long knownSince;

    private @Nullable RaftNode<?> node;
    private volatile @Nullable Throwable failure;
    private boolean isCreated;
    private String trouble = "";
    private long retryAt;

    /** Does nothing on disk before {@code notBefore}. */
    LocalReplica(Replica replica, FirstKeyspace first, LocalReplicas site, Runnable wake, long notBefore) {
        this.replica = replica;
        this.first = first;
        this.site = site;
        this.wake = wake;
        this.attempts = new Attempts(wake);
        this.knownSince = notBefore;
        this.retryAt = notBefore;
    }

    Replica replica() {
        return replica;
    }

    boolean isRunning() {
        return node != null;
    }

    boolean knowsLeader() {
        return node != null && node.status().leader() != 0;
    }

    /** Whether its successor on this machine would probably fail in the same way. */
    boolean hasFailed() {
        return Trouble.of(trouble) == Trouble.OTHER;
    }

    /**
     * Creates or starts the replica if that is due. An empty directory is created only for a replica that has never
     * run, because one that has would have forgotten its votes and entries (known bug wiped-voter). An old catalog may
     * call a replica planned that has run since, so that takes a current one. Starting with existing data is always
     * safe.
     *
     * @param isCurrent whether the catalog has everything that was committed before this process began
     */
    void provide(Keyspace keyspace, Assignment assignment, boolean isCurrent, long now) {
        if (Trouble.of(assignment.trouble()) == Trouble.LOST_ENTRIES) {
            // It could vote for a leader that lacks these entries. A machine whose catalog is stuck, too, never
            // gets here, but the group removes its replica all the same.
            stop();
            suffer(keyspace, Trouble.LOST_ENTRIES.stored(), now);
            return;
        }
        Throwable ofNode = failure;
        if (ofNode != null) {
            stop();
            suffer(keyspace, "it has failed: " + reasonOf(ofNode), now);
        }
        if (node != null || now < retryAt || Trouble.of(trouble) == Trouble.NEVER_USED) {
            return;
        }
        try {
            if (assignment.stage() == Stage.PLANNED) {
                if (isCurrent && !isCreated) {
                    site.delete(replica); // an earlier creation may have been interrupted
                    site.create(replica);
                    isCreated = true;
                    trouble = "";
                }
            } else if (site.has(replica) || isAdopted(keyspace)) {
                start(new Launch(keyspace, replica), now);
            } else if (isCurrent) { // otherwise it may just have been removed
                suffer(keyspace, whyItIsAbsent().stored(), now);
            }
        } catch (RuntimeException e) {
            suffer(keyspace, "it cannot start: " + reasonOf(e), now);
        }
    }

    private Trouble whyItIsAbsent() {
        if (site.list().contains(replica)) {
            return Trouble.DAMAGED;
        }
        return site.hasFormerStorage() ? Trouble.MOVED_ASIDE : Trouble.MISSING;
    }

    private boolean isAdopted(Keyspace keyspace) {
        return keyspace.origin() != 0
                && keyspace.initialMembers().containsKey(replica.server())
                && site.adopt(new Launch(keyspace, replica));
    }

    /**
     * Lets a keyspace begin again if too many initial members were lost before its first election. An empty log proves that this
     * initial member has not helped to commit anything, and its deletion that it never will.
     */
    void giveUpIfNeverUsed(Catalog catalog, Keyspace keyspace, long now) {
        RaftNode<?> running = node;
        if (running == null
                || keyspace.term() > 0
                || running.status().lastLogIndex() > 0
                || !keyspace.initialMembers().containsKey(replica.server())) {
            return;
        }
        boolean mayElect = keyspace.isMajority(initialMember -> !initialMember.isLost()
                && catalog.machine(initialMember.machine()).health() != Machine.Health.GONE);
        if (mayElect || !attempts.mayBegin(now) || !wouldBeginAgainWithoutThis(catalog)) {
            return;
        }
        stop();
        try {
            if (running.raft().log().lastIndex() == 0) { // an entry may have arrived since the status
                site.delete(replica);
                suffer(keyspace, Trouble.NEVER_USED.stored(), now);
            }
        } catch (RuntimeException e) {
            suffer(keyspace, "it cannot be deleted: " + reasonOf(e), now);
        }
    }

    private boolean wouldBeginAgainWithoutThis(Catalog catalog) {
        Catalog after = catalog.after(Changes.lost(replica.group(), replica.server(), Trouble.NEVER_USED.stored()));
        return after.needsInitialMembers(Objects.requireNonNull(after.keyspace(replica.group())));
    }

    /** The first leader asks for votes as soon as it starts, so it waits until enough initial members can answer. */
    private void start(Launch launch, long now) {
        Keyspace keyspace = launch.keyspace();
        long listening = keyspace.replicas().stream()
                .filter(other -> other.server() != replica.server() && other.stage() == Stage.VOTER)
                .count();
        if (launch.leadsFirst()
                && listening < keyspace.initialMembers().size() / 2
                && now < knownSince + INITIAL_MEMBERS_NANOS) {
            return;
        }

        LOG.info(
                "starting a replica keyspace={} server={} replica={}",
                keyspace.name(),
                Long.toHexString(replica.server()),
                replica);
        RaftNode<?> started = site.start(launch);
        node = started;
        trouble = "";
        var _ = started.failure().whenComplete((never, cause) -> {
            failure = RaftNode.causeOf(cause);
            wake.run();
        });
    }

    private void suffer(Keyspace keyspace, String newTrouble, long now) {
        if (!newTrouble.equals(trouble)) {
            LOG.warn(
                    "a replica cannot run, and is replaced if its keyspace has a majority: {} keyspace={} replica={}",
                    newTrouble,
                    keyspace.name(),
                    replica);
        }
        trouble = newTrouble;
        retryAt = now + RETRY_NANOS;
    }

    /**
     * Tells the catalog what has happened here, or takes the next step as the leader.
     *
     * @return when to come back even if nothing wakes the loop
     */
    long act(Catalog catalog, Keyspace keyspace, Assignment assignment, long now) {
        if (!attempts.mayBegin(now)) {
            return attempts.deadline(now);
        }
        RaftNode<?> running = node;
        CatalogChange news = running == null ? newsWhileDown(assignment) : news(keyspace, assignment, running.status());
        if (news != null) {
            attempts.begin(first.record(news), now);
        } else if (running != null
                && GroupStep.next(catalog, replica.group(), running.status(), running.peersWithLostEntries())
                        .isPresent()) {
            attempts.begin(lead(running), now);
        }
        return LoopBody.WHEN_WOKEN;
    }

    private @Nullable CatalogChange newsWhileDown(Assignment assignment) {
        if (!trouble.isEmpty()) {
            return assignment.isLost() ? null : Changes.lost(replica.group(), replica.server(), trouble);
        }
        return isCreated && assignment.stage() == Stage.PLANNED ? report(Event.CREATED) : null;
    }

    private @Nullable CatalogChange news(Keyspace keyspace, Assignment assignment, RaftStatus status) {
        if (assignment.isLost()) {
            return report(Event.RECOVERED);
        }
        if (status.role() == RoleName.LEADER && status.term() > keyspace.term()) {
            return Changes.leads(replica.group(), replica.server(), status.term());
        }
        return assignment.stage() == Stage.CREATED && keyspace.votes(assignment) ? report(Event.VOTES) : null;
    }

    private CatalogChange report(Event event) {
        return Changes.report(replica.group(), replica.server(), event);
    }

    /**
     * Decides again, after a linearizable read of both groups. A deposed leader might otherwise report that a replica
     * has left when it just has not heard of it joining, and that replica would be deleted.
     */
    private CompletableFuture<?> lead(RaftNode<?> running) {
        return first.latestCatalog()
                .thenCompose(catalog -> running.read().thenApply(index -> {
                    RaftStatus status = running.status();
                    return status.commitIndex() < index
                            ? null
                            : GroupStep.next(catalog, replica.group(), status, running.peersWithLostEntries())
                                    .orElse(null);
                }))
                .thenCompose(step -> switch (step) {
                    case null -> CompletableFuture.<Void>completedFuture(null);
                    case GroupStep.Report(var change) -> first.record(change);
                    case GroupStep.Change(var change) -> CompletableFuture.allOf(running.changeMembers(change));
                    case GroupStep.HandOver(long server) -> CompletableFuture.allOf(running.transferLeadership(server));
                });
    }

    void stop() {
        if (node == null) {
            return;
        }
        node = null;
        try {
            site.stop(replica);
        } catch (RuntimeException e) {
            LOG.warn("a replica did not stop cleanly replica={} cause={}", replica, reasonOf(e));
        }
        failure = null;
    }

    /** Leaves out the library's advice to rebuild the member, which is wrong for one replica. */
    static String reasonOf(Throwable cause) {
        return Objects.requireNonNullElse(cause.getMessage(), cause.toString())
                .replaceFirst("\\. Rebuild this member .*", "");
    }
}
