package io.raftkv.jepsen.os;

import static java.util.Objects.requireNonNull;

import io.raftkv.jepsen.process.HarnessException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Runs commands of the operating system and waits for them. */
public final class Shell {

    private Shell() {}

    /**
     * Runs a command and returns its output.
     *
     * @param input for the command
     * @throws HarnessException if the command cannot be run or fails; the message has its output
     */
    public static String runWith(String input, List<String> command) {
        try {
            var process = new ProcessBuilder(command).redirectErrorStream(true).start();
            try (var in = process.getOutputStream()) {
                in.write(input.getBytes(StandardCharsets.UTF_8));
            }
            String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (process.waitFor() != 0) {
                throw new HarnessException("'" + String.join(" ", command) + "' failed: " + printed.strip());
            }
            return printed;
        } catch (IOException e) {
            throw new HarnessException("cannot run '" + String.join(" ", command) + "': " + e.getMessage(), e);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new HarnessException("interrupted while '" + String.join(" ", command) + "' ran", interrupted);
        }
    }

    public static String run(String... command) {
        return runWith("", List.of(command));
    }

    /** Whether a program is on the path. */
    public static boolean knows(String program) {
        return find(program, "").isPresent();
    }

    /** A program on the path, or else in other directories, which are separated by colons. */
    public static Optional<Path> find(String program, String otherDirectories) {
        return Stream.of((System.getenv().getOrDefault("PATH", "") + ":" + otherDirectories).split(":"))
                .map(directory -> Path.of(directory, program))
                .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
                .findFirst();
    }

    public static boolean isRoot() {
        return "root".equals(System.getProperty("user.name"));
    }

    public static boolean isRootOnLinux() {
        return isRoot() && System.getProperty("os.name", "").equals("Linux");
    }

    /** The text of a script that is a resource beside a class. */
    public static String script(Class<?> owner, String name) {
        try (var text = requireNonNull(owner.getResourceAsStream(name))) {
            return new String(text.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the tester's script " + name, e);
        }
    }

    /** Closes the input of a process that then cleans up and exits, and waits for that. */
    public static void endInput(Process process) {
        try {
            process.getOutputStream().close();
            process.waitFor(30, TimeUnit.SECONDS);
        } catch (IOException hasEnded) {
            // Only a pipe without a reader fails.
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
