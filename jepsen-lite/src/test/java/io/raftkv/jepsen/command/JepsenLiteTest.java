package io.raftkv.jepsen.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.common.LockFile;
import io.raftkv.jepsen.nemesis.Schedule;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class JepsenLiteTest {
    private static final String GOOD = """
            {:process 0, :type :invoke, :f :write, :value 1}
            {:process 0, :type :ok, :f :write, :value 1}
            """;
    private static final String BAD = GOOD + """
            {:process 0, :type :invoke, :f :read, :value nil}
            {:process 0, :type :ok, :f :read, :value 2}
            """;

    @TempDir
    private Path directory;

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @Test
    void linearizableHistoryIsOneLineAndExitCode0() throws IOException {
        Path file = file("good", GOOD);

        assertThat(run("check", "--format", "edn", "--model", "register", file.toString()))
                .isZero();

        assertThat(text(out)).matches("\\Q" + file + "\\E\tlinearizable\t1\t\\d+\\R");
        assertThat(text(err)).isEmpty();
    }

    @Test
    void transactionsAsElleRecordsThemAreJudgedByTheChosenModel() throws IOException {
        String writeSkew = file("skew", """
                {:index 0, :type :invoke, :process 0, :f :txn, :value [[:r 1 nil] [:append 2 1]]}
                {:index 1, :type :invoke, :process 1, :f :txn, :value [[:r 2 nil] [:append 1 1]]}
                {:index 2, :type :ok, :process 0, :f :txn, :value [[:r 1 nil] [:append 2 1]]}
                {:index 3, :type :ok, :process 1, :f :txn, :value [[:r 2 []] [:append 1 1]]}
                {:index 4, :type :invoke, :process 0, :f :txn, :value [[:r 1 nil] [:r 2 nil]]}
                {:index 5, :type :ok, :process 0, :f :txn, :value [[:r 1 [1]] [:r 2 [1]]]}
                """).toString();

        assertThat(run("check", "--format=edn", "--model=list-append", "--explain", writeSkew))
                .isEqualTo(JepsenLite.VIOLATION);
        assertThat(text(err)).contains("G2");
        assertThat(run("check", "--format=edn", "--model=list-append", "--time-limit=1s", writeSkew))
                .isNotZero();
        assertThat(text(err)).contains("--time-limit does not apply");
        assertThat(run(
                        "check",
                        "--format=edn",
                        "--model=list-append",
                        "--consistency-models=snapshot-isolation",
                        writeSkew))
                .isZero();
        assertThat(run("check", "--format=edn", "--model=rw-register", writeSkew))
                .isEqualTo(JepsenLite.UNKNOWN);
    }

    @Test
    void violationIsExitCode1AndIsExplainedOnlyWhenAsked() throws IOException {
        Path file = file("bad", BAD);

        assertThat(run("check", "--format=edn", "--model=register", file.toString()))
                .isEqualTo(1);
        assertThat(text(out)).matches("\\Q" + file + "\\E\tnot-linearizable\t2\t\\d+\\R");
        assertThat(text(err)).isEmpty();

        run("check", "--format=edn", "--model=register", "--explain", file.toString());
        assertThat(text(err)).contains("first 4 events", "read (event 2) -> ok 2 (event 3)", "possible state: 1");
    }

    @Test
    void textThatLooksLikeTheNumberThatWasWrittenIsRecognizable() throws IOException {
        run(
                "check",
                "--format=edn",
                "--model=register",
                "--explain",
                file("text", BAD.replace("2", "\"1\"")).toString());
        assertThat(text(err)).contains("-> ok \"1\" (event 3)", "possible state: 1");
    }

    @Test
    void exploreSaysHowManyStatesThereAre() {
        assertThat(run("explore", "--terms=1")).isZero();

        assertThat(text(out))
                .containsPattern("no violation: \\d+ states within \\d+ events, .*, which is all there is");
        assertThat(run("explore", "--servers=9")).isEqualTo(2);
        assertThat(text(err)).contains("the number of servers is 9, but must be from 2 to 4");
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
        assertThat(run("run", "--within=1h", "--workload=set", "--nemesis=disk-lost-writes"))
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
        try (var unused = LockFile.of(directory.resolve(".jepsen-lite.lock"))) {
            assertThat(run("run", "--time=1s", "--report=" + directory)).isEqualTo(2);
        }

        assertThat(text(err)).contains("another command is writing there");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void aSystemFileWithAMistakeLeavesNoEarlierVerdictForCi() throws IOException {
        Path verdict = Files.writeString(directory.resolve("junit.xml"), "<testsuite errors=\"0\"/>");
        Path system = Files.writeString(directory.resolve("system.yaml"), "strat: server");

        assertThat(run("run", "--system=" + system, "--report=" + directory)).isEqualTo(2);
        assertThat(verdict).content().contains("errors=\"1\"");
    }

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

    @Test
    void searchDrawsWhatOneTestWouldDescribe() {
        assertThat(run("run", "--within=1s", "--nodes=3")).isEqualTo(2);
        assertThat(text(err)).contains("--nodes describes one test, but --within chooses another one for each seed");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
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
    void historyInWhichNothingSucceededIsNoGoodOne() throws IOException {
        Path file = file("failed", GOOD.replace(":ok", ":fail"));

        assertThat(run("check", "--format=edn", "--model=register", file.toString()))
                .isEqualTo(2);

        assertThat(text(out)).startsWith(file + "\tlinearizable\t1\t");
        assertThat(text(err)).contains("no operation in this history succeeded");
    }

    @Test
    void historyWithoutASuccessfulReadDoesNotPass() throws IOException {
        Path file = file("writes.jsonl", """
                {"process":0,"type":"invoke","f":"write","value":1}
                {"process":0,"type":"ok","f":"write","value":1}
                {"process":1,"type":"invoke","f":"read"}
                {"process":1,"type":"fail","f":"read"}
                """);

        assertThat(run("check", "--format=jsonl", "--model=register", file.toString()))
                .isEqualTo(2);
        assertThat(text(err)).contains("no read in this history succeeded");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            "key":"b","time":40   | the key a of its invocation
            "time":5              | in the order of their times
            "time":40,"result":1  | the answer in the field value
            """)
    void readThatWouldBeMisunderstoodIsRefused(String fields, String message) throws IOException {
        Path file = file("misread.jsonl", """
                {"process":0,"type":"invoke","f":"write","key":"a","value":1,"time":10}
                {"process":0,"type":"ok","f":"write","key":"a","value":1,"time":20}
                {"process":1,"type":"invoke","f":"read","key":"a","time":1}
                """ + "{\"process\":1,\"type\":\"ok\",\"f\":\"read\"," + fields + "}");

        assertThat(run("check", "--format=jsonl", "--model=register", file.toString()))
                .isEqualTo(2);
        assertThat(text(err)).contains(message);
    }

    @Test
    void reportThatCannotBeWrittenIsNoBugOfTheTester() throws IOException {
        Path page = Files.createDirectories(directory.resolve("report/history.jsonl"));

        assertThat(run("run", "--time=2s", "--nemesis=none", "--report=" + page.getParent()))
                .isEqualTo(2);
        assertThat(text(err)).contains("cannot use " + page).doesNotContain("this is a bug");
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
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            a revision that nobody made             | put a 0 2; range-at 9 {"zz":"1"} | 1
            one from before the first write         | put a 0 2; range-at 1 {"a":"7"}  | 1
            one that was read before it was written | range-at 2 {"a":"0"}; put a 0 2  | 1
            another value than the one written      | put a 0 2; range-at 2 {"a":"7"}  | 1
            what was there                          | put a 0 2; range-at 2 {"a":"0"}  | 0
            nothing before the first write          | put a 0 2; range-at 1 {}         | 0
            """)
    void readOfAnOldRevisionIsJudged(String name, String operations, int exitCode) throws IOException {
        var events = new StringBuilder();
        for (String operation : operations.split("; ", -1)) {
            String[] words = operation.split(" ", -1);
            boolean isPut = words[0].equals("put");
            String asked = isPut
                    ? "\"f\":\"put\",\"key\":\"%s\",\"value\":\"%s\"".formatted(words[1], words[2])
                    : "\"f\":\"range-at\",\"value\":" + words[1];
            String answer = isPut
                    ? "\"f\":\"put\",\"key\":\"a\",\"value\":{\"revision\":%s}".formatted(words[3])
                    : "\"f\":\"range-at\",\"value\":{\"values\":%s}".formatted(words[2]);
            events.append("{\"process\":0,\"type\":\"invoke\",%s}%n{\"process\":0,\"type\":\"ok\",%s}%n"
                    .formatted(asked, answer));
        }

        assertThat(run(
                        "check",
                        "--format=jsonl",
                        "--model=mvcc",
                        file("old", events.toString()).toString()))
                .as(name)
                .isEqualTo(exitCode);
    }

    @Test
    void setThatListsAnElementTwiceIsNoSet() throws IOException {
        String events = """
                {:process 0, :type :invoke, :f :add, :value 1}
                {:process 0, :type :ok, :f :add, :value 1}
                {:process 0, :type :invoke, :f :read, :value nil}
                {:process 0, :type :ok, :f :read, :value [1 1]}
                """;

        assertThat(run(
                        "check",
                        "--format=edn",
                        "--model=set",
                        file("twice", events).toString()))
                .isEqualTo(1);
    }

    @Test
    void keysOfAnIndependentTestAreJudgedOneByOne() throws IOException {
        String events = """
                {:process 0, :type :invoke, :f :write, :value [7 1]}
                {:process 0, :type :ok, :f :write, :value [7 1]}
                {:process 0, :type :invoke, :f :write, :value [8 5]}
                {:process 0, :type :ok, :f :write, :value [8 5]}
                {:process 1, :type :invoke, :f :read, :value [7 nil]}
                {:process 1, :type :ok, :f :read, :value [7 %s]}
                """;

        assertThat(run(
                        "check",
                        "--format=edn",
                        "--model=register",
                        file("good", events.formatted(1)).toString()))
                .isZero();
        assertThat(run(
                        "check",
                        "--format=edn",
                        "--model=register",
                        file("bad", events.formatted(5)).toString()))
                .isEqualTo(1);
    }

    @Test
    void garbledFileIsAnErrorAndTheOthersAreChecked() throws IOException {
        Path garbled = file("garbled", GOOD + "{:process 0");
        Path good = file("good", GOOD);
        Path missing = directory.resolve("missing");

        int code = run(
                "check", "--format=edn", "--model=register", garbled.toString(), missing.toString(), good.toString());

        assertThat(code).isEqualTo(2);
        assertThat(text(out).lines()).singleElement().asString().startsWith(good + "\tlinearizable");
        assertThat(text(err).lines())
                .satisfiesExactly(
                        first -> assertThat(first).contains(garbled + ":3: expected a key or }"),
                        second -> assertThat(second).contains(missing + ": there is no such file"));
    }

    @Test
    void operationOfAnotherWorkloadNamesTheLine() throws IOException {
        Path file = file("queue", "\n" + GOOD);

        assertThat(run("check", "--format=edn", "--model=queue", file.toString()))
                .isEqualTo(2);
        assertThat(text(err)).contains(file + ":2: expected one of the functions enqueue, dequeue, but found write");
    }

    @Test
    void unknownModelOrFormatListsThoseThatExist() {
        assertThat(run("check", "--format=edn", "--model=tree", "f")).isEqualTo(2);
        assertThat(text(err))
                .contains("no model \"tree\", only register, cas-register, kv-append, mvcc, lock, queue, set");

        assertThat(run("check", "--format=xml", "--model=set", "f")).isEqualTo(2);
        assertThat(text(err)).contains("no format \"xml\", only jepsen-log, edn, jsonl");
    }

    @Test
    void limitThatIsNoneIsBadUsage() throws IOException {
        Path file = file("good", GOOD);

        int code = run("check", "--format=edn", "--model=register", "--max-memory=0k", file.toString());
        assertThat(code).isEqualTo(2);
        assertThat(text(err)).contains("is not a size above 0");

        assertThat(run("check", "--format=edn", "--model=register", "--time-limit=5x", file.toString()))
                .isEqualTo(2);
        assertThat(text(err)).contains("is not a time above 0");

        assertThat(run("check", "--format=edn", "--model=register", "--time-limit=9000h", file.toString()))
                .isEqualTo(2);
        assertThat(text(err)).contains("a time must be less than a year");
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
        assertThat(directory.resolve("unconfirmed-logs")).isNotEmptyDirectory();
    }

    private Path file(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text);
    }

    private int run(String... arguments) {
        return JepsenLite.run(
                arguments,
                new PrintStream(out, true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8));
    }

    private static String text(ByteArrayOutputStream stream) {
        return stream.toString(StandardCharsets.UTF_8);
    }
}
