package io.raftkv.jepsen.campaign;

import java.time.Duration;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a thread of a search runs a sequence instead of a simulation. Sequences run one at a time. The first ones follow each other
 * at once, because each reaches code that nothing before it has; later ones get half of one thread's time. Thread-safe.
 */
final class SequenceTurns {

    /** The simulation begins, because its runs can be replayed. */
    private static final Duration FIRST = Duration.ofSeconds(5);

    /** None begins if less time is left. */
    private static final Duration USUAL_LENGTH = Duration.ofSeconds(15);

    private final LongConsumer sequence;
    private final int turnsWithoutPause;
    private final Duration lastStart;
    private final Supplier<Duration> clock;
    private Duration due = FIRST;
    private long turn;
    private boolean hasEnded;
    private @Nullable Thread runner;

    /**
     * Creates the turns of one search.
     *
     * @param sequence runs the sequence of a turn, from 0
     * @param clock the time since the search began
     */
    SequenceTurns(LongConsumer sequence, int turnsWithoutPause, Duration within, Supplier<Duration> clock) {
        this.sequence = sequence;
        this.turnsWithoutPause = turnsWithoutPause;
        this.lastStart = within.minus(USUAL_LENGTH);
        this.clock = clock;
    }

    /** Runs the next sequence on this thread if it is due. */
    void runIfDue() {
        Duration begin = clock.get();
        long own;
        synchronized (this) {
            if (hasEnded || runner != null || begin.compareTo(due) < 0 || begin.compareTo(lastStart) > 0) {
                return;
            }
            runner = Thread.currentThread();
            own = turn++;
        }
        try {
            sequence.accept(own);
        } finally {
            finish(begin);
        }
    }

    private synchronized void finish(Duration begin) {
        Duration now = clock.get();
        due = turn < turnsWithoutPause ? now : now.plus(now.minus(begin));
        runner = null;
        if (hasEnded) {
            var _ = Thread.interrupted(); // the interrupt of end() concerns only the sequence
        }
    }

    /** Aborts the sequence in progress, and begins no other one. */
    synchronized void end() {
        hasEnded = true;
        if (runner != null) {
            runner.interrupt();
        }
    }
}
