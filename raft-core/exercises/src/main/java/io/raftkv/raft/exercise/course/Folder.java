package io.raftkv.raft.exercise.course;

import io.raftkv.common.ShellWords;
import io.raftkv.common.UnicodeText;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A student's project for one exercise. It needs nothing but Maven, JUnit and AssertJ.
 *
 * @param path its directory
 * @param exercise the exercise
 */
public record Folder(Path path, Exercise exercise) {

    /** Contains the name of the exercise. It also tells the rules' tests that they run in an exercise. */
    private static final String MARK = "src/test/resources/io/raftkv/raft/core/exercise.txt";

    private static final int MAX_FILE_BYTES = 1 << 20;

    private static final String HOW_TO_WORK = """

            ## How to work

            The code is in `%s`. Keep all your classes in that package, and keep the
            signatures of the existing methods. P is the [Raft paper](https://raft.github.io/raft.pdf) in its extended
            version, and D is [Ongaro's dissertation](https://github.com/ongardie/dissertation).

            | to | do |
            |---|---|
            | check your solution | `./exercise check` |
            | play your code in the explorer | `./exercise play` |
            | run it on three real servers | `./exercise cluster` |
            | test it under faults | `./exercise jepsen` |
            | get a hint | `./exercise hint` |
            | see the project's solution | `./exercise solution` |
            | use a debugger | open `pom.xml` as a project in your IDE, and debug the test that the check names; time stands still at a breakpoint |
            | see values | print them to `System.out`; the check shows what the failing run has printed |

            The calls of `fired(Rule...)` in the other methods only tell the explorer and the live cluster which rule to
            name. The check needs none; add them to see your own votes and commits explained there.
            """.formatted(Template.CORE);

    private static final String SCRIPT = """
            #!/bin/sh
            # Runs raft-core/bin/exercise for this folder. If raft-kv is somewhere else, set RAFTKV_HOME.
            home='HOME'
            RAFTKV_EXERCISE_COMMAND="$0" RAFTKV_EXERCISE_DIR="$(dirname "$0")" exec "${RAFTKV_HOME:-$home}/raft-core/bin/exercise" "$@"
            """;

    private static final String WINDOWS_SCRIPT = """
            @echo off
            rem Runs exercise.cmd of raft-kv for this folder. If raft-kv is somewhere else, set RAFTKV_HOME.
            setlocal
            if not defined RAFTKV_HOME set "RAFTKV_HOME=<home>"
            set "RAFTKV_EXERCISE_COMMAND=%~0"
            set "RAFTKV_EXERCISE_DIR=%~dp0."
            call "%RAFTKV_HOME%\\raft-core\\bin\\exercise.cmd" %*
            exit /b %errorlevel%
            """;

    /** The project in this directory, if it is one. */
    public static Optional<Folder> at(Path directory) throws IOException {
        Path mark = directory.resolve(MARK);
        return Files.isRegularFile(mark)
                ? Optional.of(new Folder(directory, Course.named(text(mark).strip())))
                : Optional.empty();
    }

    /** Whether the directory has a core. */
    public boolean exists() {
        return Files.isDirectory(path.resolve(Template.CORE));
    }

    /**
     * Writes the project. It overwrites nothing.
     *
     * @param core the core with which the exercise begins
     * @param home the directory of raft-kv
     * @throws Unusable if the directory exists and is not empty
     */
    public void create(Core core, Path home) throws IOException {
        var files = new TreeMap<>(Template.files());
        core.files().forEach((type, source) -> files.put(Template.pathOf(type), source));
        files.computeIfPresent("pom.xml", (name, pom) -> pom.replace("EXERCISE", "raft-" + exercise.name()));
        files.put("README.md", exercise.sheet() + HOW_TO_WORK);
        files.put(MARK, exercise.name() + "\n");
        write(path, files, home);
    }

    /** Writes the files of a new project, with the script that runs the commands for it. */
    static void write(Path path, Map<String, String> own, Path home) throws IOException {
        try (var present = Files.list(Files.createDirectories(path))) {
            if (present.findAny().isPresent()) {
                throw new Unusable(path + " is not empty; move it away, or choose another --dir");
            }
        }
        var files = new TreeMap<>(own);
        files.put(".gitignore", "target/\n");
        files.put("exercise", SCRIPT.replace("'HOME'", ShellWords.quoted(home.toString())));
        if (File.separatorChar == '\\') {
            files.put(
                    "exercise.cmd",
                    WINDOWS_SCRIPT
                            .replace("<home>", home.toString().replace("%", "%%"))
                            .replace("\n", "\r\n"));
        }
        for (var file : files.entrySet()) {
            Files.createDirectories(path.resolve(file.getKey()).getParent());
            Files.writeString(path.resolve(file.getKey()), file.getValue());
        }
        path.resolve("exercise").toFile().setExecutable(true, false);
    }

    /**
     * The student's core as it is now.
     *
     * @throws Unusable if a file is larger than 1 MiB, or is not in Unicode
     */
    public Core core() throws IOException {
        var files = new TreeMap<String, String>();
        for (Path file : sources()) {
            files.put(file.getFileName().toString().replace(".java", ""), text(file));
        }
        return new Core(files);
    }

    /** When a source of the core was last changed. */
    public FileTime lastChange() throws IOException {
        return lastChange(sources());
    }

    static FileTime lastChange(List<Path> files) throws IOException {
        FileTime last = FileTime.fromMillis(0);
        for (Path file : files) {
            FileTime time = Files.getLastModifiedTime(file);
            last = time.compareTo(last) > 0 ? time : last;
        }
        return last;
    }

    /** The source file of a class of the core. */
    public Path sourceOf(String type) {
        return path.resolve(Template.pathOf(type));
    }

    /** The absolute path of a file or directory below {@code target}. */
    public Path resultPath(String name) {
        return path.resolve("target").resolve(name).toAbsolutePath().normalize();
    }

    /** Writes a file below {@code target}, and returns its absolute path. */
    public Path writeResult(String name, String text) throws IOException {
        Files.createDirectories(resultPath(name).getParent());
        return Files.writeString(resultPath(name), text);
    }

    /** Removes a file below {@code target}, if it exists. */
    public void removeResult(String name) throws IOException {
        Files.deleteIfExists(resultPath(name));
    }

    /** Counts a request for a hint. Returns how many hints the student may see now. */
    public int takeHint() throws IOException {
        Path given = path.resolve("target/hints.txt");
        int count = Math.min(
                Files.exists(given) ? (int) text(given).lines().count() + 1 : 1,
                exercise.hints().size());
        writeResult("hints.txt", String.join("\n", exercise.hints().subList(0, count)) + "\n");
        return count;
    }

    /** The source files, without the copies that editors and file managers leave, whose names are not those of classes. */
    private List<Path> sources() throws IOException {
        try (var files = Files.list(path.resolve(Template.CORE))) {
            // A folder of an earlier release has no sessions.
            return Stream.concat(
                            files, Stream.of(path.resolve(Template.SESSIONS)).filter(Files::exists))
                    .filter(file -> file.getFileName().toString().matches("([\\p{L}\\w$]+|package-info)\\.java"))
                    .toList();
        }
    }

    /** Reads a file in Unicode, with the line ends of any system. */
    static String text(Path file) throws IOException {
        if (!Files.isRegularFile(file) || Files.size(file) > MAX_FILE_BYTES) {
            throw new Unusable(file + " is not a file of at most 1 MiB; remove it, or split it");
        }
        try {
            return UnicodeText.decode(Files.readAllBytes(file)).replaceAll("\r\n?", "\n");
        } catch (UnicodeText.Malformed malformed) {
            throw new Unusable(file + ":" + malformed.line() + ": " + malformed.getMessage());
        }
    }
}
