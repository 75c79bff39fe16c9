package io.raftkv.jepsen.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/** A temporary copy of one language's directory in {@code examples}, in which a test can plant mistakes. */
final class Example {
    /** The system property that enables the tests that take long or run in real time. */
    static final String ALL = "raftkv.nodes.all";

    private static final Path EXAMPLES = Path.of("examples");

    private static final Map<String, Optional<String>> TOOLS = new ConcurrentHashMap<>();

    private final Path directory;

    private Example(Path directory) {
        this.directory = directory;
    }

    static Example copy(String language, Path to) throws IOException {
        try (var files = Files.list(EXAMPLES.resolve(language))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Files.copy(file, to.resolve(file.getFileName()));
            }
        }
        return new Example(to);
    }

    /** Replaces a piece of source, which must occur exactly once, so that a changed example cannot hide a mistake. */
    Example replace(String file, String right, String wrong) throws IOException {
        String source = Files.readString(directory.resolve(file));
        assertThat(Pattern.compile(right, Pattern.LITERAL).matcher(source).results())
                .as("occurrences of '%s' in %s", right, file)
                .hasSize(1);
        Files.writeString(directory.resolve(file), source.replace(right, wrong));
        return this;
    }

    /** The value of {@code --node} for a Python program. */
    String python(String file) {
        // A version manager's wrapper, and the search for installed packages, take longer than a whole run.
        return tool("python3", "-c", "import sys; assert sys.version_info >= (3, 9); print(sys.executable)") + " -S "
                + directory.resolve(file);
    }

    /** The value of {@code --node} for a JavaScript program. */
    String javascript(String file) {
        return tool("node", "-p", "process.execPath") + " " + directory.resolve(file);
    }

    /** Compiles the Go program, and returns the value of {@code --node} for it. */
    String go() throws IOException, InterruptedException {
        tool("go", "version");
        Process build = new ProcessBuilder("go", "build", "-buildvcs=false", "-o", "raftnode")
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(build.getInputStream().readAllBytes(), UTF_8);
        assertThat(build.waitFor()).as(output).isZero();
        return directory.resolve("raftnode").toString();
    }

    /** Returns what the command prints, or skips the test if the command fails. */
    private static String tool(String... command) {
        Optional<String> output = TOOLS.computeIfAbsent(command[0], name -> outputOf(command));
        assumeTrue(output.isPresent(), command[0] + " is missing or too old");
        return output.orElseThrow();
    }

    private static Optional<String> outputOf(String... command) {
        try {
            Process process = new ProcessBuilder(command)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            String output = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
            return process.onExit().join().exitValue() == 0 ? Optional.of(output) : Optional.empty();
        } catch (IOException notInstalled) {
            return Optional.empty();
        }
    }
}
