package io.raftkv.jepsen.sequence;

import io.raftkv.client.KvException;
import io.raftkv.client.OutcomeUnknownException;
import io.raftkv.client.RequestRefusedException;
import io.raftkv.client.UnavailableException;
import io.raftkv.jepsen.os.Poll;
import io.raftkv.jepsen.process.HarnessException;
import io.raftkv.raft.node.RaftException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Real servers have given a wrong answer, or none. Its methods say where, what was expected, and what was seen. */
public final class ScenarioFailure extends RuntimeException {

    private static final long serialVersionUID = 1;

    private static final int LONGEST_VALUE = 400;

    private static final List<Class<?>> TIMEOUTS = List.of(
            TimeoutException.class,
            UnavailableException.class,
            OutcomeUnknownException.class,
            RaftException.NoLeader.class,
            RaftException.OutcomeUnknown.class,
            RaftException.TimedOut.class);

    private final boolean isLate;

    private ScenarioFailure(String message, boolean isLate) {
        super(message);
        this.isLate = isLate;
    }

    /** Whether an exception or one of its causes means that a wait has timed out, which the machine may have caused. */
    public static boolean isLate(@Nullable Throwable thrown) {
        return thrown instanceof ScenarioFailure failure
                ? failure.isLate
                : thrown != null
                        && (TIMEOUTS.stream().anyMatch(type -> type.isInstance(thrown)) || isLate(thrown.getCause()));
    }

    /** A wait has timed out. */
    public static ScenarioFailure late(String what) {
        return new ScenarioFailure(what, true);
    }

    /** An answer is wrong; the text must say where, and what was expected and seen. */
    public static ScenarioFailure wrong(String text) {
        return new ScenarioFailure(text, false);
    }

    /** Something is not as expected; {@code what} names it and its place, such as "the keys of lease 7 at n2". */
    public static ScenarioFailure mismatch(String what, @Nullable Object found, @Nullable Object expected) {
        return new ScenarioFailure(
                what + "\n  expected: " + show(expected) + "\n  seen:     " + show(found),
                found instanceof Throwable thrown && isLate(thrown));
    }

    /** Fails with a text that must itself say what was expected and seen. */
    public static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw wrong(otherwise);
        }
    }

    /** Fails unless both are equal. Of two maps, and of two long lists, it shows the first difference. */
    public static void requireEqual(String what, @Nullable Object found, @Nullable Object expected) {
        if (Objects.equals(found, expected)) {
            return;
        }
        if (found instanceof Map<?, ?> seen && expected instanceof Map<?, ?> right) {
            Stream.concat(right.keySet().stream(), seen.keySet().stream())
                    .forEach(key -> requireEqual(what + ", for " + show(key), seen.get(key), right.get(key)));
        }
        if (found instanceof List<?> seen
                && expected instanceof List<?> right
                && Math.max(show(seen).length(), show(right).length()) > LONGEST_VALUE) {
            int first = Arrays.mismatch(seen.toArray(), right.toArray());
            throw mismatch(
                    "%s, item %d (%d items expected, %d seen)".formatted(what, first + 1, right.size(), seen.size()),
                    first < seen.size() ? seen.get(first) : null,
                    first < right.size() ? right.get(first) : null);
        }
        throw mismatch(what, found, expected);
    }

    private static String show(@Nullable Object value) {
        String text = Objects.toString(value, "nothing")
                .replaceAll("<ByteString@\\w+ size=\\d+ contents=(\".*?\")>", "$1")
                .replace("\n", "\\n");
        return text.length() <= LONGEST_VALUE ? text : text.substring(0, LONGEST_VALUE) + "...";
    }

    /** Fails unless a server refuses the request. */
    public static void requireRefusal(String what, Runnable request) {
        requireThrows(what, RequestRefusedException.class, request);
    }

    /** Fails unless the request throws an exception of this type, which it returns. */
    public static <T extends RuntimeException> T requireThrows(String what, Class<T> type, Runnable request) {
        try {
            request.run();
        } catch (ScenarioFailure failure) {
            throw failure;
        } catch (RuntimeException thrown) {
            if (type.isInstance(thrown)) {
                return type.cast(thrown);
            }
            throw mismatch(what, thrown, type.getSimpleName());
        }
        throw mismatch(what, "success", type.getSimpleName());
    }

    /** Waits for {@link Poll#LIMIT} at most; {@code otherwise} is a sentence such as "n2 has no leader". */
    public static void until(String otherwise, BooleanSupplier condition) {
        eventually(() -> require(condition.getAsBoolean(), otherwise));
    }

    /** Repeats a check until it throws neither a failure nor a {@link KvException}, for {@link Poll#LIMIT} at most. */
    public static void eventually(Runnable check) {
        long begun = System.nanoTime();
        for (long millis = 20; ; millis = Math.min(2 * millis, 500)) {
            try {
                check.run();
                return;
            } catch (ScenarioFailure | KvException notYet) {
                if (System.nanoTime() - begun > Poll.LIMIT.toNanos()) {
                    throw late("after " + Poll.LIMIT.toSeconds() + " s: " + notYet.getMessage());
                }
            }
            Poll.pause(Duration.ofMillis(millis));
        }
    }

    /** Waits for an event for {@link Poll#LIMIT} at most, and returns its value or throws its exception. */
    public static <T> T await(String what, CompletableFuture<T> event) {
        try {
            return event.get(Poll.LIMIT.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException never) {
            throw late(what + " did not come within " + Poll.LIMIT.toSeconds() + " s");
        } catch (ExecutionException failed) {
            throw failed.getCause() instanceof RuntimeException cause
                    ? cause
                    : mismatch(what, failed.getCause(), "success");
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new HarnessException("interrupted", interrupted);
        }
    }
}
