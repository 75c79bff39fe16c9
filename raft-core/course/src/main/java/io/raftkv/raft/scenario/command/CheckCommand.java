package io.raftkv.raft.scenario.command;

import io.raftkv.raft.playback.ExplorerPage;
import io.raftkv.raft.scenario.Lesson;
import io.raftkv.raft.scenario.ScriptedScenario;
import io.raftkv.raft.scenario.check.CoreCheck;
import io.raftkv.raft.scenario.transcript.ScenarioRecording;
import io.raftkv.raft.world.GuaranteeBroken;
import io.raftkv.raft.world.Script;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** {@code scenario check}: a {@link CoreCheck} with its progress and its verdict on the terminal. */
final class CheckCommand {

    private static final Duration BETWEEN_LINES = Duration.ofSeconds(5);

    private final PrintStream out;
    private final PrintStream err;
    private long lastLine = System.nanoTime();

    CheckCommand(PrintStream out, PrintStream err) {
        this.out = out;
        this.err = err;
    }

    /** Returns whether the core has passed. */
    boolean run(long seed, int runs) throws IOException, InterruptedException {
        err.println("checking the core in " + runs + " random runs of 2 to " + Script.MAX_SIZE + " servers");
        Optional<CoreCheck.Failure> failure;
        try {
            failure = CoreCheck.firstFailure(seed, runs, passed -> printProgress(passed, runs));
        } catch (TimeoutException endless) {
            out.println("✗ " + endless.getMessage());
            return false;
        }
        if (failure.isPresent()) {
            explain(failure.get());
            return false;
        }
        out.println("✓ no guarantee was broken in " + runs + " runs; those with unchanged members also recovered");
        IntStream.of(3, 5).forEach(size -> out.println("  " + CoreCheck.quorums(size)));
        out.println("  not checked: leases, that transfers succeed, and the code around the core");
        return true;
    }

    private void printProgress(int passed, int runs) {
        if (System.nanoTime() - lastLine >= BETWEEN_LINES.toNanos()) {
            lastLine = System.nanoTime();
            err.println(passed + " of " + runs + " runs have passed");
        }
    }

    private void explain(CoreCheck.Failure failure) throws IOException {
        String what = switch (failure.thrown()) {
            case GuaranteeBroken broken -> "unsafe: " + broken.getMessage();
            case AssertionError outage -> "makes no progress: " + outage.getMessage();
            case Throwable other ->
                "a server stops" + CoreCheck.placeInCore(Stream.of(other.getStackTrace())) + ": " + other;
        };
        String text = failure.script().toString();
        Path file = Files.writeString(Files.createTempFile("raft-failure-", ".txt"), text);
        out.println("✗ " + what + "\n\n" + text.indent(4));
        out.println("Play it with a transcript: raft-core/bin/scenario " + file);
        var scenario =
                new ScriptedScenario(new Lesson("", "A run that this core fails", "", what, ""), Script.parse(text));
        out.println(ExplorerPage.offer(ScenarioRecording.of(scenario, 1, _ -> {})));
    }
}
