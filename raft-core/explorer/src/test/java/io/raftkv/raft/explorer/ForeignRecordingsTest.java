package io.raftkv.raft.explorer;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import io.raftkv.raft.playback.ExplorerPage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * The page with recordings of other implementations. It needs {@code chromium}, like {@link PageTest}. jepsen-lite's
 * {@code ReadingTest} gives its own reader the same samples.
 */
@EnabledIfSystemProperty(named = "raftkv.explorer.page", matches = "true")
class ForeignRecordingsTest {

    private static final Path SAMPLES = Path.of("src/test/resources/recordings");

    private static Browser browser;
    private static String ownClocks;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        ownClocks = Files.readString(SAMPLES.resolve("own-clocks.jsonl"));
        Path page = Files.writeString(directory.resolve("page.html"), ExplorerPage.of(ownClocks));
        browser = new Browser(directory.resolve("profile"));
        browser.open(page.toUri().toString());
        browser.evaluate("openAddress().then(() => '')");
    }

    @AfterAll
    static void stop() {
        browser.close();
    }

    @Test
    void lineThatIsNotUnderstoodIsNamedWithItsField() throws IOException {
        String[] samples =
                Files.readString(SAMPLES.resolve("unreadable-lines.txt")).split("\n\n");
        for (String sample : List.of(samples).subList(1, samples.length)) {
            List<String> pair = sample.lines().toList();
            assertThat(open("\n" + pair.getFirst() + "\n")).isEqualTo("f:2: " + pair.getLast());
        }
    }

    @Test
    void lastLineThatIsCompleteButMalformedIsRefused() throws IOException {
        assertThat(open("\n{\"server\":2 \"term\":1}")).startsWith("f:2: expected one JSON object");
    }

    @Test
    void messagesGiveTheOrderOfConcatenatedLogs() throws IOException {
        assertThat(open(ownClocks)).isEmpty();
        assertThat(browser.evaluate("play.views.slice(1).map(view => view.title.replace(/.*step /, '')).join(' ')"))
                .isEqualTo("1 2 3 4 5 6 7 8 9 10");
        assertThat(text("#why")).contains("no common clock");
    }

    @Test
    void serversHaveTheNamesOfTheRecording() throws IOException {
        open(ownClocks.replaceAll("\"event\":\"[^\"]*\",", ""));
        assertThat(text(".server .name")).isEqualTo("ada|bob|S0");
        browser.press("Home", 36);
        browser.press("ArrowRight", 39);
        browser.click("[data-key=next]");
        assertThat(text("#why")).contains("bob receives from ada: RequestVote", "votes for ada", "f:3");
        assertThat(text(".token[data-to]")).isEqualTo("Vote ✓"); // not the copies that are still fading
    }

    @Test
    void nameWithTwoSpellingsIsNotTakenForTwoServers() throws IOException {
        assertThat(open(ownClocks.replaceFirst("\"server\":\"bob", "\"server\":\"Bob ")))
                .startsWith("f:4: \"server\" is \"bob\", but an earlier line has \"Bob \"");
        assertThat(open(ownClocks + "{\"server\":\"Bob\",\"stopped\":\"crashes\"}\n"))
                .startsWith("f:11: \"server\" is \"Bob\", but an earlier line has \"bob\"");
    }

    @Test
    void logFollowsTruncationsAndSnapshots() throws IOException {
        open("""
                {"server":1,"term":1,"role":"follower","log":[{"term":1,"command":"a"},{"term":1,"command":"b"},{"term":1}]}
                {"server":1,"term":2,"role":"follower","snapshot":{"index":1,"term":1},"log":[{"term":2,"command":0.30000000000000004}]}
                """);
        browser.press("Home", 36);
        browser.press("ArrowRight", 39);
        browser.click("[data-key=next]");
        assertThat(text("#why .changes"))
                .contains("deletes 2 b, 3", "appends 2 0.30000000000000004", "a snapshot replaces the log up to 1");
    }

    @Test
    void ignoredFieldsAndLinesAreNamed() throws IOException {
        open("{\"server\":1,\"Term\":1,\"role\":\"Leader\",\"log\":null,\"commit\":1}\n{\"ser");
        assertThat(text(".note"))
                .isEqualTo(
                        "f:2: the last line is incomplete and is ignored|f:1: the unknown field \"commit\" is ignored");
    }

    @Test
    void recordingOpensAtTheLineThatACheckHasNamed() throws IOException {
        open(ownClocks.replaceFirst("(.*step 10.*\n)", "$1{\"place\":\"s0.log:2\",\"suspect\":\"S0 is wrong.\"}\n"));
        assertThat(text("#why")).contains("S0 is wrong.", "S0: step 10", "s0.log:2");
    }

    @Test
    void nothingInARecordingIsTakenForMarkup() throws IOException {
        assertThat(open(ownClocks.replaceAll("ada|x=1|step|AppendEntriesReply|prevLogIndex", "<img src=$0>")))
                .isEmpty();
        assertThat(browser.evaluate(
                        "let images = 0; while (play.next()) images += document.images.length; images + ''"))
                .isEqualTo("0");
    }

    /** Opens a file named f. Returns why it is refused, or nothing. */
    private static String open(String text) throws IOException {
        return browser.evaluate("""
                byId("unreadable").close();
                recordings.open([new File([%s], "f")])
                    .then(() => byId("unreadable").open ? byId("unreadable").querySelector("p").textContent : "")
                """.formatted(new Gson().toJson(text)));
    }

    private static String text(String selector) throws IOException {
        return browser.evaluate("[...document.querySelectorAll('%s')].map(element => element.textContent).join('|')"
                .formatted(selector));
    }
}
