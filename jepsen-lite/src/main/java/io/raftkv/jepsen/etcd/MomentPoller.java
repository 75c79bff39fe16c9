package io.raftkv.jepsen.etcd;

import io.raftkv.common.ProgressDeadline;
import io.raftkv.jepsen.nemesis.Moment;
import io.raftkv.jepsen.process.HarnessException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Checks about twenty times a second whether the moments that faults wait for have come. It has its own thread, so that
 * a server that does not answer cannot delay other faults. Any thread may call it.
 */
final class MomentPoller implements AutoCloseable {

    private static final Duration BETWEEN_LOOKS = Duration.ofMillis(50);
    private static final Duration TIME_TO_END = ProgressDeadline.scale(Duration.ofSeconds(10));

    private final List<StatusProbe> servers;
    private final ScheduledExecutorService executor = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("moments").daemon().factory());

    private final Consumer<RuntimeException> onFailure;

    /**
     * Watches these servers and closes them at its end. If it cannot watch, all waiting ends and {@code onFailure} is
     * called.
     */
    MomentPoller(List<StatusProbe> servers, Consumer<RuntimeException> onFailure) {
        this.servers = List.copyOf(servers);
        this.onFailure = onFailure;
    }

    /**
     * Begins to wait. One of the two actions runs once, on the watch's own thread, unless the watch is closed before.
     *
     * @param moment not {@link Moment#AT_ONCE}
     * @param come runs at the moment
     * @param tooLong runs if the moment has not come within {@link Moment#LONGEST_WAIT}
     */
    void await(Moment moment, Runnable come, Runnable tooLong) {
        Signs signs = signsOf(moment);
        long deadline = System.nanoTime() + Moment.LONGEST_WAIT.toNanos();
        after(Duration.ZERO, () -> {
            signs.haveCome();
            look(signs, deadline, come, tooLong);
        });
    }

    private void look(Signs signs, long deadline, Runnable come, Runnable tooLong) {
        if (signs.haveCome()) {
            come.run();
        } else if (System.nanoTime() - deadline >= 0) {
            tooLong.run();
        } else {
            after(BETWEEN_LOOKS, () -> look(signs, deadline, come, tooLong));
        }
    }

    private void after(Duration time, Runnable what) {
        try {
            var _ = executor.schedule(() -> runAndReportFailure(what), time.toNanos(), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException closed) {
            // All waiting has ended.
        }
    }

    /** Reports a failure, which an executor would not. */
    private void runAndReportFailure(Runnable what) {
        try {
            what.run();
        } catch (RuntimeException broken) {
            onFailure.accept(broken);
        }
    }

    /** How a moment is recognized. */
    @FunctionalInterface
    private interface Signs {

        /** Looks once. The first look records the state before. */
        boolean haveCome();
    }

    private Signs signsOf(Moment moment) {
        return switch (moment) {
            case AT_ONCE -> throw new IllegalArgumentException("this moment does not require waiting");
            case ELECTION -> new NewLeader();
            case SNAPSHOT -> new Changed<>(StatusProbe::snapshots, bytes -> bytes > 0);
            case MEMBERSHIP_CHANGE -> new Changed<>(StatusProbe::members, members -> true);
        };
    }

    /** Recognizes a leader in a higher term than any leader before. */
    private final class NewLeader implements Signs {
        private long known = -1;

        @Override
        public boolean haveCome() {
            long now = servers.stream()
                    .map(StatusProbe::ledTerm)
                    .flatMap(Optional::stream)
                    .mapToLong(term -> term)
                    .max()
                    .orElse(0);
            boolean isNew = known >= 0 && now > known;
            known = Math.max(known, now);
            return isNew;
        }
    }

    /** Recognizes that a value of a server differs from its first one. */
    private final class Changed<T> implements Signs {
        private final Function<StatusProbe, Optional<T>> what;
        private final Predicate<T> counts;
        private final Map<StatusProbe, T> known = new HashMap<>();

        /**
         * Creates a sign from the observed value and the new values that count. The values of a restarted server begin
         * again.
         */
        Changed(Function<StatusProbe, Optional<T>> what, Predicate<T> counts) {
            this.what = what;
            this.counts = counts;
        }

        @Override
        public boolean haveCome() {
            boolean isNew = false;
            for (StatusProbe server : servers) {
                var now = what.apply(server);
                if (now.isPresent()) {
                    T before = known.put(server, now.get());
                    isNew |= before != null && !before.equals(now.get()) && counts.test(now.get());
                }
            }
            return isNew;
        }
    }

    /** Ends all waiting without running the actions. Returns when no action is in progress. */
    @Override
    public void close() {
        executor.shutdownNow();
        try {
            if (!executor.awaitTermination(TIME_TO_END.toSeconds(), TimeUnit.SECONDS)) {
                throw new HarnessException("the watch for moments does not end");
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        servers.forEach(StatusProbe::close);
    }
}
