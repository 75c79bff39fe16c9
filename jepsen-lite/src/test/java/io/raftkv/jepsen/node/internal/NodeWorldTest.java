package io.raftkv.jepsen.node.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.nemesis.Schedule;
import io.raftkv.jepsen.node.NodeResult;
import io.raftkv.jepsen.node.NodeWorld;
import io.raftkv.jepsen.node.Timing;
import io.raftkv.jepsen.os.LoopDisks;
import io.raftkv.jepsen.process.HarnessException;
import io.raftkv.jepsen.run.Conditions;
import io.raftkv.jepsen.run.NodeProgram;
import io.raftkv.jepsen.run.Plan;
import io.raftkv.jepsen.run.TestSpec;
import io.raftkv.raft.sim.Link;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The nodes are shell scripts, which start in a millisecond. */
class NodeWorldTest {

    /** Answers {@code init}, and defines {@code next}, which reads a request, and {@code reply}. */
    private static final String START = """
            next() { read -r line || exit 0; id=${line##*'"msg_id":'}; id=${id%%[,\\}]*}; src=${line##*'"src":"'}; src=${src%%'"'*}; }
            reply() { printf '{"src":"n","dest":"%s","body":{"in_reply_to":%s,%s}}\\n' "$src" "$id" "$1"; }
            next
            """;

    private static final String WITH_TICKS = START + """
            reply '"type":"init_ok","tick_ms":1000'
            serve() { while next; do if [ $src = clock ]; then reply '"type":"tick_ok"'; else "$@"; fi; done; }
            """;

    private static final String UNIQUE = """
            generate() { reply '"type":"generate_ok","id":"'$src-$id'"'; }
            """;

    private static NodeResult run(String script, String faults, Duration timeout) {
        var program = NodeProgram.of(List.of("sh", "-c", script));
        var spec = new TestSpec("unique-ids", "none", 2, 2, 10, Duration.ofSeconds(2), 1, Conditions.USUAL, program);
        return new NodeWorld(timeout, true, line -> {}).run(Plan.of(spec, Schedule.parse(faults)));
    }

    private static NodeResult run(String script) {
        return run(script, "", Duration.ofMinutes(10));
    }

    private static String violation(NodeResult done) {
        assertThat(done.result().isViolated()).isTrue();
        return done.result().findings().getLast().verdict().explanation();
    }

    @Test
    void programThatTakesItsTimeFromTheTesterRepeatsItsRun() {
        var first = run(WITH_TICKS + UNIQUE + "serve generate");

        assertThat(first.result().isGood()).isTrue();
        assertThat(first.timing()).isEqualTo(Timing.VIRTUAL);
        assertThat(run(WITH_TICKS + UNIQUE + "serve generate").result().history())
                .isEqualTo(first.result().history());
    }

    @Test
    void onlyFsyncedFilesSurviveAPowerLoss() {
        assumeTrue(LoopDisks.whyUnavailable().isEmpty(), LoopDisks.whyUnavailable());
        String loss = "900ms power-loss start power-loss all\n1000ms power-loss end restart all";
        String script = WITH_TICKS + """
                generate() { echo >>count; SYNC count .; reply '"type":"generate_ok","id":"'${PWD##*/}-$(wc -l <count)'"'; }
                serve generate
                """;
        var limit = Duration.ofMinutes(10);

        assertThat(run(script.replace("SYNC", "sync"), loss, limit).result().isGood())
                .isTrue();
        assertThat(run(script.replace("SYNC", "true"), loss, limit).result().isViolated())
                .isTrue();
    }

    @Test
    void filesSurviveAKillAndMemoryDoesNot() {
        String kill = "900ms kill start kill all\n1000ms kill end restart all";
        String generate = """
                generate() { n=$((n + 1)); echo $n >count; reply '"type":"generate_ok","id":"'${PWD##*/}-$n'"'; }
                """;
        var timeout = Duration.ofMinutes(10);

        assertThat(run(WITH_TICKS + generate + "[ -e count ] && read n <count; serve generate", kill, timeout)
                        .result()
                        .isGood())
                .isTrue();
        assertThat(violation(run(WITH_TICKS + generate + "serve generate", kill, timeout)))
                .startsWith("an id was generated twice");
    }

    @Test
    void lineThatIsNoMessageIsShownWithTheLogAndCannotControlTheTerminal() {
        assertThat(violation(run(START + "echo ready >&2; printf '\\n\\033[2JHello\\n'; cat >/dev/null")))
                .isEqualTo("n1 printed as line 2: \\u001B[2JHello; expected a JSON message; print everything else to"
                        + " standard error\n  n1 logged: ready");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            serve echo '{"src":"n1","dest":"n9","body":{}}'  | expected a client, n1 to n2 or one of [lin-kv
            serve echo '{"src":"n1","body":{}}'              | expected a string in "dest", but that field is missing
            serve echo '{"a":1}{"a":2}'                      | expected one message on each line
            serve echo '{'                                   | expected valid JSON, all on one line
            serve printf '\\377\\n'                          | expected UTF-8
            serve reply '"type":"generate_ok"'               | expected a value in "id", but that field is missing
            serve reply '"type":"generate"'                  | expected "generate_ok" or "error" in "type", but found "generate"
            serve reply '"type":"error","code":"11"'         | expected an integer in "code", but found "11"
            f() { id=9; reply '"type":"x"'; }; serve f       | has sent no request with this "msg_id"
            serve exit 3                                     | ended with exit status 3
            f() { tr '\\0' x </dev/zero; }; serve f          | expected its end within 16 MiB
            """)
    void breachOfTheProtocolIsNamedInOneLine(String script, String expected) {
        assertThat(violation(run(WITH_TICKS + script))).contains(expected).hasLineCount(1);
    }

    @Test
    void floodEndsTheRun() {
        String flood = "serve yes '{\"src\":\"n1\",\"dest\":\"n2\",\"body\":{}}'";

        assertThat(violation(run(WITH_TICKS + flood)))
                .contains("floods the network with more than 20400 messages in a second");
    }

    @Test
    void runOfASearchThatIsOverIsGivenUpOnceItHasTakenLongerThanPlanned() {
        String circle = "echo '{\"src\":\"n\",\"dest\":\"n2\",\"body\":{\"msg_id\":1}}'";
        var program = NodeProgram.of(List.of("sh", "-c", WITH_TICKS + "f() { sleep 0.2; " + circle + "; }; serve f"));
        var spec = new TestSpec("echo", "none", 2, 2, 100, Duration.ofMillis(100), 1, Conditions.USUAL, program);

        var result = new NodeWorld(Duration.ofMinutes(10), true, line -> {})
                .run(Plan.of(spec), () -> true)
                .result();

        assertThat(result.findings().getFirst().verdict())
                .isInstanceOf(Verdict.Unknown.class)
                .extracting(Verdict::explanation)
                .asString()
                .contains("was given up", "go round in a circle");
    }

    @Test
    void programWithoutTimersRepeatsItsRunUnchanged() {
        assumeTrue(NodeProcess.canSeeSleep());
        String script = START + UNIQUE + "reply '\"type\":\"init_ok\"'; while next; do generate; done";
        var first = run(script);

        assertThat(first.result().isGood()).isTrue();
        assumeTrue(first.timing() == Timing.IN_STEP, "the machine kept a node waiting for a second");
        var second = run(script);
        assumeTrue(second.timing() == Timing.IN_STEP, "the machine kept a node waiting for a second");
        assertThat(second.result().history()).isEqualTo(first.result().history());
    }

    @Test
    void chaseCutsOffWhoeverTalksAndLetsTheOneBeforeReturn() {
        var chase = new LeaderIsolation(new SplittableRandom(1), 3, 100);

        for (long talker : List.of(1L, 2L)) {
            assertThat(IntStream.range(0, 40).filter(message -> chase.takesEffect(talker, 0)))
                    .hasSize(1);
            assertThat(chase.cuts(new Link(3, talker), 0)).isTrue();
            assertThat(chase.cuts(new Link(3, 3 - talker), 0)).isFalse();
        }
        assertThat(chase.cuts(new Link(3, 2), 100)).isFalse();
    }

    @Test
    void nodeThatClosesItsInputIsNamed() {
        assertThat(violation(run(START + "exec <&-; reply '\"type\":\"init_ok\",\"tick_ms\":10'; exec sleep 600")))
                .startsWith("n1 closed its standard input");
    }

    @Test
    void silentNodeIsToldToFlush() {
        assertThat(violation(run("cat >/dev/null", "", Duration.ofMillis(50))))
                .isEqualTo("n1 did not answer init within 0.05 s; expected init_ok; flush standard output after each"
                        + " message");
    }

    @Test
    void secondAnswerIsNotedButNoViolation() {
        var done = run(WITH_TICKS + UNIQUE + "twice() { generate; generate; }; serve twice");

        assertThat(done.result().isGood()).isTrue();
        assertThat(done.notes()).singleElement().asString().contains("answered a request a second time, in line");
    }

    @Test
    void answerThatAPauseDelaysIsNotedAsLate() {
        var program = NodeProgram.of(List.of("sh", "-c", WITH_TICKS + UNIQUE + "serve generate"));
        var spec = new TestSpec("unique-ids", "none", 2, 2, 2, Duration.ofSeconds(9), 1, Conditions.USUAL, program);
        var pause = Schedule.parse("0ms pause start pause S1\n8000ms pause end resume all");
        var done = new NodeWorld(Duration.ofMinutes(10), true, line -> {}).run(Plan.of(spec, pause));

        assertThat(done.result().isGood()).isTrue();
        assertThat(done.notes()).singleElement().asString().contains("but clients wait 5000 ms");
    }

    @Test
    void everyMessageHasAnIdBesideItsBody() {
        String strict = "f() { case $line in '{\"id\":'[0-9]*) generate;; *) exit 3;; esac; }; serve f";

        assertThat(run(WITH_TICKS + UNIQUE + strict).result().isGood()).isTrue();
    }

    @Test
    void crashIsShownFromItsFirstLineHoweverLongTheStackTrace() {
        String crash = "f() { echo 'panic: index out of range' >&2; seq 100 >&2; exit 2; }; serve f";

        assertThat(violation(run(WITH_TICKS + crash))).contains("logged: panic: index out of range");
    }

    @Test
    void timeThatTheTesterLosesIsMeasured() {
        var events = new EventQueue();
        var lost = Duration.ofMillis(110);
        events.at(0, () -> {
            for (long end = System.nanoTime() + lost.toNanos(); System.nanoTime() - end < 0; ) {
                LockSupport.parkNanos(1_000_000);
            }
        });
        var isOver = new AtomicBoolean();
        events.at(1, () -> isOver.set(true));

        events.runUntil(() -> isOver.get(), () -> true, () -> {});

        assertThat(Duration.ofNanos(events.slip())).isGreaterThan(lost.dividedBy(2));
    }

    @Test
    void programThatCannotStartIsNoViolation() {
        var program = NodeProgram.of(List.of("./absent"));
        var spec = new TestSpec("echo", "none", 1, 1, 1, Duration.ofSeconds(1), 1, Conditions.USUAL, program);

        assertThatThrownBy(() -> NodeWorld.of(line -> {}).run(Plan.of(spec)))
                .isInstanceOf(HarnessException.class)
                .hasMessage("cannot run ./absent: there is no such program");
    }

    @Test
    void nullIsAnEmptyArrayAsGoWritesIt() {
        assertThat(Body.of("read_ok", "messages", null).list("messages")).isEmpty();
        assertThatThrownBy(() -> Body.of("read_ok").list("messages")).hasMessageContaining("missing");
    }

    @Test
    void commandSurvivesItsOwnText() {
        var words = List.of("python3", "my node.py", "it's", "", "\"");

        assertThat(NodeProgram.words(NodeProgram.of(words).commandText())).isEqualTo(words);
    }
}
