package io.raftkv.jepsen.run;

import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.history.HistoryFormat;
import io.raftkv.jepsen.run.TestResult.Finding;
import io.raftkv.jepsen.run.internal.RunFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;

/**
 * A run with its result, small enough for a bug report; see {@link RunFile}.
 *
 * @param world where it ran, such as {@code sim}
 * @param plan the run
 * @param findings the verdicts of the checks
 * @param events the number of events in the history
 * @param historyDigest SHA-256 of the history as JSON lines, in hexadecimal, to compare another history with it
 */
public record SavedRun(String world, Plan plan, List<Finding> findings, int events, String historyDigest) {

    /** The world whose runs can be repeated event by event. */
    public static final String SIMULATION = "sim";

    /** The world of programs that speak Maelstrom's protocol. It depends on the program whether a run repeats exactly. */
    public static final String NODES = "nodes";

    /** The world of servers that a file describes. The command of its {@link NodeProgram} is the name of that file. */
    public static final String SYSTEM = "system";

    /** Copies the list. */
    public SavedRun {
        findings = List.copyOf(findings);
    }

    /** Creates the saved form of a run. */
    public static SavedRun of(String world, Plan plan, TestResult result) {
        var history = result.history();
        return new SavedRun(world, plan, result.findings(), history.events().size(), digest(history));
    }

    /** Whether the run can be repeated and made smaller. */
    public boolean isRepeatable() {
        return world.equals(SIMULATION) || (plan.spec().program() != null && !world.equals(SYSTEM));
    }

    /** The command line that repeats a saved run. */
    public static String replayLine(Path file) {
        return TestSpec.tester() + " replay " + TestSpec.quoted(file);
    }

    /** The command line that makes a saved run smaller. */
    public static String shrinkLine(Path file) {
        return TestSpec.tester() + " shrink " + TestSpec.quoted(file);
    }

    /** Whether a history equals that of this run, event by event. */
    public boolean hasHistory(History history) {
        // Files of earlier releases have the digest of events that name no server.
        return digest(history).equals(historyDigest)
                || digest(new History(history.events().stream()
                                .map(event -> event.node(null))
                                .toList()))
                        .equals(historyDigest);
    }

    private static String digest(History history) {
        try {
            var lines = new StringBuilder();
            HistoryFormat.JSONL.write(history, lines);
            var sha256 = MessageDigest.getInstance("SHA-256");
            return HexFormat.of().formatHex(sha256.digest(lines.toString().getBytes(StandardCharsets.UTF_8)));
        } catch (IOException e) {
            throw new UncheckedIOException("memory cannot fail to be written", e);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-256", e);
        }
    }
}
