package io.raftkv.client;

import io.raftkv.common.Backoff;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongFunction;

/**
 * How many pairs to request at once. A request can limit only the number of pairs, not their size, so this class learns
 * the number from responses and failures. For use by one thread.
 */
final class PageSize {
    /** The size that a page should have. */
    static final int TARGET_BYTES = 4 << 20;

    /** The client refuses a larger page before it has received it, because etcd sends responses of any size. */
    static final int MAX_BYTES = 4 * TARGET_BYTES;

    /** About what a pair takes on the heap, apart from its key and value. */
    private static final int PAIR_OVERHEAD_BYTES = 150;

    private static final int STEP = 8;

    private final Duration timeout;
    private long max;
    private long pairs;

    /** Falls after a timeout and recovers slowly, because each further timeout costs much time. */
    private long ceiling;

    /** @param timeout how long to repeat the request for a single pair if the server lacks the memory for it */
    PageSize(long first, long max, Duration timeout) {
        this.pairs = first;
        this.max = max;
        this.ceiling = max;
        this.timeout = timeout;
    }

    static long bytes(KeyValue pair) {
        return (long) pair.key().size() + pair.value().size() + PAIR_OVERHEAD_BYTES;
    }

    /**
     * Reads a page, and repeats the request with fewer pairs as long as that may help.
     *
     * @param request reads at most the given number of pairs
     */
    GetResult read(LongFunction<GetResult> request) {
        var backoff = new Backoff(ThreadLocalRandom.current());
        long waitedNanos = 0;
        while (true) {
            try {
                var page = request.apply(pairs);
                adaptTo(page.pairs());
                return page;
            } catch (KvException failure) {
                if (pairs > 1 && mayBeDueToSize(failure)) {
                    shrinkAfter(failure);
                } else if (isTooLarge(failure) && waitedNanos < timeout.toNanos()) {
                    long delay = backoff.nextNanos();
                    LockSupport.parkNanos(delay);
                    waitedNanos += delay;
                } else {
                    throw failure;
                }
            }
        }
    }

    /** A server that is short of memory may also close the connection, which looks like any other outage. */
    static boolean mayBeDueToSize(KvException failure) {
        return failure instanceof UnavailableException || isTooLarge(failure) || exceedsRequestLimit(failure);
    }

    /** Learns from a failure that {@link #mayBeDueToSize}. */
    void shrinkAfter(KvException failure) {
        if (failure instanceof UnavailableException) {
            // One pair shows whether the size was the cause, so a cluster that is down costs only one more timeout.
            ceiling = Math.max(1, pairs / 2);
            pairs = 1;
        } else if (exceedsRequestLimit(failure)) {
            max = Math.max(1, pairs / 2);
            pairs = max;
        } else {
            pairs = Math.max(1, pairs / STEP);
        }
    }

    /** Learns from the sizes of the pairs of a page. */
    void adaptTo(List<KeyValue> page) {
        long bytes = page.stream().mapToLong(PageSize::bytes).sum();
        if (bytes > 0) {
            ceiling = Math.min(max, ceiling + ceiling / 16 + 1);
            pairs = Math.clamp((long) TARGET_BYTES * page.size() / bytes, 1, Math.min(STEP * pairs, ceiling));
        }
    }

    /** Whether a server, a proxy or this client has refused the response. */
    private static boolean isTooLarge(KvException failure) {
        return failure instanceof RequestRefusedException && failure.code().equals("RESOURCE_EXHAUSTED");
    }

    /** Only a transaction that names each key can exceed these limits. */
    private static boolean exceedsRequestLimit(KvException failure) {
        return failure.getMessage().contains("too many operations")
                || failure.getMessage().contains("request is too large");
    }
}
