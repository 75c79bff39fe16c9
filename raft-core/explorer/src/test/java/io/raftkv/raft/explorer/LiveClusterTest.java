package io.raftkv.raft.explorer;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The live page in a browser, on three real servers that {@code kv-server/bin/cluster} starts. These tests need Debian's
 * {@code chromium}, and run only with {@code -Draftkv.explorer.page=true}. They leave pictures in {@code target/pictures}.
 */
@EnabledIfSystemProperty(named = "raftkv.explorer.page", matches = "true")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class LiveClusterTest {

    private static final int BASE_PORT = 23_790;
    private static final int BETWEEN_ACTIONS_MILLIS = 3_000;
    private static final String CLUSTER = "kv-server/bin/cluster";
    private static final String LEADER = ".server[data-role=LEADER]";

    @TempDir
    static Path directory;

    private static Browser browser;
    private static String address;

    @BeforeAll
    static void start() throws Exception {
        cluster("--detach", "--base-port=" + BASE_PORT);
        address = cluster("watch").strip();
        browser = new Browser(directory.resolve("browser"));
    }

    @AfterAll
    static void stop() throws Exception {
        cluster("stop");
        browser.close();
    }

    @BeforeEach
    void openPageOfAHealthyCluster() throws Exception {
        browser.resize(1366, 768);
        browser.open(address);
        browser.evaluate("live.command('heal').then(() => live.command('slow-motion', 'off'))");
        awaitAgreement();
    }

    private static void awaitAgreement() throws IOException {
        browser.await("""
                live.hasHistory && live.drawing === null && live.leader && live.servers.every(server =>
                    server.running && server.leader === live.leader.id && server.commitIndex === live.leader.log.at(-1).index)""");
    }

    /** In slow motion, a busy machine causes no election. Returns the leader. */
    private static String slowDown() throws IOException {
        browser.click("[data-key=slow-motion]");
        browser.await("live.present.isSlowMotion");
        awaitAgreement();
        return browser.text(LEADER + " .name");
    }

    /** Its picture {@code live-partition.png} is that of the README. */
    @Test
    @Order(1)
    void personCanWriteAtAnIsolatedLeaderAndSeeWhyTheEntryIsDiscarded() throws Exception {
        String old = slowDown();
        browser.pause(BETWEEN_ACTIONS_MILLIS);
        browser.click("[aria-label='isolate " + old + "']");
        browser.pause(BETWEEN_ACTIONS_MILLIS);
        browser.click("[data-key=put]");
        browser.awaitText("#now", old + " steps down: no majority for 10 s");
        browser.await("document.querySelector('" + LEADER + "')");
        String successor = browser.text(LEADER + " .name");
        browser.select("[data-key=server]", successor);
        browser.pause(BETWEEN_ACTIONS_MILLIS);
        browser.type("[data-key=value]", "blue");
        browser.pause(BETWEEN_ACTIONS_MILLIS);
        browser.click("[data-key=put]");
        browser.awaitText(".answers", successor + ": put color blue → OK");
        browser.awaitText(".answers", old + ": put color red → outcome unknown");
        browser.awaitText(colorAt(successor), "blue");
        assertThat(browser.text(colorAt(old))).isEqualTo("absent");
        assertThat(browser.text(".legend")).contains("a member publishes");
        browser.assertInView(
                "live-partition", "td[title$='put color red']", "td[title*='put color blue']", ".progress");

        browser.click("[data-key=heal]");
        browser.awaitText(colorAt(old), "blue");
        awaitAgreement();
        assertThat(browser.text("#logs")).doesNotContain("put color red");
        assertEventShows(old + " discards 1 uncommitted entry", "APPEND_ENTRIES_3");
        assertEventShows(old + " steps down", "LOSE_QUORUM");
        assertEventShows(successor + " starts an election", "START_ELECTION");
        assertEventShows("votes for " + successor, "GRANT_VOTE");
        assertEventShows(successor + " leads", "WIN_ELECTION");

        browser.click(event("put color red"));
        assertThat(browser.text("#life"))
                .contains("Never committed", "lost", "discarded by" + old)
                .doesNotContain("acknowledged", "applied");
        assertThat(browser.text("#logs")).contains("put color red");
        browser.assertInView("live-discarded", "#life tr:last-child", ".marked");
        String moment = browser.text("#why");
        browser.press("ArrowLeft", 37);
        assertThat(browser.text("#why")).isNotEqualTo(moment);
        browser.click("[data-key=present]");
        assertThat(browser.text("#logs")).contains("put color blue").doesNotContain("put color red");
    }

    private static String colorAt(String server) {
        return ".keys [data-key='key color'] [data-servers~=" + server + "]";
    }

    private static void assertEventShows(String words, String rule) throws IOException {
        String event = event(words);
        browser.click(event);
        assertRuleInView(rule);
        browser.press("Escape", 27);
        assertThat(browser.has(event + ":focus")).isTrue();
    }

    private static void assertRuleInView(String rule) throws IOException {
        assertThat(browser.evaluate("[...document.querySelectorAll('.marked')].map(line => line.textContent).join()"))
                .contains(rule);
        browser.assertInView("live-" + rule, "#why [aria-pressed=true]", ".marked");
    }

    /** Waits for an event with these words, and returns a selector for the latest one. */
    private static String event(String words) throws IOException {
        browser.awaitText(".events", words);
        return "[data-key="
                + browser.evaluate(
                        "[...document.querySelectorAll('.events button')].find(event => event.textContent.includes('%s')).dataset.key"
                                .formatted(words))
                + "]";
    }

    @Test
    void putThroughAFollowerIsFollowedToItsAnswerWithTheSourceOfEachStep() throws IOException {
        String leader = slowDown();
        String follower = browser.text(".server[data-role=FOLLOWER] .name");
        put(follower, "followed", "yes");
        browser.enter(event("put followed yes"));
        browser.await("document.querySelectorAll('#life button').length === 17");

        assertThat(browser.text("#life")).contains("Committed", "committed by" + leader, "answered by" + follower);
        for (String rule : List.of(
                "APPEND_COMMAND",
                "SEND_ENTRIES",
                "APPEND_ENTRIES_4",
                "FSYNCED",
                "FOLLOWER_MATCHES",
                "COMMIT",
                "APPEND_ENTRIES_5",
                "APPLIED",
                "ANSWERED")) {
            String row = "#life [data-key=" + rule + "] ";
            browser.click(row + "button:last-child");
            assertRuleInView(rule);
            String line = browser.text(row + ".place").replaceFirst(".*:", "");
            assertThat(browser.text(".marked[data-number='" + line + "']")).contains(rule);
        }
        browser.click("[data-key=present]");
        long last = Long.parseLong(browser.evaluate("live.leader.commitIndex"));
        browser.awaitText(".progress", "nextIndex%1$d%1$dmatchIndex%2$d%2$d".formatted(last + 1, last));
    }

    @Test
    void oneButtonWritesAtALeaderThatHasJustBeenCutOff() throws IOException {
        browser.type("[data-key=value]", "late");
        browser.click("[data-key=isolate-and-put]");
        browser.awaitText(".answers", "put color late → outcome unknown");
        browser.awaitText("#logs", "put color late");
        browser.await("!live.present.isSlowMotion");
    }

    @Test
    void clicksFocusSelectionAndScrollPositionsSurviveRedraws() throws IOException {
        slowDown();
        browser.evaluate(
                "Promise.all(Array.from({length: 15}, (_, i) => live.command('put', 'n1', 'busy', `${i}`))).then(() => '')");
        awaitAgreement();
        browser.evaluate("""
                setInterval(() => live.draw(), 20);
                var clicks = 0;
                live.panel.act = () => clicks++; ''""");
        for (int i = 0; i < 20; i++) {
            browser.click("[aria-label='isolate n1']");
            browser.press(" ", 32);
        }
        assertThat(browser.evaluate("clicks")).isEqualTo("40");

        browser.evaluate("""
                getSelection().selectAllChildren(document.querySelector(".members b"));
                document.querySelector("#logs .scroll").scrollLeft = 30;
                byId("side").scrollTop = 200;
                live.command("put", "n1", "busy", "again")""");
        browser.awaitText(".events", "put busy again");
        assertThat(
                        browser.evaluate(
                                "[document.activeElement.ariaLabel, getSelection(), document.querySelector('#logs .scroll').scrollLeft, byId('side').scrollTop >= 200].join()"))
                .isEqualTo("isolate n1,Voters: ,30,true");
    }

    @Test
    void eventsStandStillWhileTheReaderPointsAtThem() throws IOException {
        put(slowDown(), "aimed", "at");
        browser.evaluate("Live.AIMING_TIME = Infinity; ''");
        browser.pointAt(event("put aimed at"));
        browser.evaluate("live.command('put', 'n1', 'aimed', 'later')");
        browser.awaitText("#logs", "put aimed later");
        assertThat(browser.text(".events")).doesNotContain("put aimed later");

        browser.pointAt("h1");
        browser.awaitText(".events", "put aimed later");
    }

    @Test
    void fiveServersAndTheLifeOfAPutFitOnALaptop() throws Exception {
        String data = "--data-dir=" + directory.resolve("five");
        try {
            Launcher.run(CLUSTER, data, "--detach", "--size=5", "--slow-motion", "--base-port=" + (BASE_PORT + 10));
            browser.open(Launcher.run(CLUSTER, data, "watch").strip());
            awaitAgreement();
            put("n1", "five", "rows");
            browser.awaitText(".answers", "OK");
            browser.assertInView(
                    "live-five",
                    "#logs thead th",
                    "#logs tr:nth-child(5) th",
                    ".legend",
                    LEADER,
                    "[aria-label='isolate n3']",
                    ".events button");
            browser.click("td[title*='put five rows']");
            browser.assertInView("live-five-life", "#life [data-key=ANSWERED]", "#why [aria-pressed=true]", ".marked");
            browser.resize(1366, 640); // what the browser's own bars leave
            browser.click("[data-key=present]");
            browser.assertInView(
                    "live-five-low",
                    "#logs tr:nth-child(5) th",
                    LEADER,
                    "[aria-label='isolate n2']",
                    "[aria-label='isolate n3']");
        } finally {
            Launcher.run(CLUSTER, data, "stop");
        }
    }

    @Test
    void pageThatOpensLaterShowsOldEntriesAsDurable() throws Exception {
        put(slowDown(), "durable", "yes");
        browser.awaitText(".answers", "put durable yes → OK");
        String areAllDurable =
                "document.querySelector('#logs td.entry') && !document.querySelector('#logs td.unforced')";
        browser.await(areAllDurable);

        browser.open(address);

        browser.awaitText("#logs", "put durable yes");
        browser.await(areAllDurable);
    }

    @ParameterizedTest
    @CsvSource({
        "leader-dies, survivor is",
        "leader-in-minority, discards 1 uncommitted entry",
        "stale-read, no answer",
        "unknown-outcome, outcome unknown",
        "snapshot, installs a snapshot"
    })
    void experimentShowsWhatItPromises(String id, String result) throws IOException {
        browser.select("[data-key=experiment]", id);
        assertThat(browser.text("#task")).doesNotContain(result);
        browser.click("[data-key=option1]");
        while (!browser.text("#task").contains("Done.")) {
            browser.press("Enter", 13); // the focus follows the steps
            browser.await("!live.experiments.isBusy");
            assertThat(browser.text("#task")).doesNotContain("did not go as planned");
        }
        assertThat(browser.text("#task")).contains(result);
        browser.assertInView("live-" + id, "[data-key=again]");
    }

    @Test
    void keysAndValuesOfOtherClientsStayText() throws Exception {
        Launcher.run(
                "kv-client/bin/kvctl",
                "--endpoints=:" + BASE_PORT,
                "--command-timeout=1m",
                "put",
                "<b>",
                "<img/src=x>");
        browser.awaitText(".keys", "<b><img/src=x>");
        browser.awaitText("#logs", "put <b> <img/src=x>");
        assertThat(browser.evaluate("String(document.querySelectorAll('img').length)"))
                .isEqualTo("0");
    }

    @Test
    void savedRecordingOpensInTheExplorer() throws IOException {
        assertThat(
                        browser.evaluate(
                                "fetch('recording').then(answer => answer.text())"
                                        + ".then(text => Recording.read([{name: 'saved', text}]))"
                                        + ".then(saved => saved.notes + '|' + saved.views.at(-1).servers.filter(s => s.role === 'LEADER' && s.running).length)"))
                .isEqualTo("|1");
    }

    @Test
    void pageThatStaysOpenKeepsABoundedNumberOfMoments() throws IOException {
        assertThat(browser.evaluate("""
                        for (let i = 0; i < 10_000; i++) {
                            live.receive({line: {said: "tick", now: live.recording.now}, sentences: ["tick"]});
                        }
                        live.draw();
                        String(play.views.length <= LiveRecording.MOST_MOMENTS && live.sentences.length <= Live.MOST_SENTENCES && play.isAtEnd)
                        """)).isEqualTo("true");
    }

    private static void put(String server, String key, String value) throws IOException {
        browser.select("[data-key=server]", server);
        browser.type("[data-key=key]", key);
        browser.type("[data-key=value]", value);
        browser.press("Enter", 13);
    }

    private static String cluster(String... arguments) throws Exception {
        var all = new ArrayList<>(List.of(arguments));
        all.add("--data-dir=" + directory.resolve("cluster"));
        return Launcher.run(CLUSTER, all.toArray(String[]::new));
    }
}
