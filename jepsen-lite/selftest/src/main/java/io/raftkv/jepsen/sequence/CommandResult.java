package io.raftkv.jepsen.sequence;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftkv.client.ctl.Kvctl;
import io.raftkv.server.backup.command.Kvutl;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.function.ToIntBiFunction;
import java.util.regex.Pattern;

/** The exit status and the output of {@code kvctl} or {@code kvutl}, which run in this JVM. */
public record CommandResult(String command, int status, String out, String err) {

    private static final Pattern TIMEOUT = Pattern.compile("outcome unknown|no response in time|timed out|no leader");

    /** Runs {@code kvctl} with this standard input. */
    public static CommandResult kvctl(String input, List<String> words) {
        var in = new ByteArrayInputStream(input.getBytes(UTF_8));
        return of("kvctl", words, (out, err) -> Kvctl.run(words.toArray(String[]::new), in, out, err));
    }

    public static CommandResult kvutl(List<String> words) {
        return of("kvutl", words, (out, err) -> Kvutl.run(words.toArray(String[]::new), out, err));
    }

    private static CommandResult of(
            String name, List<String> words, ToIntBiFunction<PrintStream, PrintStream> program) {
        var out = new ByteArrayOutputStream();
        var err = new ByteArrayOutputStream();
        int status = program.applyAsInt(new PrintStream(out, true, UTF_8), new PrintStream(err, true, UTF_8));
        return new CommandResult(
                name + " " + String.join(" ", words), status, out.toString(UTF_8), err.toString(UTF_8));
    }

    /** Returns the standard output. Throws a {@link ScenarioFailure} for any other exit status. */
    public String require(int expected) {
        if (status != expected) {
            var failure = ScenarioFailure.mismatch(
                    "the exit status of " + command, status + ", after " + (err + out).strip(), expected);
            throw TIMEOUT.matcher(err).find() ? ScenarioFailure.late(String.valueOf(failure.getMessage())) : failure;
        }
        return out;
    }
}
