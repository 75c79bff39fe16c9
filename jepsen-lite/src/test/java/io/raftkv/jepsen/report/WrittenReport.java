package io.raftkv.jepsen.report;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.jepsen.history.Event;
import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.history.HistoryFormat;
import io.raftkv.jepsen.history.PlainJson;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;

/** The pages of a violation in a directory, beside the {@code history.jsonl} that they must agree with. */
public record WrittenReport(Path directory, List<Event> events, String page) {

    private static final String TIME = "(\\d+\\.\\d{3}) s";

    public static WrittenReport in(Path directory) throws IOException {
        return new WrittenReport(
                directory,
                HistoryFormat.JSONL
                        .read(directory.resolve("history.jsonl"))
                        .history()
                        .events(),
                Files.readString(directory.resolve("index.html")).replace("&#39;", "'"));
    }

    /** The sentences about the operations and faults of the violations. */
    public List<String> blame() {
        return all("<p class=\"blame\">([^<]*)", page)
                .map(found -> found.group(1))
                .toList();
    }

    /** Checks that each operation, fault and time on the pages is in the history, and that each is marked. */
    public WrittenReport assertAgreesWithHistory() throws IOException {
        assertThat(blame()).hasSizeGreaterThan(1);
        for (String sentence : blame()) {
            all("^Process (\\d+)'s (\\S+) .*?(began|acknowledged|answered|failed|outcome) at " + TIME, sentence)
                    .forEach(this::assertOperation);
            all(TIME, sentence)
                    .forEach(time -> assertThat(events).as(sentence).anyMatch(event -> isAt(event, time.group(1))));
            all("(?:: |; )([a-z][\\w:-]+)[^;:]*?(?:\\([^)]*\\))?, from " + TIME, sentence)
                    .forEach(fault -> assertThat(events)
                            .as(sentence)
                            .anyMatch(event -> event.isNemesis()
                                    && event.function().equals(fault.group(1))
                                    && isAt(event, fault.group(2))));
            if (sentence.startsWith("Process")) {
                assertThat(page).contains("⚠ at fault");
            } else if (sentence.startsWith("In force") || sentence.contains("No store can survive")) {
                assertThat(page).contains("fault-band blamed");
            }
        }
        if (Files.exists(directory.resolve("servers.html"))) {
            assertRecording();
        }
        return this;
    }

    private void assertOperation(MatchResult named) {
        EventType type = switch (named.group(3)) {
            case "began" -> EventType.INVOKE;
            case "acknowledged", "answered" -> EventType.OK;
            case "failed" -> EventType.FAIL;
            default -> EventType.INFO;
        };
        assertThat(events)
                .as(named.group())
                .anyMatch(event -> event.process() == Integer.parseInt(named.group(1))
                        && event.type() == type
                        && event.function().equals(named.group(2))
                        && isAt(event, named.group(4)));
    }

    private void assertRecording() throws IOException {
        List<Map<?, ?>> lines = recording();
        List<Long> times = lines.stream()
                .filter(line -> line.containsKey("now"))
                .map(line -> (Long) line.get("now"))
                .toList();
        assertThat(times).isSorted();
        assertThat(times.getLast()).isLessThan(events.getLast().timeNanos() + 1_000_000_000);
        for (Map<?, ?> line : lines) {
            String said = String.valueOf(line.get("said"));
            if (said.startsWith("Client process") || said.startsWith("Fault ")) {
                assertThat(events).as(said).anyMatch(event -> line.get("now").equals(event.timeNanos()));
            } else if (line.containsKey("broken")) {
                assertThat(line.get("broken").toString().lines().map(WrittenReport::withoutMarkup))
                        .containsAll(blame().stream()
                                .map(WrittenReport::withoutMarkup)
                                .toList());
            }
        }
        assertThat(lines).anyMatch(line -> line.containsKey("broken"));
    }

    private static String withoutMarkup(String text) {
        return text.replaceAll("&\\w+;|[<>&\"]", "");
    }

    /** The lines that {@code servers.html} plays back. */
    public List<Map<?, ?>> recording() throws IOException {
        String encoded = all("\"(H4sI[\\w+/=\\\\]+)\"", Files.readString(directory.resolve("servers.html")))
                .findFirst()
                .map(found -> (String) PlainJson.read(found.group()))
                .orElseThrow();
        try (var text =
                new GZIPInputStream(new ByteArrayInputStream(Base64.getDecoder().decode(encoded)))) {
            return new String(text.readAllBytes(), UTF_8)
                    .lines()
                    .<Map<?, ?>>map(line -> (Map<?, ?>) PlainJson.read(line))
                    .toList();
        }
    }

    private static boolean isAt(Event event, String seconds) {
        return String.format(Locale.ROOT, "%.3f", event.timeNanos() / 1e9).equals(seconds);
    }

    private static Stream<MatchResult> all(String pattern, String text) {
        return Pattern.compile(pattern).matcher(text).results();
    }
}
