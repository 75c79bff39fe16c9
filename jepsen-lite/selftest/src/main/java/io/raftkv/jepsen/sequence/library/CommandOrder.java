package io.raftkv.jepsen.sequence.library;

import static io.raftkv.jepsen.sequence.ScenarioFailure.await;
import static io.raftkv.jepsen.sequence.ScenarioFailure.mismatch;
import static io.raftkv.jepsen.sequence.ScenarioFailure.requireEqual;

import io.raftkv.raft.node.RaftException;
import io.raftkv.raft.node.RaftException.OutcomeUnknown;
import io.raftkv.raft.node.RaftNode;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * The model: the one order in which all servers must apply the commands. The states report each command, so every answer
 * can be checked when it arrives. A request is an id, the size of its answer, and padding. Thread-safe.
 */
final class CommandOrder {

    /** The size of a request or an answer without padding. */
    static final int SMALL = 2 * Integer.BYTES;

    /** A method that takes commands or questions. */
    interface Call extends Function<ByteBuffer, CompletableFuture<ByteBuffer>> {}

    private final List<Integer> order = new ArrayList<>();
    private final Map<Integer, String> names = new HashMap<>();
    private final Map<Integer, String> withoutEffect = new HashMap<>();
    private final Map<Integer, CompletableFuture<?>> unanswered = new ConcurrentHashMap<>();

    /** Runs a check on a thread of the library, which would catch its failure. */
    static void check(Runnable check) {
        try {
            check.run();
        } catch (RuntimeException failure) {
            Thread.currentThread().getUncaughtExceptionHandler().uncaughtException(Thread.currentThread(), failure);
        }
    }

    static ByteBuffer message(int id, int value, int bytes) {
        return ByteBuffer.allocate(bytes).putInt(id).putInt(value).rewind();
    }

    synchronized int size() {
        return order.size();
    }

    /** A state has applied or loaded a command at this position, which counts from 0. */
    synchronized void applied(String server, int position, int id) {
        if (position < order.size()) {
            requireEqual("the command at position " + position + " of " + server, name(id), name(order.get(position)));
        } else if (order.contains(id)) {
            throw mismatch(name(id) + " at " + server, "applied at " + order.indexOf(id) + " and " + position, "once");
        } else {
            order.add(id);
            requireNoForbiddenEffect(id);
        }
    }

    private synchronized void forbid(int id, String reason) {
        withoutEffect.put(id, reason);
        requireNoForbiddenEffect(id);
    }

    private void requireNoForbiddenEffect(int id) {
        if (withoutEffect.containsKey(id) && order.contains(id)) {
            throw mismatch(name(id), "applied at " + order.indexOf(id), "no effect, because " + withoutEffect.get(id));
        }
    }

    /** Discards the commands that a restored backup lacks. */
    synchronized void truncate(int size) {
        while (order.size() > size) {
            forbid(order.removeLast(), "it came after the restored backup");
        }
    }

    /** A command whose result the caller checks. */
    ByteBuffer command(String caller) {
        return message(newId("command", caller), SMALL, SMALL);
    }

    /** A command that no server may apply. */
    ByteBuffer forbidden(String caller) {
        int id = newId("command", caller);
        forbid(id, "it must be refused");
        return message(id, SMALL, SMALL);
    }

    CompletableFuture<ByteBuffer> write(String caller, Call call) {
        return write(caller, call, SMALL, SMALL);
    }

    /** Proposes a new command. Its result must be its position, and after a definite failure it must have none. */
    CompletableFuture<ByteBuffer> write(String caller, Call call, int bytes, int resultBytes) {
        int id = newId("command", caller);
        return send(id, call, bytes, resultBytes, (result, failure) -> {
            if (failure == null) {
                requireEqual("the position in the result of " + name(id), result.getInt(), positionOf(id));
            } else if (!(RaftNode.causeOf(failure) instanceof OutcomeUnknown)) {
                forbid(id, "it failed with " + RaftNode.causeOf(failure));
            }
        });
    }

    /** Asks for the number of commands, which must include all that any server had applied before. */
    CompletableFuture<ByteBuffer> read(String caller, Call call, int bytes, int answerBytes) {
        int id = newId("query", caller);
        int before = size();
        return send(id, call, bytes, answerBytes, (answer, failure) -> {
            if (failure == null) {
                requireCurrent("the answer to " + name(id), answer.getInt(), before);
            } else if (RaftNode.causeOf(failure) instanceof OutcomeUnknown) {
                throw mismatch(name(id), failure, "an answer or a definite failure");
            }
        });
    }

    void requireCurrent(String what, int commands, int before) {
        if (commands < before || commands > size()) {
            throw mismatch("the number of commands in " + what, commands, "from " + before + " to " + size());
        }
    }

    private CompletableFuture<ByteBuffer> send(
            int id, Call call, int bytes, int answerBytes, BiConsumer<ByteBuffer, Throwable> rule) {
        ByteBuffer request = message(id, answerBytes, bytes);
        BiConsumer<ByteBuffer, Throwable> allRules = (answer, failure) -> check(() -> {
            if (failure == null) {
                requireEqual("the size of the answer to " + name(id), answer.remaining(), answerBytes);
                requireEqual("the request that an answer names", name(answer.getInt()), name(id));
            } else if (bytes == SMALL && !(RaftNode.causeOf(failure) instanceof RaftException)) {
                throw mismatch(name(id), failure, "an answer or a RaftException");
            }
            rule.accept(answer, failure);
        });
        var checked = call.apply(request).whenComplete(allRules);
        request.putInt(0, -id); // the library must have made a copy
        unanswered.put(id, checked.exceptionally(failure -> request));
        return checked;
    }

    /** Waits until all requests so far have succeeded or failed. */
    void awaitAnswers() {
        Map.copyOf(unanswered).forEach((id, end) -> await("the end of " + name(id), end));
        unanswered.values().removeIf(CompletableFuture::isDone);
    }

    private synchronized int newId(String kind, String caller) {
        int id = names.size() + 1;
        names.put(id, kind + " " + id + " of " + caller);
        return id;
    }

    private synchronized String name(int id) {
        return names.getOrDefault(id, "request " + id + ", which was never sent");
    }

    private synchronized int positionOf(int id) {
        return order.indexOf(id);
    }
}
