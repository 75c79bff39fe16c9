package io.raftkv.client;

import io.raftkv.client.proto.etcdserverpb.AuthGrpc;
import io.raftkv.client.proto.etcdserverpb.AuthenticateRequest;
import io.raftkv.client.proto.etcdserverpb.AuthenticateResponse;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * Proves the identity of the client's user. Exchanges the password for a token with the first request, and again when the
 * cluster no longer accepts the token. Safe for use by many threads.
 */
final class Login {
    /** The token while the cluster does not require users. It is not sent. */
    private static final String NONE = "";

    private static final String NOT_ENABLED = "etcdserver: authentication is not enabled";

    /** A request that was refused with one of these had no effect, and needs a new token. */
    private static final Set<String> OUTDATED = Set.of(
            "etcdserver: invalid auth token",
            "etcdserver: revision of auth store is old",
            "etcdserver: user name is empty");

    private final Connections connections;
    private final Credentials credentials;
    private final Duration timeout;
    private @Nullable CompletableFuture<String> current;

    Login(Connections connections, Credentials credentials, Duration timeout) {
        this.connections = connections;
        this.credentials = credentials;
        this.timeout = timeout;
    }

    /** Whether the cluster refused a request because of its token. */
    static boolean isOutdated(@Nullable String refusal) {
        return refusal != null && OUTDATED.stream().anyMatch(refusal::endsWith);
    }

    /** Why {@link #token} failed. */
    static Throwable causeOf(Throwable failure) {
        var cause = failure.getCause();
        return failure instanceof CompletionException && cause != null ? cause : failure;
    }

    /** The token to send; empty to send none. Fails like a request. */
    synchronized CompletableFuture<String> token() {
        if (current == null || current.isCompletedExceptionally()) {
            current = authenticate();
        }
        return current;
    }

    /** The token of the last login; empty if that has not succeeded. */
    synchronized String lastToken() {
        return current != null && current.state() == Future.State.SUCCESS ? current.resultNow() : NONE;
    }

    /** Makes the next request get a new token, unless another one has already done so. */
    synchronized void discard(String outdated) {
        if (current != null && current.state() == Future.State.SUCCESS && outdated.equals(current.resultNow())) {
            current = null;
        }
    }

    private CompletableFuture<String> authenticate() {
        var request = AuthenticateRequest.newBuilder()
                .setName(credentials.user())
                .setPassword(credentials.password())
                .build();
        return UnaryCall.start(connections, AuthGrpc.getAuthenticateMethod(), request, RequestKind.READ, timeout)
                .thenApply(AuthenticateResponse::getToken)
                .exceptionally(failure -> {
                    var cause = causeOf(failure);
                    if (cause instanceof RequestRefusedException && NOT_ENABLED.equals(cause.getMessage())) {
                        return NONE;
                    }
                    throw cause instanceof RuntimeException known ? known : new CompletionException(cause);
                });
    }
}
