package io.raftkv.jepsen.os;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Computes what a process sees of the settings as libfaketime does: start + ahead + rate * (now - start). */
class FaketimeClocksTest {

    /** The process starts within this time after the tester says so, which the tester does not know better. */
    private static final double START_SECONDS = 0.005;

    @TempDir
    private Path directory;

    private long machine;
    private final FaketimeClocks clocks = new FaketimeClocks(() -> machine);
    private ServerLocation server;

    @BeforeEach
    void start() {
        server = new ServerLocation(1, ServerLocation.LOOPBACK, 1, 2, directory);
        clocks.environment(server);
        clocks.started(server);
    }

    @ParameterizedTest
    @ValueSource(longs = {-1_000_000, -200_000, 1, 200_000})
    void newRateCountsFromNowOn(long partsPerMillion) throws IOException {
        pass(60);
        double before = shown();
        clocks.drift(server, partsPerMillion);
        assertThat(shown() - before).isBetween(0.0, 0.11);

        double drifting = shown();
        pass(10);
        double rate = Math.max(0.02, 1 + partsPerMillion / 1e6);
        assertThat(shown() - drifting).isBetween(10 * rate - 1e-5, 10 * rate + 1e-5);

        double healing = shown();
        clocks.heal(server);
        assertThat(shown() - healing).isBetween(0.0, 0.11);
        pass(10);
        assertThat(shown() - healing).isBetween(10.0, 10.11);
    }

    @Test
    void jumpBackIsMadeForwardAndSaysSo() throws IOException {
        double before = shown();

        clocks.jump(server, Duration.ofSeconds(-3));

        assertThat(shown() - before).isBetween(3.0, 3.05);
        assertThat(clocks.reading(server)).isEqualTo("S1 is 3.000 s ahead");
    }

    @Test
    void processThatStartsAgainHasARightClock() throws IOException {
        clocks.jump(server, Duration.ofHours(1));

        clocks.environment(server);

        assertThat(shown() - machine / 1e9).isZero();
        assertThat(clocks.reading(server)).isEmpty();
    }

    @Test
    void theSettingMeansTheSameInEveryLocale() {
        clocks.jump(server, Duration.ofMillis(900));
        clocks.drift(server, 123_456);

        assertThat(directory.resolve("faketime")).content().doesNotContain(".", ",");
    }

    /** As that of uutils does, which Ubuntu 26.04 has. */
    @Test
    void aJumpCountsIfDateIgnoresTheWidthOfNanoseconds() throws IOException {
        assumeTrue(clocks.problem().isEmpty(), clocks.problem());
        Path date = Files.writeString(directory.resolve("date"), "#!/bin/bash\nexec /bin/date \"${@//%[1-8]N/%N}\"\n");
        assertThat(date.toFile().setExecutable(true)).isTrue();
        var environment = clocks.environment(server);

        clocks.jump(server, Duration.ofMillis(900));

        assertThat(clocks.showsSetting(server, environment, date.toString())).isTrue();
    }

    @Test
    void aJumpCountsOnlyIfAClockWithTheServersEnvironmentShowsIt() {
        assumeTrue(clocks.problem().isEmpty(), clocks.problem());
        var environment = new HashMap<>(clocks.environment(server));
        clocks.jump(server, Duration.ofMillis(3_600_900));
        assertThat(clocks.showsSetting(server, environment)).isTrue();

        environment.put("FAKETIME", "+0");
        assertThat(clocks.showsSetting(server, environment)).isFalse();
    }

    private void pass(long seconds) {
        machine += seconds * 1_000_000_000;
    }

    private double shown() throws IOException {
        String[] setting =
                Files.readString(directory.resolve("faketime")).strip().split("s x", -1);
        double sinceStart = machine / 1e9 - START_SECONDS;
        return START_SECONDS + Double.parseDouble(setting[0]) + Double.parseDouble(setting[1]) * sinceStart;
    }
}
