package io.raftkv.jepsen.command;

import io.raftkv.jepsen.node.NodeWorld;
import io.raftkv.jepsen.report.ReplayableWorld;
import io.raftkv.jepsen.run.Plan;
import io.raftkv.jepsen.run.SavedRun;
import io.raftkv.jepsen.run.internal.Extension;
import io.raftkv.jepsen.run.internal.RunFile;
import io.raftkv.jepsen.sim.Build;
import io.raftkv.jepsen.sim.SimulatedWorld;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.function.Consumer;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/** Reads the FILE argument of {@code replay} and {@code shrink}. */
final class SavedRuns {

    private SavedRuns() {}

    /** Reads a run of the simulation or of programs. Any other content is reported as wrong usage. */
    static SavedRun read(Path file, CommandLine command) {
        SavedRun saved;
        try {
            saved = RunFile.read(file);
        } catch (IOException e) {
            throw new ParameterException(command, reason(file.toString(), e), e);
        }
        if (!saved.isRepeatable()) {
            throw new ParameterException(
                    command,
                    file + ": it ran in the world " + saved.world()
                            + ", where runs cannot be repeated exactly; the index.html of its report has the command for a similar run");
        }
        try {
            saved.plan().spec().checks().forEach(Extension.installed()::check);
            if (saved.plan().spec().program() != null) {
                NodeWorld.check(saved.plan());
            }
        } catch (IllegalArgumentException wrong) {
            throw new ParameterException(command, file + ": " + wrong.getMessage(), wrong);
        }
        return saved;
    }

    /** The world for a plan of the simulation or of programs. */
    static ReplayableWorld worldOf(Plan plan, Consumer<String> progress) {
        return plan.spec().program() == null
                ? SimulatedWorld.of(plan, Build.CORRECT)
                : NodeWorld.of(progress).open(plan, () -> false);
    }

    /** Describes a failure with the name of the file. */
    static String reason(String file, Exception e) {
        return switch (e) {
            case NoSuchFileException missing -> file + ": there is no such file";
            case AccessDeniedException denied -> file + ": permission denied";
            case IOException failed when Files.isDirectory(Path.of(file)) -> file + ": it is a directory, not a file";
            default -> String.valueOf(e.getMessage());
        };
    }
}
