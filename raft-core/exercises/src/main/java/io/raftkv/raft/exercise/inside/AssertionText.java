package io.raftkv.raft.exercise.inside;

import io.raftkv.raft.exercise.course.Template;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** Says what a failed assertion of a test has found: which value, what it is, and what it should be. */
final class AssertionText {

    private static final String CALL = "assertThat(";

    /** AssertJ's messages, after the description that a test may have given. */
    private static final Pattern OF_ASSERTJ = Pattern.compile("(?:\\[(.*?)] )?((?:expected:|Expect).*)");

    /** The message of an assertion inside another one. AssertJ words it differently if JUnit is on the class path. */
    private static final Pattern NESTED =
            Pattern.compile(".*?(?:-- failure 1 --|failed: 1\\)) (.*?)(?: at \\S+\\.java:\\d+\\).*)?");

    private static final Pattern NUMBER = Pattern.compile("\\b(\\d+)L\\b");

    private AssertionText() {}

    /** The message as it is if the test has put it into words itself. */
    static String of(String test, AssertionError failure, String message) {
        var nested = NESTED.matcher(message);
        var parts = OF_ASSERTJ.matcher(nested.matches() ? nested.group(1) : message);
        Optional<StackTraceElement> place = Arrays.stream(failure.getStackTrace())
                .filter(frame -> (test + ".java").equals(frame.getFileName()))
                .findFirst();
        if (!parts.matches() || place.isEmpty()) {
            return message;
        }
        int line = place.get().getLineNumber();
        String value = (nested.matches() ? "a part of " : "")
                + checkedValue(Template.tests().getOrDefault(test, ""), line);
        boolean isTime = value.toLowerCase(Locale.ROOT).contains("deadline");
        String finding = NUMBER.matcher(parts.group(2))
                .replaceAll(number -> isTime ? seconds(number.group(1)) : number.group(1))
                .replaceFirst("^expected: (.*) but was: (.*)", " is $2, but should be $1")
                .replaceFirst("^Expecting value to be (\\w+) but was (\\w+)", " is $2, but should be $1")
                .replaceFirst("^Expecting actual: (.*) not to be equal to: .*", " is $1, but should have changed")
                .replaceFirst("^Expecting empty but was: (.*)", " is $1, but should be empty")
                .replaceFirst("^Expected size: (\\d+) but was: (\\d+).*", " has $2 elements, but should have $1")
                .replaceFirst("^Expecting(?: \\w+:)? (.*?) (not )?to (.*?)( but .*)?$", " is $1, but should $2$3")
                .replaceFirst("^Expect", ": expect")
                .replace(" (and in same order)", "");
        return (parts.group(1) == null ? "" : parts.group(1) + ": ") + value + finding + " (" + test + ".java:" + line
                + ")";
    }

    /** The argument of the assertion that contains a line of a source. */
    private static String checkedValue(String source, int line) {
        List<String> lines = source.lines().toList();
        int endOfLine = String.join("\n", lines.subList(0, Math.min(line, lines.size())))
                .length();
        int call = source.lastIndexOf("assert", endOfLine);
        if (!source.startsWith(CALL, call)) {
            return "the result";
        }
        int begin = call + CALL.length();
        int end = begin;
        for (int depth = 1; depth > 0; end++) {
            depth += source.charAt(end) == '(' ? 1 : source.charAt(end) == ')' ? -1 : 0;
        }
        return source.substring(begin, end - 1).replaceAll("\\s*\n\\s*", "");
    }

    private static String seconds(String nanoseconds) {
        return String.format(Locale.ROOT, "%.3f s", Double.parseDouble(nanoseconds) / 1e9);
    }
}
