package io.raftkv.jepsen.replay;

import io.raftkv.raft.node.InMemoryStateMachine.State;
import io.raftkv.raft.node.StateMachine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Finds what a state loses when it is saved and loaded. Replicas are compared after loading them, so that comparison cannot
 * see it.
 */
final class RoundTrip {
    private RoundTrip() {}

    /**
     * Explains the loss; empty if none is found.
     *
     * @param replicas makes new replicas that have applied the same commands
     */
    static Optional<String> loss(Subject<?> subject, Supplier<StateMachine<?>> replicas) {
        Function<Object, ?> view = subject.view();
        StateMachine<?> replica = replicas.get();
        if (view == null) {
            return Subject.stateOf(replica) instanceof State<?> state
                    ? unreadBytes(state, (State<?>) Subject.stateOf(subject.fresh(1)))
                    : Optional.empty();
        }
        Saved saved = Saved.of(replica);
        return saved.differenceOfView(view, Subject.stateOf(replica), subject)
                .map(text ->
                        "the compared part differs between a replica that has loaded a snapshot and the one that saved it: "
                                + text
                                + Causes.afterSnapshot(
                                        false, () -> Subject.stateOf(replicas.get()), saved.loaded(subject)));
    }

    /** Unread bytes do no harm if they do not depend on the state, like a constant or the time of saving. */
    private static Optional<String> unreadBytes(State<?> original, State<?> copy) {
        try {
            byte[] saved = bytesOf(original);
            var in = new ByteArrayInputStream(saved);
            copy.load(new DataInputStream(in));
            int unread = in.available();
            if (endAlike(saved, bytesOf(copy), unread) || !endAlike(saved, bytesOf(original), unread)) {
                return Optional.empty();
            }
            return Optional.of("load reads only " + (saved.length - unread) + " of the " + saved.length
                    + " bytes that save has written"
                    + Causes.line("a field that save writes and load does not read"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean endAlike(byte[] one, byte[] other, int count) {
        return Arrays.equals(
                one, one.length - count, one.length, other, Math.max(0, other.length - count), other.length);
    }

    static byte[] bytesOf(State<?> state) throws IOException {
        var bytes = new ByteArrayOutputStream();
        state.save(new DataOutputStream(bytes));
        return bytes.toByteArray();
    }
}
