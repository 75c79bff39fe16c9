package io.raftkv.jepsen.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** A finished {@code jepsen-lite run} of an {@link Example}. */
record ExampleRun(int exitCode, String output) {

    private static final Pattern SHELL_WORD = Pattern.compile("'([^']*)'|\\S+");

    /** Tests the node, with flags that are separated by spaces. */
    static ExampleRun of(String node, String flags) {
        var arguments = new ArrayList<>(List.of("run", "--node", node));
        arguments.addAll(List.of(flags.strip().split(" +")));
        return run(arguments);
    }

    private static ExampleRun run(List<String> arguments) {
        var bytes = new ByteArrayOutputStream();
        var out = new PrintStream(bytes, true, UTF_8);
        int exitCode = JepsenLite.run(arguments.toArray(String[]::new), out, out);
        return new ExampleRun(exitCode, bytes.toString(UTF_8));
    }

    /** Runs the command in the line {@code again:}. */
    ExampleRun again() {
        String line = output.lines()
                .filter(each -> each.startsWith("again: "))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no line 'again:' in\n" + output));
        return run(SHELL_WORD
                .matcher(line)
                .results()
                .map(word -> word.group(1) == null ? word.group() : word.group(1))
                .dropWhile(word -> !word.equals("run"))
                .toList());
    }

    /** The lines that say which checks failed, and why. */
    List<String> violations() {
        return output.lines().filter(line -> line.startsWith("violation: ")).toList();
    }

    void assertGood() {
        assertThat(exitCode).as(output).isEqualTo(JepsenLite.GOOD);
    }

    void assertViolation() {
        assertThat(exitCode).as(output).isEqualTo(JepsenLite.VIOLATION);
    }
}
