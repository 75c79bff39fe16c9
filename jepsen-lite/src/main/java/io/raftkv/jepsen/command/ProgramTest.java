package io.raftkv.jepsen.command;

import io.raftkv.jepsen.nemesis.Schedule;
import io.raftkv.jepsen.node.NodeDraw;
import io.raftkv.jepsen.node.NodeResult;
import io.raftkv.jepsen.node.NodeWorld;
import io.raftkv.jepsen.run.Plan;
import io.raftkv.jepsen.run.TestResult;
import io.raftkv.jepsen.run.TestSpec;
import io.raftkv.jepsen.sim.Search;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongFunction;

/**
 * {@code jepsen-lite run --node}: runs or searches, and says what the program did.
 *
 * @param printsLogs whether the nodes' standard error is printed after each run
 */
record ProgramTest(RunReport report, boolean printsLogs) {

    /** Most programs run in real time, so their tests are shorter than others. */
    static final Duration USUAL_TIME = Duration.ofSeconds(20);

    /** Runs the test for successive seeds until one is not good, and returns the exit code. */
    int run(TestSpec first, int runs, Function<TestSpec, Schedule> faults) throws IOException {
        var world = NodeWorld.of(report.err()::println);
        for (int run = 1; ; run++) {
            TestSpec test = first.seed(first.seed() + run - 1);
            long begin = System.nanoTime();
            NodeResult done = world.run(Plan.of(test, faults.apply(test)));
            var outcome = new Outcome(done.result());
            printLogs(done);
            outcome.printSummary(report.out(), (System.nanoTime() - begin) / 1e9);
            if (!done.result().isGood()) {
                outcome.explain(report.out());
                conclude(done);
                report.sayHowToRepeat(done.result());
                return outcome.exitCode();
            }
            if (run == runs) {
                done.result()
                        .findings()
                        .forEach(finding -> report.out()
                                .println("good: " + finding.check() + ": "
                                        + finding.verdict().explanation()));
                conclude(done);
                return JepsenLite.GOOD;
            }
        }
    }

    /** Runs drawn tests until one finds a violation or the time is up, and returns the exit code. */
    int search(NodeDraw draw, Duration within) throws IOException, InterruptedException {
        var world = NodeWorld.of(line -> {});
        var violations = new ConcurrentHashMap<Long, NodeResult>();
        long end = System.nanoTime() + within.toNanos();
        // A search needs one verdict, however slow the machine is.
        var hasGoodRun = new AtomicBoolean();
        BooleanSupplier isOver = () -> !violations.isEmpty() || (hasGoodRun.get() && System.nanoTime() - end > 0);
        LongFunction<TestResult> test = seed -> {
            NodeResult done = world.run(Plan.of(draw.test(seed)), isOver);
            printLogs(done);
            if (done.result().isViolated()) {
                violations.put(seed, done);
            } else if (done.result().isGood()) {
                hasGoodRun.set(true);
            }
            return done.result();
        };
        return new SearchRun(report.out(), report.err(), report)
                .search(
                        listener -> new Search(test, draw.usual().seed(), within, listener),
                        within,
                        violation -> conclude(Objects.requireNonNull(
                                violations.get(violation.spec().seed()))));
    }

    private void printLogs(NodeResult done) {
        if (printsLogs) {
            done.logs()
                    .forEach((node, log) ->
                            log.lines().forEach(line -> report.err().println(node + ": " + line)));
        }
    }

    private void conclude(NodeResult done) throws IOException {
        done.notes().forEach(note -> report.out().println("note: " + note));
        if (!done.result().history().events().isEmpty()) {
            report.out().println("timing: " + done.timing());
        }
        report.write(done.result(), done);
    }
}
