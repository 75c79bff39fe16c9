package io.raftkv.jepsen.lesson.command;

import io.raftkv.jepsen.command.Subcommand;
import io.raftkv.jepsen.lesson.Lesson;
import io.raftkv.jepsen.lesson.Stage;
import io.raftkv.jepsen.lesson.script.Lessons;
import io.raftkv.jepsen.lesson.show.Guesses;
import io.raftkv.jepsen.lesson.show.LessonPage;
import io.raftkv.jepsen.lesson.show.Transcript;
import io.raftkv.raft.internal.storage.FileTrouble;
import java.io.Console;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code jepsen-lite lesson}: lists the lessons, plays one on the terminal, or writes the page with all of them. */
@Command(
        name = "lesson",
        description = "Teaches the theory of distributed data on simulated servers; without a name, lists the lessons.",
        footerHeading = "%nExample: ",
        footer = "jepsen-lite lesson replication-lag")
public final class LessonCommand extends Subcommand {

    @Parameters(paramLabel = "NAME", arity = "0..1", description = "the lesson to play, or its number")
    private @Nullable String name;

    @Option(names = "--page", paramLabel = "FILE", description = "write a page for a browser, with all lessons")
    private @Nullable Path page;

    @Override
    public Integer call() {
        if (page != null) {
            write(page);
        } else if (name == null) {
            list();
        } else {
            new Transcript(out()::println, Ansi.AUTO, guesses(System.console())).print(Stage.play(lesson(name)));
        }
        return CommandLine.ExitCode.OK;
    }

    private void write(Path file) {
        if (name != null) {
            throw badUsage("--page writes all lessons, so omit " + name);
        }
        Path directory = file.toAbsolutePath().getParent();
        if (directory != null && !Files.isDirectory(directory)) {
            throw badUsage("cannot write " + file + ": " + directory + " is not a directory");
        }
        try {
            Files.writeString(
                    file, LessonPage.of(Lessons.ALL.stream().map(Stage::play).toList()));
        } catch (IOException e) {
            throw badUsage("cannot write " + file + ": " + FileTrouble.reason(e));
        }
    }

    private void list() {
        int number = 1;
        for (Lesson lesson : Lessons.ALL) {
            var about = lesson.about();
            out().printf("%d  %-18s %-38s %s%n", number++, about.name(), about.title(), about.chapters());
        }
        out().println();
        out().println("The chapters are those of " + Lesson.BOOK + ".");
        out().println("To play a lesson: jepsen-lite lesson NAME");
        out().println("For a page with all lessons: jepsen-lite lesson --page FILE");
        out().println("For lessons about Raft itself: raft-core/bin/explorer");
    }

    private Lesson lesson(String wanted) {
        for (int i = 0; i < Lessons.ALL.size(); i++) {
            if (wanted.equals(Integer.toString(i + 1))) {
                return Lessons.ALL.get(i);
            }
        }
        return Lessons.ALL.stream()
                .filter(lesson -> lesson.about().name().equals(wanted))
                .findFirst()
                .orElseThrow(() -> badUsage("unknown lesson '" + wanted + "', expected one of "
                        + Lessons.ALL.stream()
                                .map(lesson -> lesson.about().name())
                                .collect(Collectors.joining(", "))));
    }

    /** Asks for predictions only on a terminal. */
    private Guesses guesses(@Nullable Console console) {
        if (console == null) {
            return Guesses.NONE;
        }
        return prompt -> {
            out().flush();
            String typed = console.readLine("%s", prompt);
            return typed == null ? "" : typed.strip();
        };
    }
}
