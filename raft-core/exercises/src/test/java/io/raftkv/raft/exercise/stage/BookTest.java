package io.raftkv.raft.exercise.stage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.raft.exercise.course.Language;
import io.raftkv.raft.exercise.course.Template;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The failure at the beginning of each chapter is a real run of raft.py with one model-written bug. With {@value #WRITE}, this
 * test writes the recordings that the explorer plays.
 */
@Tag("slow")
class BookTest {
    private static final String WRITE = "raftkv.book.write";

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1 | votes twice | timeout 1; timeout 3; deliver 1 2; deliver 3 2; go-on; deliver 2 1; deliver 2 3; drop; partition 3; \
                write 1 1; exchange; partition 1; read 3 1; exchange
            2 | obeys an old leader | elect 1; exchange; partition 1; elect 2; write 2 1; exchange; partition 2; write 1 2; \
                deliver 1 3; go-on; exchange; elect 3; read 3 1; exchange
            3 | answers at once | elect 1; exchange; write 1 1; go-on; crash 1; drop; elect 2; read 2 1; exchange
            4 | votes for any log | elect 1; exchange; partition 3; write 1 1; exchange; crash 1; heal; elect 3; go-on; exchange; \
                read 3 1; exchange
            5 | counts copies of old entries | elect 1; exchange; partition 1; write 1 1; elect 3; partition 3; write 3 2; elect 1; \
                exchange; go-on; crash 1; heal; elect 3; read 3 1; exchange
            6 | forgets its log | elect 1; exchange; partition 3; write 1 1; exchange; crash 1; restart 2; heal; elect 3; go-on; \
                exchange; read 3 1; exchange
            7 | 17-leader-local-read | elect 1; write 1 1; exchange; partition 1; elect 2; write 2 1; exchange; read 1 1
            8 | does not restore the keys | crash 3; elect 1; write 1 1 5; exchange; restart 1; elect 1; read 1 1; exchange
            """)
    void eachChapterBeginsWithARunThatHarmsAClient(int chapter, String bug, String moves) throws IOException {
        try (var program = StageJudgeTest.withBug(bug);
                var judge = new StageJudge(program)) {
            Outcome outcome = judge.trace(Script.parse(chapter + " problem 3; " + moves));
            assertThat(outcome.harm()).as("after %s", outcome.violation()).isPresent();

            assertRecorded(chapter, outcome);
        }
    }

    @Test
    void introductionShowsAWriteThatSurvivesACrash() throws IOException {
        String source = Files.readString(Path.of("src/test/resources/raft.py"));
        var files = Map.of("raft.py", source, "node.py", Template.resource("raft/node.py"));
        try (var program = new Program(Language.PYTHON, files);
                var judge = new StageJudge(program)) {
            Outcome outcome =
                    judge.trace(Script.parse("3 healthy 3; elect 1; exchange; write 1 1; exchange; timeout 1; "
                            + "exchange; crash 1; elect 2; exchange; read 2 1; sync 2"));
            assertThat(outcome.violation()).isEmpty();
            assertRecorded(0, outcome);
        }
    }

    /** The book names the servers as the paper does, and uses plain words for keys and answers. */
    private static void assertRecorded(int chapter, Outcome outcome) throws IOException {
        String recording = outcome.recording(Map.of())
                .replaceFirst(".*", "{\"recording\":1,\"order\":\"lines\"}")
                .replaceAll("\\bn(\\d)\\b", "S$1")
                .replaceAll("\\bk1\\b", "x")
                .replaceAll("\\bk2\\b", "y")
                .replace("write_ok", "done")
                .replace("error 20", "no such key")
                .replace("\"event\":\"starts\",", "");
        Path file = Path.of("../playback/src/main/resources/io/raftkv/raft/playback/problems", chapter + ".jsonl");
        if (Boolean.getBoolean(WRITE)) {
            Files.writeString(file, recording);
        }
        assertThat(file)
                .as("to record it again, run this test with -D%s=true", WRITE)
                .content(UTF_8)
                .isEqualToNormalizingNewlines(recording);
    }
}
