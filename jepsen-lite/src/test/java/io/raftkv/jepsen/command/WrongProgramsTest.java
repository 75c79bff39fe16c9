package io.raftkv.jepsen.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** For each rule in the manual's table of workloads, a program that breaks only this rule does not pass. */
@Tag("slow")
class WrongProgramsTest {

    @TempDir
    private Path directory;

    private String command = "";

    @BeforeEach
    void copyTheProgram() throws IOException {
        command = copy("wrong_node.py");
    }

    /** Returns the value of {@code --node}. */
    private String copy(String program) throws IOException {
        Path own = Files.createTempDirectory(directory, "node");
        try (var source = getClass().getResourceAsStream(program)) {
            Files.copy(source, own.resolve(program));
        }
        return Example.copy("python", own).python(program);
    }

    private ExampleRun run(String workload, String injectedBug, String flags) {
        return ExampleRun.of(command + " " + workload + " " + injectedBug, "--workload " + workload + " " + flags);
    }

    private ExampleRun alone(String workload, String injectedBug) {
        return run(workload, injectedBug, "--nodes 1 --time 8s --rate 100 --max-writes-per-key 200");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "echo",
                "unique-ids",
                "broadcast",
                "g-set",
                "g-counter",
                "pn-counter",
                "lin-kv",
                "txn-list-append",
                "txn-rw-register",
                "kafka"
            })
    void programWithoutAMistakeIsGood(String workload) {
        alone(workload, "none").assertGood();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            echo            | changes           | echo:
            unique-ids      | repeats           | generated twice
            broadcast       | loses             | eventual set:
            broadcast       | invents           | eventual set:
            broadcast       | denies-effect     | eventual set:
            g-set           | loses             | eventual set:
            g-set           | invents           | eventual set:
            g-set           | denies-effect     | eventual set:
            g-counter       | loses             | the additions give
            g-counter       | counts-twice      | the additions give
            g-counter       | denies-effect     | the additions give
            g-counter       | is-rarely-right   | the additions give
            g-counter       | refuses-to-confirm | did not answer the final reads
            pn-counter      | loses             | the additions give
            lin-kv          | stale             | linearizable
            lin-kv          | ignores-from      | linearizable
            lin-kv          | read-says-missing | linearizable
            lin-kv          | cas-says-missing  | error 20
            lin-kv          | write-says-missing | error 20
            lin-kv          | says-different    | error 22
            lin-kv          | denies-effect     | linearizable
            txn-list-append | loses             | (append):
            txn-list-append | invents           | (append):
            txn-list-append | misses-own-write  | internal
            txn-list-append | denies-effect     | G1a
            txn-rw-register | loses             | (registers):
            txn-rw-register | invents           | (registers):
            txn-rw-register | misses-own-write  | internal
            txn-rw-register | denies-effect     | G1a
            kafka           | reuses-offset     | there is both
            kafka           | stores-twice      | is also at offset
            kafka           | skips             | a poll skips
            kafka           | reorders          | a poll
            kafka           | invents           | was not sent
            kafka           | loses             | no poll returns it
            kafka           | denies-effect     | or refused
            kafka           | lists-too-much    | was never committed
            kafka           | forgets-commits   | no committed offset is ever listed
            """)
    void brokenRuleIsAViolation(String workload, String injectedBug, String expected) {
        ExampleRun run = alone(workload, injectedBug);

        run.assertViolation();
        assertThat(run.output()).contains(expected).doesNotContain("Traceback");
    }

    @ParameterizedTest
    @CsvSource({
        "broadcast, broadcast",
        "g-set, add",
        "g-counter, add",
        "lin-kv, write",
        "lin-kv, cas",
        "lin-kv, matching-cas",
        "kafka, send",
        "kafka, commit_offsets",
        "kafka, list_committed_offsets"
    })
    void typeOfRequestThatNeverSucceedsLeavesTheVerdictUnknown(String workload, String type) {
        ExampleRun run = alone(workload, "refuses-" + type);

        assertThat(run.exitCode()).as(run.output()).isEqualTo(JepsenLite.UNKNOWN);
        assertThat(run.output()).contains("so that type was not tested");
    }

    @ParameterizedTest
    @ValueSource(strings = {"txn-list-append", "txn-rw-register"})
    void transactionMustSeeItsOwnWritesInTheWeakestModel(String workload) {
        ExampleRun run = run(workload, "misses-own-write", "--nodes 1 --time 8s --consistency-models read-uncommitted");

        run.assertViolation();
        assertThat(run.output()).contains("own-write");
    }

    @ParameterizedTest
    @ValueSource(strings = {"broadcast", "g-set", "g-counter", "lin-kv", "txn-list-append", "txn-rw-register", "kafka"})
    void nodeThatStopsAcceptingWritesHasNotRecovered(String workload) {
        assertThat(alone(workload, "stops-writing").violations())
                .singleElement()
                .asString()
                .startsWith("violation: recovery: the servers answered the final reads, but accepted no write")
                .contains("ended with: ");
    }

    @ParameterizedTest
    @CsvSource({"none, 0", "refuses-cas, 2", "refuses-matching-cas, 2", "says-different, 1"})
    void evenTheShortestRunIsGoodOnlyAfterACasHasSucceeded(String bug, int status) {
        ExampleRun run = run("lin-kv", bug, "--nodes 1 --clients 1 --time 1s --rate 3");

        assertThat(run.exitCode()).as(run.output()).isEqualTo(status);
    }

    @Test
    void writesMustReachEveryNodeInTheWeakestModel() {
        assertThat(run("txn-rw-register", "none", "--nodes 2 --time 1s --rate 20 --consistency-models read-uncommitted")
                        .output())
                .contains("violation: durability", "a replica lags", "limit of 30 s");
    }

    @Test
    void aStaleReadNamesTheWriteThatItContradicts() {
        assertThat(alone("lin-kv", "stale").output())
                .contains("stale read: it contradicts the acknowledged write of process");
    }

    @Test
    void nodesThatNeverServeAreGoodOnlyWithTheFlag() {
        assertThat(run("echo", "only-n1", "--nodes 3 --time 2s").output())
                .contains("unknown: recovery: n2, n3 never answered ok", "--leader-only");
        run("echo", "only-n1", "--nodes 3 --time 2s --leader-only").assertGood();
    }

    @Test
    void nodeThatRefusesEverythingHasItsErrorShown() {
        assertThat(alone("echo", "refuses-echo").output())
                .contains("the servers did not answer the final reads: error 11");
    }

    @Test
    void runThatIsTooShortToTestCommitsSaysSo() {
        assertThat(run("kafka", "forgets-commits", "--nodes 1 --time 4s --rate 10")
                        .output())
                .contains("so commits were not tested");
    }

    @ParameterizedTest
    @CsvSource({
        "'\uFEFF#!/usr/bin/env python3\n', byte order mark",
        "'#!/usr/bin/env python3\r\n', CR LF",
        "'', names no interpreter"
    })
    void scriptThatDoesNotReachItsInterpreterIsNoViolation(String firstLine, String cause) throws IOException {
        Path script = Files.writeString(directory.resolve("node.py"), firstLine + "print(input())\n");
        assertThat(script.toFile().setExecutable(true)).isTrue();

        ExampleRun run = ExampleRun.of(script.toString(), "--workload echo --time 1s");

        assertThat(run.exitCode()).as(run.output()).isEqualTo(JepsenLite.UNKNOWN);
        assertThat(run.output()).contains(cause);
    }

    @Test
    void nodeThatAbortsSomeTransactionsHasRecovered() {
        alone("txn-list-append", "aborts").assertGood();
    }

    @Test
    void nodesThatShouldShareTheirStateAndNeverTalkAreNotGood() {
        String flags = "--nodes 2 --time 2s --consistency-models read-committed";

        assertThat(run("txn-rw-register", "none", flags).output()).contains("unknown: test: nothing was replicated");
        assertThat(run("broadcast", "none", "--nodes 2 --time 2s").output()).doesNotContain("nothing was replicated");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --nodes n1 --rate 5                  | 51 ok
            --nodes n1,n2 --rate 5               | and 2 answered
            --node-count 1 --rate 2.5            | 26 ok
            --node-count 1 --log-net-send        | clients -> n1: c1 echo
            --nodes 1 --log-net-send --log-net-recv | n1 -> clients: c1 echo_ok
            """)
    void flagsOfMaelstromsTutorialMeanWhatTheyMeanThere(String flags, String expected) {
        ExampleRun run = run("echo", "none", "--time-limit 10 " + flags);

        run.assertGood();
        assertThat(run.output()).contains(expected);
    }

    @Test
    void readsFallBetweenTwoMessagesThatWereSentTogether() {
        String flags = "--nodes 2 --clients 4 --time 5s --rate 1000 --consistency-models read-committed";

        assertThat(run("txn-rw-register", "sends-each-write", flags).output()).contains("G1b");
    }

    @Test
    void handlersOfOneNodeOverlapSoThatAMissingLockShows() throws IOException {
        ExampleRun run =
                ExampleRun.of(copy("racing_node.py"), "-w unique-ids --nodes 1 --clients 10 --rate 100 --time 1s");

        assertThat(run.violations()).containsExactly("violation: unique ids: an id was generated twice");
    }

    @Test
    void reportDrawsTheMessageThatShouldHaveCarriedALostElement() throws IOException {
        Path report = directory.resolve("report");
        ExampleRun run =
                run("broadcast", "none", "--nodes 3 --time 60s --rate 50 --nemesis partition --report " + report);
        var lost = Pattern.compile("at the end: \\[(\\d+)").matcher(run.output());

        assertThat(lost.find()).as(run.output()).isTrue();
        assertThat(Files.readString(report.resolve("index.html")))
                .containsPattern("copy element=" + lost.group(1) + " \\(the link is cut");
    }

    /** The node sends each element to the others once, whatever its mistake. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void broadcastThatNeverRetriesFailsEveryRunWithPartitions(int seed) {
        String flags = "--nodes 3 --time 20s --rate 10 --seed " + seed;

        assertThat(run("broadcast", "none", flags + " --nemesis partition").violations())
                .singleElement()
                .asString()
                .startsWith("violation: eventual set");
    }
}
