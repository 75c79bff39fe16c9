package io.raftkv.raft.explorer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The live page in a browser, on three real servers that {@code kv-server/bin/cluster} starts. These tests need Debian's
 * {@code chromium}, and run only with {@code -Draftkv.explorer.page=true}. They leave pictures in {@code target/pictures}.
 */
@EnabledIfSystemProperty(named = "raftkv.explorer.page", matches = "true")
class LiveClusterTest {

    private static final int BASE_PORT = 23_790;

    @TempDir
    static Path directory;

    private static Browser browser;

    @BeforeAll
    static void start() throws Exception {
        cluster("--detach", "--base-port=" + BASE_PORT);
        browser = new Browser(directory.resolve("browser"));
    }

    @AfterAll
    static void stop() throws Exception {
        cluster("stop");
        browser.close();
    }

    @BeforeEach
    void openPageOfAHealthyCluster() throws Exception {
        cluster("heal");
        browser.resize(1280, 860);
        browser.open(cluster("watch").strip());
        await(
                "live.servers.length === 3 && live.servers.every(server => server.running && server.leader)"
                        + " && new Set(live.servers.map(server => server.leader)).size === 1 && document.querySelector('.server')");
    }

    @Test
    void isolatedLeaderLosesItsEntryAndTheVoteCanBeRevisited() throws Exception {
        measureDelays();
        String old = text(".server[data-role=LEADER] .name");
        choose(old, "color", "red");
        // In the page and without a pause, because the leader steps down after a second.
        browser.evaluate("document.querySelector('[aria-label=\"isolate %s\"]').click(); ''".formatted(old));
        await("live.recording.cuts.length > 0");
        click("[data-key=put]");
        await(
                "[...document.querySelectorAll('.server[data-role=LEADER] .name')].some(name => name.textContent !== '%s')"
                        .formatted(old));
        awaitText("#now", old + " steps down: no majority for 1 s");
        String successor = text(".server[data-role=LEADER] .name");

        choose(successor, "color", "blue");
        click("[data-key=put]");
        awaitText(".answers", successor + ": put color blue → OK");
        awaitText(".answers", old + ": put color red → outcome unknown");
        awaitText(".keys [data-server=" + successor + "]", "color = blue");
        assertThat(text(".keys [data-server=" + old + "]")).doesNotContain("color");
        assertThat(text("#logs")).contains("put color red", "put color blue");
        picture("partition");

        click("[data-key=heal]");
        awaitText("#now", old + " discards 1 uncommitted entry");
        awaitText(".keys [data-server=" + old + "]", "color = blue");
        assertThat(text("#logs")).doesNotContain("put color red");
        System.out.println("milliseconds from a server's step to the page: " + browser.evaluate("delays.join(' ')"));

        browser.evaluate(
                "[...document.querySelectorAll('.events button')].find(b => b.textContent.includes('votes for %s')).click(); ''"
                        .formatted(successor));
        assertThat(text("#why")).contains("votes for " + successor, "grant the vote", "Raft.java", "onRequestVote");
        assertThat(text("#logs")).contains("put color red");
        picture("vote");
        String moment = text("#why h2");
        browser.press("ArrowLeft", 37);
        assertThat(text("#why h2")).isNotEqualTo(moment);

        click("[data-key=present]");
        assertThat(text("#logs")).contains("put color blue").doesNotContain("put color red");
    }

    @Test
    void pageThatOpensLaterShowsOldEntriesAsDurable() throws Exception {
        choose(text(".server[data-role=LEADER] .name"), "durable", "yes");
        click("[data-key=put]");
        awaitText(".answers", "put durable yes → OK");
        String areAllDurable =
                "document.querySelector('#logs td.entry') && !document.querySelector('#logs td.unforced')";
        await(areAllDurable);

        browser.open(cluster("watch").strip());

        awaitText("#logs", "put durable yes");
        await(areAllDurable);
    }

    /** Only printed, because it depends on the machine. The traces have the times of {@link System#nanoTime}. */
    private static void measureDelays() throws IOException {
        browser.evaluate("""
                var delays = [], seen = new Set(live.sentences);
                new MutationObserver(() => requestAnimationFrame(() => live.sentences.filter(told => !seen.has(told)).forEach(told => {
                    seen.add(told);
                    delays.push(Math.round(Date.now() - %d - told.now / 1e6));
                }))).observe(document.getElementById("now"), {childList: true, subtree: true}); ''
                """.formatted(System.currentTimeMillis() - System.nanoTime() / 1_000_000));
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
        browser.evaluate("var list = document.querySelector('[data-key=experiment]'); list.value = '%s';".formatted(id)
                + " list.dispatchEvent(new Event('change')); ''");
        assertThat(text("#task")).doesNotContain(result);
        click("[data-key=option1]");
        while (!text("#task").contains("Done.")) {
            click("[data-key=step]");
            await("!live.experiments.isBusy");
            assertThat(text("#task")).doesNotContain("did not go as planned");
        }
        assertThat(text("#task")).contains(result);
        picture(id);
    }

    @Test
    void keysAndValuesOfOtherClientsStayText() throws Exception {
        run(
                "../../kv-client/bin/kvctl",
                "--endpoints=:" + BASE_PORT,
                "--command-timeout=1m",
                "put",
                "<b>",
                "<img/src=x>");
        awaitText(".keys", "<b> = <img/src=x>");
        awaitText("#logs", "put <b> <img/src=x>");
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

    private static void choose(String server, String key, String value) throws IOException {
        browser.evaluate(
                "live.panel.server.value = '%s'; live.panel.key.value = '%s'; live.panel.value.value = '%s'; ''"
                        .formatted(server, key, value));
    }

    private static void click(String selector) throws IOException {
        browser.evaluate("document.querySelector(" + new Gson().toJson(selector) + ").click(); ''");
    }

    private static String text(String selector) throws IOException {
        return browser.evaluate("document.querySelector(" + new Gson().toJson(selector) + ").textContent");
    }

    private static void awaitText(String selector, String part) throws IOException {
        await("document.querySelector(%s)?.textContent.includes(%s)"
                .formatted(new Gson().toJson(selector), new Gson().toJson(part)));
    }

    private static void await(String condition) throws IOException {
        String text = browser.evaluate("""
                (async () => {
                    for (const end = Date.now() + 90_000; !(%s); await new Promise(wake => setTimeout(wake, 10))) {
                        if (Date.now() > end) return "the page says: " + document.body.innerText;
                    }
                    return "";
                })()""".formatted(condition));
        assertThat(text).as(condition).isEmpty();
    }

    private static void picture(String name) throws IOException {
        Files.write(
                Files.createDirectories(Path.of("target/pictures")).resolve("live-" + name + ".png"),
                browser.picture());
    }

    private static String cluster(String... arguments) throws Exception {
        var command = new ArrayList<>(List.of("../../kv-server/bin/cluster"));
        command.addAll(List.of(arguments));
        command.add("--data-dir=" + directory.resolve("cluster"));
        return run(command.toArray(String[]::new));
    }

    private static String run(String... command) throws Exception {
        var process = new ProcessBuilder(command)
                .redirectError(directory.resolve("errors").toFile())
                .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor())
                .as("%s%s", output, Files.readString(directory.resolve("errors")))
                .isZero();
        return output;
    }
}
