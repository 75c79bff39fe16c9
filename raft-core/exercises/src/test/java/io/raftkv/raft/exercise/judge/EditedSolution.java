package io.raftkv.raft.exercise.judge;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.raft.exercise.course.Core;
import io.raftkv.raft.exercise.course.Course;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A paragraph of {@code solutions.txt}. Its first line is {@code exercise | verdict | description}. Each other line edits
 * the project's core: {@code Class: old => new} replaces code, and {@code Class: code} adds fields.
 */
record EditedSolution(String exercise, String verdict, String description, List<String> edits) {

    static List<EditedSolution> readAll(Path file) throws IOException {
        return Stream.of(Files.readString(file).split("(\r?\n){2}"))
                .filter(paragraph -> !paragraph.startsWith("#"))
                .map(paragraph -> {
                    List<String> lines = paragraph.lines().toList();
                    String[] heading = lines.getFirst().split(" \\| ", 3);
                    return new EditedSolution(heading[0], heading[1], heading[2], lines.subList(1, lines.size()));
                })
                .toList();
    }

    Core core() {
        var files = new TreeMap<>(Core.ofProject().files());
        for (String edit : edits) {
            String[] typeAndChange = edit.split(": ", 2);
            String[] change = typeAndChange[1].split(" => ", 2);
            String source = files.get(typeAndChange[0]);
            if (change.length == 2) {
                assertThat(source).as(toString()).containsOnlyOnce(change[0]);
                files.put(typeAndChange[0], source.replace(change[0], change[1]));
            } else {
                files.put(typeAndChange[0], source.substring(0, source.lastIndexOf('}')) + change[0] + "\n}\n");
            }
        }
        return new Core(files);
    }

    Verdict check() throws IOException {
        return Judge.check(Course.named(exercise), core(), passed -> {});
    }

    /** A verdict in the words of the file. */
    static String nameOf(Verdict verdict) {
        return switch (verdict) {
            case Verdict.Passed ignored -> "passed";
            case Verdict.Failed failed -> failed.kind().text();
            case Verdict.NotRunnable(var errors) when errors.getFirst().contains("the static field") -> "refused";
            default -> verdict.toString();
        };
    }

    @Override
    public String toString() {
        return exercise + ": " + description;
    }
}
