package io.raftkv.jepsen.determinism;

import io.raftkv.raft.internal.node.StateRunner;
import io.raftkv.raft.node.InMemoryStateMachine.State;
import io.raftkv.raft.node.StateMachine;
import io.raftkv.raft.node.StoredStateMachine;
import io.raftkv.raft.node.VersionedState;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Finds what a state loses when it is saved and loaded. Replicas are compared after loading them, so that comparison cannot
 * see it.
 */
final class RoundTrip {
    private RoundTrip() {}

    /**
     * Explains the loss; empty if none is found.
     *
     * @param applyAll lets a new replica apply the commands of the run
     */
    static <R> Optional<String> loss(Subject<R> subject, UnaryOperator<StateMachine<R>> applyAll) {
        Function<Object, ?> view = subject.view();
        if (view == null) {
            return unreadBytes(subject, applyAll);
        }
        StateMachine<R> replica = applyAll.apply(subject.fresh(1));
        Saved saved = Saved.of(replica);
        return saved.differenceOfView(view, Subject.stateOf(replica), subject).map(text -> {
            String causes = Causes.afterSnapshot(
                    false, () -> Subject.stateOf(applyAll.apply(subject.fresh(1))), saved.loaded(subject));
            return "the compared part differs between a replica that has loaded a snapshot and the one that saved it: "
                    + text
                    + (causes.isEmpty()
                            ? Causes.line("the part depends on an order of iteration; compare a Map or a Set")
                            : causes);
        });
    }

    /** Unread bytes do no harm unless commands change them. They may be the time of saving, or of the start. */
    private static <R> Optional<String> unreadBytes(Subject<R> subject, UnaryOperator<StateMachine<R>> applyAll) {
        StateMachine<R> replica = subject.fresh(1);
        if (!(Subject.stateOf(replica) instanceof State<?> original)) {
            return Optional.empty();
        }
        try {
            byte[] initial = Saved.bytesOf(original);
            var _ = applyAll.apply(replica);
            byte[] saved = Saved.bytesOf(original);
            var copy = (State<?>) Subject.stateOf(subject.fresh(1));
            var in = new ByteArrayInputStream(saved);
            if (copy instanceof VersionedState<?> versioned && replica instanceof StoredStateMachine<R> stored) {
                versioned.useVersion(StateRunner.of(stored).version());
            }
            copy.load(new DataInputStream(in));
            int unread = in.available();
            boolean isLost = !endAlike(saved, initial, unread)
                    && !endAlike(saved, Saved.bytesOf(copy), unread)
                    && endAlike(saved, Saved.bytesOf(original), unread);
            if (!isLost) {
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
}
