package io.raftkv.raft.explorer.build;

import io.raftkv.raft.mistake.ChangedClasses;
import io.raftkv.raft.mistake.Mistake;
import io.raftkv.raft.mistake.Mistakes;
import io.raftkv.raft.mistake.Replacement;
import io.raftkv.raft.playback.ExplorerPage;
import io.raftkv.raft.scenario.script.Catalogue;
import io.raftkv.raft.scenario.transcript.RecordedLessons;
import io.raftkv.raft.scenario.transcript.ScenarioRecording;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Builds the page: one file that holds the core as JavaScript, the core's source, and the page's own scripts and styles.
 * The core contains the injected bugs that the reader can switch on. A core that somebody has changed gets a page, too,
 * however wrong it is.
 */
public final class PageBuild {

    /** TeaVM's class library has no unmodifiable sorted maps. Nothing on the page modifies this one. */
    private static final Replacement FOR_BROWSERS = Replacement.ofCore(
            "core.Configuration",
            "Collections.unmodifiableSortedMap(new TreeMap<>(addresses))",
            "new TreeMap<>(addresses)");

    /** In the page: the name of a lesson in a script, or of a recording. */
    private static final Pattern LESSON =
            Pattern.compile("(?<=id: \")[a-z][a-z0-9-]*(?=\")|(?<=\")[a-z][a-z0-9-]*(?=\":\"H4s)");

    private final Path module;
    private final Path project;

    PageBuild(Path module) {
        this.module = module;
        this.project = module.resolve("../..");
    }

    /** The argument is the directory of this module. */
    public static void main(String[] arguments) throws IOException {
        Path module = Path.of(arguments[0]);
        var lessons = RecordedLessons.texts(
                name -> System.err.println("explorer: this core fails the lesson " + name + "; the page shows how"));
        String page = new PageBuild(module).page(lessons);
        writeRedirects(page, module.resolve("target/page/lessons"));
        write(module.resolve("target/page/explorer.html"), page);
    }

    /**
     * Writes a file for each lesson of the page, which leads to it. The launchers open these, because the systems' openers drop
     * the part after # from the address of a file.
     */
    private static void writeRedirects(String page, Path directory) throws IOException {
        Files.createDirectories(directory);
        for (String lesson :
                LESSON.matcher(page).results().map(MatchResult::group).toList()) {
            Files.writeString(
                    directory.resolve(lesson + ".html"),
                    "<meta http-equiv=\"refresh\" content=\"0; url=../explorer.html#&amp;" + lesson + "\">\n");
        }
    }

    String page(Map<String, String> recordings) throws IOException {
        var code = code();
        List<Mistake> bugs = injectable(
                Mistakes.ALL.stream().filter(bug -> !bug.example().isEmpty()).toList());
        var changes = new ArrayList<>(MutantCore.changes(project, bugs));
        if (FOR_BROWSERS.source(project).contains(FOR_BROWSERS.oldText())) {
            changes.add(FOR_BROWSERS);
        }
        String core;
        try {
            core = new ScriptCompiler(module).compile(changes);
        } catch (ScriptCompiler.NotForBrowsers e) {
            System.err.println("explorer: the page can only play recordings, because browsers cannot run this core: "
                    + e.getMessage());
            return ExplorerPage.of(
                    ScenarioRecording.of(Catalogue.scenarios().getFirst(), 1, failure -> {}),
                    new ExplorerPage.Code(code.whose() + ", which browsers cannot run", code.sources()));
        }
        return ExplorerPage.of(core, bugs.stream().map(PageBuild::view).toList(), recordings, code);
    }

    /** The bugs that can be injected into the core as it is now. */
    List<Mistake> injectable(List<Mistake> bugs) throws IOException {
        try {
            var _ = new ChangedClasses(project, MutantCore.changes(project, bugs));
            return bugs;
        } catch (IllegalStateException e) {
            if (bugs.size() == 1) {
                System.err.println("explorer: the injected bug "
                        + bugs.getFirst().id() + " does not fit this core and is left out");
                return List.of();
            }
            var fitting = new ArrayList<>(injectable(bugs.subList(0, bugs.size() / 2)));
            fitting.addAll(injectable(bugs.subList(bugs.size() / 2, bugs.size())));
            return List.copyOf(fitting);
        }
    }

    private ExplorerPage.Code code() {
        var code = ExplorerPage.Code.ofThisBuild();
        String commit = git("log", "-1", "--format=%h", ".");
        String changed =
                git("diff", "--name-only", "--relative", "HEAD", "--", "*.java").replace("\n", ", ");
        String whose = changed.isEmpty() ? "the code of commit " + commit : "your code (changed: " + changed + ")";
        return commit.isEmpty() ? code : new ExplorerPage.Code(whose, code.sources());
    }

    /** What git prints in the directory of the core; empty without git or a repository. */
    private String git(String... arguments) {
        var git = new ProcessBuilder("git").redirectError(ProcessBuilder.Redirect.DISCARD);
        git.directory(module.resolve("../src/main/java/io/raftkv/raft/core").toFile());
        git.command().addAll(List.of(arguments));
        try (var output = git.start().getInputStream()) {
            return new String(output.readAllBytes(), StandardCharsets.UTF_8).strip();
        } catch (IOException e) {
            return "";
        }
    }

    private static Map<String, Object> view(Mistake bug) {
        return Map.of(
                "id",
                bug.id(),
                "title",
                bug.title(),
                "example",
                bug.example(),
                "changes",
                bug.changes().stream()
                        .map(change -> Map.of(
                                "type", simpleName(change.type()),
                                "correct", change.oldText(),
                                "wrong", change.newText()))
                        .toList());
    }

    private static String simpleName(String type) {
        return type.substring(type.lastIndexOf('.') + 1);
    }

    /** Writes a file so that a browser never sees half of it. */
    private static void write(Path file, String text) throws IOException {
        Files.createDirectories(file.getParent());
        Path complete = Files.writeString(file.resolveSibling(file.getFileName() + ".new"), text);
        Files.move(complete, file, StandardCopyOption.REPLACE_EXISTING);
        System.out.println(file.getFileName() + ": " + Files.size(file) / 1000 + " kB");
    }
}
