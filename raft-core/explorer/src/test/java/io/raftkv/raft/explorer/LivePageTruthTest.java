package io.raftkv.raft.explorer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Holds the live page against {@code cluster status} and {@code kvctl get}. It reads only what a person sees. Runs with {@code
 * -Draftkv.explorer.page=true}, and takes these further properties:
 *
 * <ul>
 *   <li>{@code raftkv.live.seeds}: how many random runs there are;
 *   <li>{@code raftkv.live.firefox=true}: use {@code firefox-esr} instead of {@code chromium};
 *   <li>{@code raftkv.live.project}: another checkout, whose commands and page are tested;
 *   <li>{@code raftkv.live.seconds}: how long the page may take to agree.
 * </ul>
 */
@EnabledIfSystemProperty(named = "raftkv.explorer.page", matches = "true")
class LivePageTruthTest {

    private static final Gson GSON = new Gson();
    private static final Path PROJECT = Path.of(System.getProperty("raftkv.live.project", "../.."));
    private static final Duration PATIENCE = Duration.ofSeconds(Long.getLong("raftkv.live.seconds", 180));
    private static final int STEPS = 8;
    private static final String PREFIX = "/registry/services/endpoints/default/";
    private static final List<String> KEYS =
            List.of("color", PREFIX + "one", PREFIX + "two", "two  words", "<b>", "schlüssel");
    private static final List<String> VALUES = List.of(
            "550e8400-e29b-41d4-a716-446655440000", "a   b, \"c\": d", "👨‍👩‍👧‍👦".repeat(9), "<img src=x>", "red");

    /** A row of {@code cluster status}. */
    private record Server(String name, String process, String endpoint, String role, String term) {
        boolean runs() {
            return process.equals("running");
        }

        /** What the page may call it. */
        String words() {
            return switch (runs() ? role : process) {
                case "dead", "stopped" -> "down";
                case "no leader" -> "follower|pre-candidate|candidate";
                default -> runs() ? role : process;
            };
        }
    }

    private record Printed(int status, String text) {}

    private interface Check {
        void run() throws Exception;
    }

    @TempDir
    static Path directory;

    private static Tab page;
    private static Path data;
    private static String address;

    @BeforeAll
    static void start() throws Exception {
        Path profile = directory.resolve("browser");
        page = Boolean.getBoolean("raftkv.live.firefox") ? new Firefox(profile) : new Browser(profile);
        page.resize(1366, 680);
        startCluster();
    }

    private static void startCluster() throws Exception {
        data = Files.createTempDirectory(directory, "cluster");
        succeed("--detach", "--free-ports");
        address = succeed("watch").strip();
    }

    @AfterAll
    static void stop() throws Exception {
        cluster("stop");
        page.close();
    }

    @BeforeEach
    void openPageOfThreeHealthyServers() throws Exception {
        if (cluster("heal").status() != 0) {
            startCluster();
        }
        for (Server server : status()) {
            if (!server.runs()) {
                succeed(server.process().equals("paused") ? "resume" : "restart", server.name());
            }
        }
        eventually(() -> {
            var servers = status();
            if (servers.size() != 3) {
                var _ = servers.size() < 3
                        ? cluster("add")
                        : cluster("remove", servers.getLast().name());
            }
            assertThat(servers).extracting(Server::role).containsExactlyInAnyOrder("leader", "follower", "follower");
        });
        page.open(address);
        eventually(() -> assertThat(texts("#logs tbody th"))
                .hasSize(3)
                .filteredOn(row -> row.contains("leader"))
                .hasSize(1));
    }

    static IntStream seeds() {
        return IntStream.rangeClosed(1, Integer.getInteger("raftkv.live.seeds", 1));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void pageAgreesWithTheCommandsAfterEachRandomStep(int seed) throws Exception {
        var random = new SplittableRandom(seed);
        var done = new ArrayList<String>();
        List<Server> servers = status();
        for (int step = 0; step < STEPS; step++) {
            done.add(act(random, servers));
            int reader = random.nextInt(100);
            try {
                servers = awaitAgreement(reader);
            } catch (AssertionError differs) {
                save("truth-" + seed);
                throw new AssertionError("after " + done, differs);
            }
        }
        System.out.println("seed " + seed + ": " + done);
    }

    /** Refusals are part of the test, so most commands are not checked for success. */
    private static String act(RandomGenerator random, List<Server> servers) throws Exception {
        Server server = pick(random, servers);
        boolean isFromPage = random.nextBoolean();
        boolean isHealthy =
                servers.stream().allMatch(any -> any.runs() && any.role().matches("leader|follower"));
        var verbs = new ArrayList<>(List.of("put", "put", "reload", "heal"));
        verbs.addAll(
                switch (server.process()) {
                    case "running" -> List.of("kill", "pause", "isolate", "restart");
                    case "paused" -> List.of("resume", "resume", "kill");
                    default -> List.of("restart", "restart", "restart");
                });
        if (isHealthy && !succeed("status").contains("cut:")) {
            verbs.addAll(servers.size() < 4 ? List.of("add", "add") : List.of("remove", "remove"));
            verbs.addAll(servers.size() < 3 ? List.of() : List.of("remove", "rebuild"));
        }
        String verb = pick(random, verbs);
        String key = pick(random, KEYS);
        String value = pick(random, VALUES);
        String button = "[aria-label='" + verb + " " + server.name() + "']";
        switch (verb) {
            case "reload" -> page.open(address);
            case "put" -> {
                if (isFromPage) {
                    request("put", server.name(), key, value);
                } else {
                    kvctl(server, "--command-timeout=3s", "put", key, value);
                }
            }
            case "heal", "add" -> {
                var _ = isFromPage ? press(verb) : cluster(verb).text();
            }
            case "remove" -> {
                var _ = isFromPage
                        ? removeOnPage(server.name())
                        : cluster(verb, server.name()).text();
            }
            default -> {
                isFromPage &=
                        page.evaluate("String(" + find(button) + " !== null)").equals("true");
                var _ = isFromPage
                        ? page.evaluate(find(button) + ".click()")
                        : cluster(verb, server.name()).text();
            }
        }
        awaitAnswers();
        if (isFromPage && verb.matches("kill|pause|resume|restart")) {
            String expected = Map.of("kill", "dead", "pause", "paused").getOrDefault(verb, "running");
            eventually(() -> assertThat(status())
                    .filteredOn(any -> any.name().equals(server.name()))
                    .allMatch(any -> any.process().equals(expected)));
        }
        return verb + " " + server.name() + (isFromPage ? " on the page" : "");
    }

    /** The cards and the rows of the logs agree with {@code cluster status}, and the keys with those that one server has. */
    private static List<Server> awaitAgreement(int reader) throws Exception {
        var agreed = new ArrayList<Server>();
        eventually(() -> {
            var servers = status();
            assertThat(texts("#logs tbody th"))
                    .hasSameSizeAs(servers)
                    .zipSatisfy(
                            servers,
                            (row, server) -> assertThat(row).matches(server.name() + " (" + server.words() + ")"));
            assertThat(texts(".server").stream().sorted().toList())
                    .hasSameSizeAs(servers)
                    .zipSatisfy(
                            servers,
                            (card, server) -> assertThat(card)
                                    .matches("(?s)" + server.name() + "\\s*(" + server.words() + ")\\s.*")
                                    .containsPattern(server.runs() ? "term " + server.term() + "\\b" : ""));
            var running = servers.stream().filter(Server::runs).toList();
            if (!running.isEmpty()) {
                Server asked = running.get(reader % running.size());
                assertThat(keysOnPage(asked)).isEqualTo(keysAt(asked));
            }
            agreed.addAll(servers);
        });
        return agreed;
    }

    private static List<String> keysAt(Server server) throws Exception {
        var printed = kvctl(server, "get", "", "--prefix", "--consistency=s");
        assertThat(printed.status()).as(printed.text()).isZero();
        return printed.text().lines().toList();
    }

    private static List<String> keysOnPage(Server server) throws IOException {
        return List.of(GSON.fromJson(page.evaluate("""
                JSON.stringify([...document.querySelectorAll(".keys td[data-servers~=%s] .value")]
                    .flatMap(value => [value.closest("tr").firstChild.innerText, value.innerText]))""".formatted(server.name())), String[].class));
    }

    @Test
    void valuesAreShownWhole() throws Exception {
        for (String value : VALUES) {
            put("whole", value);
            eventually(() -> {
                request("get", "n1", "whole", "");
                awaitAnswers();
                assertThat(texts(".answers li").getLast()).endsWith("→ " + value);
            });
        }
    }

    @Test
    void everyKeyCanBeReadAndToldFromTheOthers() throws Exception {
        for (String key : KEYS) {
            put(key, "seen");
        }
        eventually(() -> assertThat(text(".keys")).contains(KEYS));
        assertThat(texts("#logs tbody tr:first-child td.entry"))
                .anyMatch(entry -> entry.contains("/one"))
                .anyMatch(entry -> entry.contains("/two"));
    }

    @Test
    void pageSaysInViewThatItHasLostTheCluster() throws Exception {
        page.evaluate("document.getElementById('side').scrollTop = 1e6; ''");
        succeed("stop");

        eventually(() -> {
            assertThat(text("body")).doesNotContain("Real servers, live.").containsPattern("lost");
            assertThat(text("#network") + texts("#logs tbody th")).doesNotContain("leader", "kill");
            assertThat(page.evaluate(find("[data-key=put]") + ".disabled")).isEqualTo("true");
        });
        save("live-lost");
    }

    @Test
    void conclusionOfAnExperimentFitsItsEvents() throws Exception {
        experiment("leader-dies");
        var events = texts(".events li");
        var sinceKill = events.stream().takeWhile(event -> !event.contains("is killed"));
        boolean hasNotWaited = sinceKill.anyMatch(event -> event.contains("cannot connect to the leader"));
        assertThat(text("#task").contains("did not have to wait"))
                .as("%s", events)
                .isEqualTo(hasNotWaited);

        experiment("snapshot");
        long snapshot = number(text("#task"), "installs a snapshot up to entry (\\d+)");
        long committed = number(text(".server[data-role=LEADER]"), "commit (\\d+)");
        assertThat(text("#task").contains("arrived as usual") && committed == snapshot)
                .isFalse();
        assertThat(text("#task").contains("no further entries") && committed > snapshot)
                .isFalse();
    }

    private static void experiment(String id) throws Exception {
        choose("experiment", id);
        press("option1");
        eventually(() -> {
            page.evaluate(find("[data-key=step]") + "?.click()");
            assertThat(text("#task")).contains("Done.");
        });
    }

    @Test
    void alertGoesWhenThereIsALeaderAgain() throws Exception {
        succeed("partition", status().stream().map(Server::name).toArray(String[]::new));
        eventually(() -> assertThat(texts("#logs tbody th")).noneMatch(row -> row.contains("leader")));
        press("isolate-and-put");
        eventually(() -> assertThat(text("body")).contains("No server leads"));

        succeed("heal");

        eventually(() -> assertThat(text("body")).contains("nextIndex").doesNotContain("No server leads"));
    }

    @Test
    void pausedLeaderIsNotShownAsOne() throws Exception {
        String old = succeed("leader").strip();
        succeed("pause", old);
        Check hasOneLeader = () -> assertThat(texts("#logs tbody th"))
                .contains(old + " paused")
                .filteredOn(row -> row.contains("leader"))
                .hasSize(1);

        eventually(hasOneLeader);
        press("present");
        hasOneLeader.run();
    }

    @Test
    void serverIsDownWhileItIsRestarted() throws Exception {
        page.evaluate("""
                window.rows = new Set();
                new MutationObserver(() => document.querySelectorAll("#logs tbody th").forEach(row => rows.add(row.textContent)))
                    .observe(document.body, {subtree: true, childList: true, characterData: true});
                ''""");
        String name = status().getLast().name();
        succeed("restart", name);

        eventually(() -> assertThat(page.evaluate("[...rows].join()")).contains(name + " down"));
    }

    @Test
    void savedFileHasARebuiltServerOnce() throws Exception {
        var names = status().stream().map(Server::name).toList();
        succeed("rebuild", names.getFirst());
        eventually(() -> assertThat(status())
                .extracting(Server::role)
                .containsExactlyInAnyOrder("leader", "follower", "follower"));

        eventually(() -> assertThat(page.evaluate("""
                fetch("recording").then(answer => answer.text()).then(text => Recording.read([{name: "saved", text}]))
                    .then(saved => saved.notes + saved.views.at(-1).servers.map(({id}) => saved.names.given.get(id)).sort().join())""")).isEqualTo(String.join(",", names)));
    }

    @Test
    void commandsWorkBesideManyTabsAndWaitingRequests() throws Exception {
        var tabs = new ArrayList<AutoCloseable>();
        try {
            for (int i = 0; i < 6; i++) {
                tabs.add(page.openBeside(address));
            }
            var servers = status();
            succeed("pause", servers.getFirst().name());
            press("slow-motion");
            for (int i = 0; i < 7; i++) {
                request("put", servers.getFirst().name(), "waits", "long");
            }
            page.evaluate(find("[aria-label='kill " + servers.getLast().name() + "']") + ".click()");

            eventually(() -> assertThat(status().getLast().process()).isEqualTo("dead"));
        } finally {
            for (var tab : tabs) {
                tab.close();
            }
            succeed("stop"); // ends slow motion
        }
    }

    @Test
    void timesStayAfterAReloadWhenTheFirstStepsAreForgotten() throws Exception {
        for (int i = 0; i < 900; i += 100) {
            page.evaluate(
                    "(async () => { for (let i = 0; i < 100; i++) await live.command('put', '%s', 'color', 'many'); })()"
                            .formatted(status().getFirst().name()));
        }
        String name = status().getLast().name();
        succeed("isolate", name);
        eventually(() -> assertThat(text(".events")).contains(name + " is cut off"));
        String event = texts(".events li").stream()
                .filter(item -> item.contains(name + " is cut off"))
                .findFirst()
                .orElseThrow();

        page.open(address);

        eventually(() -> assertThat(texts(".events li")).contains(event));
    }

    @Test
    void entriesOfAnEarlierStartAreNotBlank() throws Exception {
        put("earlier", "start");
        succeed("stop");
        succeed("--detach");
        address = succeed("watch").strip();
        page.open(address);

        eventually(() -> assertThat(texts("#logs td.entry [aria-hidden]"))
                .isNotEmpty()
                .noneMatch(entry -> entry.matches("\\d+")));
    }

    /** Its pictures show each state. */
    @Test
    void clusterGrowsToFiveUnderWritesAndShrinksFromThePageAlone() throws Exception {
        page.evaluate("""
                window.members = new Set();
                new MutationObserver(() => members.add(document.querySelector(".members").textContent))
                    .observe(document.querySelector(".members"), {subtree: true, childList: true, characterData: true});
                window.writer = setInterval(() => live.leader && live.command("put", nameOf(live.leader.id), "color", `${Date.now()}`), 700);
                ''""");
        press("slow-motion");
        press("add");
        eventually(() -> assertThat(text(".members")).contains("Learners: "));
        save("live-learner");
        eventually(() -> assertThat(page.evaluate("[...members].join()")).contains("Joint configuration"));
        save("live-joint");
        awaitAnswers();
        press("slow-motion");
        press("add");
        awaitAnswers();
        assertThat(awaitAgreementWithoutKeys()).hasSize(5);
        save("live-five-members");

        String leader = succeed("leader").strip();
        removeOnPage(leader);
        awaitAnswers();
        assertThat(awaitAgreementWithoutKeys()).hasSize(4).doesNotContain(leader);
        save("live-leader-removed");
        removeOnPage(status().getLast().name());
        awaitAnswers();
        page.evaluate("clearInterval(writer)");
        assertThat(awaitAgreement(0)).hasSize(3);
        save("live-three-again");
    }

    private static List<String> awaitAgreementWithoutKeys() throws Exception {
        succeed("leader");
        var names = status().stream().map(Server::name).toList();
        eventually(() -> assertThat(text(".members")).isEqualTo("Voters: " + String.join(", ", names)));
        return names;
    }

    // The page.

    private static String find(String selector) {
        return "document.querySelector(" + GSON.toJson(selector) + ")";
    }

    private static String text(String selector) throws IOException {
        return String.join("\n", texts(selector));
    }

    private static List<String> texts(String selector) throws IOException {
        return List.of(GSON.fromJson(
                page.evaluate("JSON.stringify([...document.querySelectorAll(%s)].map(element => element.innerText))"
                        .formatted(GSON.toJson(selector))),
                String[].class));
    }

    private static String press(String key) throws IOException {
        return page.evaluate(find("[data-key=" + key + "]") + ".click()");
    }

    private static void choose(String key, String value) throws IOException {
        page.evaluate("(field => { field.value = %s; field.dispatchEvent(new Event('change')); })(%s)"
                .formatted(GSON.toJson(value), find("[data-key=" + key + "]")));
    }

    private static void request(String verb, String server, String key, String value) throws IOException {
        if (texts("[data-key=server] option").contains(server)) {
            choose("server", server);
        }
        choose("key", key);
        choose("value", value);
        press(verb);
    }

    private static String removeOnPage(String server) throws IOException {
        choose("leaving", server);
        return press("remove");
    }

    private static void awaitAnswers() throws Exception {
        eventually(() -> assertThat(text(".answers")).doesNotContain("→ waiting"));
    }

    private static void save(String picture) throws IOException {
        Files.write(Files.createDirectories(Path.of("target/pictures")).resolve(picture + ".png"), page.picture());
    }

    private static long number(String text, String pattern) {
        return Long.parseLong(Pattern.compile(pattern)
                .matcher(text)
                .results()
                .findFirst()
                .orElseThrow()
                .group(1));
    }

    // The terminal.

    private static List<Server> status() throws Exception {
        return Pattern.compile("(?m)^(n\\d) +(\\w+) +\\S+ +(127\\S+) +(no \\w+|\\w+) +(\\S+)")
                .matcher(succeed("status"))
                .results()
                .map(row -> new Server(row.group(1), row.group(2), row.group(3), row.group(4), row.group(5)))
                .toList();
    }

    private static void put(String key, String value) throws Exception {
        Server first = status().getFirst();
        eventually(() -> assertThat(kvctl(first, "put", key, value).status()).isZero());
    }

    private static Printed kvctl(Server server, String... arguments) throws Exception {
        return run("kv-client/bin/kvctl", "--endpoints=" + server.endpoint(), arguments);
    }

    private static String succeed(String verb, String... arguments) throws Exception {
        Printed printed = cluster(verb, arguments);
        assertThat(printed.status()).as(printed.text()).isZero();
        return printed.text();
    }

    private static Printed cluster(String verb, String... arguments) throws Exception {
        return run(
                "kv-server/bin/cluster",
                "--data-dir=" + data,
                Stream.concat(Stream.of(verb), Stream.of(arguments)).toArray(String[]::new));
    }

    private static Printed run(String script, String flag, String... arguments) throws Exception {
        var builder = new ProcessBuilder(PROJECT.resolve(script).toString(), flag);
        builder.command().addAll(List.of(arguments));
        builder.environment().put("raftkv_accept_old_build", "yes"); // never run Maven inside Maven
        Path errors = Files.createTempFile(directory, "errors", "");
        Process process = builder.redirectError(errors.toFile()).start();
        String text = new String(process.getInputStream().readAllBytes(), UTF_8);
        int status = process.waitFor();
        assertThat(errors).content().doesNotContain("\tat ");
        return new Printed(status, status == 0 ? text : text + Files.readString(errors));
    }

    private static <T> T pick(RandomGenerator random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private static void eventually(Check check) throws Exception {
        Instant end = Instant.now().plus(PATIENCE);
        while (true) {
            try {
                check.run();
                return;
            } catch (AssertionError notYet) {
                if (Instant.now().isAfter(end)) {
                    throw notYet;
                }
                Thread.sleep(100);
            }
        }
    }
}
