package io.raftkv.jepsen.history;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The ways to write a history into a file. Files are UTF-8, or UTF-16 with a byte order mark, and may be compressed by
 * gzip; in each of them there may be blank lines.
 */
public enum HistoryFormat {

    /**
     * Jepsen's log, such as {@code INFO  jepsen.util - 0\t:invoke\t:read\tnil}, in any of the layouts that Jepsen has
     * used. Messages of other loggers are skipped. Its {@code history.txt}, which has the operations only, is read as
     * well. There is no place in it for keys and times.
     */
    JEPSEN_LOG("jepsen-log", new LogEvents()),

    /**
     * Jepsen's {@code history.edn}: maps such as <code>{:process 0, :type :ok, :f :get, :key "7", :value "x"}</code>,
     * each on lines of its own or all in one vector.
     */
    EDN("edn", new EdnEvents()),

    /**
     * JSON objects with the same fields, such as
     * <code>{"process":0,"type":"ok","f":"get","key":"7","value":"x"}</code>, each on lines of its own or all in one
     * array.
     */
    JSONL("jsonl", new JsonEvents());

    private final String text;

    @SuppressWarnings("ImmutableEnumChecker") // has no state
    private final EventFormat events;

    HistoryFormat(String text, EventFormat events) {
        this.text = text;
        this.events = events;
    }

    /** Its name on the command line. */
    public String text() {
        return text;
    }

    /** The format of that name; null if there is none. */
    public static @Nullable HistoryFormat named(String text) {
        for (HistoryFormat format : values()) {
            if (format.text.equals(text)) {
                return format;
            }
        }
        return null;
    }

    /** The names of all formats, separated by commas. */
    public static String names() {
        return Arrays.stream(values()).map(HistoryFormat::text).collect(Collectors.joining(", "));
    }

    /**
     * Reads a file. The result is consistent: each completion belongs to an invocation of the same function.
     *
     * @throws HistoryFormatException if an event is malformed or contradicts those before it
     * @throws IOException if the file cannot be read
     */
    public HistoryFile read(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return read(file.toString(), in);
        }
    }

    /**
     * Reads a stream to its end and leaves it open; otherwise as {@link #read(Path)}.
     *
     * @param name of the source, for errors
     */
    public HistoryFile read(String name, InputStream in) throws IOException {
        String content = TextFile.decode(name, in.readAllBytes());
        var reader = new EventReader(content);
        try {
            events.read(content, reader);
        } catch (MalformedEventException e) {
            throw new HistoryFormatException(name, reader.line(), String.valueOf(e.getMessage()));
        }
        return reader.file(name);
    }

    /**
     * Appends all events, a line each.
     *
     * @throws IllegalArgumentException if the format cannot express an event
     */
    public void write(History history, Appendable to) throws IOException {
        var line = new StringBuilder();
        for (Event event : history.events()) {
            line.setLength(0);
            events.write(event, line);
            to.append(line.append('\n'));
        }
    }

    /** Writes a file and replaces an existing one; otherwise as {@link #write(History, Appendable)}. */
    public void write(History history, Path file) throws IOException {
        try (var out = Files.newBufferedWriter(file)) {
            write(history, out);
        }
    }
}
