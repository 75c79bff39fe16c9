package io.raftkv.jepsen.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.jepsen.nemesis.Schedule;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code jepsen-lite run --schedule}. */
class ScheduleFileTest extends CommandTest {
    @ParameterizedTest
    @ValueSource(
            strings = {"3000ms split start partition-one S2", "1000ms split start pause S2\n1000ms split end resume S2"
            })
    void aFaultThatLastsNoTimeHasTestedNothing(String steps) throws IOException {
        Path schedule = Files.writeString(directory.resolve("faults"), steps);

        assertThat(run("run", "--time=3s", "--schedule=" + schedule)).isEqualTo(2);
        assertThat(text(out)).contains("these faults ended as soon as they began: split");
    }

    @Test
    void aFaultWhoseEndWaitsForAMomentHasTime() {
        var schedule = Schedule.parse("1000ms p start pause leaders\n1000ms@election p end resume all");

        assertThat(schedule.nemesesWithoutTime(Duration.ofSeconds(5))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            2000ms slow start defragment S1 3600001ms      | cannot be healed
            2000ms kill start kill S9                      | names S9, but there is only S1, S2, S3
            2000ms partition start partition-one S1 S4     | names S4, but there is only S1, S2, S3
            2000ms transfer start transfer-leader S4       | names S4, but there is only S1, S2, S3
            2000ms cut start client-links C6 both delay 0ms loss 100 | names C6, but there is only C1, C2, C3, C4, C5
            12000ms kill start kill leaders                | comes after the end of the run, which takes 10000ms
            """)
    void stepThatCannotHappenIsBadUsageThatNamesFileAndStep(String step, String message) throws IOException {
        Path file = file("faults.txt", "1000ms kill start kill leaders\n" + step + "\n");

        assertThat(run("run", "--time=10s", "--schedule=" + file)).isEqualTo(2);

        assertThat(text(err)).contains("--schedule " + file + ": step '" + step.strip() + "' " + message);
        assertThat(text(out)).isEmpty();
    }

    @Test
    void scheduleMayBeSavedOnWindows() throws IOException {
        String steps = "\uFEFF1000ms kill start kill leaders \t\r\n2000ms kill start kill S9\r\n";
        for (var encoding : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE)) {
            Path file = Files.writeString(directory.resolve("faults.txt"), steps, encoding);

            assertThat(run("run", "--time=10s", "--schedule=" + file)).isEqualTo(2);

            assertThat(text(err)).contains(": step '2000ms kill start kill S9' names S9");
            err.reset();
        }
    }

    @Test
    void serverThatBecomesAMemberMayBeNamed() throws IOException {
        Path file = file("faults.txt", "3000ms membership start membership join S4\n6000ms kill start kill S4\n");

        assertThat(run("run", "--time=10s", "--schedule=" + file)).isZero();
    }

    @Test
    void faultsAreDrawnOrFromAFileButNotBoth() throws IOException {
        Path file = file("faults.txt", "1000ms kill start kill leaders");

        assertThat(run("run", "--nemesis=kill", "--schedule=" + file)).isEqualTo(2);

        assertThat(text(err)).contains("--nemesis and --schedule exclude each other");
    }

    @Test
    void scheduleWithoutAStepIsRefused() throws IOException {
        Path file = file("faults.txt", "\n");

        assertThat(run("run", "--schedule=" + file)).isEqualTo(2);

        assertThat(text(err)).contains("--schedule " + file + ": the schedule has no steps");
    }

    @Test
    void failureUnderAScheduleIsRepeatedWithTheSchedule() throws IOException {
        Path file = file(
                "faults.txt",
                "3000ms disk-lost-writes start disk-lie all\n5000ms disk-lost-writes start power-loss all\n");
        Path report = directory.resolve("report");

        assertThat(run("run", "--time=10s", "--workload=set", "--schedule=" + file, "--report=" + report))
                .isEqualTo(1);

        assertThat(text(out))
                .contains("--workload set --schedule " + file + " --nodes")
                .doesNotContain("--nemesis");
        assertThat(report.resolve("index.html"))
                .content()
                .contains("set under disk-lost-writes", "href=\"servers.html\"");
        assertThat(report.resolve("servers.html")).content().contains("<title>Raft, step by step</title>");
        assertThat(Files.size(report.resolve("servers.html"))).isLessThan(1_000_000);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "clock-jump S1 0ms",
                "clock-drift all 0ppm",
                "clock-strobe S1 0ms 10ms",
                "disk-slow all 0ms",
                "links delay 0ms 0ms loss 0 duplicates 0 bytes/s any",
                "link S1 S2 delay 0.1ms 0.5ms loss 0 duplicates 0 bytes/s any",
                "link S2 S2 delay 0ms 0ms loss 100 duplicates 0 bytes/s any",
                "client-links all both delay 0ms loss 0",
                "overload 0",
                "defragment S1 0ms",
                "membership promote S1",
                "membership forced remove S1 remove S2 remove S3"
            })
    void aFaultThatChangesNothingHasTestedNothing(String fault) throws IOException {
        assertThat(run("run", "--time=3s", "--schedule=" + file("faults", "1000ms mild start " + fault)))
                .isEqualTo(2);
        assertThat(text(out)).contains("these faults never took effect: mild");
    }

    @Test
    void oneFaultThatChangesSomethingIsEnoughForItsNemesis() throws IOException {
        Path faults = file("faults", "1000ms jump start clock-jump S1 0ms\n2000ms jump start clock-jump S1 1ms");

        assertThat(run("run", "--time=3s", "--schedule=" + faults)).isZero();
    }

    @Test
    void eachChangeOfMembersCountsByItself() throws IOException {
        Path faults = file("faults", """
                1000ms refused start membership remove S1 remove S2 remove S3
                2000ms grow start membership join S4
                5000ms grow end membership remove S4
                """);

        assertThat(run("run", "--time=8s", "--schedule=" + faults)).isEqualTo(2);
        assertThat(text(out)).containsPattern("these faults never took effect: refused\\R");
    }

    @Test
    void aFaultOfSizeZeroDoesNotStandInForOneThatMissed() throws IOException {
        Path faults = file("faults", "1000ms mild start clock-jump S1 0ms\n2000ms mild start membership promote S1");

        assertThat(run("run", "--time=3s", "--schedule=" + faults)).isEqualTo(2);
        assertThat(text(out)).contains("these faults never took effect: mild");
    }

    @Test
    void recoveryIsJudgedAfterADefragmentationThatBeganLate() throws IOException {
        Path faults = file("faults", """
                1000ms cut start partition-one S1
                1500ms slow start defragment S1 75000ms
                55000ms cut end heal-network
                """);

        assertThat(run("run", "--time=60s", "--schedule=" + faults))
                .as(() -> text(out))
                .isZero();
    }

    @Test
    void leasesNeedNotExpireDuringADefragmentationThatOutlastsTheRun() throws IOException {
        Path faults = file("faults", "5000ms slow start defragment all 100000ms");

        assertThat(run("run", "--time=10s", "--workload=lease", "--seed=2", "--schedule=" + faults))
                .isZero();
    }
}
