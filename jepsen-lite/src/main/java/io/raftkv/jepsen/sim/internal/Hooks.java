package io.raftkv.jepsen.sim.internal;

import io.raftkv.jepsen.workload.Command;
import io.raftkv.raft.node.RaftListener;
import io.raftkv.raft.service.Leadership;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/**
 * The user's code that runs beside the state machine on each server.
 *
 * @param listeners each makes a listener from the id of a server that starts
 */
public record Hooks<R>(List<LongFunction<? extends RaftListener>> listeners, List<NamedJob<R>> jobs) {

    /**
     * A leader's job.
     *
     * @param names says how one of its commands stands in the history
     */
    public record NamedJob<R>(Leadership.Job job, Function<ByteBuffer, Command<R>> names) {}

    /** Without any. */
    public Hooks() {
        this(List.of(), List.of());
    }

    /** With one more listener. */
    public Hooks<R> and(LongFunction<? extends RaftListener> listener) {
        return new Hooks<>(
                Stream.concat(listeners.stream(), Stream.of(listener)).toList(), jobs);
    }

    /** With one more job. */
    public Hooks<R> and(NamedJob<R> job) {
        return new Hooks<>(
                listeners, Stream.concat(jobs.stream(), Stream.of(job)).toList());
    }
}
