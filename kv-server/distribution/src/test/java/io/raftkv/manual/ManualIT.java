package io.raftkv.manual;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Everything that the manual refers to exists, and the manual stays short. */
@Tag("slow")
class ManualIT {

    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    private static final List<String> MODULES =
            List.of("raft-core", "kv-server", "kv-client", "jepsen-lite", "benchmarks");
    private static final Pattern SCRIPT = Pattern.compile("(?:[a-z-]+/bin|\\.ci)/[a-z0-9/-]*[a-z0-9]");
    private static final Pattern LESSON = Pattern.compile("(?m)^raft-core/bin/explorer ([a-z][a-z0-9-]*)");

    /** Such as {@code kv-server/docs/a.md#b}, {@code docs/a.md}, {@code a.md#b} or {@code 'Heading' in docs/a.md}. */
    private static final Pattern MENTION = Pattern.compile("(?:'([^'\n]+)' in )?((?:(?:" + String.join("|", MODULES)
            + "|docs)/[\\w/-]+\\.md)|\\b[\\w-]+\\.md(?=#))(?:#([\\w-]+))?");

    /** Flags of shell scripts and of other programs, and flags that a page names because we lack them. */
    private static final Set<String> OTHER_FLAGS =
            Set.of(("--archive --auth-jwt-token --cors --debug --discovery-srv --http --keepalive-time"
                            + " --max-recv-bytes --no-block --print --progress-notify --storage.tsdb.retention.time --stream"
                            + " --privileged --module --module-path --enable-native-access --sun-misc-unsafe-memory-access")
                    .split(" ", -1));

    private static Programs programs;
    private static List<Page> pages;

    @BeforeAll
    static void read() throws Exception {
        programs = new Programs();
        pages = pagesIn(ROOT);
    }

    private static List<Page> pagesIn(Path root) throws IOException {
        var found = new ArrayList<>(List.of(Page.read(root.resolve("README.md"))));
        filesIn(root, "(?!.*/resources/).*\\.md").forEach(file -> found.add(Page.read(file)));
        return found;
    }

    /** The source files of all modules whose relative paths match. */
    private static List<Path> filesIn(Path root, String regex) throws IOException {
        var found = new ArrayList<Path>();
        var wanted = Pattern.compile("(?!.*/target/)" + regex).asMatchPredicate();
        for (String module : MODULES) {
            try (var files = Files.walk(root.resolve(module))) {
                files.filter(file ->
                                wanted.test(root.relativize(file).toString().replace('\\', '/')))
                        .filter(Files::isRegularFile)
                        .forEach(found::add);
            }
        }
        return found;
    }

    private static List<String> findings(List<Page> all, Function<Page, Stream<String>> check) {
        return all.stream()
                .flatMap(page -> check.apply(page).map(finding -> page.file() + ": " + finding))
                .toList();
    }

    @Test
    void everyLinkInTheCheckoutLeadsToAFileAndAHeading() {
        assertThat(findings(pages, Page::deadLinks)).isEmpty();
    }

    @Test
    void archiveHasAllPagesAndEverythingThatTheyLinkTo(@TempDir Path directory) throws Exception {
        String name = System.getProperty("raftkv.archive");
        String archive = ROOT.resolve("target/" + name + ".tar.gz").toString();
        var tar = new ProcessBuilder("tar", "-xzf", archive, "-C", directory.toString()).start();
        assertThat(tar.waitFor()).as("the exit status of tar").isZero();

        var shipped = pagesIn(directory.resolve(name));
        assertThat(shipped)
                .map(page -> directory.resolve(name).relativize(page.file()))
                .containsExactlyInAnyOrderElementsOf(
                        pages.stream().map(page -> ROOT.relativize(page.file())).toList());
        assertThat(findings(shipped, Page::deadLinks)).isEmpty();
        var lessons = new ArrayList<String>();
        for (Page page : shipped) {
            LESSON.matcher(Files.readString(page.file())).results().forEach(found -> lessons.add(found.group(1)));
        }
        assertThat(lessons)
                .isNotEmpty()
                .map(lesson -> directory.resolve(name + "/raft-core/explorer/lessons/" + lesson + ".html"))
                .allSatisfy(file -> assertThat(file).exists());
    }

    @Test
    void everyPageIsAtMostTwoLinksFromTheReadme() {
        var reached = linkedFrom(Stream.of(ROOT.resolve("README.md"))).toList();
        var unreached = new ArrayList<>(pages.stream().map(Page::file).toList());
        unreached.remove(ROOT.resolve("README.md"));
        unreached.removeAll(reached);
        unreached.removeAll(linkedFrom(reached.stream()).toList());
        assertThat(unreached).isEmpty();
    }

    private static Stream<Path> linkedFrom(Stream<Path> files) {
        return files.filter(file -> file.toString().endsWith(".md"))
                .map(Page::read)
                .flatMap(page -> page.links().stream().map(page::target));
    }

    @Test
    void everyCheckedTableNamesAnExistingTest() throws IOException {
        var tests = filesIn(ROOT, ".*/src/test/.*(Test|IT)\\.java").stream()
                .map(file -> file.getFileName().toString())
                .toList();
        assertThat(pages.stream().flatMap(Page::checkingTests).map(test -> test + ".java"))
                .isNotEmpty()
                .isSubsetOf(tests);
    }

    @Test
    void everyPageAndHeadingThatCodeUnitsOrAlertsMentionExists() throws IOException {
        var dead = new ArrayList<String>();
        for (Path file : filesIn(ROOT, "(?!.*/src/test/).*/(src/main|bin|ci|distribution|examples)/.*(?<!\\.md)")) {
            deadMentions(Files.readString(file, ISO_8859_1)).forEach(mention -> dead.add(file + ": " + mention));
        }
        assertThat(dead).isEmpty();
        assertThat(deadMentions("kv-server/docs/tls.md, docs/no.md, tls.md#no, 'No' in docs/tls.md"))
                .containsExactly("docs/no.md", "tls.md#no", "'No' in docs/tls.md");
    }

    private static Stream<String> deadMentions(String source) {
        String withJoinedStrings = source.replaceAll("\"\\s+\\+ \"", "");
        return withJoinedStrings
                .lines()
                .filter(line -> line.contains(".md"))
                .flatMap(line -> MENTION.matcher(line).results())
                .filter(mention -> pages.stream().noneMatch(page -> isMeant(page, mention)))
                .map(MatchResult::group);
    }

    private static boolean isMeant(Page page, MatchResult mention) {
        String heading = mention.group(1);
        String anchor = mention.group(3);
        return page.file().endsWith(mention.group(2))
                && (heading == null || page.text().contains("# " + heading + "\n"))
                && (anchor == null || page.anchors().contains(anchor));
    }

    @Test
    void everyScriptExists() {
        assertThat(findings(
                        pages,
                        page -> page.code().stream()
                                .flatMap(code -> SCRIPT.matcher(code).results().map(MatchResult::group))
                                .filter(script -> !Files.isRegularFile(ROOT.resolve(script)))))
                .isEmpty();
    }

    @Test
    void everyCommandHasTheSubcommandsAndFlagsThatItIsGiven() {
        assertThat(findings(
                        pages,
                        page -> page.code().stream()
                                .flatMap(code ->
                                        programs.unknownWords(code).stream().map(word -> word + " in " + code))))
                .isEmpty();
    }

    @Test
    void everyFlagWithoutACommandBelongsToSomeProgram() {
        assertThat(findings(
                        pages,
                        page -> page.code().stream()
                                .filter(code -> code.startsWith("--") || isSubcommand(code))
                                .flatMap(Programs::flagsIn)
                                .filter(flag -> !programs.haveFlag(flag) && !OTHER_FLAGS.contains(flag))))
                .isEmpty();
    }

    /** Such as {@code member add --learner}, where the text has named the program. */
    private static boolean isSubcommand(String code) {
        return programs.haveSubcommand(code.split(" ", -1)[0]);
    }

    @Test
    void wrongCommandsAndLinksAreNoticed(@TempDir Path directory) throws IOException {
        var page = Page.read(Files.writeString(directory.resolve("a.md"), """
                # A `title`
                [good](#a-title) [bad](a.md#other) ![bad](b.png) `kvctl --keyspace a member ad`
                ```console
                $ kv-server/bin/kvutl snapshot restore f \\
                    --name=a --learner
                ```
                ```sh machines
                journalctl --unit=a | kvctl diagnose --logs=-
                ```
                ```yaml
                - run: jepsen-lite run --without
                ```
                """));
        assertThat(page.deadLinks()).containsExactly("a.md#other", "b.png");
        assertThat(page.code())
                .flatMap(programs::unknownWords)
                .containsExactly("ad", "--learner", "--logs=-", "--without");
    }
}
