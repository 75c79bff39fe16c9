package io.raftkv.jepsen.sequence.worker;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftkv.jepsen.os.TempDirectory;
import io.raftkv.jepsen.process.HarnessException;
import io.raftkv.jepsen.sequence.ScenarioFailure;
import io.raftkv.jepsen.sequence.SequenceRun;
import io.raftkv.jepsen.sequence.VirtualTime;
import io.raftkv.jepsen.sequence.worker.WorkerMessage.MessageType;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The program that runs in virtual time. For each input line {@code KIND SEED}, it runs a sequence and prints {@link WorkerMessage}s. It
 * exits at the first violation, or when the tester is gone. The servers log to the standard error.
 */
final class WorkerMain implements SequenceRun.Listener {

    private static final Logger LOG = LoggerFactory.getLogger(WorkerMain.class);
    private static final Duration LONGEST_STEP = Duration.ofMinutes(10);

    /** So that the exception of a thread that is left over counts for its own sequence. */
    private static final Duration AFTER_STOP = Duration.ofSeconds(30);

    private static final int FRAMES_SHOWN = 5;

    private final PrintStream tester = new PrintStream(System.out, true, UTF_8);
    private volatile long sequenceBegun;
    private volatile long stepBegun = System.nanoTime();

    private WorkerMain() {}

    public static void main(String[] arguments) throws Exception {
        VirtualTime.exitWithTester();
        var worker = new WorkerMain();
        System.setOut(System.err);
        Thread.setDefaultUncaughtExceptionHandler(worker::fail);
        Thread main = Thread.currentThread();
        Thread.ofPlatform().daemon().start(() -> worker.limitSteps(main));
        var input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            String[] words = line.split(" ", -1);
            worker.run(SequenceKind.named(words[0]), Long.parseLong(words[1]));
        }
        VirtualTime.exit(0);
    }

    private void run(SequenceKind kind, long seed) throws Exception {
        sequenceBegun = System.nanoTime();
        Path directory =
                Path.of(System.getProperty("java.io.tmpdir")).toRealPath().resolve("sequence");
        TempDirectory.delete(directory); // that of the sequence before
        Files.createDirectory(directory);
        var run = new SequenceRun(seed, directory, this);
        kind.run(run);
        run.step("stop", () -> {
            run.finish();
            VirtualTime.sleep(AFTER_STOP);
        });
        saveCoverage();
        send(MessageType.PASSED, "");
    }

    /** JaCoCo's agent cannot be asked over a socket here, because its thread would stop the virtual time. */
    private static void saveCoverage() throws ReflectiveOperationException {
        if (System.getenv(Worker.COVERAGE_AGENT) != null) {
            Object agent = Class.forName("org.jacoco.agent.rt.RT")
                    .getMethod("getAgent")
                    .invoke(null);
            agent.getClass().getMethod("dump", boolean.class).invoke(agent, true);
        }
    }

    private void limitSteps(Thread main) {
        while (System.nanoTime() - stepBegun < LONGEST_STEP.toNanos()) {
            VirtualTime.sleep(Duration.ofMinutes(1));
        }
        exit(
                MessageType.LATE,
                "it has not ended after " + LONGEST_STEP.toMinutes() + " minutes, and waits"
                        + ownFrames(main.getStackTrace()));
    }

    private void fail(Thread thread, Throwable thrown) {
        LOG.error("the sequence has failed", thrown);
        var type = ScenarioFailure.isLate(thrown) ? MessageType.LATE : MessageType.WRONG;
        switch (thrown) {
            case ScenarioFailure failure -> exit(type, String.valueOf(failure.getMessage()));
            case HarnessException impossible -> exit(MessageType.IMPOSSIBLE, String.valueOf(impossible.getMessage()));
            case IOException failed -> exit(MessageType.IMPOSSIBLE, "the tester cannot use its files: " + failed);
            default ->
                exit(
                        type,
                        "expected success, but the thread " + thread.getName() + " got " + thrown
                                + ownFrames(thrown.getStackTrace()));
        }
    }

    private static String ownFrames(StackTraceElement[] stack) {
        return Stream.of(stack)
                .filter(frame -> frame.getClassName().startsWith("io.raftkv."))
                .limit(FRAMES_SHOWN)
                .map(frame -> "\n  at " + frame)
                .collect(Collectors.joining());
    }

    @Override
    public void begun(String step) {
        stepBegun = System.nanoTime();
        LOG.info("step: {}", step);
        send(MessageType.BEGUN, step);
    }

    @Override
    public void ended(String step) {
        send(MessageType.ENDED, step);
    }

    @Override
    public void noted(String text) {
        LOG.info("{}", text);
        send(MessageType.NOTE, text);
    }

    private synchronized void exit(MessageType type, String text) {
        send(type, text);
        VirtualTime.exit(1);
    }

    private synchronized void send(MessageType type, String text) {
        tester.println(new WorkerMessage(type, System.nanoTime() - sequenceBegun, text).line());
    }
}
