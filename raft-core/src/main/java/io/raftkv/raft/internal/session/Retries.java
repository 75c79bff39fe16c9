package io.raftkv.raft.internal.session;

import io.raftkv.common.Backoff;
import io.raftkv.raft.core.Refusal;
import io.raftkv.raft.node.RaftException;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.raft.session.Session;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Repeats one request, with growing pauses, until it succeeds, fails for a reason that will not pass, or its time is up.
 * The first attempt is made in any case.
 */
public final class Retries {
    private static final Set<Refusal> PASSING = Set.of(
            Refusal.NOT_LEADER,
            Refusal.TOO_MANY_UNCOMMITTED,
            Refusal.LEADERSHIP_TRANSFER,
            Refusal.CHANGE_IN_PROGRESS,
            Refusal.LEADER_NOT_READY);

    /** What follows an attempt that may have taken effect. */
    public enum AfterUnknown {
        /** The request counts only once, or has no effect at all. */
        REPEAT,
        FAIL
    }

    private final Session.Clock clock;
    private final long deadline;
    private final AfterUnknown afterUnknown;
    private final Backoff backoff;

    /** Attempts follow each other, so only one thread at a time writes it. */
    private volatile boolean mayHaveEffect;

    /** Begins the time of a request. */
    public Retries(Session.Clock clock, Duration timeout, AfterUnknown afterUnknown) {
        this.clock = clock;
        this.deadline = clock.nanoTime() + timeout.toNanos();
        this.afterUnknown = afterUnknown;
        this.backoff = new Backoff(clock::randomLong);
    }

    public long deadline() {
        return deadline;
    }

    /** The time until the deadline; negative after it. */
    public long nanosLeft() {
        return deadline - clock.nanoTime();
    }

    /** Like {@link #nanosLeft}. */
    public Duration timeLeft() {
        return Duration.ofNanos(nanosLeft());
    }

    /** Whether an attempt has ended with an unknown outcome. */
    public boolean mayHaveEffect() {
        return mayHaveEffect;
    }

    /** Fails with {@code OutcomeUnknown} if any attempt did, and otherwise like the last attempt. */
    public <T> CompletableFuture<T> run(Supplier<CompletableFuture<T>> attempt) {
        var outcome = new CompletableFuture<T>();
        attempt(attempt, outcome);
        return outcome;
    }

    private <T> void attempt(Supplier<CompletableFuture<T>> attempt, CompletableFuture<T> outcome) {
        // Composed, so that an attempt that throws counts as failed.
        var _ = CompletableFuture.completedFuture(attempt)
                .thenCompose(Supplier::get)
                .whenComplete((result, wrapped) -> {
                    if (wrapped == null) {
                        outcome.complete(result);
                        return;
                    }
                    Throwable failure = RaftNode.causeOf(wrapped);
                    if (failure instanceof RaftException.OutcomeUnknown) {
                        mayHaveEffect = true;
                    }
                    long pause = backoff.nextNanos();
                    if (mayPass(failure) && pause < nanosLeft()) {
                        clock.schedule(pause, () -> attempt(attempt, outcome));
                    } else {
                        outcome.completeExceptionally(afterAll(failure));
                    }
                });
    }

    private boolean mayPass(Throwable failure) {
        return switch (failure) {
            case RaftException.OutcomeUnknown unknown -> afterUnknown == AfterUnknown.REPEAT;
            // A full disk is reported at once, unless only a retry can tell whether an earlier attempt took effect.
            case RaftException.DiskFull full -> mayHaveEffect;
            case RaftException.Deposed deposed -> false;
            case RaftException.ChangeRefused refused -> PASSING.contains(refused.refusal());
            default ->
                failure instanceof RaftException.NoLeader
                        || failure instanceof RaftException.Overloaded
                        || failure instanceof RaftException.TimedOut;
        };
    }

    private Throwable afterAll(Throwable last) {
        return mayHaveEffect && !(last instanceof RaftException.OutcomeUnknown)
                ? new RaftException.OutcomeUnknown(
                        "an earlier attempt may have taken effect, and the last one failed: " + last.getMessage(), last)
                : last;
    }
}
