package io.raftkv.jepsen.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The verdicts on the programs in {@code examples/python}, and on a wrong copy of each. */
@Tag("slow")
class PythonExamplesTest {

    /** A workload, the flags of a short run, and a mistake that this run shows. */
    enum Case {
        ECHO("echo", "--nodes 1 --time 1s --rate 10", "body[\"echo\"]", "str(body[\"echo\"])[:-1]"),
        IDS_REPEAT_AFTER_A_RESTART(
                "unique-ids",
                "--nodes 2 --nemesis kill-all --nemesis-interval 1 --time 4s --rate 10",
                "{prefix}-",
                "{node.id}-"),
        GOSSIP_IS_SENT_ONLY_ONCE(
                "broadcast",
                "--nodes 2 --nemesis partition --nemesis-interval 1 --time 4s --rate 10",
                "sorted(pending)})",
                "sorted(pending)}); pending.clear()"),
        ELEMENTS_ARE_NOT_SAVED(
                "g-set",
                "--nodes 2 --nemesis kill-all --nemesis-interval 1 --time 4s --rate 10",
                "journal.append(body[\"element\"])",
                "pass"),
        FAILED_SWAP_COUNTS_AS_DONE(
                "g-counter",
                "--nodes 2 --time 1s --rate 50 --latency 10",
                "value + body[\"delta\"]):",
                "value + body[\"delta\"]) or True:"),
        LARGER_SUM_COUNTS_AS_NEWER(
                "pn-counter",
                "--nodes 2 --time 3s --rate 10",
                "body[\"total\"]))",
                "body[\"total\"]), key=lambda share: share[1])"),
        READS_SKIP_THE_LOG(
                "txn-list-append",
                "--nodes 2 --time 1s --rate 50",
                "results[entry[\"id\"]] = None",
                "results[entry[\"id\"]] = execute(body[\"txn\"])"
                        + " if all(op[0] == \"r\" for op in body[\"txn\"]) else None"),
        CONFLICTS_ARE_OVERWRITTEN(
                "txn-rw-register",
                "--nodes 2 --time 1s --rate 50 --latency 10",
                "raise Error(TXN_CONFLICT, \"another transaction committed first\")",
                "await store.write(\"registers\", after)"),
        OFFSETS_ARE_TAKEN_TWICE(
                "kafka", "--time 2s --rate 100", "while not await store.create(", "while await store.write(");

        private final String workload;
        private final String flags;
        private final String right;
        private final String wrong;

        Case(String workload, String flags, String right, String wrong) {
            this.workload = workload;
            this.flags = flags;
            this.right = right;
            this.wrong = wrong;
        }

        private String file() {
            return workload.replace('-', '_') + ".py";
        }

        private ExampleRun run(Example example, String moreFlags) {
            return ExampleRun.of(example.python(file()), "--workload " + workload + " --seed 1 " + moreFlags);
        }
    }

    @TempDir
    private Path directory;

    @ParameterizedTest
    @EnumSource
    void sameRunIsGoodWithoutTheMistakeAndAViolationWithIt(Case test) throws IOException {
        var example = Example.copy("python", directory);
        test.run(example, test.flags).assertGood();

        example.replace(test.file(), test.right, test.wrong);
        ExampleRun run = test.run(example, test.flags);
        run.assertViolation();
        // A mistake that only crashes the program would not test the workload's checker.
        assertThat(run.output()).doesNotContain("Traceback");
    }

    @ParameterizedTest
    @EnumSource
    @EnabledIfSystemProperty(named = Example.ALL, matches = "true")
    void correctProgramPassesDrawnFaults(Case test) throws IOException {
        test.run(Example.copy("python", directory), "--within 20s").assertGood();
    }

    @ParameterizedTest
    @EnumSource(names = "GOSSIP_IS_SENT_ONLY_ONCE")
    @EnabledIfSystemProperty(named = Example.ALL, matches = "true")
    void correctProgramAlsoWorksWithItsOwnTimers(Case test) throws IOException {
        var example = Example.copy("python", directory).replace("node.py", "JEPSEN_LITE_TICKS", "NOT_SET");
        test.run(example, test.flags).assertGood();
    }
}
