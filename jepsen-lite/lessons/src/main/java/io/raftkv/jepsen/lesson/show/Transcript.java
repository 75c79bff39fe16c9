package io.raftkv.jepsen.lesson.show;

import io.raftkv.common.Wrapped;
import io.raftkv.jepsen.checker.Conclusion;
import io.raftkv.jepsen.lesson.Excerpt;
import io.raftkv.jepsen.lesson.Lesson;
import io.raftkv.jepsen.lesson.Recording;
import io.raftkv.jepsen.lesson.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import picocli.CommandLine.Help.Ansi;

/** Prints a lesson on a terminal with 80 columns, and asks the reader for predictions. */
public final class Transcript {

    private static final int WIDTH = 78;
    private static final String MARGIN = "    ";
    private static final String CONTINUATION = "        ";

    private final Consumer<String> out;
    private final Ansi ansi;
    private final Guesses guesses;
    private List<String> options = List.of();
    private String guess = "";
    private boolean lastLineIsEmpty;
    private boolean lastWasMessage;

    /**
     * Creates a transcript.
     *
     * @param out receives one line after the other
     * @param ansi whether to use colours
     */
    public Transcript(Consumer<String> out, Ansi ansi, Guesses guesses) {
        this.out = out;
        this.ansi = ansi;
        this.guesses = guesses;
    }

    /** Prints a whole lesson. */
    public void print(Recording recording) {
        var about = recording.about();
        line(bold(about.title()));
        line(dim(Lesson.BOOK + ", " + about.chapters()));
        line("");
        paragraphs(about.introduction());
        for (int i = 0; i < recording.scenes().size(); i++) {
            Recording.Part scene = recording.scenes().get(i);
            line("");
            String title = "── " + (i + 1) + ". " + scene.title() + " ";
            line(bold(title + "─".repeat(Math.max(0, WIDTH - title.length()))));
            lastWasMessage = false;
            scene.steps().forEach(this::print);
        }
        line("");
        line(bold("── To remember " + "─".repeat(WIDTH - 15)));
        line("");
        paragraphs(about.conclusion());
        line("");
        line(dim("Read the code: "
                + about.sources().stream().map(Class::getSimpleName).collect(Collectors.joining(", "))));
    }

    private void print(Step step) {
        boolean isEvent =
                step instanceof Step.Message || step instanceof Step.Happened || step instanceof Step.Partitioned;
        if (isEvent != lastWasMessage || !isEvent) {
            emptyLine();
        }
        lastWasMessage = isEvent;
        switch (step) {
            case Step.Said(var text) -> paragraphs(text);
            case Step.Message message -> print(message);
            case Step.Happened(var time, var process, var text) -> event(time, process, text);
            case Step.Partitioned(var time, var side) ->
                event(time, String.join(", ", side), side.isEmpty() ? "the partition ends" : "cut off from the others");
            case Step.Asked(var question, var choices) -> ask(question, choices);
            case Step.TurnedOut(var option, var because) -> answer(option, because);
            case Step.Measured(var head, var rows) -> table(head, rows);
            case Step.Judged(var check, var conclusion, var explanation) -> judged(check, conclusion, explanation);
            case Step.Mistaken(var code, var wrong, var because) -> findMistake(code, wrong, because);
        }
    }

    private void print(Step.Message message) {
        String arrow = message.isLost() ? " ✗ " : " → ";
        event(
                message.ended(),
                message.from() + arrow + message.to(),
                message.text() + (message.isLost() ? " (lost)" : ""));
    }

    private void event(long time, String where, String what) {
        String begin = String.format(Locale.ROOT, "%9.1f ms  %-20s ", time / 1e6, where);
        List<String> lines = Wrapped.lines(what, WIDTH - begin.length());
        line(dim(begin) + lines.getFirst());
        lines.stream().skip(1).forEach(more -> line(" ".repeat(begin.length()) + more));
    }

    private void ask(String question, List<String> choices) {
        Wrapped.lines("? " + question, WIDTH).forEach(text -> line(bold(text)));
        for (int i = 0; i < choices.size(); i++) {
            line(MARGIN + letter(i) + "  " + choices.get(i));
        }
        options = choices;
        String letters =
                IntStream.range(0, choices.size()).mapToObj(Transcript::letter).collect(Collectors.joining(", "));
        guess = guesses.ask("Your prediction (" + letters + "): ");
    }

    private static String letter(int option) {
        return String.valueOf((char) ('a' + option));
    }

    private void answer(int option, String because) {
        String right = letter(option);
        String verdict = guess.isEmpty() ? "" : guess.equalsIgnoreCase(right) ? "Right. " : "No. ";
        Wrapped.lines(verdict + "It is " + right + ": " + options.get(option) + ". " + because, WIDTH - 2).stream()
                .map(text -> "│ " + text)
                .forEach(this::line);
    }

    private void table(List<String> head, List<List<String>> rows) {
        var all = new ArrayList<List<String>>();
        all.add(head);
        all.addAll(rows);
        for (int row = 0; row < all.size(); row++) {
            var text = new StringBuilder(MARGIN);
            for (int column = 0; column < head.size(); column++) {
                int at = column;
                int width = all.stream()
                        .mapToInt(cells -> cells.get(at).length())
                        .max()
                        .orElse(0);
                text.append(all.get(row).get(column))
                        .repeat(" ", width + 3 - all.get(row).get(column).length());
            }
            line(
                    row == 0
                            ? bold(text.toString().stripTrailing())
                            : text.toString().stripTrailing());
        }
    }

    private void judged(String check, Conclusion conclusion, String explanation) {
        boolean isGood = conclusion == Conclusion.GOOD;
        line(colored(isGood ? "green" : "red", (isGood ? "✓ " : "✗ ") + "checker " + check + ": " + conclusion));
        if (isGood) {
            return;
        }
        explanation
                .lines()
                .forEach(text -> Wrapped.lines(text.strip(), WIDTH - 2).forEach(part -> line("  " + part)));
    }

    private void findMistake(Excerpt code, int wrong, String because) {
        line(bold("? One line of this code is wrong. Which one?"));
        line("");
        line(dim(MARGIN + code.file()));
        for (int i = 0; i < code.lines().size(); i++) {
            code(
                    String.format(Locale.ROOT, "%s%3d  ", MARGIN, code.firstLine() + i),
                    code.lines().get(i));
        }
        line("");
        String right = String.valueOf(code.firstLine() + wrong);
        String typed = guesses.ask("The number of the line: ");
        String verdict = typed.isEmpty() ? "" : typed.equals(right) ? "Right. " : "No. ";
        Wrapped.lines(verdict + "It is line " + right + ". " + because, WIDTH - 2).stream()
                .map(text -> "│ " + text)
                .forEach(this::line);
    }

    /** A line of code. If it is too long, its continuation is indented further. */
    private void code(String number, String code) {
        String indentation = " ".repeat(code.length() - code.stripLeading().length());
        int width = WIDTH - number.length() - indentation.length();
        List<String> parts = code.strip().length() <= width
                ? List.of(code.strip())
                : Wrapped.lines(code.strip(), width - CONTINUATION.length());
        line(number + indentation + parts.getFirst());
        parts.stream().skip(1).forEach(part -> line(" ".repeat(number.length()) + indentation + CONTINUATION + part));
    }

    private void paragraphs(String text) {
        Wrapped.paragraphs(text, WIDTH).forEach(this::line);
    }

    private String bold(String text) {
        return colored("bold", text);
    }

    private String dim(String text) {
        return colored("faint", text);
    }

    private String colored(String style, String text) {
        return ansi.enabled() ? Ansi.Style.valueOf(style).on() + text + Ansi.Style.reset.on() : text;
    }

    private void emptyLine() {
        if (!lastLineIsEmpty) {
            line("");
        }
    }

    private void line(String text) {
        out.accept(text);
        lastLineIsEmpty = text.isEmpty();
    }
}
