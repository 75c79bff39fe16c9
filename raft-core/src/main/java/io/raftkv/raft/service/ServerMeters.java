package io.raftkv.raft.service;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.raftkv.raft.internal.node.StateRunner;
import io.raftkv.raft.session.ClientSessions;
import io.raftkv.raft.session.Session;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;

/** The meters of a server's version and sessions. They refer to its state, so they are removed when it stops. */
final class ServerMeters {
    private final MeterRegistry registry;
    private final Queue<Meter> meters = new ConcurrentLinkedQueue<>();

    ServerMeters(MeterRegistry registry, ClientSessions sessions, Session own, StateRunner<?> runner) {
        this.registry = registry;
        gauge("raft.state.version", "The application's version in force", runner::version);
        gauge(
                "raft.state.version.max",
                "The newest version that this program supports",
                () -> runner.versions().max());
        gauge(
                "raft.sessions",
                "Sessions that the cluster remembers",
                () -> sessions.usage().sessions());
        gauge(
                "raft.sessions.result.bytes",
                "Results that are kept for sessions",
                () -> sessions.usage().resultBytes());
        gauge("raft.sessions.pending.bytes", "Unanswered commands of this server's own session", own::pendingBytes);
        meters.add(FunctionCounter.builder(
                        "raft.sessions.evicted", sessions, all -> all.usage().evictions())
                .description("Sessions that a limit has ended")
                .register(registry));
        meters.add(FunctionCounter.builder(
                        "raft.sessions.repeats", sessions, all -> all.usage().repeats())
                .description("Repeated commands that were not applied again")
                .register(registry));
    }

    private void gauge(String name, String description, Supplier<Number> value) {
        meters.add(Gauge.builder(name, value).description(description).register(registry));
    }

    /** A second call has no effect, because the next server may have registered the same names by then. */
    void remove() {
        for (Meter meter = meters.poll(); meter != null; meter = meters.poll()) {
            registry.remove(meter);
        }
    }
}
