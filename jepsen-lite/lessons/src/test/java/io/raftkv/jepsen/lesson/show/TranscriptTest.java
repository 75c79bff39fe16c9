package io.raftkv.jepsen.lesson.show;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.jepsen.checker.Conclusion;
import io.raftkv.jepsen.lesson.Excerpt;
import io.raftkv.jepsen.lesson.Lesson;
import io.raftkv.jepsen.lesson.Recording;
import io.raftkv.jepsen.lesson.Step;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Help.Ansi;

class TranscriptTest {

    private static final Recording RECORDING = new Recording(
            new Lesson.About("lag", "Lag", "chapter 5", "Why " + "very ".repeat(40) + "late?", "So.", List.of()),
            List.of(new Recording.Part(
                    "One",
                    List.of("Anna", "S1"),
                    List.of(
                            new Step.Asked("What does Anna read?", List.of("1", "2")),
                            new Step.Message(
                                    0, 1_500_000, "Anna", "S1", "read " + "x".repeat(40) + " now", true, false),
                            new Step.TurnedOut(1, "That is " + "so ".repeat(40)),
                            new Step.Measured(List.of("median", "at S1"), List.of(List.of("read", "2 ms"))),
                            new Step.Judged("set", Conclusion.VIOLATION, "lost"),
                            new Step.Mistaken(
                                    new Excerpt("A.java", 7, List.of("a(" + "int number, ".repeat(9) + ");", "b();")),
                                    1,
                                    "It is late.")))));

    @Test
    void noLineIsLongerThan80Columns() {
        assertThat(print(Guesses.NONE)).allMatch(line -> line.length() <= 80);
    }

    @Test
    void readerIsToldWhetherThePredictionsWereRight() {
        Iterator<String> typed = List.of("b", "7").iterator();
        assertThat(print(prompt -> typed.next()))
                .anyMatch(line -> line.startsWith("│ Right. It is b: 2."))
                .anyMatch(line -> line.startsWith("│ No. It is line 8."));
    }

    @Test
    void readerWhoDoesNotPredictIsToldTheAnswer() {
        assertThat(print(Guesses.NONE))
                .anyMatch(line -> line.startsWith("│ It is b: 2."))
                .contains("      1.5 ms  Anna ✗ S1            read")
                .contains("    read     2 ms")
                .contains("✗ checker set: violation");
    }

    private static List<String> print(Guesses guesses) {
        var lines = new ArrayList<String>();
        new Transcript(lines::add, Ansi.OFF, guesses).print(RECORDING);
        return lines;
    }
}
