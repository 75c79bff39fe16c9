package io.raftkv.server.auth;

import com.google.protobuf.ByteString;
import io.raftkv.server.mvcc.KvError;
import io.raftkv.server.mvcc.KvException;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Runs bcrypt on threads of its own. Each password takes a processor for a tenth of a second or so, which would delay all
 * clients of a connection thread.
 *
 * @param executor may reject work if too much is waiting
 */
public record PasswordWorker(Passwords passwords, Executor executor) {

    /** See {@link Passwords#hash}. */
    public CompletableFuture<String> hash(String password) {
        return run(() -> passwords.hash(password));
    }

    /** See {@link Passwords#matches}. */
    public CompletableFuture<Boolean> matches(String password, ByteString hash) {
        return run(() -> passwords.matches(password, hash));
    }

    private <T> CompletableFuture<T> run(Callable<T> work) {
        var result = new CompletableFuture<T>();
        try {
            executor.execute(() -> {
                try {
                    result.complete(work.call());
                } catch (Exception | Error e) {
                    result.completeExceptionally(e);
                }
            });
        } catch (RejectedExecutionException tooMany) {
            result.completeExceptionally(new KvException(KvError.TOO_MANY_REQUESTS));
        }
        return result;
    }
}
