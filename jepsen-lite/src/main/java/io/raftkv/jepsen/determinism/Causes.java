package io.raftkv.jepsen.determinism;

import io.raftkv.raft.node.OnDiskState;
import io.raftkv.raft.storage.StorageException;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Names the likely causes of a difference between replicas, as further lines of an explanation. */
public final class Causes {
    /** An order that depends on the hash codes of objects may be the same by chance. */
    private static final int TRIES = 30;

    private Causes() {}

    /**
     * For replicas that have applied the same commands.
     *
     * @param isOfServer whether replicas with the same server id are equal
     * @param position of the first command after which they differ
     * @param states makes a new state that has applied a number of commands
     */
    static String withoutSnapshot(boolean isOfServer, int position, IntFunction<Object> states) {
        OutsideCalls calls = OutsideCalls.of(states.apply(0).getClass());
        String order = order(position, states, states);
        String found = line("a clock: ", calls.clocks(), "; put the time into the command")
                + line("random numbers: ", calls.randomNumbers(), "; put them or their seed into the command")
                + order;
        if (isOfServer) {
            return line("the id of the server, on which the state must not depend") + found;
        }
        // A class that takes a RandomGenerator may only draw the commands of the test with it.
        boolean isOpen = calls.clocks().isEmpty()
                && order.isEmpty()
                && calls.randomNumbers().stream().allMatch(call -> call.startsWith("RandomGenerator."));
        return isOpen
                ? found
                        + line(
                                "something other than state and command, such as a static field, a file, or the hash code of an object")
                : found;
    }

    /**
     * For a replica that has loaded a snapshot.
     *
     * @param wasUsed whether it had a state before, and one without gave no difference
     * @param originals makes a new state that has applied the commands in the snapshot
     */
    static String afterSnapshot(boolean wasUsed, Supplier<Object> originals, Object loaded) {
        if (loaded instanceof OnDiskState) {
            return line(
                    wasUsed
                            ? "open keeps a part of the former state, such as a cache"
                            : "the checkpoint lacks something, such as a write that is still buffered, or a field that open does not restore");
        }
        var original = Fields.of(originals.get(), Fields.Order.IGNORED);
        var paths = Fields.differing(original, Fields.of(loaded, Fields.Order.IGNORED));
        paths.removeAll(Fields.differing(original, Fields.of(originals.get(), Fields.Order.IGNORED)));
        return wasUsed
                ? line("load keeps a part of the former state: ", quoted(paths), "; let it replace everything")
                : line(
                        "a field missing in the snapshot: ",
                        quoted(paths),
                        "; write it in save, and read it in load. If they do, see whether a query changes it");
    }

    /**
     * Empty unless a collection has the same items in another order, before or after the command at this position. The
     * functions make new states that have applied a number of commands.
     */
    static String order(int position, IntFunction<Object> one, IntFunction<Object> other) {
        if (one.apply(0) instanceof OnDiskState) {
            return ""; // its fields are handles of files
        }
        var paths = new TreeSet<String>();
        for (int tries = 0; tries < 2 * TRIES && paths.isEmpty(); tries++) {
            Object first = one.apply(position + tries % 2);
            Object second = other.apply(position + tries % 2);
            paths.addAll(differing(first, second, Fields.Order.AS_ITERATED));
            paths.removeAll(differing(first, second, Fields.Order.IGNORED));
        }
        return line(
                "the iteration order of ",
                quoted(paths),
                ", which differs between replicas; use a sorted or linked collection");
    }

    private static Set<String> differing(Object one, Object other, Fields.Order order) {
        return Fields.differing(Fields.of(one, order), Fields.of(other, order));
    }

    /** An exception of a state machine, with the first place in its stack that is not Java's own. */
    public static String of(Throwable thrown) {
        Throwable cause = thrown.getCause() == null ? thrown : thrown.getCause();
        if (cause instanceof StorageException lost && lost.isLostData()) {
            // Neither the advice to operators nor a place in the library helps in a test.
            return String.valueOf(lost.getMessage()).replaceFirst("\\. Rebuild this member.*", "")
                    + "; check how the state makes its snapshots or checkpoints";
        }
        return cause
                + Stream.of(cause.getStackTrace())
                        .filter(call -> !call.getClassName().matches("(java|jdk)\\..*"))
                        .findFirst()
                        .map(call -> " at " + call)
                        .orElse("");
    }

    private static List<String> quoted(Collection<String> paths) {
        return paths.stream().map(path -> "'" + path + "'").toList();
    }

    private static String line(String before, Collection<String> items, String after) {
        return items.isEmpty() ? "" : line(before + String.join(", ", items) + after);
    }

    static String line(String cause) {
        return "\n  likely cause: " + cause;
    }
}
