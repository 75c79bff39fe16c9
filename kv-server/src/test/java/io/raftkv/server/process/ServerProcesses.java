package io.raftkv.server.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.opentest4j.TestAbortedException;

/**
 * The servers of a test, and the directory below {@code target} with their data and output. All processes are ended
 * after the test. If the test failed, the last lines of each output are printed, and the directory is kept.
 *
 * <p>In a static field, all tests of the class share the servers.
 */
final class ServerProcesses
        implements BeforeAllCallback,
                BeforeEachCallback,
                AfterEachCallback,
                AfterAllCallback,
                TestExecutionExceptionHandler {

    private static final int LINES_SHOWN = 40;

    private final ConcurrentLinkedQueue<ServerProcess> started = new ConcurrentLinkedQueue<>();
    private final Set<Path> outputs = new LinkedHashSet<>();
    private Path directory = Path.of("target", "process-tests");
    private boolean areShared;
    private boolean hasFailed;

    @Override
    public void beforeAll(ExtensionContext context) {
        areShared = true;
        begin(Path.of(context.getRequiredTestClass().getSimpleName()));
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        if (!areShared) {
            begin(Path.of(
                    context.getRequiredTestClass().getSimpleName(),
                    context.getRequiredTestMethod().getName()));
        }
    }

    private void begin(Path name) {
        directory = Path.of("target", "process-tests").resolve(name).toAbsolutePath();
        deleteDirectory();
        try {
            Files.createDirectories(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The directory for this test's files, which is empty when the test starts. */
    Path directory() {
        return directory;
    }

    /** Starts a server of the tested build, and appends its output to the file {@code <name>.log}. */
    ServerProcess start(String name, List<String> flags) {
        return start(ServerBuild.underTest(), List.of(), name, flags);
    }

    /** Starts a server, and appends its output to the file {@code <name>.log}. */
    ServerProcess start(ServerBuild build, String name, List<String> flags) {
        return start(build, List.of(), name, flags);
    }

    /** Starts a server with additional flags for its JVM. */
    ServerProcess start(ServerBuild build, List<String> jvmFlags, String name, List<String> flags) {
        var output = directory.resolve(name + ".log");
        outputs.add(output);
        var process = ServerProcess.start(build, jvmFlags, flags, output);
        started.add(process);
        return process;
    }

    @Override
    public void afterEach(ExtensionContext context) {
        hasFailed |= context.getExecutionException().isPresent();
        if (!areShared) {
            end();
        }
    }

    @Override
    public void afterAll(ExtensionContext context) {
        hasFailed |= context.getExecutionException().isPresent();
        end();
    }

    @Override
    public void handleTestExecutionException(ExtensionContext context, Throwable failure) throws Throwable {
        if (failure instanceof TestAbortedException || outputs.isEmpty()) {
            throw failure;
        }
        throw new AssertionError(failure + "\nThe logs of the servers: " + outputs, failure);
    }

    private void end() {
        started.stream().filter(ServerProcess::isAlive).forEach(ServerProcess::kill);
        if (hasFailed) {
            outputs.forEach(ServerProcesses::printEnd);
        } else {
            deleteDirectory();
        }
    }

    private static void printEnd(Path output) {
        var lines = ServerProcess.linesOf(output);
        System.out.println("---- the end of " + output);
        lines.subList(Math.max(0, lines.size() - LINES_SHOWN), lines.size()).forEach(System.out::println);
    }

    private void deleteDirectory() {
        if (!Files.exists(directory)) {
            return;
        }
        try (var files = Files.walk(directory)) {
            for (var file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
