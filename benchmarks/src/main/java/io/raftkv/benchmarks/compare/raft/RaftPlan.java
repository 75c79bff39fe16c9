package io.raftkv.benchmarks.compare.raft;

import io.raftkv.benchmarks.compare.Case;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * The measurements of a library comparison, and their durations. Every round starts new JVMs with empty directories.
 *
 * @param rounds the number of rounds
 * @param cold the measurement of JVMs that have just started
 * @param warmUp the loads between that and the first warm measurement. They have small and large windows, because code
 *     compiled only for large batches would be compiled again for the first single entry
 * @param loads the warm measurements, in order
 */
record RaftPlan(int rounds, Load cold, List<Load> warmUp, List<Load> loads) {

    /**
     * A load.
     *
     * @param row its row in the tables
     * @param rate proposals per second of an open loop, 0 for a closed one
     */
    record Load(Case row, int rate, int payloadBytes, Duration duration) {

        static Load closed(int window, int payloadBytes, Duration duration) {
            return new Load(new Case(size(payloadBytes), window), 0, payloadBytes, duration);
        }

        static Load open(int rate, int payloadBytes, Duration duration) {
            var row = new Case(String.format(Locale.ROOT, "%s, open loop, %d/s", size(payloadBytes), rate), 0);
            return new Load(row, rate, payloadBytes, duration);
        }

        static String size(int bytes) {
            return bytes >= 1 << 10 ? (bytes >> 10) + " KiB" : bytes + " B";
        }
    }

    static final int PAYLOAD_BYTES = 256;
    private static final int SMALL_BYTES = 16;
    private static final int LARGE_BYTES = 4 << 10;
    private static final List<Integer> WINDOWS = List.of(1, 64, 256, 1024, 4096);
    private static final int OPEN_RATE = 5_000;

    /** With 16 MiB, SOFAJRaft often hangs or runs out of memory on a fast machine, which ends the whole comparison. */
    private static final int MAX_BYTES_IN_FLIGHT = 4 << 20;

    /** Five rounds with all payloads, which take a quarter of an hour with two peers. */
    static RaftPlan full() {
        List<Load> loads = new ArrayList<>();
        for (int bytes : List.of(SMALL_BYTES, PAYLOAD_BYTES, LARGE_BYTES)) {
            for (int window : WINDOWS) {
                if (window * bytes <= MAX_BYTES_IN_FLIGHT) {
                    loads.add(Load.closed(window, bytes, Duration.ofSeconds(2)));
                }
            }
        }
        loads.add(Load.open(OPEN_RATE, PAYLOAD_BYTES, Duration.ofSeconds(5)));
        return of(5, Duration.ofSeconds(3), Duration.ofSeconds(20), loads);
    }

    /** Two rounds with few measurements of the other payloads, which take three minutes with two peers. */
    static RaftPlan quick() {
        var duration = Duration.ofMillis(1200);
        List<Load> loads = new ArrayList<>();
        WINDOWS.forEach(window -> loads.add(Load.closed(window, PAYLOAD_BYTES, duration)));
        loads.add(Load.closed(1024, SMALL_BYTES, duration));
        loads.add(Load.closed(1024, LARGE_BYTES, duration));
        loads.add(Load.open(OPEN_RATE, PAYLOAD_BYTES, Duration.ofSeconds(2)));
        return of(2, Duration.ofSeconds(2), Duration.ofSeconds(8), loads);
    }

    /** The same plan with another number of rounds. */
    RaftPlan rounds(int other) {
        return new RaftPlan(other, cold, warmUp, loads);
    }

    private static RaftPlan of(int rounds, Duration cold, Duration warmUp, List<Load> loads) {
        var coldRow = new Case(Load.size(PAYLOAD_BYTES) + ", cold JVM", 256);
        return new RaftPlan(
                rounds,
                new Load(coldRow, 0, PAYLOAD_BYTES, cold),
                List.of(
                        Load.closed(1024, PAYLOAD_BYTES, warmUp.dividedBy(2)),
                        Load.closed(1, PAYLOAD_BYTES, warmUp.dividedBy(4)),
                        Load.closed(64, PAYLOAD_BYTES, warmUp.dividedBy(4))),
                List.copyOf(loads));
    }
}
