package io.raftkv.server.observe;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Whether this member can process requests.
 *
 * @param reason why it cannot; empty if it can
 */
public record Health(String reason) {

    /** The member can process requests. */
    public static final Health GOOD = new Health("");

    /**
     * The health of a member's disk.
     *
     * @param shortage why the member refuses writes for lack of space; empty if it accepts them
     */
    public static Health ofDisk(String shortage) {
        return shortage.isEmpty()
                ? GOOD
                : new Health(
                        "ALARM NOSPACE: " + shortage + ". Deleted keys free space after etcdctl compaction --physical");
    }

    /** The health of a member whose disk has been stalled for this time. Less than a second happens to every disk. */
    public static Health ofStall(Duration stall) {
        return stall.toSeconds() == 0
                ? GOOD
                : new Health("disk is stalled: for " + stall.toSeconds()
                        + " s it has lacked entries that the other members have committed");
    }

    /** Whether the member can process requests. */
    public boolean isGood() {
        return reason.isEmpty();
    }

    /** The result of a check. A check that fails, or takes longer than {@code timeout}, counts as bad health. */
    static CompletableFuture<Health> within(Duration timeout, CompletableFuture<Health> check) {
        return check.copy()
                .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(failure -> explain(failure, timeout));
    }

    private static Health explain(Throwable failure, Duration timeout) {
        var cause = failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        return cause instanceof TimeoutException
                ? new Health("a linearizable read took longer than " + timeout.toMillis() + " ms")
                : new Health(String.valueOf(cause.getMessage()));
    }
}
