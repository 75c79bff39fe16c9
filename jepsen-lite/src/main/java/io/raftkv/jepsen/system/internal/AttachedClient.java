package io.raftkv.jepsen.system.internal;

import io.raftkv.common.ProgressDeadline;
import io.raftkv.jepsen.history.PlainJson;
import io.raftkv.jepsen.node.internal.Body;
import io.raftkv.jepsen.node.internal.NodeRequest;
import io.raftkv.jepsen.node.internal.NodeRequest.Reply;
import io.raftkv.jepsen.os.Poll;
import io.raftkv.jepsen.process.HarnessException;
import io.raftkv.jepsen.system.SystemClient;
import io.raftkv.jepsen.system.internal.ClientProgram.Malformed;
import io.raftkv.jepsen.workload.internal.NotDoneException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A user's client that stays with one server, whatever happens to that server. One that hangs, dies or throws is replaced. One
 * thread asks; any thread may close it.
 */
final class AttachedClient implements AutoCloseable {
    /** The message of the failure if a client does not answer. */
    static final String TIMED_OUT = "timed out";

    /** The additional time for the first request of a client, which may have to start a JVM. */
    private static final Duration TO_START = ProgressDeadline.scale(Duration.ofSeconds(10));

    /** So that a client that dies at once does not take the processors from the servers. */
    private static final Duration BEFORE_REPLACEMENT = Duration.ofMillis(300);

    private final String server;
    private final Callable<SystemClient> connector;
    private final Duration timeout;
    private final Secrets secrets;
    private @Nullable Connection connection;
    private boolean isClosed;
    private volatile boolean hasConnected;
    private volatile boolean hasAnswered;
    private volatile String lastFailure = "";

    private record Connection(ExecutorService thread, CompletableFuture<SystemClient> client, AtomicBoolean isNew) {}

    AttachedClient(String server, Callable<SystemClient> connector, Duration timeout, Secrets secrets) {
        this.secrets = secrets;
        this.server = server;
        this.connector = connector;
        this.timeout = timeout;
    }

    /** The name of its server. */
    String server() {
        return server;
    }

    /** Whether its connector has ever returned a client. */
    boolean hasConnected() {
        return hasConnected;
    }

    /** Whether it has ever answered, if only with {@code info}, instead of hanging, dying or throwing. */
    boolean hasAnswered() {
        return hasAnswered;
    }

    /** Why it was last replaced; empty if never. */
    String lastFailure() {
        return lastFailure;
    }

    /**
     * Performs a request.
     *
     * @throws HarnessException if the client breaks the protocol, or throws an {@link Error}
     */
    Reply ask(NodeRequest request) {
        Connection current = connect();
        Duration limit = current.isNew().getAndSet(false) ? timeout.plus(TO_START) : timeout;
        var fields = new TreeMap<String, Object>();
        request.body().fields().forEach((name, value) -> fields.put(String.valueOf(name), value));
        try {
            var answer = current.client()
                    .thenComposeAsync(
                            client -> {
                                hasConnected = true;
                                return attempt(() -> client.invoke(fields));
                            },
                            current.thread())
                    .get(limit.toNanos(), TimeUnit.NANOSECONDS);
            Reply reply = replyOf(request, answer);
            hasAnswered = true;
            return reply;
        } catch (ExecutionException failed) {
            Throwable cause = Objects.requireNonNullElse(failed.getCause(), failed);
            if (cause instanceof Malformed) {
                throw new HarnessException(
                        "the client of " + server + " " + secrets.hide(String.valueOf(cause.getMessage())), cause);
            }
            if (cause instanceof Error) { // such as a failed assertion, which says nothing about the request's outcome
                throw new HarnessException("the client of " + server + " threw " + cause, cause);
            }
            String text = shown(cause instanceof IOException ? String.valueOf(cause.getMessage()) : cause.toString());
            return replace(
                    current.client().isCompletedExceptionally() ? new NotDoneException(text) : new IOException(text));
        } catch (TimeoutException | RejectedExecutionException hangs) {
            return replace(new IOException(TIMED_OUT));
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new HarnessException("interrupted", interrupted);
        }
    }

    private synchronized Connection connect() {
        if (isClosed) {
            throw new HarnessException("the run was stopped");
        }
        if (connection == null) {
            var thread = Executors.newSingleThreadExecutor(
                    Thread.ofPlatform().name("client of " + server).daemon().factory());
            var client = CompletableFuture.completedFuture(connector).thenComposeAsync(AttachedClient::attempt, thread);
            connection = new Connection(thread, client, new AtomicBoolean(true));
        }
        return connection;
    }

    private static <T> CompletableFuture<T> attempt(Callable<T> call) {
        try {
            return CompletableFuture.completedFuture(call.call());
        } catch (Exception failure) {
            return CompletableFuture.failedFuture(failure);
        }
    }

    /** Translates {@code ok}, {@code fail} and {@code info}. The responses of programs for Maelstrom are understood, too. */
    private Reply replyOf(NodeRequest request, @Nullable Map<String, ?> answer) {
        try {
            // Through JSON, so that all whole numbers are of one type.
            var body =
                    new Body(PlainJson.read(PlainJson.write(answer)) instanceof Map<?, ?> fields ? fields : Map.of());
            String success = request.body().fields().get("type") + "_ok";
            String error = shown(Objects.toString(body.fields().get("error"), "no reason given"));
            if (body.is("fail") || body.is("info")) {
                return new Reply(null, body.is("fail") ? new NotDoneException(error) : new IOException(error));
            } else if (!body.is("ok") && !body.is(success) && !body.is("error")) {
                throw body.wrong("type", "\"ok\", \"fail\" or \"info\"");
            }
            Reply reply = request.replyOf(body.is("ok") ? body.with("type", success) : body);
            if (reply.answer() != null
                    && !hasOnlyIntegers(request, reply.answer().value())) {
                throw new IllegalArgumentException(
                        "expected integers without quotation marks, or null for a missing key: convert what the server returns");
            }
            return reply;
        } catch (IllegalArgumentException wrong) {
            throw new HarnessException(
                    "the client of " + server + " answered "
                            + PlainJson.write(request.body().fields()) + " with "
                            + shown(String.valueOf(answer)) + ": " + wrong.getMessage(),
                    wrong);
        }
    }

    private String shown(String text) {
        return ClientProgram.shown(secrets.hide(text));
    }

    /** Any other value would equal none that was written, and the servers would be accused of it. */
    private static boolean hasOnlyIntegers(NodeRequest request, @Nullable Object result) {
        if (request.function().equals("txn") && result instanceof List<?> steps) {
            return steps.stream().allMatch(step -> step instanceof List<?> parts && isIntegers(parts.getLast()));
        }
        return request.function().equals("generate") || isIntegers(result);
    }

    private static boolean isIntegers(@Nullable Object value) {
        return value instanceof List<?> list
                ? list.stream().allMatch(Long.class::isInstance)
                : value == null || value instanceof Long;
    }

    private Reply replace(Exception failure) {
        lastFailure = String.valueOf(failure.getMessage());
        disconnect();
        Poll.pause(BEFORE_REPLACEMENT);
        return new Reply(null, failure);
    }

    private synchronized void disconnect() {
        if (connection != null) {
            connection.thread().shutdownNow();
            // On another thread, because a client that hangs may hang here, too.
            var closed = connection
                    .client()
                    .thenComposeAsync(
                            client -> attempt(() -> {
                                client.close();
                                return client;
                            }),
                            task -> Thread.ofPlatform().daemon().start(task));
            connection = null;
            var _ = attempt(() -> closed.get(timeout.toNanos(), TimeUnit.NANOSECONDS));
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        disconnect();
    }
}
