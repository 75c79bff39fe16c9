package io.raftkv.jepsen.system.internal;

import io.raftkv.common.UnicodeText;
import io.raftkv.jepsen.history.PlainJson;
import io.raftkv.jepsen.os.TestedProcess;
import io.raftkv.jepsen.os.TimedLog;
import io.raftkv.jepsen.system.SystemClient;
import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A client that is a program: it reads each request as a line of JSON, and prints one line with the answer. */
final class ClientProgram implements SystemClient {
    private static final int LONGEST_LINE = 16 << 20;

    /** The client has broken the protocol, so its answers prove nothing about the servers. */
    static final class Malformed extends RuntimeException {
        private static final long serialVersionUID = 1;

        Malformed(String problem) {
            super(problem);
        }
    }

    private final TestedProcess process;
    private final Writer input;
    private final BufferedReader output;

    ClientProgram(TestedProcess process) {
        this.process = process;
        this.input = process.process().outputWriter(StandardCharsets.UTF_8);
        this.output = process.process().inputReader(StandardCharsets.UTF_8);
    }

    @Override
    public Map<String, ? extends @Nullable Object> invoke(Map<String, Object> request)
            throws IOException, InterruptedException {
        // Otherwise each later answer would be taken for that of another request.
        while (output.ready()) {
            String extra = readLine();
            if (!extra.isEmpty()) {
                throw new Malformed("printed " + shown(extra)
                        + " without a request: print one line for each request, and all else to standard error");
            }
        }
        input.write(PlainJson.write(request) + "\n");
        input.flush();
        String line = "";
        while (line.isEmpty()) {
            line = readLine();
        }
        return parse(line);
    }

    private String readLine() throws IOException, InterruptedException {
        String line = TimedLog.readLine(output, LONGEST_LINE);
        if (line == null) {
            throw new EOFException(
                    "the client ended with exit status " + process.process().waitFor());
        }
        return UnicodeText.withoutMark(line).strip();
    }

    private static Map<String, ? extends @Nullable Object> parse(String line) {
        Object parsed;
        try {
            parsed = PlainJson.read(line);
        } catch (IllegalArgumentException notJson) {
            parsed = null;
        }
        if (!(parsed instanceof Map<?, ?> fields)) {
            throw new Malformed("printed " + shown(line)
                    + ": print a JSON object of up to 16 MiB on one line, and all else to standard error");
        }
        var answer = new HashMap<String, @Nullable Object>();
        fields.forEach((name, value) -> answer.put(String.valueOf(name), value));
        return answer;
    }

    /** The beginning of a client's text, without control characters. */
    static String shown(String text) {
        return (text.length() > 200 ? text.substring(0, 200) + "..." : text).replaceAll("\\p{Cc}", "?");
    }

    @Override
    public void close() {
        process.kill();
    }
}
