package io.raftkv.jepsen.lesson;

import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.client.proto.etcdserverpb.RangeResponse;
import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.workload.Attempt.Answer;
import io.raftkv.jepsen.workload.Invocation;
import io.raftkv.jepsen.workload.Store;
import io.raftkv.jepsen.workload.internal.Etcd;
import io.raftkv.raft.node.RaftNode;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A client that sends one request at a time and waits up to a second for the answer. It records its operations for the
 * checkers. An operation can consist of several requests.
 */
public final class Client {

    /** How long a client waits for an answer. */
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    /** As in Jepsen, a client continues under another number after an unknown outcome. */
    static final int NEXT_PROCESS = 100;

    /** Thrown instead of sending a request if the script has ended the client. */
    public static final class Crashed extends RuntimeException {
        private static final long serialVersionUID = 1;

        Crashed(String client) {
            super(client + " has crashed");
        }
    }

    private record Operation(
            String function, @Nullable String key, @Nullable Object value) implements Invocation {}

    private final Scene scene;
    private final String name;
    private int process;
    private int requestsLeft = Integer.MAX_VALUE;

    Client(Scene scene, String name, int process) {
        this.scene = scene;
        this.name = name;
        this.process = process;
    }

    /** The name in the picture. */
    public String name() {
        return name;
    }

    /** The client will crash when it is about to send another request after this number of them. */
    public void crashAfter(int requests) {
        requestsLeft = requests;
    }

    /** Starts the client again after a crash. */
    public void restart() {
        requestsLeft = Integer.MAX_VALUE;
        scene.happened(name, "starts again");
    }

    /**
     * Sends a request once, and waits for the answer.
     *
     * @param request the text on the arrow
     * @param action what the server does
     * @param text describes the answer
     */
    public <T> Reply<T> ask(
            Server server,
            String request,
            Function<Store, CompletableFuture<T>> action,
            Function<? super T, String> text) {
        return ask(server.name(), request, () -> action.apply(server.store()), text);
    }

    /** The same for any process of the scene, by its name. */
    public <T> Reply<T> ask(
            String server, String request, Supplier<CompletableFuture<T>> action, Function<? super T, String> text) {
        if (requestsLeft == 0) {
            scene.happened(name, "crashes");
            throw new Crashed(name);
        }
        requestsLeft--;
        long begin = scene.simulation().now();
        var reply = new CompletableFuture<T>();
        scene.send(name, server, request, () -> {
            var _ = action.get().whenComplete((answer, failure) -> {
                String said = failure == null
                        ? text.apply(answer)
                        : "no: " + RaftNode.causeOf(failure).getMessage();
                scene.send(server, name, said, () -> {
                    if (failure == null) {
                        reply.complete(answer);
                    } else {
                        reply.completeExceptionally(failure);
                    }
                });
            });
        });
        if (!scene.await(reply::isDone, TIMEOUT)) {
            scene.happened(name, "stops waiting: no answer after " + TIMEOUT.toSeconds() + " s");
            reply.cancel(false); // ignores an answer that arrives later
        }
        var latency = Duration.ofNanos(scene.simulation().now() - begin);
        return reply.isCancelled()
                ? new Reply<>(null, null, latency)
                : reply.isCompletedExceptionally()
                        ? new Reply<>(null, reply.exceptionNow(), latency)
                        : new Reply<>(reply.resultNow(), null, latency);
    }

    /** Repeats a request until its outcome is known. Only for requests whose repetition changes nothing. */
    public static <T> Reply<T> untilKnown(Supplier<Reply<T>> request) {
        Reply<T> reply = request.get();
        while (!reply.isAnswered() && !reply.isRefused()) {
            reply = request.get();
        }
        return reply;
    }

    /**
     * Records an operation for the checkers.
     *
     * @param function its name in the history
     * @param key the object; null if there is only one
     * @param value the argument; null if there is none
     * @param requests sends the requests and returns the last reply
     * @param answer the answer as plain data
     */
    public <T> Reply<T> operation(
            String function,
            @Nullable String key,
            @Nullable Object value,
            Supplier<Reply<T>> requests,
            Function<? super T, @Nullable Object> answer) {
        var operation = new Operation(function, key, value);
        scene.recorder().invoked(process, operation);
        Reply<T> reply;
        try {
            reply = requests.get();
        } catch (Crashed e) {
            scene.recorder().timedOut(process, operation);
            process += NEXT_PROCESS;
            throw e;
        }
        var known = reply.answer();
        var outcome = scene.recorder()
                .completed(process, operation, known == null ? null : new Answer(answer.apply(known)), reply.failure());
        if (outcome == EventType.INFO) {
            process += NEXT_PROCESS;
        }
        return reply;
    }

    /** Writes a number. The answer is the revision of the write. */
    public Reply<Long> write(Server server, String key, long number) {
        return operation(
                "write",
                key,
                number,
                () -> ask(
                        server,
                        "write " + key + " = " + number,
                        store -> store.put(Etcd.put(key, Long.toString(number)))
                                .thenApply(put -> put.getHeader().getRevision()),
                        revision -> "done"),
                revision -> number);
    }

    /** Reads a number, linearizable. The answer is 0 if there is none. */
    public Reply<Long> read(Server server, String key) {
        return read(server, key, "read " + key, Etcd.get(key));
    }

    /** Reads a number from the server's own data, which may be stale. The answer is 0 if there is none. */
    public Reply<Long> readSerializable(Server server, String key) {
        return read(
                server,
                key,
                "read " + key + ", serializable",
                Etcd.get(key).toBuilder().setSerializable(true).build());
    }

    private Reply<Long> read(Server server, String key, String text, RangeRequest request) {
        return operation(
                "read",
                key,
                null,
                () -> ask(
                        server,
                        text,
                        store -> store.range(request).thenApply(Client::number),
                        number -> key + " = " + number),
                number -> number);
    }

    /** The number that a range of one key contains, 0 if there is no such key. */
    public static long number(RangeResponse range) {
        return range.getKvsCount() == 0 ? 0 : Long.parseLong(Etcd.value(range.getKvs(0)));
    }
}
