package io.raftkv.jepsen.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.common.LockFile;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs, searches and their reports. */
class JepsenLiteTest extends CommandTest {
    @Test
    void exploreSaysHowManyStatesThereAre() {
        assertThat(run("explore", "--terms=1")).isZero();

        assertThat(text(out))
                .containsPattern("no violation: \\d+ states within \\d+ events, .*, which is all there is");
        assertThat(run("explore", "--servers=9")).isEqualTo(2);
        assertThat(text(err)).contains("the number of servers is 9, but must be from 2 to 5");
    }

    @ParameterizedTest
    @ValueSource(strings = {"explore --within=1ms", "explore --terms=3 --within=1ms"})
    void explorationThatRunsOutOfTimeHasNotPassed(String command) {
        assertThat(run(command.split(" "))).isEqualTo(2);
        assertThat(text(out)).contains("unknown: the time ran out after ");
    }

    @Test
    void noRunsAtAllAreNoGoodRun() {
        assertThat(run("run", "--runs", "0")).isEqualTo(2);
        assertThat(text(err)).contains("--runs is 0");
    }

    @Test
    void moreThanAMillionClientsAreRefused() {
        assertThat(run("run", "--clients=400000n")).isEqualTo(2);
        assertThat(text(err)).contains("clients is 1200000, but must be at most 1000000");
    }

    @Test
    void simulationEndsWhateverTheRate() {
        assertThat(run("run", "--rate=" + Integer.MAX_VALUE, "--clients=1", "--time=3s"))
                .isZero();
    }

    @Test
    void badClientsAreListedAndRefusedInOneLineWhereTheyAreImpossible() {
        assertThat(run("list")).isZero();
        assertThat(text(out)).contains("slow-clients", "suspended-clients", "greedy-clients");

        assertThat(run("run", "--nemesis=kill+slow-clients")).isEqualTo(2);
        assertThat(text(err).lines()).singleElement().asString().contains("slow-clients", "use --world process");

        assertThat(run("run", "--world=process", "--workload=auth", "--nemesis=greedy-clients"))
                .isEqualTo(2);
        assertThat(text(err)).contains("greedy-clients cannot be done here", "enables authentication");
    }

    @Test
    void searchPrintsTheLineThatRepeatsWhatItFound() {
        assertThat(run("run", "--within=1h", "--no-shrink", "--workload=set", "--nemesis=disk-lost-writes"))
                .isEqualTo(1);

        String again = text(out)
                .lines()
                .filter(line -> line.startsWith("again: "))
                .findFirst()
                .orElseThrow();
        assertThat(again).contains(" --workload set --nemesis disk-lost-writes ", " --conditions drawn");
        String[] arguments = again.substring(again.indexOf(" run ") + 1).split(" ");
        assertThat(run(arguments)).isEqualTo(1);
    }

    @Test
    void searchThatFindsNothingSaysThatTheReportIsOlder() throws IOException {
        Files.writeString(directory.resolve("run.json"), "{}");

        run("run", "--within=1s", "--report=" + directory);

        assertThat(text(err)).contains("the report in " + directory + " is that of an earlier run");
    }

    @Test
    @SuppressWarnings("try") // the lock is only held
    void twoRunsDoNotShareAReport() throws IOException {
        try (var _ = LockFile.of(directory.resolve(".jepsen-lite.lock"))) {
            assertThat(run("run", "--time=1s", "--report=" + directory)).isEqualTo(2);
        }

        assertThat(text(err)).contains("another command is writing there");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void aRefusedRunLeavesNoEarlierVerdictForCi() throws IOException {
        Path verdict = Files.writeString(directory.resolve("junit.xml"), "<testsuite errors=\"0\"/>");

        run("run", "--runs=0", "--report=" + directory);

        assertThat(verdict).content().contains("errors=\"1\"");
    }

    @Test
    void aSystemFileWithAMistakeLeavesNoEarlierVerdictForCi() throws IOException {
        Path verdict = Files.writeString(directory.resolve("junit.xml"), "<testsuite errors=\"0\"/>");
        Path system = Files.writeString(directory.resolve("system.yaml"), "strat: server");

        assertThat(run("run", "--system=" + system, "--report=" + directory)).isEqualTo(2);
        assertThat(verdict).content().contains("errors=\"1\"");
    }

    @Test
    @Tag("slow")
    void aSimulatedSearchShrinksItsFailureAndReportsToCi() {
        assertThat(run("run", "--within=1h", "--workload=set", "--nemesis=disk-lost-writes", "--report=" + directory))
                .isOne();

        assertThat(directory.resolve("summary.md")).content().contains("<h3>violation", "smallest run");
        assertThat(run("replay", directory.resolve("shrunk/run.json").toString()))
                .isOne();
    }

    @Test
    void exploreTakesFiveServersAndEndsWithItsTime() {
        assertThat(run("explore", "--servers=5", "--within=1s")).isEqualTo(2);
        assertThat(text(out)).contains("unknown: the time ran out");
    }

    @Test
    void searchDrawsWhatOneTestWouldDescribe() {
        assertThat(run("run", "--within=1s", "--clients=3")).isEqualTo(2);
        assertThat(text(err)).contains("--clients describes one test, but --within chooses another one for each seed");
    }

    @Test
    void runWithoutTimeForOneOfItsFaultsIsNoGoodRun() {
        assertThat(run("run", "--nemesis=partition-half+kill", "--time=9s", "--seed=6"))
                .isEqualTo(2);

        assertThat(text(out)).contains("the run is too short for a fault of ");
    }

    @Test
    void partitionOfAServerThatIsAloneHitsNobody() {
        assertThat(run("run", "--nemesis=partition-half", "--nodes=1", "--time=20s"))
                .isEqualTo(2);

        assertThat(text(out)).contains("these faults never took effect: partition-half");
    }

    @Test
    void reportThatCannotBeWrittenIsNoBugOfTheTester() throws IOException {
        Path page = Files.createDirectories(directory.resolve("report/history.jsonl"));

        assertThat(run("run", "--time=2s", "--nemesis=none", "--report=" + page.getParent()))
                .isEqualTo(2);
        assertThat(text(err)).contains("cannot use " + page).doesNotContain("this is a bug");
    }

    @Test
    void busyPortOfServeIsBadUsage() throws IOException {
        try (var busy = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertThat(run("serve", directory.toString(), "--port=" + busy.getLocalPort()))
                    .isEqualTo(2);
        }
        assertThat(text(err)).contains("choose another with --port").doesNotContain("this is a bug");
    }

    @Test
    void searchWhoseServersDoNotStartLeavesTheLogsOfAnOlderReport() throws IOException {
        Path older = Files.writeString(
                Files.createDirectory(directory.resolve("logs")).resolve("n1.log"), "evidence");

        assertThat(run(
                        "run",
                        "--world=process",
                        "--target=sh -c 'echo no; exit 1'",
                        "--within=1m",
                        "--report=" + directory))
                .isEqualTo(2);

        assertThat(older).hasContent("evidence");
        assertThat(directory.resolve("unconfirmed/seed-1/logs")).isNotEmptyDirectory();
    }

    @Test
    @SuppressWarnings("try") // the lock is only held
    void shrinkDoesNotShareItsReport() throws IOException {
        assertThat(run(
                        "run",
                        "--workload=set",
                        "--nemesis=disk-lost-writes+partition-half",
                        "--seed=8",
                        "--time=15s",
                        "--report=" + directory))
                .isEqualTo(1);
        Path shrunk = Files.createDirectory(directory.resolve("shrunk"));

        try (var _ = LockFile.of(shrunk.resolve(".jepsen-lite.lock"))) {
            assertThat(run("shrink", directory.resolve("run.json").toString())).isEqualTo(2);
        }

        assertThat(text(err)).contains("another command is writing there");
        assertThat(shrunk).isEmptyDirectory();
    }
}
