package io.raftkv.raft.exercise.judge;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.raft.exercise.course.Core;
import io.raftkv.raft.exercise.course.Course;
import io.raftkv.raft.exercise.course.Exercise;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Holds the core's tests and the judge against PIT's mutants of the core. It reads the report of the profile {@code pit}. */
@Tag("slow")
@EnabledIfSystemProperty(named = "raftkv.pit.report", matches = "true", disabledReason = "needs PIT's report")
class MutantsTest {

    /** A change by PIT, in a line of the source of a class. */
    private record Mutant(String type, int line, String mutator) {

        /** Reads a line of the report, or the details of an exported mutant. */
        static Mutant of(String text) {
            return new Mutant(first(FILE, text), Integer.parseInt(first(LINE, text)), first(MUTATOR, text));
        }

        String code() {
            return Core.ofProject()
                    .files()
                    .get(type)
                    .lines()
                    .toList()
                    .get(line - 1)
                    .strip();
        }

        /** As the list of equivalent mutants names it. The number of the line would change too often. */
        String name() {
            return type + " | " + mutator + " | " + code();
        }

        /** A solution need not name its rules, nor check what a correct caller never does. */
        boolean isOptionalInASolution() {
            return Pattern.compile("fired\\(|Invariants\\.check\\(|\\(\\) -> \"")
                    .matcher(code())
                    .find();
        }

        Optional<Exercise> exercise() {
            return Course.EXERCISES.stream()
                    .filter(exercise -> !exercise.isBugHunt())
                    .filter(exercise -> exercise.solution().stream()
                            .anyMatch(method ->
                                    method.type().equals(type) && method.from() <= line && line <= method.to()))
                    .findFirst();
        }
    }

    private static final Path REPORT = Path.of("../testkit/target/pit-reports");
    private static final Path EQUIVALENT = Path.of("../testkit/src/test/pit/equivalent-mutants.txt");

    private static final Pattern FILE = Pattern.compile("(?:<sourceFile>|filename=)(\\w+)\\.java");
    private static final Pattern LINE = Pattern.compile("lineNumber[>=](\\d+)");
    private static final Pattern MUTATOR = Pattern.compile("mutators\\.(?:\\w+\\.)*(\\w+)Mutator");

    @Test
    void mutantsThatSurviveTheTestsAreExactlyTheEquivalentOnes() throws IOException {
        List<String> mutations = Files.readAllLines(REPORT.resolve("mutations.xml")).stream()
                .filter(line -> line.startsWith("<mutation "))
                .toList();

        assertThat(mutations).hasSizeGreaterThan(1000);
        assertThat(mutations.stream()
                        .filter(line -> line.contains("detected='false'"))
                        .map(line -> Mutant.of(line).name()))
                .as("write a test for each new one, or list it with a reason in %s", EQUIVALENT)
                .containsExactlyInAnyOrderElementsOf(equivalent(line -> !line.contains(" => for the judge: ")));
    }

    @Test
    void judgeRejectsEachOtherMutantOfTheMethodsThatStudentsWriteOrCallsItSlower() throws IOException {
        var project = CompiledCore.of(Core.ofProject());
        var passed = new ArrayList<String>();
        var slower = new ArrayList<String>();
        int tried = 0;
        for (Path details : detailsOfMutants()) {
            String text = Files.readString(details);
            var mutant = Mutant.of(text);
            if (mutant.exercise().isEmpty() || mutant.isOptionalInASolution()) {
                continue;
            }
            String type = first(Pattern.compile("clazz=([\\w.$]+)"), text);
            var classes = new HashMap<>(project.classes());
            classes.put(type, Files.readAllBytes(details.resolveSibling(type + ".class")));
            var judge = new Judge(mutant.exercise().get(), new CompiledCore(classes, List.of()).examiner(), part -> {});
            if (judge.firstFailure().isEmpty()) {
                (judge.costs().isEmpty() ? passed : slower).add(mutant.name());
            }
            tried++;
        }
        System.out.println(tried + " mutants; these pass: " + passed + "; these are slower: " + slower);
        equivalent(line -> true).forEach(passed::remove);

        assertThat(tried).isGreaterThan(150);
        assertThat(passed).isEmpty();
    }

    private static List<Path> detailsOfMutants() throws IOException {
        try (var files = Files.walk(REPORT.resolve("export"))) {
            return files.filter(file -> file.endsWith("details.txt")).sorted().toList();
        }
    }

    /** The names without their reasons, one for each mutant. */
    private static List<String> equivalent(Predicate<String> isWanted) throws IOException {
        List<String> lines = Files.readAllLines(EQUIVALENT).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .toList();
        assertThat(lines).allMatch(line -> line.contains(" => "), "has a reason");
        return lines.stream()
                .filter(isWanted)
                .map(line -> line.substring(0, line.indexOf(" => ")))
                .toList();
    }

    private static String first(Pattern pattern, String text) {
        return pattern.matcher(text).results().findFirst().orElseThrow().group(1);
    }
}
