package io.raftkv.jepsen.etcd;

import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.os.ServerLocation;
import io.raftkv.jepsen.run.internal.Accidents;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Finds programming errors in the output of this project's servers. No checker sees them, because a request that fails
 * proves nothing about the store.
 */
final class ServerLogs {

    /** The first line of an event, from Logback, from the JDK's logger, or from a thread that ends. */
    private static final Pattern EVENT = Pattern.compile("\\d|SEVERE:|WARNING:|Exception in thread");

    private static final Pattern ERROR = Pattern.compile("\\d.{0,80} ERROR |SEVERE:|Exception in thread");

    private static final Pattern EXCEPTION = Pattern.compile(
            "(?:Exception in thread \".*\" |Caused by: )?" + "(?<text>(?<type>[\\w.]+(?:Exception|Error))(?:: .*)?)");

    /** A server must keep within its memory, whatever clients do. The number of threads depends on the machine. */
    private static final Pattern BUG =
            Pattern.compile("this is a bug|OutOf(?:Direct)?MemoryError(?!: unable to create native thread)");

    private static final String OWN_FRAME = "\tat io.raftkv.";

    private ServerLogs() {}

    /** Checks that no server has logged an exception of the JDK as an error, a lack of memory, or a bug. */
    static Verdict withoutExceptions(List<ServerLocation> places) {
        for (ServerLocation place : places) {
            if (Files.exists(place.log())) {
                try (var log = Files.newBufferedReader(place.log(), StandardCharsets.ISO_8859_1)) {
                    var found = firstException("S" + place.id(), log);
                    if (found.isPresent()) {
                        return found.get();
                    }
                } catch (IOException e) {
                    return new Verdict.Unknown("cannot read " + place.log() + ": " + e);
                }
            }
        }
        return new Verdict.Valid("no server logged an exception");
    }

    static Optional<Verdict.Invalid> firstException(String server, BufferedReader log) throws IOException {
        boolean isError = false;
        Optional<Verdict.Invalid> firstBug = Optional.empty();
        for (String line = log.readLine(); line != null; line = log.readLine()) {
            if (EVENT.matcher(line).lookingAt()) {
                isError = ERROR.matcher(line).lookingAt();
            }
            var bug = BUG.matcher(line);
            if (firstBug.isEmpty() && bug.find()) {
                firstBug =
                        Optional.of(new Verdict.Invalid(server + " logged: " + line, Set.of(bug.group()), List.of()));
            }
            var exception = EXCEPTION.matcher(line);
            if (isError && exception.matches() && Accidents.include(exception.group("type"))) {
                String text = server + " threw " + exception.group("text") + origin(log);
                return Optional.of(new Verdict.Invalid(text, Set.of(exception.group("type")), List.of()));
            }
        }
        return firstBug; // an exception with its origin would have said more
    }

    /** The first frame of this project in the stack trace that follows; empty if there is none. */
    private static String origin(BufferedReader log) throws IOException {
        for (String line = log.readLine(); line != null && line.startsWith("\t"); line = log.readLine()) {
            if (line.startsWith(OWN_FRAME)) {
                return "\n  " + line.strip();
            }
        }
        return "";
    }
}
