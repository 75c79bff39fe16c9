package io.raftkv.server.maintenance;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.BaseUnits;
import io.raftkv.client.proto.etcdserverpb.AlarmType;
import io.raftkv.raft.core.RoleName;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.server.kv.SpaceQuota;
import io.raftkv.server.state.MvccStore;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/**
 * The few meters of this machine's replica of a keyspace besides the first, with the label {@code keyspace}. They cost
 * nothing until they are read.
 */
public final class KeyspaceMeters implements AutoCloseable {

    private static final String LABEL = "keyspace";

    /**
     * What the replica's services count.
     *
     * @param calls those that the replica has received
     */
    public record Counts(LongAdder calls, LongAdder backupsSent, LongAdder backupsFailed) {}

    private final MeterRegistry registry;
    private final List<Meter> meters = new ArrayList<>();

    /** Registers the meters. */
    public KeyspaceMeters(
            MeterRegistry registry,
            String keyspace,
            RaftNode<?> node,
            MvccStore store,
            SpaceQuota quota,
            Counts counts) {
        this.registry = registry;
        var gauges = new ArrayList<>(List.of(
                gauge(
                        "has.leader",
                        "1 if the replica knows a leader",
                        () -> node.status().leader() == 0 ? 0 : 1),
                gauge("is.leader", "1 if the replica leads", () -> node.status().role() == RoleName.LEADER ? 1 : 0),
                gauge(
                        "behind.entries",
                        "Committed entries that the replica lacks, if it has been behind for more than 5 s",
                        node::entriesBehind),
                gauge("db", "Size of the replica's store", store::sizeInBytes).baseUnit(BaseUnits.BYTES),
                gauge(
                                "migration.needed",
                                "Space for which the store's migration waits; otherwise 0",
                                store.migration()::neededBytes)
                        .baseUnit(BaseUnits.BYTES),
                gauge("quota", "Size of the store at which puts are refused; 0 for none", quota::bytes)
                        .baseUnit(BaseUnits.BYTES)));
        for (var kind : List.of(AlarmType.NOSPACE, AlarmType.CORRUPT)) {
            gauges.add(gauge(
                            "alarms",
                            "Replicas with an active alarm of this kind",
                            () -> store.alarms().list(kind.getNumber()).size())
                    .tag("alarm", kind.name()));
        }
        gauges.forEach(gauge -> meters.add(gauge.tag(LABEL, keyspace).register(registry)));
        count(
                keyspace,
                "requests",
                "Calls that the replica has received, directly or through other machines",
                counts.calls());
        count(
                keyspace,
                "backups.sent",
                "Snapshots for backups that clients have received completely",
                counts.backupsSent());
        count(
                keyspace,
                "backups.failed",
                "Snapshots for backups that failed, or were made without a majority",
                counts.backupsFailed());
    }

    private void count(String keyspace, String name, String description, LongAdder count) {
        meters.add(FunctionCounter.builder("raftkv.keyspace." + name, count, LongAdder::sum)
                .description(description)
                .tag(LABEL, keyspace)
                .register(registry));
    }

    private static Gauge.Builder<Supplier<Number>> gauge(String name, String description, Supplier<Number> value) {
        return Gauge.builder("raftkv.keyspace." + name, value).description(description);
    }

    /** Removes the meters. */
    @Override
    public void close() {
        meters.forEach(registry::remove);
    }
}
