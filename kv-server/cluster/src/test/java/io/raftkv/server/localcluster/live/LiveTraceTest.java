package io.raftkv.server.localcluster.live;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Traces of two servers, in simulated time. {@code LocalClusterIT} shows that real servers write such lines. */
class LiveTraceTest {

    @TempDir
    Path directory;

    private final List<String> told = new ArrayList<>();
    private long now;
    private LiveTrace trace;

    @BeforeEach
    void start() throws IOException {
        Files.writeString(file(1), "a line of an earlier run\n");
        trace = new LiveTrace(List.of(file(1), file(2)), () -> Duration.ofSeconds(1), () -> now, told::add);
        beginFile(1);
        beginFile(2);
        trace.poll();
    }

    @AfterEach
    void close() throws IOException {
        trace.close();
    }

    private Path file(int server) {
        return directory.resolve("n" + server + ".trace");
    }

    private void beginFile(int server) throws IOException {
        if (Files.exists(file(server))) {
            Files.move(file(server), directory.resolve(server + "-" + now + ".old"));
        }
        write(server, "null", "", "", """
                "role":"FOLLOWER","currentTerm":1,"leader":0,"last":{"index":5,"term":1},"commitIndex":3,\
                "terms":[{"index":1,"term":1}]},"name":"n%d\"""".formatted(server));
    }

    private void step(int server, String rule, String writes, String after) throws IOException {
        String input = "{\"kind\":\"Input.MessageReceived\",\"message\":{\"from\":%d}}".formatted(3 - server);
        write(server, input, '"' + rule + '"', writes.isEmpty() ? "" : "\"writes\":[" + writes + "]", after + "}");
    }

    private void write(int server, String input, String rules, String effects, String after) throws IOException {
        String line =
                "{\"server\":%d,\"now\":%d,\"input\":%s,\"rules\":[%s],\"effects\":{%s},\"before\":{},\"after\":{%s}\n"
                        .formatted(server, ++now, input, rules, effects, after);
        Files.writeString(file(server), line, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    private String position() {
        return trace.eventsAfter(null).orElseThrow().split(" ", 2)[0];
    }

    private List<String> eventsAfter(String position) {
        return trace.eventsAfter(position).orElseThrow().lines().skip(1).toList();
    }

    private void commit(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            step(1, "COMMIT", "", "\"commitIndex\":" + now);
        }
        trace.poll();
    }

    @Test
    void stepsOfAllServersAreToldInTheirOrderWithNamesAndReasons() throws IOException {
        step(2, "START_ELECTION", "", "\"currentTerm\":4");
        step(1, "GRANT_VOTE", "", "\"currentTerm\":4");
        step(2, "LOSE_QUORUM", "", "");
        step(
                1,
                "APPEND_ENTRIES_3",
                "{\"kind\":\"Write.Truncate\",\"fromIndex\":4}",
                "\"last\":{\"index\":3,\"term\":1}");
        trace.poll();
        assertThat(told)
                .containsExactly(
                        "n2 starts an election for term 4",
                        "n1 votes for n2 in term 4",
                        "n2 steps down: no majority for 1 s",
                        "n1 discards 2 uncommitted entries: the log of n2 differs");
    }

    @Test
    void lossesOfEntriesAreToldEvenIfTheCoreNamesNoRule() throws IOException {
        String input = "{\"message\":{\"from\":2}}";
        write(
                1,
                input,
                "",
                "\"writes\":[{\"kind\":\"Write.Truncate\",\"fromIndex\":5}]",
                "\"last\":{\"index\":4,\"term\":1}}");
        write(1, input, "", "\"writes\":[{\"kind\":\"Write.Reset\"}]", "\"commitIndex\":9}");
        trace.poll();
        assertThat(told)
                .containsExactly(
                        "n1 discards 1 uncommitted entry: the log of n2 differs",
                        "n1 installs a snapshot up to entry 9 from n2");
    }

    @Test
    void eventNamesTheRuleThatCausedItAndNotTheLastOfItsStep() throws IOException {
        String position = position();
        write(
                1,
                "{\"message\":{\"from\":2}}",
                "\"APPEND_ENTRIES_3\",\"APPEND_ENTRIES_5\"",
                "\"writes\":[{\"kind\":\"Write.Truncate\",\"fromIndex\":5}]",
                "\"commitIndex\":4}");
        trace.poll();
        assertThat(eventsAfter(position))
                .singleElement()
                .asString()
                .endsWith("differs\"],\"rules\":[\"APPEND_ENTRIES_3\"]}");
    }

    @Test
    void serverThatIsCutOffDoesNotRepeatItself() throws IOException {
        step(1, "ASK_BEFORE_ELECTION", "", "");
        step(1, "ASK_BEFORE_ELECTION", "", "");
        trace.poll();
        assertThat(told).hasSize(1);
    }

    @Test
    void noStepIsLostWhenAServerBeginsAnotherFile() throws IOException {
        step(1, "WIN_ELECTION", "", "");
        Files.writeString(file(1), "{\"server\":1,\"now\":", StandardOpenOption.APPEND); // killed here
        beginFile(1);
        step(1, "GRANT_VOTE", "", "");
        trace.poll();
        assertThat(told).containsExactly("n1 leads term 1: a majority has voted for it", "n1 votes for n2 in term 1");
    }

    @Test
    void underHeavyLoadStepsAreSkippedAndTheStatesGivenInstead() throws IOException {
        commit(3 * LiveTrace.MAX_STEPS);
        long lastCommit = now - 1;
        step(2, "WIN_ELECTION", "", "");
        now += 1_000_000_000;
        trace.poll();

        var lines = trace.recording().lines().toList();
        assertThat(lines).hasSizeLessThan(LiveTrace.MAX_STEPS + 10);
        assertThat(lines.subList(lines.size() - 4, lines.size()))
                .satisfiesExactly(
                        election -> assertThat(election).contains("n2 leads"),
                        note -> assertThat(note).contains("Heavy load: 1203 steps are left out"),
                        first -> assertThat(first).contains("\"commitIndex\":" + lastCommit, "\"name\":\"n1\""),
                        second -> assertThat(second).contains("\"name\":\"n2\""));

        now += 1_000_000_000;
        trace.poll();
        commit(1);
        assertThat(trace.recording().lines().toList().getLast()).contains("COMMIT");
    }

    @Test
    void longHistoryBeginsWithTheEffectOfWhatWasDiscarded() throws IOException {
        step(
                1,
                "APPEND_ENTRIES_4",
                "{\"kind\":\"Write.Append\",\"entries\":[{\"index\":6,\"term\":2},{\"index\":7,\"term\":3}]}",
                "\"last\":{\"index\":7,\"term\":3}");
        trace.fault("n1 is cut off", List.of(List.of("n1", "n2")));
        trace.stopped("n2", "is killed");
        for (int steps = 0; steps <= History.MAX_EVENTS; steps += 300) {
            commit(300);
            now += 1_000_000_000;
            trace.poll();
        }

        var lines = trace.recording().lines().toList();
        assertThat(lines).hasSize(History.MAX_EVENTS + 5);
        assertThat(lines.get(1))
                .contains("[{\"index\":1,\"term\":1},{\"index\":6,\"term\":2},{\"index\":7,\"term\":3}]");
        assertThat(lines.get(3)).contains("\"cuts\":[[\"n1\",\"n2\"]]");
        assertThat(lines.get(4)).contains("is killed");
    }

    @Test
    void heartbeatsAreStreamedButNotKept() throws IOException {
        String position = position();
        step(1, "HEARTBEAT", "", "");
        trace.poll();
        assertThat(eventsAfter(position))
                .singleElement()
                .satisfies(JsonParser::parseString)
                .asString()
                .contains("HEARTBEAT");
        assertThat(trace.recording()).doesNotContain("HEARTBEAT");
    }

    @Test
    void firstAcknowledgementOfAnEntryIsKept() throws IOException {
        String accepted = """
                {"kind":"Input.MessageReceived","message":{"kind":"AppendEntriesResponse.Accepted","from":%d,"to":1,\
                "term":1,"round":0,"matchIndex":%d}}""";
        for (int matchIndex : List.of(6, 6, 6, 7)) {
            write(1, accepted.formatted(1, matchIndex), "", "", "}");
            write(1, accepted.formatted(2, matchIndex), "\"FOLLOWER_MATCHES\"", "", "}");
        }
        trace.poll();

        assertThat(trace.recording().lines())
                .filteredOn(line -> line.contains("Accepted"))
                .hasSize(4);
    }

    @Test
    void pageThatHasFallenBehindBeginsAnewWithTheSameOrigin() throws IOException {
        String position = position();
        String origin = JsonParser.parseString(eventsAfter("").getFirst())
                .getAsJsonObject()
                .get("origin")
                .toString();
        for (int i = 0; i < 6_000; i++) {
            trace.fault("a fault", List.of());
        }

        assertThat(trace.eventsAfter(position).orElseThrow())
                .containsPattern("^\\d+ anew\n.*\"origin\":" + origin + "\\b");
        assertThat(eventsAfter(position())).isEmpty();
    }
}
