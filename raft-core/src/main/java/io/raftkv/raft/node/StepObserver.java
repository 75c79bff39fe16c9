package io.raftkv.raft.node;

import io.raftkv.raft.core.Effects;
import io.raftkv.raft.core.Input;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.core.LogPosition;
import io.raftkv.raft.core.PeerProgress;
import io.raftkv.raft.core.Raft;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Observes each step of a node's core: its input, the rules that it applied, its effects, and how the server's state
 * changed. Called by the node's consensus loop, except for {@link #reached}, and must not block.
 */
@FunctionalInterface
public interface StepObserver {

    /** Observes nothing, without cost. */
    StepObserver NONE = step -> {};

    /**
     * The state of a server when its node starts.
     *
     * @param server id of the server
     * @param now the server's monotonic time in nanoseconds
     * @param state its state
     * @param terms positions in its log, ascending. Each entry has the term of the last position up to it
     */
    record Start(long server, long now, ServerState state, List<LogPosition> terms) {

        /** The current state of {@code raft}. */
        public static Start of(Raft raft, long now) {
            return new Start(
                    raft.self(),
                    now,
                    ServerState.of(raft),
                    List.copyOf(raft.log().termRuns()));
        }
    }

    /**
     * One step.
     *
     * @param server id of the server
     * @param now the server's monotonic time in nanoseconds
     * @param input the input; null if there was none and the server sent what had become ready ({@link
     *     io.raftkv.raft.core.Raft#replicate})
     * @param effects what the caller must do, and the rules that were applied ({@link Effects#rules()})
     * @param before the server's state before the step
     * @param after the server's state after the step
     */
    record Step(long server, long now, @Nullable Input input, Effects effects, ServerState before, ServerState after) {

        /** The same step with another time, such as that of a clock for all servers. */
        public Step at(long time) {
            return new Step(server, time, input, effects, before, after);
        }
    }

    /** What a node does with entries outside its core. */
    enum Stage {
        /** The log is durable up to the entry. */
        FSYNCED,
        /** The state machine has applied the log up to the entry. */
        APPLIED,
        /** The entry was proposed at this node, and its result is passed to the caller that waits for it. */
        ANSWERED
    }

    /** Called before the first step, and whenever {@link #wantsState} asks for it. */
    default void started(Start start) {}

    /** Whether {@link #started} should be called now, after a step, with the state that the server has then. */
    default boolean wantsState() {
        return false;
    }

    /** Called after each step. */
    void stepped(Step step);

    /** Called after each step, with the progress of the followers if the server leads. By default, ignores the progress. */
    default void stepped(Step step, List<PeerProgress> followers) {
        stepped(step);
    }

    /** An entry has reached a stage. Called by the log writer and the applier, concurrently with all methods. */
    default void reached(Stage stage, LogEntry entry) {}
}
