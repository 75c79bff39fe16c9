package io.raftkv.server.sequences;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Real servers under the random steps of an {@link Operator}, in a JVM whose time is simulated. {@link Histories} has the checks.
 * The system properties {@code raftkv.sequences} and {@code raftkv.sequences.seed} set the number of sequences and the first seed;
 * a single sequence also shows the servers' logs. A seed repeats the operator's choices, but not the order of threads.
 */
@Tag("slow")
@EnabledOnOs(OS.LINUX)
class OperatorSequencesIT {
    private static final Path COMPILER = Path.of("/usr/bin/gcc");

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"server", "library"})
    void noSequenceOfOperatorStepsSplitsAClusterOrDropsWritesSilently(String product) throws Exception {
        assumeTrue(Files.exists(COMPILER) || "true".equals(System.getenv("CI")), "needs gcc");
        String library = directory.resolve("virtual-time.so").toString();
        run(new ProcessBuilder(
                COMPILER.toString(),
                "-O2",
                "-Wall",
                "-shared",
                "-fPIC",
                "-o",
                library,
                "src/test/resources/virtual-time.c"));
        String count = System.getProperty("raftkv.sequences", "25");
        var search = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-ea",
                "-Xmx1g",
                "-XX:TieredStopAtLevel=1",
                "-XX:ReservedCodeCacheSize=256m",
                "-XX:-UsePerfData",
                "-XX:+UseSerialGC", // the threads of other collectors wait in ways that the library does not see
                "-Dio.netty.transport.noNative=true", // so does Netty's own epoll
                "-Djava.io.tmpdir=" + directory,
                "-cp",
                System.getProperty("java.class.path"),
                SequenceSearch.class.getName(),
                product,
                System.getProperty("raftkv.sequences.seed", "1"),
                count,
                directory.toString());
        search.environment().put("LD_PRELOAD", library);

        String output = run(search);

        System.out.println(output);
        assertThat(output).contains(count + " sequences, 0 with a violation", "new history by");
    }

    private String run(ProcessBuilder program) throws IOException, InterruptedException {
        Path output = directory.resolve("output");
        Process process = program.redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            int status = process.waitFor();
            assertThat(status).as(Files.readString(output)).isZero();
            return Files.readString(output);
        } finally {
            process.destroyForcibly();
        }
    }
}
