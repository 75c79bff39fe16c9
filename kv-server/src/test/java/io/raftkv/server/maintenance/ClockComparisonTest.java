package io.raftkv.server.maintenance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.raftkv.server.LoggedLines;
import io.raftkv.server.maintenance.ClockComparison.Measurement;
import io.raftkv.server.maintenance.ClockComparison.Reading;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ClockComparisonTest {

    private final LoggedLines logged = new LoggedLines(ClockComparison.class);
    private final ClockComparison clocks = new ClockComparison(0xab);

    @AfterEach
    void stopListening() {
        logged.close();
    }

    @Test
    void aSlowNetworkNeverMakesAClockLookWrong() {
        for (int i = 0; i < 5; i++) {
            long asked = 4_000L * i;
            clocks.add(new Measurement(at(asked), at(asked + (i % 2) * 1_900), at(asked + 1_900)));
        }

        assertThat(clocks.offsetSeconds()).isZero();
        assertThat(clocks.drift()).isZero();
        assertThat(lines()).isEmpty();
    }

    @Test
    void anOffsetIsLoggedOnceAndIsNoDrift() {
        for (long time = 0; time < 10_000; time += 2_000) {
            clocks.add(new Measurement(at(time), at(time - 5_000), at(time + 1)));
        }

        assertThat(clocks.offsetSeconds()).isEqualTo(-5);
        assertThat(clocks.drift()).isZero();
        assertThat(lines()).singleElement().asString().contains("member ab is 5.0 s behind");
    }

    @Test
    void aClockThatRunsFastIsLoggedAndForgottenWithItsMember() {
        for (long time = 0; time < 10_000; time += 2_000) {
            var peer = new Reading(at(time).wallMicros(), at(time * 3 / 2).monotonicNanos());
            clocks.add(new Measurement(at(time), peer, at(time + 1)));
        }

        assertThat(clocks.drift()).isCloseTo(0.5, within(0.01));
        assertThat(lines()).singleElement().asString().contains("member ab runs 50 % faster", "leases");
        clocks.forget();
        assertThat(clocks.drift()).isNaN();
    }

    @Test
    void aMachineThatRestartsBetweenTwoMeasurementsHasNoDrift() {
        for (long time = 0; time < 150_000; time += 15_000) {
            var peer = new Reading(at(time).wallMicros(), at(time % 75_000).monotonicNanos());
            clocks.add(new Measurement(at(time), peer, at(time + 1)));
        }

        assertThat(lines()).isEmpty();
    }

    /** Without those of the servers of other tests. */
    private List<String> lines() {
        return logged.lines().stream()
                .filter(line -> line.contains("member ab "))
                .toList();
    }

    private static Reading at(long millis) {
        return new Reading(millis * 1_000, millis * 1_000_000);
    }
}
