package io.raftkv.server.maintenance;

import io.raftkv.raft.internal.transport.LogLimiter;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Locale;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the clocks of another member with those of this one. A member reads its clocks at an unknown moment during a
 * round trip, so the results are the smallest differences that fit the measurements: a slow network never makes a
 * clock look wrong. One thread adds measurements; any thread may read the results.
 */
final class ClockComparison {

    private static final Logger LOG = LoggerFactory.getLogger(ClockComparison.class);

    /** Tokens and certificates depend on the time of day. */
    private static final double MAX_OFFSET_SECONDS = 1;

    /** Leases depend only on the rate. NTP daemons change it by less than this while they correct a clock. */
    private static final double MAX_DRIFT = 0.1;

    private static final int FEWEST_MEASUREMENTS = 3;
    private static final int MAX_MEASUREMENTS = 5;

    /** The clocks of a member at one moment. */
    record Reading(long wallMicros, long monotonicNanos) {}

    /** The peer's reading, and this member's readings before the question and after the answer. */
    record Measurement(Reading before, Reading peer, Reading after) {}

    private final String member;
    private final LogLimiter limiter = new LogLimiter(System::nanoTime);
    private final Deque<Measurement> latest = new ArrayDeque<>();
    private volatile double offsetSeconds = Double.NaN;
    private volatile double drift = Double.NaN;

    ClockComparison(long member) {
        this.member = Long.toHexString(member);
    }

    /** How far the peer's time of day is ahead; NaN if unknown. */
    double offsetSeconds() {
        return offsetSeconds;
    }

    /** How much faster the peer's monotonic clock runs, such as 0.5 for 50 %; NaN if unknown. */
    double drift() {
        return drift;
    }

    /** Discards all measurements, because the peer's machine may restart, and its monotonic clock with it. */
    void forget() {
        latest.clear();
        offsetSeconds = Double.NaN;
        drift = Double.NaN;
    }

    /** Updates the results, and logs a difference that is too large when it begins. */
    void add(Measurement now) {
        if (!latest.isEmpty()
                && now.peer().monotonicNanos() < latest.getLast().peer().monotonicNanos()) {
            forget(); // its machine has restarted between two measurements
        }
        latest.addLast(now);
        if (latest.size() > MAX_MEASUREMENTS) {
            latest.removeFirst();
        }
        offsetSeconds = excess(
                        now.peer().wallMicros(),
                        now.before().wallMicros(),
                        now.after().wallMicros())
                / 1e6;
        if (latest.size() >= FEWEST_MEASUREMENTS) {
            var first = latest.getFirst();
            long shortest = now.before().monotonicNanos() - first.after().monotonicNanos();
            long longest = now.after().monotonicNanos() - first.before().monotonicNanos();
            long atPeer = now.peer().monotonicNanos() - first.peer().monotonicNanos();
            drift = excess(atPeer, shortest, longest) / Math.max(1, longest);
        }
        warn();
    }

    /** How far a value is above an interval, or below it if negative. */
    private static double excess(long value, long from, long to) {
        return (double) (value > to ? value - to : Math.min(0, value - from));
    }

    private void warn() {
        if (Math.abs(offsetSeconds) > MAX_OFFSET_SECONDS && limiter.isNews("offset")) {
            LOG.warn(
                    "clocks differ: that of member {} is {} s {} this member's, so tokens and certificates expire at the"
                            + " wrong time on one of them; synchronize both machines with NTP",
                    member,
                    String.format(Locale.ROOT, "%.1f", Math.abs(offsetSeconds)),
                    offsetSeconds > 0 ? "ahead of" : "behind");
        }
        if (Math.abs(drift) > MAX_DRIFT && limiter.isNews("drift")) {
            LOG.warn(
                    "clocks differ: that of member {} runs {} % {} than this member's, so leases end too early or too"
                            + " late while the wrong one leads; check the clock source of both machines",
                    member, Math.round(100 * Math.abs(drift)), drift > 0 ? "faster" : "slower");
        }
    }
}
