package io.raftkv.raft.playback;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftkv.raft.core.Rule;
import io.raftkv.raft.internal.node.Json;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.GZIPOutputStream;

/** The explorer's page: one HTML file that needs no other file and no server. */
public final class ExplorerPage {

    /** In this order: a script may use those before it. */
    private static final List<String> SCRIPTS = List.of(
            "dom",
            "words",
            "recorded",
            "audit",
            "fields",
            "order",
            "flat",
            "reading",
            "recording",
            "files",
            "play",
            "ring",
            "messages",
            "menu",
            "network",
            "logs",
            "source",
            "mistakes",
            "why",
            "figures",
            "lessons",
            "recorded-lessons",
            "solution",
            "scenes",
            "story",
            "lesson",
            "diagram",
            "run-diagram",
            "timeline",
            "entry-life",
            "live-recording",
            "life-panel",
            "experiments",
            "live-keys",
            "live-panel",
            "live",
            "main");

    /** These chapters of the book begin with a recorded failure. Recording 0 is the introduction's healthy cluster. */
    private static final int CHAPTERS = 8;

    /** In the jar of raft-core. */
    private static final String SOURCES = "/META-INF/sources/io/raftkv/raft/";

    private static final Pattern PLACEHOLDER = Pattern.compile("\\{\\{([a-z.]+)}}");

    /**
     * The source code that a page shows beside each step. Its text cannot change the page, whatever it contains.
     *
     * @param whose tells the reader which code this is, such as "your code, exercise elections"
     * @param sources the source files by the simple names of their classes
     */
    public record Code(String whose, Map<String, String> sources) {

        /** The source files of this build of raft-core that apply rules. */
        public static Code ofThisBuild() {
            var files = new TreeMap<String, String>();
            for (Rule rule : Rule.values()) {
                String type = rule.method().substring(0, rule.method().indexOf('.'));
                files.computeIfAbsent(type, name -> resource(SOURCES + "core/" + name + ".java"));
            }
            return new Code("the code of the build that wrote this page", files);
        }
    }

    private ExplorerPage() {}

    /** A page that plays back one recording. The text of the recording cannot change the page, whatever it contains. */
    public static String of(String recording) {
        return of(recording, Code.ofThisBuild());
    }

    /** A page that plays back one recording beside the code that ran. */
    public static String of(String recording, Code code) {
        String core = "var raftCores = {\"\": {rules: () => %s}};".formatted(json(json(rules())));
        return of(core, List.of(), Map.of("", recording), code);
    }

    /** Writes the page of a failed run to a temporary file. Returns a line that says where it is, or why it is missing. */
    public static String offer(String recording) {
        return offer(recording, "Step through it beside the code that ran");
    }

    /** The same with other words before the link. */
    public static String offer(String recording, String invitation) {
        try {
            Path page = Files.writeString(Files.createTempFile("raft-run-", ".html"), of(recording));
            return invitation + ": " + page.toUri();
        } catch (IOException e) {
            return "cannot write the page of this run to " + e.getMessage()
                    + "; check the directory for temporary files";
        }
    }

    /** Opens an address in a browser, but only for a user at a terminal. */
    public static void open(String address) {
        Path redirect = Path.of("raft-kv-" + ProcessHandle.current().pid() + ".html");
        redirect.toFile().deleteOnExit();
        open(address, redirect);
    }

    /**
     * The same for a page that another process serves. The scripts select the JDK's own console.
     *
     * @param redirect where to write a page that leads to the address. Sandboxed browsers cannot read the temporary directory
     */
    @SuppressWarnings("SystemConsoleNull")
    public static void open(String address, Path redirect) {
        String system = System.getProperty("os.name", "");
        var openers = system.startsWith("Mac")
                ? List.of("open")
                : system.startsWith("Windows") ? List.of("explorer.exe") : List.of("wslview", "xdg-open");
        for (String opener : System.console() == null ? List.<String>of() : openers) {
            try {
                new ProcessBuilder(opener, withoutToken(address, redirect))
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .redirectErrorStream(true)
                        .start();
                return;
            } catch (IOException notInstalled) {
                // The caller has printed the address, too.
            }
        }
    }

    /**
     * An argument that opens an address. Every user of the machine can read the arguments of a process, and the address of a
     * local server contains its token. So this is the path of a page that redirects to it, and that only its owner may read.
     */
    static String withoutToken(String address, Path redirect) throws IOException {
        if (!address.startsWith("http:")) {
            return address;
        }
        Path file = redirect.toAbsolutePath();
        Path next = Files.createTempFile(file.resolveSibling(""), "redirect", null); // only for its owner
        Files.writeString(next, "<!doctype html><script>location.replace(" + json(address) + ")</script>");
        return Files.move(next, file, StandardCopyOption.REPLACE_EXISTING).toString();
    }

    /**
     * The page with the core.
     *
     * @param core the script that adds the core to {@code raftCores}
     * @param bugs the bugs that can be injected, as {@code bugs.js} reads them
     * @param recordings the texts of the recordings by the ids of their lessons
     */
    public static String of(String core, List<?> bugs, Map<String, String> recordings) {
        return of(core, bugs, recordings, Code.ofThisBuild());
    }

    /** The same for a core that was compiled from {@code code}. */
    public static String of(String core, List<?> bugs, Map<String, String> recordings, Code code) {
        var scripts = new StringBuilder();
        SCRIPTS.forEach(
                script -> scripts.append(resource(script + ".js").strip()).append('\n'));
        var compressed = new TreeMap<String, String>();
        recordings.forEach((name, text) -> compressed.put(name, compressed(text)));
        if (!recordings.containsKey("")) {
            compressed.put("healthy-cluster", compressed(resource("problems/0.jsonl")));
            for (int chapter = 1; chapter <= CHAPTERS; chapter++) {
                compressed.put("problem-" + chapter, compressed(resource("problems/" + chapter + ".jsonl")));
            }
        }
        Map<String, String> parts = Map.of(
                "style.css", resource("style.css") + resource("diagram.css") + resource("live.css"),
                "core.js", core,
                "code", json(withNode(code)),
                "mistakes", json(bugs),
                "fields", fieldsOfRecordings(),
                "recordings", json(compressed),
                "scripts", scripts.toString());
        // In one pass, because a part may contain text that looks like a placeholder.
        return PLACEHOLDER
                .matcher(resource("page.html"))
                .replaceAll(name -> Matcher.quoteReplacement(parts.get(name.group(1))));
    }

    /** Adds the classes outside the core that a trace reports on. */
    private static Code withNode(Code code) {
        var files = new TreeMap<>(code.sources());
        for (String type : List.of("Applier", "LogWriter")) {
            files.putIfAbsent(type, resource(SOURCES + "internal/node/pipeline/" + type + ".java"));
        }
        return new Code(code.whose(), files);
    }

    /** The table by which the page reads the lines of a recording, as JSON. Other readers use it to accept the same files. */
    public static String fieldsOfRecordings() {
        return resource("fields.json");
    }

    /** JSON that is safe inside a script element. */
    private static String json(Object value) {
        return Json.line(value).strip().replace("<", "\\u003c");
    }

    private static Map<String, Object> rules() {
        var rules = new TreeMap<String, Object>();
        for (Rule rule : Rule.values()) {
            rules.put(rule.name(), Map.of("source", rule.source(), "method", rule.method(), "text", rule.text()));
        }
        return rules;
    }

    private static String compressed(String text) {
        var bytes = new ByteArrayOutputStream();
        try (var zip = new GZIPOutputStream(bytes)) {
            zip.write(text.getBytes(UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Base64.getEncoder().encodeToString(bytes.toByteArray());
    }

    /** One of the page's own files, such as {@code style.css}, for another page that looks the same. */
    public static String resource(String name) {
        String path = name.startsWith("/") ? name.substring(1) : "io/raftkv/raft/playback/" + name;
        try (InputStream in = ExplorerPage.class.getClassLoader().getResourceAsStream(path)) {
            if (in == null) {
                throw new IllegalStateException("this build lacks the explorer's file " + name);
            }
            return new String(in.readAllBytes(), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
