package io.raftkv.raft.exercise.judge;

import io.raftkv.raft.exercise.course.Template;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The rules' tests as trials. Those of a class are in the order of its source, which begins with the simplest. */
final class RuleTests {

    /** A test with its seeds, and the comment beside its name if that cites the paper or the dissertation. */
    private static final Pattern TEST = Pattern.compile(
            "(?:@Test\\b|@ValueSource\\(\\s*ints = \\{([^}]*))(?s:.*?)\\bvoid (\\w+)\\([^{]*\\{(?: // ([PD] .*))?");

    private static final String OF_EFFICIENCY = "EfficiencyTest";
    private static final String OF_MANY_TERMS = "ManyTermsTest";

    private static final List<Trial.Test> ALL = Template.tests().entrySet().stream()
            .flatMap(file -> TEST.matcher(file.getValue())
                    .results()
                    .flatMap(test -> Stream.of(Objects.requireNonNullElse(test.group(1), "0")
                                    .split(","))
                            .map(seed -> new Trial.Test(
                                    file.getKey(),
                                    test.group(2),
                                    Objects.requireNonNullElse(test.group(3), ""),
                                    Integer.parseInt(seed.strip())))))
            .sorted(Comparator.comparing(test -> test.type().equals(OF_MANY_TERMS))) // their runs are the longest
            .toList();

    private RuleTests() {}

    /** The tests that a correct core passes. */
    static List<Trial.Test> required() {
        return ALL.stream().filter(test -> !test.type().equals(OF_EFFICIENCY)).toList();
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
        List<Trial.Test> named = ALL.stream()
                .filter(test -> name.equals(test.type()) || name.equals(test.type() + "." + test.method()))
                .toList();
        if (named.isEmpty()) {
            throw new IllegalStateException("the course names " + name + ", which is not among the rules' tests");
        }
        return named;
    }
}
