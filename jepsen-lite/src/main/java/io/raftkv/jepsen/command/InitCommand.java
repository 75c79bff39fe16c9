package io.raftkv.jepsen.command;

import io.raftkv.jepsen.run.TestSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code jepsen-lite init}: writes the description of a system, with its client. */
@Command(name = "init", description = "Writes system.yaml and client.py, a commented example for run --system.")
final class InitCommand extends Subcommand {
    private static final List<String> FILES = List.of("system.yaml", "client.py");

    @Parameters(arity = "0..1", paramLabel = "DIR", description = "where the files are written (default: here)")
    private Path directory = Path.of("");

    @Override
    public Integer call() {
        for (String name : FILES) {
            if (Files.exists(directory.resolve(name), LinkOption.NOFOLLOW_LINKS)) {
                throw badUsage(directory.resolve(name) + " exists already: remove it, or name another directory");
            }
        }
        try {
            Files.createDirectories(directory.toAbsolutePath());
            for (String name : FILES) {
                try (var example = Objects.requireNonNull(InitCommand.class.getResourceAsStream("init/" + name))) {
                    Files.copy(example, directory.resolve(name));
                }
            }
        } catch (IOException e) {
            throw badUsage("cannot write to " + directory.toAbsolutePath() + ": " + e);
        }
        out().println("Wrote " + directory.resolve(FILES.getFirst())
                + " and client.py beside it. They test etcd; change them for your servers, and then:");
        out().println("  jepsen-lite run --system "
                + TestSpec.quoted(directory.resolve(FILES.getFirst()).toString()) + " --report report");
        return JepsenLite.GOOD;
    }
}
