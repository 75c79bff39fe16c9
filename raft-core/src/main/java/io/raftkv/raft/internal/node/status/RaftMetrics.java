package io.raftkv.raft.internal.node.status;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.PeerProgress;
import io.raftkv.raft.core.RoleName;
import io.raftkv.raft.internal.storage.FreeSpace;
import io.raftkv.raft.node.RaftStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The meters of one node. Prometheus exports them as {@code raft_term}, {@code raft_force_seconds} and so on. */
public final class RaftMetrics {

    /** From 1 ms, doubling, to 8 s. */
    private static final Duration[] APPLY_BUCKETS = IntStream.range(0, 14)
            .mapToObj(doublings -> Duration.ofMillis(1L << doublings))
            .toArray(Duration[]::new);

    private final MeterRegistry registry;
    private final Counter leaderChanges;
    private final Counter leadersSeen;
    private final Counter elections;
    private final Counter failedProposals;
    private final Timer applies;
    private final Timer fsyncs;
    private final DistributionSummary writesPerFsync;
    private final DistributionSummary entriesPerApply;
    private final Counter snapshotsSent;
    private final Counter snapshotsGivenUp;
    private final Counter snapshotBytesSent;
    private final Counter snapshotsInstalled;
    private final Counter lossesReported;

    /** False if another running node has registered the gauges, because a registry keeps the first gauge of each name. */
    private final boolean ownsGauges;

    /** The number of acknowledged entries that each peer has lost; see {@code LostEntries}. */
    private final Map<Long, Long> lostEntries = new ConcurrentHashMap<>();

    private final List<Meter> gauges = new ArrayList<>();
    private final List<Meter> peerGauges = new ArrayList<>();

    public RaftMetrics(MeterRegistry registry) {
        this.registry = registry;
        this.ownsGauges = registry.find("raft.term").gauge() == null;
        this.leaderChanges = counter(
                "raft.leader.changes", "How often this server saw a leader appear or disappear, or a new term begin");
        this.leadersSeen = counter("raft.leaders.seen", "Terms in which this server has known a leader");
        this.failedProposals =
                counter("raft.proposals.failed", "Proposals of this server that were refused or have no known outcome");
        this.applies = Timer.builder("raft.apply")
                .description("Time that the state machine took to apply a batch of commands")
                .serviceLevelObjectives(APPLY_BUCKETS)
                .register(registry);
        this.elections = counter("raft.elections", "How often this server started an election");
        this.fsyncs = Timer.builder("raft.force")
                .description("Time to write a batch to the log and fsync it")
                .publishPercentileHistogram()
                .register(registry);
        this.writesPerFsync = DistributionSummary.builder("raft.force.writes")
                .description("Write batches per fsync")
                .register(registry);
        this.entriesPerApply = DistributionSummary.builder("raft.apply.entries")
                .description("Commands that were applied as one batch")
                .register(registry);
        this.snapshotsSent = counter("raft.snapshots.sent", "Snapshots that other servers have received completely");
        this.snapshotsGivenUp = counter("raft.snapshots.given.up", "Snapshots whose transfer was given up");
        this.snapshotBytesSent =
                counter("raft.snapshots.sent.bytes", "Bytes of snapshots that other servers have acknowledged");
        this.snapshotsInstalled = counter("raft.snapshots.installed", "Snapshots that replaced this server's state");
        this.lossesReported =
                counter("raft.lost.entries.reports", "How often this server logged that a member has lost entries");
    }

    private Counter counter(String name, String description) {
        return Counter.builder(name).description(description).register(registry);
    }

    /** Registers gauges for the status that the node publishes after each turn. */
    public void observe(Supplier<RaftStatus> status) {
        gauge(status, "raft.term", "Latest term that this server has seen", RaftStatus::term);
        gauge(status, "raft.is.leader", "1 if this server leads", now -> now.role() == RoleName.LEADER ? 1 : 0);
        gauge(status, "raft.has.leader", "1 if this server knows a leader", now -> now.leader() == 0 ? 0 : 1);
        gauge(status, "raft.first.log.index", "Index of the first log entry that is stored", RaftStatus::firstLogIndex);
        gauge(status, "raft.last.log.index", "Index of the last log entry", RaftStatus::lastLogIndex);
        gauge(status, "raft.commit.index", "Index of the last entry known to be committed", RaftStatus::commitIndex);
        gauge(status, "raft.applied.index", "Index of the last entry applied", RaftStatus::appliedIndex);
        gauge(
                status,
                "raft.voters",
                "Voters of the latest configuration",
                now -> now.configuration().voters().size());
    }

    private void gauge(Supplier<RaftStatus> status, String name, String description, ToLongFunction<RaftStatus> value) {
        gauges.add(Gauge.builder(name, () -> value.applyAsLong(status.get()))
                .description(description)
                .register(registry));
    }

    /** Counts what the disk's budget refuses. */
    public void countRefusals(FreeSpace space) {
        var counters = Stream.of(FreeSpace.Use.values())
                .collect(Collectors.toMap(
                        use -> use,
                        use -> Counter.builder("raft.disk.refusals")
                                .description("How often something was refused or postponed for lack of disk space")
                                .tag("use", use.name().toLowerCase(Locale.ROOT))
                                .register(registry)));
        space.reportRefusalsTo(use -> Objects.requireNonNull(counters.get(use)).increment());
    }

    /** Registers a gauge for the length of a queue in front of a stage. */
    public void queue(String queue, Supplier<Number> size) {
        gauges.add(Gauge.builder("raft.queue.size", size)
                .description(
                        "Length of a queue: messages and requests of the consensus loop, writes of the log writer, batches of"
                                + " the applier")
                .tag("queue", queue)
                .register(registry));
    }

    /** Registers a gauge for the proposals that wait for a leader or for their entry. */
    public void pendingProposals(Supplier<Number> count) {
        gauges.add(Gauge.builder("raft.proposals.pending", count)
                .description("Proposals of this server that are not committed yet")
                .register(registry));
    }

    /** Replaces the gauges of the other members: how far each is behind the leader, and how long it has been silent. */
    public void observePeers(Configuration configuration, Supplier<RaftStatus> status, LongSupplier clock) {
        peerGauges.forEach(registry::remove);
        peerGauges.clear();
        for (long server : configuration.members()) {
            if (server != status.get().self()) {
                peerGauge(
                        status,
                        server,
                        "raft.peer.lag.entries",
                        "Entries that the member lacks, as known to the leader; 0 on other servers",
                        peer -> status.get().lastLogIndex() - peer.matchIndex());
                peerGauge(
                        status,
                        server,
                        "raft.peer.lost.entries",
                        "Entries that the member has acknowledged to this leader, and has no longer; 0 on other servers",
                        peer -> lostEntries.getOrDefault(server, 0L));
                peerGauge(
                        status,
                        server,
                        "raft.peer.silence.seconds",
                        "Time since the leader last heard from the member; 0 on other servers",
                        peer -> Math.max(0, clock.getAsLong() - peer.lastContactNanos()) / 1e9);
                peerGauge(
                        status,
                        server,
                        "raft.peer.state",
                        "How the leader replicates to the member: 1 probe, 2 replicate, 3 snapshot; 0 on other servers",
                        peer -> switch (peer.state()) {
                            case PROBE -> 1;
                            case REPLICATE -> 2;
                            case SNAPSHOT -> 3;
                        });
            }
        }
    }

    private void peerGauge(
            Supplier<RaftStatus> status,
            long server,
            String name,
            String description,
            ToDoubleFunction<PeerProgress> value) {
        Supplier<Number> current = () -> status.get().progress().stream()
                .filter(peer -> peer.server() == server)
                .mapToDouble(value)
                .findFirst()
                .orElse(0);
        peerGauges.add(Gauge.builder(name, current)
                .description(description)
                .tag("peer", Long.toHexString(server))
                .register(registry));
    }

    /** Unregisters the gauges. Otherwise they would hide the gauges of the next node that uses the same registry. */
    public void removeGauges() {
        if (ownsGauges) {
            gauges.forEach(registry::remove);
            peerGauges.forEach(registry::remove);
        }
    }

    public void lostEntries(long peer, long entries) {
        if (entries == 0) {
            lostEntries.remove(peer);
        } else {
            lostEntries.put(peer, entries);
            lossesReported.increment();
        }
    }

    void leaderChanged() {
        leaderChanges.increment();
    }

    void sawLeader() {
        leadersSeen.increment();
    }

    public void proposalFailed() {
        failedProposals.increment();
    }

    public void stateMachineTook(long nanos) {
        applies.record(nanos, TimeUnit.NANOSECONDS);
    }

    void stoodForElection() {
        elections.increment();
    }

    public void fsynced(long nanos, int writes) {
        fsyncs.record(nanos, TimeUnit.NANOSECONDS);
        writesPerFsync.record(writes);
    }

    public void applied(int entries) {
        entriesPerApply.record(entries);
    }

    public void snapshotSent(long bytes) {
        snapshotsSent.increment();
        snapshotBytesSent.increment((double) bytes);
    }

    public void snapshotGivenUp(long bytes) {
        snapshotsGivenUp.increment();
        snapshotBytesSent.increment((double) bytes);
    }

    public void snapshotInstalled() {
        snapshotsInstalled.increment();
    }
}
