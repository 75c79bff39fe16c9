package io.raftkv.benchmarks.compare;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The environment of a comparison: directories, free ports, and a description of the machine. */
public final class Surroundings {

    private Surroundings() {}

    /** {@code benchmarks/target}, the directory for all output. */
    public static Path target() {
        return Path.of(System.getProperty("raftkv.benchmark.dir", "target")).toAbsolutePath();
    }

    /** The root directory of the project. */
    public static Path root() {
        return target().resolve("../..").normalize();
    }

    /** The {@code java} executable of this JVM. */
    public static String java() {
        return Path.of(System.getProperty("java.home"), "bin", "java").toString();
    }

    /** The first executable with this name on the {@code PATH}. */
    public static Optional<Path> onPath(String program) {
        String path = System.getenv().getOrDefault("PATH", "");
        return Stream.of(path.split(Pattern.quote(File.pathSeparator), -1))
                .map(directory -> Path.of(directory, program))
                .filter(Files::isExecutable)
                .findFirst();
    }

    /** Date, number of processors, operating system and Java version, for the heading of a table. */
    public static String describe() {
        return LocalDate.now(java.time.ZoneId.systemDefault()) + ", "
                + Runtime.getRuntime().availableProcessors() + " processors, " + System.getProperty("os.name") + " "
                + System.getProperty("os.version") + ", Java " + System.getProperty("java.version");
    }
}
