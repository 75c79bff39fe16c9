package io.raftkv.jepsen.run.internal;

import java.util.OptionalLong;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Runs the tests of successive seeds side by side. */
public final class SeedLoop {

    private final LongPredicate mayBegin;
    private final LongConsumer test;
    private long nextSeed;
    private @Nullable Throwable failure;

    private SeedLoop(long firstSeed, LongPredicate mayBegin, LongConsumer test) {
        this.nextSeed = firstSeed;
        this.mayBegin = mayBegin;
        this.test = test;
    }

    /**
     * Returns when no test may begin any more, and all have ended. After a test has thrown an exception, no other one begins, and
     * this method throws it.
     *
     * @param threads their number, including the caller's
     * @param mayBegin is asked before each seed, by one thread at a time
     */
    public static void run(long firstSeed, int threads, LongPredicate mayBegin, LongConsumer test)
            throws InterruptedException {
        var loop = new SeedLoop(firstSeed, mayBegin, test);
        var others = IntStream.range(1, threads)
                .mapToObj(number ->
                        Thread.ofPlatform().name("run-" + number).daemon().start(loop::work))
                .toList();
        loop.work();
        for (Thread other : others) {
            other.join();
        }
        switch (loop.failure) {
            case RuntimeException thrown -> throw thrown;
            case Error thrown -> throw thrown;
            case InterruptedException thrown -> throw thrown;
            case null, default -> {}
        }
    }

    private void work() {
        try {
            for (OptionalLong seed = takeSeed(); seed.isPresent(); seed = takeSeed()) {
                test.accept(seed.getAsLong());
            }
        } catch (RuntimeException | Error | InterruptedException thrown) {
            synchronized (this) {
                failure = failure == null ? thrown : failure;
            }
        }
    }

    private synchronized OptionalLong takeSeed() throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        return failure == null && mayBegin.test(nextSeed) ? OptionalLong.of(nextSeed++) : OptionalLong.empty();
    }
}
