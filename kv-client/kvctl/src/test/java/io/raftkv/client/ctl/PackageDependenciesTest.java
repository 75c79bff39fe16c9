package io.raftkv.client.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Who may use whom inside this module. */
class PackageDependenciesTest {

    private static final Path SOURCES = Path.of("src/main/java/io/raftkv/client");
    private static final Pattern NAME = Pattern.compile("io\\.raftkv\\.client((?:\\.[a-z]\\w*)*)[.;]");

    /** Each may use those before it, and the generated classes. */
    private static final List<String> ORDER = List.of(
            "",
            ".internal",
            ".ctl.format",
            ".ctl.syntax",
            ".ctl.diagnose",
            ".ctl.apply",
            ".ctl.command",
            ".ctl.kv",
            ".ctl.cluster",
            ".ctl.backup",
            ".ctl.keyspace",
            ".ctl");

    @Test
    void packagesDependInOneDirection() throws IOException {
        try (var files = Files.walk(SOURCES)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                var ownAndUsed = Files.readAllLines(file).stream()
                        .filter(line -> line.startsWith("package ") || line.startsWith("import "))
                        .flatMap(line -> NAME.matcher(line).results())
                        .map(name -> name.group(1))
                        .filter(name -> !name.startsWith(".proto"))
                        .toList();

                assertThat(ORDER.subList(0, ORDER.indexOf(ownAndUsed.getFirst()) + 1))
                        .as("the packages that %s may use", file)
                        .containsAll(ownAndUsed);
            }
        }
    }
}
