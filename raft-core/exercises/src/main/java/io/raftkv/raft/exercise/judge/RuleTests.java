package io.raftkv.raft.exercise.judge;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftkv.raft.core.Raft;
import io.raftkv.raft.exercise.course.Core;
import io.raftkv.raft.exercise.course.Template;
import io.raftkv.raft.exercise.course.Unusable;
import io.raftkv.raft.mistake.ChangedClasses;
import io.raftkv.raft.scenario.session.Sessions;
import io.raftkv.raft.world.World;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaFileObject;
import org.assertj.core.api.Assertions;
import org.jspecify.annotations.Nullable;

/** The rules' tests as trials, and as classes. The trials of a class are in the order of its source, which begins with the simplest. */
final class RuleTests {

    /** A test with its seeds, and the comment beside its name if that cites the paper or the dissertation. */
    private static final Pattern TEST = Pattern.compile(
            "(?:@Test\\b|@ValueSource\\(\\s*ints = \\{([^}]*))(?s:.*?)\\bvoid (\\w+)\\([^{]*\\{(?: // ([PD] .*))?");

    private static final String OF_EFFICIENCY = "EfficiencyTest";
    private static final String OF_MANY_TERMS = "ManyTermsTest";

    /** All that the tests use of JUnit. The judge calls them itself, so an installation has no JUnit. */
    private static final Map<String, String> ANNOTATIONS = Map.of(
            "Test", "package org.junit.jupiter.api; public @interface Test {}",
            "ParameterizedTest", "package org.junit.jupiter.params; public @interface ParameterizedTest {}",
            "ValueSource",
                    "package org.junit.jupiter.params.provider; public @interface ValueSource { int[] ints(); }");

    private static @Nullable List<Trial.Test> all;
    private static @Nullable Map<String, byte[]> classes;

    private RuleTests() {}

    /** The tests that a correct core passes. */
    static List<Trial.Test> required() {
        return all().stream().filter(test -> !test.type().equals(OF_EFFICIENCY)).toList();
    }

    /** The tests that a correct core may fail. The message of each failure says what that costs. */
    static List<Trial.Test> ofEfficiency() {
        return named(OF_EFFICIENCY);
    }

    /** The runs of five servers in which each step is checked against the rules. */
    static List<Trial.Test> ofManyTerms() {
        return named(OF_MANY_TERMS);
    }

    /** The tests of a {@code Class}, or the one with the name {@code Class.method}. */
    static List<Trial.Test> named(String name) {
        List<Trial.Test> named = all().stream()
                .filter(test -> name.equals(test.type()) || name.equals(test.type() + "." + test.method()))
                .toList();
        if (named.isEmpty()) {
            throw new IllegalStateException("the course names " + name + ", which is not among the rules' tests");
        }
        return named;
    }

    private static synchronized List<Trial.Test> all() {
        if (all == null) {
            all = Template.tests().entrySet().stream()
                    .flatMap(file -> TEST.matcher(file.getValue())
                            .results()
                            .flatMap(test -> Stream.of(Objects.requireNonNullElse(test.group(1), "0")
                                            .split(","))
                                    .map(seed -> new Trial.Test(
                                            file.getKey(),
                                            test.group(2),
                                            Objects.requireNonNullElse(test.group(3), ""),
                                            Integer.parseInt(seed.strip())))))
                    .sorted(Comparator.comparing(
                            test -> test.type().equals(OF_MANY_TERMS))) // their runs are the longest
                    .toList();
        }
        return all;
    }

    // Classes.

    /** The class files by the names of the classes. The launcher names a directory for them, if this user has one. */
    static synchronized Map<String, byte[]> classes() {
        if (classes == null) {
            try {
                classes = compiled(
                        Template.testSources(),
                        Stream.of(Raft.class, World.class, Sessions.class, Assertions.class)
                                .map(Template::buildOf)
                                .toList(),
                        Optional.of(System.getProperty("raftkv.exercise.cache", ""))
                                .filter(directory -> !directory.isEmpty())
                                .map(directory -> Path.of(directory, "rule-tests.zip")));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return classes;
    }

    /**
     * Compiles the tests, unless the file {@code cache} has them for these sources, these classes and this Java.
     *
     * @throws Unusable if they do not compile
     */
    static Map<String, byte[]> compiled(SortedMap<String, String> tests, List<Path> classPath, Optional<Path> cache)
            throws IOException {
        var sources = new TreeMap<>(tests);
        sources.putAll(ANNOTATIONS);
        List<String> options = CompiledCore.options(
                classPath.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator)));
        if (cache.isEmpty()) {
            return compile(sources, options);
        }
        var inputs =
                new StringBuilder().append(Runtime.version()).append(options).append(sources);
        for (Path build : classPath) {
            try (var files = Files.walk(build)) {
                for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                    inputs.append(UUID.nameUUIDFromBytes(Files.readAllBytes(file)));
                }
            }
        }
        String key = UUID.nameUUIDFromBytes(inputs.toString().getBytes(UTF_8)).toString();
        Optional<Map<String, byte[]>> kept = load(cache.get(), key);
        if (kept.isPresent()) {
            return kept.get();
        }
        Map<String, byte[]> compiled = compile(sources, options);
        try {
            store(cache.get(), key, compiled);
        } catch (IOException ignored) {
            // The next check compiles them again.
        }
        return compiled;
    }

    private static Map<String, byte[]> compile(Map<String, String> sources, List<String> options) throws IOException {
        var diagnostics = new DiagnosticCollector<JavaFileObject>();
        var compiled = ChangedClasses.compile(Core.compiler(), sources, options, diagnostics);
        for (var error : diagnostics.getDiagnostics()) {
            if (error.getKind() == Diagnostic.Kind.ERROR) {
                String place = error.getSource() == null
                        ? ""
                        : error.getSource().getName().replace("/", "") + ":" + error.getLineNumber() + ": ";
                throw new Unusable("the rules' tests do not compile; restore them, or install raft-kv again: " + place
                        + error.getMessage(Locale.ROOT).replaceAll("\\s+", " "));
            }
        }
        return compiled;
    }

    /** The key is the name of the last entry, so a file that was cut short has none. */
    private static Optional<Map<String, byte[]>> load(Path cache, String key) {
        var kept = new HashMap<String, byte[]>();
        try (var zip = new ZipInputStream(new BufferedInputStream(Files.newInputStream(cache)))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                if (entry.getName().equals(key)) {
                    return Optional.of(kept);
                }
                kept.put(entry.getName(), zip.readAllBytes());
            }
            return Optional.empty();
        } catch (IOException | IllegalArgumentException missingOrDamaged) {
            return Optional.empty();
        }
    }

    /** Another command never sees half of the file. */
    private static void store(Path cache, String key, Map<String, byte[]> compiled) throws IOException {
        Path complete = Path.of(cache + "." + UUID.randomUUID());
        try {
            try (var zip = new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(complete)))) {
                for (var type : compiled.entrySet()) {
                    zip.putNextEntry(new ZipEntry(type.getKey()));
                    zip.write(type.getValue());
                }
                zip.putNextEntry(new ZipEntry(key));
            }
            Files.move(complete, cache, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(complete);
        }
    }
}
