package io.raftkv.jepsen.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.jepsen.nemesis.Schedule;
import io.raftkv.jepsen.process.ProcessOptions;
import io.raftkv.jepsen.run.TestSpec;
import java.time.Duration;

/** A run with real servers in which nothing may go wrong. */
final class GoodRun {

    /** The time for which its clients work. */
    static final Duration RUN = Duration.ofSeconds(10);

    private static final int CLIENTS = 5;

    /** Operations per second of all clients: few, because several tests share the processors. */
    private static final int RATE = 40;

    private GoodRun() {}

    /**
     * Uses fixed faults, because they hit a server however slow the machine is. Random ones may wait for a leader to
     * hit.
     */
    static void assertGood(String workload, String nemesis, String faults, ProcessOptions options) {
        assertGood(TestSpec.of(workload, nemesis, 1).time(RUN).clients(CLIENTS, RATE), Schedule.parse(faults), options);
    }

    static void assertGood(TestSpec spec, Schedule faults, ProcessOptions options) {
        var result = Conclusive.run(spec, faults, options);
        assertThat(result.isGood()).as(() -> result.findings().toString()).isTrue();
        assertNothingIsLeft();
    }

    static void assertNothingIsLeft() {
        assertThat(ProcessHandle.current().descendants()).isEmpty();
    }
}
