package io.raftkv.jepsen.trace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.jepsen.checker.Conclusion;
import io.raftkv.jepsen.history.TextFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The explorer's {@code ForeignRecordingsTest} gives the page the same samples. */
class ReadingTest {

    private static final Path SAMPLES = Path.of("../raft-core/explorer/src/test/resources/recordings");
    private static final Duration NO_LIMIT = Duration.ofDays(1);
    private static final String LEADER = "{\"server\":1,\"term\":1,\"role\":\"leader\",\"log\":[]}\n";

    @Test
    void lineThatIsNotUnderstoodIsNamedWithItsField() throws IOException {
        String[] samples =
                Files.readString(SAMPLES.resolve("unreadable-lines.txt")).split("\n\n");
        for (String sample : List.of(samples).subList(1, samples.length)) {
            List<String> pair = sample.lines().toList();
            assertThatThrownBy(() -> new RaftTrace().add("f", "\n" + pair.getFirst() + "\n"))
                    .hasMessage("f:2: " + pair.getLast());
        }
    }

    @Test
    void messagesGiveTheOrderOfConcatenatedLogs() throws IOException {
        var violation = new RaftTrace()
                .read(SAMPLES.resolve("own-clocks.jsonl"))
                .check(NO_LIMIT)
                .violation()
                .orElseThrow();
        assertThat(violation.text()).contains("own-clocks.jsonl:2: S0 breaks Leader Completeness");
        assertThat(steps(violation)).isEqualTo("1 2 3 4 5 6 7 8 9 10");
    }

    @Test
    void messagesGiveTheOrderOfFilesWhoseClocksDisagree() throws IOException {
        List<String> lines = Files.readAllLines(SAMPLES.resolve("own-clocks.jsonl"));
        var trace = new RaftTrace()
                .add("0", String.join("\n", lines.subList(0, 2)))
                .add("bob", String.join("\n", lines.subList(2, 6)))
                .add("ada", String.join("\n", lines.subList(6, 10)));
        assertThat(steps(trace.check(NO_LIMIT).violation().orElseThrow())).matches("1 2 3 4 5 (6 7|7 6) 8 9 10");
    }

    private static String steps(RaftTrace.Violation violation) {
        var steps =
                Pattern.compile("step (\\d+)").matcher(violation.recording()).results();
        return String.join(" ", steps.map(step -> step.group(1)).toList());
    }

    @Test
    void ignoredFieldsAndLinesAreNamed() throws IOException {
        String text =
                LEADER + LEADER.replace("1,\"term", "2,\"commit\":1,\"Term").replace("leader", "Follower") + "{\"ser";
        assertThat(new RaftTrace().add("f", text).check(NO_LIMIT).notes())
                .contains(
                        "f:2: the unknown field \"commit\" is ignored",
                        "f:3: the last line is incomplete and is ignored");
    }

    @ParameterizedTest
    @ValueSource(strings = {"{\"server\":2 \"term\":1}", "{\"server\":2,term\":1}", "{\"server\":2},", "{\"a\":None}"})
    void lastLineThatIsCompleteButMalformedIsRefused(String line) {
        assertThatThrownBy(() -> new RaftTrace().add("f", LEADER + line)).hasMessageContaining("f:2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"{", "{\"server\":2,", "{\"log\":[{\"term\":1}", "{\"event\":\"}\\\"} a"})
    void lastLineMayEndBeforeItsObjectIsClosed(String line) throws IOException {
        assertThat(new RaftTrace().add("f", LEADER + line).check(NO_LIMIT).notes())
                .contains("f:2: the last line is incomplete and is ignored");
    }

    @Test
    void lastLineMayEndWithinACharacter(@TempDir Path temporary) throws IOException {
        byte[] whole = (LEADER + "{\"event\":\"\u00E9").getBytes(StandardCharsets.UTF_8);
        var file = Files.write(temporary.resolve("cut"), Arrays.copyOf(whole, whole.length - 1));

        assertThat(new RaftTrace().read(file).check(Duration.ofDays(1)).notes())
                .contains(file + ":2: the last line is incomplete and is ignored");
    }

    @Test
    void nameWithTwoSpellingsIsNotTakenForTwoServers() {
        String step = LEADER.replace("1,\"term", "\"bob\",\"term");
        assertThatThrownBy(() -> new RaftTrace().add("f", step + step.replace("bob", "Bob ")))
                .hasMessageStartingWith("f:2: \"server\" is \"Bob \", but an earlier line has \"bob\"");
    }

    @Test
    void filesOfDifferentRunsAreNotMerged() throws IOException {
        String run = LEADER + LEADER.replace("1", "2");
        var trace = new RaftTrace().add("a", run).add("b", run);
        assertThatThrownBy(() -> trace.check(NO_LIMIT)).hasMessageStartingWith("a and b have the same servers");
    }

    @Test
    void crashesMayBeRecordedInAFileOfTheirOwn() throws IOException {
        var trace = new RaftTrace()
                .add("1", LEADER)
                .add("2", LEADER.replace("1", "2"))
                .add("crashes", "{\"server\":1,\"stopped\":\"crashes\"}\n{\"server\":2,\"stopped\":\"crashes\"}");
        assertThat(trace.check(NO_LIMIT).conclusion()).isEqualTo(Conclusion.GOOD);
    }

    @Test
    void recordingBeyondALimitIsRefused(@TempDir Path directory) throws IOException {
        var servers = new StringBuilder();
        for (int id = 1; id <= 65; id++) {
            servers.append(LEADER.replace("1", String.valueOf(id)));
        }
        assertThatThrownBy(() -> new RaftTrace().add("f", servers.toString()))
                .hasMessage("f:65: a recording can have at most 64 servers");

        Path file = directory.resolve("large.gz");
        try (var zip = new GZIPOutputStream(Files.newOutputStream(file))) {
            zip.write(new byte[1_000_001]);
        }
        assertThatThrownBy(() -> TextFile.read(file, 1)).hasMessageEndingWith("has more than 1 MB, which is the limit");
    }
}
