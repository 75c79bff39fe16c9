package io.raftkv.jepsen.selftest;

import io.raftkv.client.RequestRefusedException;
import io.raftkv.jepsen.os.Poll;
import io.raftkv.jepsen.process.HarnessException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** A scenario of real servers has seen a wrong answer, or has waited in vain. */
final class ScenarioFailure extends RuntimeException {

    private static final long serialVersionUID = 1;

    private static final int LONGEST_VALUE = 300;

    /** Whether a slow machine can be the cause. */
    private final boolean isLate;

    private ScenarioFailure(String message, boolean isLate) {
        super(message);
        this.isLate = isLate;
    }

    boolean isLate() {
        return isLate;
    }

    static ScenarioFailure late(String what) {
        return new ScenarioFailure(what, true);
    }

    static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new ScenarioFailure(otherwise, false);
        }
    }

    /** Of two lists, only the first difference is shown. */
    static void requireEqual(String what, @Nullable Object found, @Nullable Object right) {
        if (Objects.equals(found, right)) {
            return;
        }
        if (found instanceof List<?> all && right instanceof List<?> rightOnes) {
            for (int i = 0; i < Math.min(all.size(), rightOnes.size()); i++) {
                requireEqual(what + ", number " + (i + 1), all.get(i), rightOnes.get(i));
            }
            requireEqual(what + ", their number", all.size(), rightOnes.size());
        }
        throw new ScenarioFailure(what + ": " + cut(found) + "\n  must be: " + cut(right), false);
    }

    private static String cut(@Nullable Object value) {
        String text = String.valueOf(value);
        return text.length() <= LONGEST_VALUE ? text : text.substring(0, LONGEST_VALUE) + "...";
    }

    static void requireRefusal(String what, Runnable request) {
        try {
            request.run();
        } catch (RequestRefusedException expected) {
            return;
        }
        throw new ScenarioFailure(what + " was not refused", false);
    }

    /** Waits for {@link Poll#LIMIT} at most. */
    static void until(String otherwise, BooleanSupplier condition) {
        if (!Poll.until(condition)) {
            throw late(otherwise + " after " + Poll.LIMIT.toSeconds() + " s");
        }
    }

    /** The same for an event, with its value. */
    static <T> T await(String what, CompletableFuture<T> event) {
        try {
            return event.get(Poll.LIMIT.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException never) {
            throw late(what + " did not come within " + Poll.LIMIT.toSeconds() + " s");
        } catch (ExecutionException failed) {
            throw failed.getCause() instanceof RuntimeException cause ? cause : new HarnessException(what, failed);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new HarnessException("interrupted", interrupted);
        }
    }
}
