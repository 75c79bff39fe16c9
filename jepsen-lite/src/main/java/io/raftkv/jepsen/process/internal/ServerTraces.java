package io.raftkv.jepsen.process.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftkv.jepsen.history.Event;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.report.MessageRow;
import io.raftkv.jepsen.report.RunTrace;
import io.raftkv.jepsen.report.internal.ServerNames;
import io.raftkv.jepsen.report.internal.ValueText;
import io.raftkv.raft.internal.node.Json;
import io.raftkv.raft.node.Recording;
import io.raftkv.raft.sim.Trace;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The traces of a run's servers, one {@link io.raftkv.raft.node.TraceFile} for each, and one of the tester with the faults.
 * All have the time of this machine, so the explorer can also play the files back together.
 */
public final class ServerTraces implements RunTrace {

    private static final String SUFFIX = ".trace";
    private static final String LOG = ".log";
    private static final String EARLIER = ".1";
    private static final String OF_TESTER = "tester" + SUFFIX;

    private static final Pattern NOW = Pattern.compile("\"now\":(\\d+)");
    private static final Pattern SERVER = Pattern.compile("\\{\"server\":(-?\\d+)");

    /** The beginning of the line with the whole state of a server. */
    private static final Pattern STATE = Pattern.compile("\"before\":\\{},\"after\":\\{\"role\"");

    private final Path directory;

    /** Traces that were kept in this directory. */
    public ServerTraces(Path directory) {
        this.directory = directory;
    }

    /** The trace of a server, in the directory of a run. */
    public static Path of(Path directory, String server) {
        return directory.resolve(server + SUFFIX);
    }

    /** Whether a file belongs to a trace. */
    public static boolean isPart(Path file) {
        var name = file.getFileName().toString();
        return name.endsWith(SUFFIX) || name.endsWith(SUFFIX + EARLIER);
    }

    /**
     * Writes the trace of the tester.
     *
     * @param begun when the history began, in nanoseconds of this machine
     */
    public static void writeFaults(Path directory, long begun, History history) {
        var text = new StringBuilder(line(begun, "said", "The tester begins."));
        history.events().stream()
                .filter(Event::isNemesis)
                .forEach(event -> text.append(line(begun + event.timeNanos(), "said", faultOf(event))));
        try {
            Files.writeString(directory.resolve(OF_TESTER), text);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write the trace of the tester", e);
        }
    }

    private static String faultOf(Event event) {
        return "Fault " + new ServerNames(1).in(ValueText.fault(event));
    }

    private static String line(long now, String field, String text) {
        var fields = new LinkedHashMap<String, Object>();
        fields.put("now", now);
        fields.put(field, text);
        return Json.line(fields);
    }

    /** Deletes all files. */
    public void delete() throws IOException {
        for (Path file : files()) {
            Files.delete(file);
        }
    }

    private List<Path> files() throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (var files = Files.list(directory)) {
            return files.filter(ServerTraces::isPart).sorted().toList();
        }
    }

    /** The servers' logs lie beside their traces. */
    @Override
    public Map<String, String> logs() {
        var logs = new TreeMap<String, String>();
        if (Files.isDirectory(directory)) {
            try (var files = Files.newDirectoryStream(directory, "*" + LOG)) {
                for (Path file : files) {
                    String name = file.getFileName().toString();
                    logs.put(
                            name.substring(0, name.length() - LOG.length()),
                            new String(Files.readAllBytes(file), UTF_8));
                }
            } catch (IOException e) {
                throw new UncheckedIOException("cannot read the logs in " + directory, e);
            }
        }
        return logs;
    }

    /** Messages are not paired. */
    @Override
    public List<MessageRow> rows(long from, long to) {
        return List.of();
    }

    private record Line(long time, String text) {}

    @Override
    public String recording(long from, long to, Recording.Heading heading, List<Trace.Event> notes) {
        try {
            var files = files();
            Path tester = directory.resolve(OF_TESTER);
            if (files.size() < 2 || !files.contains(tester)) {
                return ""; // the servers are of another program
            }
            long begun = read(List.of(tester), 0, Long.MAX_VALUE).getFirst().time();
            var lines = new ArrayList<Line>();
            var servers = new ArrayList<Long>();
            for (Path file : files) {
                if (file.toString().endsWith(SUFFIX)) {
                    Path earlier = file.resolveSibling(file.getFileName() + EARLIER);
                    var parts = files.contains(earlier) ? List.of(earlier, file) : List.of(file);
                    lines.addAll(read(parts, begun + from, to == Long.MAX_VALUE ? to : begun + to));
                    serverOf(file).ifPresent(servers::add);
                }
            }
            notes.forEach(note -> lines.add(lineOf(note, begun)));
            lines.sort(Comparator.comparingLong(Line::time));
            return new Recording(heading) + Json.line(Map.of("servers", servers)) + text(lines, begun, from);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the traces in " + directory, e);
        }
    }

    private static String text(List<Line> lines, long begun, long from) {
        var text = new StringBuilder();
        boolean isBefore = lines.getFirst().time() < begun + from;
        if (isBefore) {
            text.append(line(0, "summary", "What the servers did before is left out."));
        }
        for (Line line : lines) {
            if (isBefore && line.time() >= begun + from) {
                text.append(line(from, "summary", ""));
                isBefore = false;
            }
            String now = "\"now\":" + Math.max(0, line.time() - begun);
            text.append(NOW.matcher(line.text()).replaceFirst(now));
            text.append('\n');
        }
        return text.toString();
    }

    private static Line lineOf(Trace.Event note, long begun) {
        String text = switch (note) {
            case Trace.Event.Note said -> line(0, "said", said.text());
            case Trace.Event.Broken broken -> line(0, "broken", broken.what());
            default -> throw new IllegalArgumentException("not a note: " + note);
        };
        return new Line(begun + note.time(), text.strip());
    }

    /**
     * The lines up to {@code to}. Those of a server begin with the last state before {@code from}.
     *
     * @param parts the files of one trace, in order
     */
    private static List<Line> read(List<Path> parts, long from, long to) throws IOException {
        var lines = new ArrayList<Line>();
        for (Path part : parts) {
            try (BufferedReader reader = Files.newBufferedReader(part, UTF_8)) {
                for (String text = reader.readLine(); text != null; text = reader.readLine()) {
                    Matcher now = NOW.matcher(text);
                    long time = now.find() ? Long.parseLong(now.group(1)) : Long.MAX_VALUE;
                    if (time > to || !text.endsWith("}")) {
                        return lines; // the last line of a killed server may be incomplete
                    }
                    if (time <= from && STATE.matcher(text).find()) {
                        lines.clear();
                    }
                    lines.add(new Line(time, text));
                }
            }
        }
        return lines;
    }

    private static Optional<Long> serverOf(Path file) throws IOException {
        try (var lines = Files.lines(file, UTF_8)) {
            return lines.findFirst()
                    .map(SERVER::matcher)
                    .filter(Matcher::find)
                    .map(found -> Long.parseLong(found.group(1)));
        }
    }
}
