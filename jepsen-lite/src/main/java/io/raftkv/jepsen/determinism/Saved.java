package io.raftkv.jepsen.determinism;

import io.raftkv.raft.node.InMemoryStateMachine.State;
import io.raftkv.raft.node.StateMachine;
import io.raftkv.raft.snapshot.Snapshot;
import io.raftkv.raft.snapshot.SnapshotManifest;
import io.raftkv.raft.snapshot.SnapshotReceiver;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;

/** A snapshot of a state machine, in memory. */
record Saved(SnapshotManifest manifest, ByteBuffer bytes) {
    private static final int SHOWN_CHARACTERS = 80;

    static Saved of(StateMachine<?> machine) {
        return of(machine.snapshot());
    }

    /** Reads and closes a snapshot. */
    static Saved of(Snapshot snapshot) {
        try (snapshot) {
            var bytes = ByteBuffer.allocate(Math.toIntExact(snapshot.manifest().totalBytes()));
            snapshot.read(0, bytes);
            return new Saved(snapshot.manifest(), bytes.flip());
        }
    }

    /** What a state writes, without the library's header. */
    static byte[] bytesOf(State<?> state) throws IOException {
        var bytes = new ByteArrayOutputStream();
        state.save(new DataOutputStream(bytes));
        return bytes.toByteArray();
    }

    /** Replaces the state of a machine, as a follower does that has fallen behind. Returns that machine. */
    <R> StateMachine<R> installIn(StateMachine<R> machine) {
        try (SnapshotReceiver receiver = machine.receive(manifest)) {
            receiver.write(bytes.duplicate().position(Math.toIntExact(receiver.offset())));
            receiver.complete();
        }
        machine.install(manifest.lastIncludedIndex());
        return machine;
    }

    /**
     * Says how two states differ; empty if they do not. Equal states may have different bytes, as two {@code HashMap}s
     * do. So each is loaded into a new object, and those are compared. That also leaves out the fields that are not
     * saved, such as the id of the server or a cache.
     *
     * @throws Fields.IncomparableException if the difference may be in a field that cannot be compared
     */
    Optional<String> differenceFrom(Saved other, Subject<?> subject) {
        if (bytes.equals(other.bytes)) {
            return Optional.empty();
        }
        Function<Object, ?> view = subject.view();
        if (view != null) {
            return differenceOfView(view, other.loaded(subject), subject);
        }
        var own = Fields.of(loaded(subject), Fields.Order.IGNORED);
        var others = Fields.of(other.loaded(subject), Fields.Order.IGNORED);
        var paths = Fields.differing(own, others);
        var unclear = new TreeSet<>(paths);
        if (!paths.isEmpty()) { // A field that differs after two loads of one snapshot is not only from the snapshot.
            paths.removeAll(Fields.differing(own, Fields.of(loaded(subject), Fields.Order.IGNORED)));
        }
        own.keySet().stream()
                .filter(path -> own.getOrDefault(path, "").contains(Fields.HIDDEN))
                .forEach(unclear::add);
        if (paths.isEmpty() && !unclear.isEmpty() && !Arrays.equals(sortedBytes(), other.sortedBytes())) {
            throw new Fields.IncomparableException(
                    "replicas save different bytes, and the field '" + unclear.first() + "' cannot be compared");
        }
        return paths.stream()
                .findFirst()
                .map(path -> contrast(
                        "the field '" + path + "' is",
                        own.getOrDefault(path, "null"),
                        others.getOrDefault(path, "null")));
    }

    /** Says how the compared part of this snapshot differs from that of a state; empty if it does not. */
    Optional<String> differenceOfView(Function<Object, ?> view, Object state, Subject<?> subject) {
        Object own = view.apply(loaded(subject));
        Object others = view.apply(state);
        if (Objects.deepEquals(own, others)) {
            return Optional.empty();
        }
        if (!Objects.deepEquals(own, view.apply(loaded(subject)))) {
            throw new Fields.IncomparableException(
                    "the compared part differs between two loads of one snapshot, so it may lack equals");
        }
        return Optional.of(contrast("the state is", Fields.textOf(own), Fields.textOf(others)));
    }

    /** Equal for two snapshots that have the same items in another order. */
    private byte[] sortedBytes() {
        byte[] sorted = new byte[bytes.remaining()];
        bytes.duplicate().get(sorted);
        Arrays.sort(sorted);
        return sorted;
    }

    Object loaded(Subject<?> subject) {
        return Subject.stateOf(installIn(subject.fresh(1)));
    }

    /** Shows two long texts from shortly before their first difference. */
    static String contrast(String what, String one, String other) {
        int common = Math.max(0, Arrays.mismatch(one.toCharArray(), other.toCharArray()));
        int from = common < SHOWN_CHARACTERS / 2 ? 0 : common - SHOWN_CHARACTERS / 4;
        return what + " " + excerpt(one, from) + " on one, and " + excerpt(other, from) + " on the other";
    }

    static String excerpt(String text, int from) {
        int to = Math.min(text.length(), from + SHOWN_CHARACTERS);
        return (from > 0 ? "..." : "") + text.substring(from, to) + (to < text.length() ? "..." : "");
    }
}
