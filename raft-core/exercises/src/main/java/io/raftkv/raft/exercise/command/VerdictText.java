package io.raftkv.raft.exercise.command;

import io.raftkv.raft.exercise.course.Core;
import io.raftkv.raft.exercise.course.Folder;
import io.raftkv.raft.exercise.judge.Explanation;
import io.raftkv.raft.exercise.judge.Explanation.WrongStep;
import io.raftkv.raft.exercise.judge.FailureAnalysis;
import io.raftkv.raft.exercise.judge.Verdict;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** A verdict in words, for a terminal. */
final class VerdictText {

    private static final String SLOWER = "correct but slower";

    private static final int WIDTH = 108;
    private static final int MAX_ERRORS = 10;
    private static final int MAX_STEPS = 12;
    private static final int MAX_PRINTED_LINES = 20;
    private static final int MAX_CHARACTERS = 600;

    private final Folder folder;
    private final List<String> lines = new ArrayList<>();

    private VerdictText(Folder folder) {
        this.folder = folder;
    }

    /** One line without tabs. */
    static String inShort(Verdict verdict) throws IOException {
        return oneLine(
                switch (verdict) {
                    case Verdict.Passed(var costs) -> costs.isEmpty() ? "" : SLOWER + ": " + String.join("; ", costs);
                    case Verdict.NotRunnable(var errors) -> errors.getFirst();
                    case Verdict.Unwritten unwritten -> textOf(unwritten);
                    case Verdict.Failed failed -> {
                        String rule = failed.analysis().explain().rule();
                        yield failed.kind().text() + ": " + failed.promise() + (rule.isEmpty() ? "" : "; rule: " + rule)
                                + "; found: " + failed.what();
                    }
                });
    }

    private static String textOf(Verdict.Unwritten unwritten) {
        return unwritten.type() + "." + unwritten.method() + " is not written yet";
    }

    /** A verdict without its explanation. */
    static List<String> of(Verdict verdict, Folder folder) {
        var text = new VerdictText(folder);
        switch (verdict) {
            case Verdict.Passed(var costs) -> {
                text.lines.add("Passed" + (costs.isEmpty() ? "" : ", " + SLOWER) + ": "
                        + folder.exercise().title());
                costs.forEach(cost -> text.add("Cost", cost));
            }
            case Verdict.NotRunnable(var errors) -> text.addErrors(errors);
            case Verdict.Unwritten unwritten -> {
                text.lines.add("✗ " + textOf(unwritten) + ". Write it next:");
                text.lines.add("  " + folder.sourceOf(unwritten.type()) + ":" + unwritten.line());
            }
            case Verdict.Failed failed -> {
                text.lines.add("✗ " + failed.kind().text() + ": it fails " + failed.where());
                text.lines.add("");
                text.add("Promised", failed.promise());
                text.add("But", failed.what());
            }
        }
        return text.printableLines();
    }

    /** Everything else that the student needs to find the bug. */
    static List<String> of(Explanation explanation, Folder folder) {
        var text = new VerdictText(folder);
        text.addExplanation(explanation);
        return text.printableLines();
    }

    /** What the bug does to a cluster. */
    static List<String> of(FailureAnalysis.Harm harm, Folder folder) {
        var text = new VerdictText(folder);
        text.lines.add("");
        text.add("Harm", harm.what());
        return text.printableLines();
    }

    private List<String> printableLines() {
        return lines.stream().map(VerdictText::printable).toList();
    }

    private void addErrors(List<String> errors) {
        lines.add("✗ the core cannot be run:");
        for (String error : errors.subList(0, Math.min(errors.size(), MAX_ERRORS))) {
            String[] typeAndRest = error.split("\\.java", 2);
            (folder.sourceOf(typeAndRest[0]) + typeAndRest[1]).lines().forEach(line -> lines.add("  " + line));
        }
        if (errors.size() > MAX_ERRORS) {
            lines.add("  and " + (errors.size() - MAX_ERRORS) + " more");
        }
    }

    private void addExplanation(Explanation explanation) {
        addStory(explanation.story());
        explanation.wrongStep().ifPresent(step -> {
            add("Step " + explanation.story().size(), "is where S" + step.server() + " first goes wrong.");
            step.difference().forEach(sentence -> add("", sentence));
        });
        add("Rule", explanation.rule());
        if (explanation.cause().isPresent()) {
            Core.Method cause = explanation.cause().get();
            lines.add(labelled("Look at", folder.sourceOf(cause.type()) + ":" + cause.from() + " " + cause.name()));
        } else {
            String label = "These ran";
            for (var ran : explanation.wrongStep().map(WrongStep::code).orElse(List.of())) {
                lines.add(labelled(label, folder.sourceOf(ran.type()) + ":" + ran.from() + " " + ran.method()));
                label = "";
            }
        }
        List<String> printed = explanation.printed().lines().toList();
        if (!printed.isEmpty()) {
            lines.add("");
            lines.add("The last lines that your code printed in this run:");
            last(printed, MAX_PRINTED_LINES).forEach(line -> lines.add("  " + shortened(line)));
        }
        if (!lines.getLast().isEmpty()) {
            lines.add("");
        }
    }

    private void addStory(List<String> story) {
        lines.add("");
        int number = story.size() - last(story, MAX_STEPS).size();
        if (number > 0) {
            lines.add("      (" + number + " earlier steps are in the explorer)");
        }
        for (String step : last(story, MAX_STEPS)) {
            lines.add("%4d. %s".formatted(++number, shortened(step)));
        }
        if (!story.isEmpty()) {
            lines.add("");
        }
    }

    private void add(String label, String text) {
        String rest = oneLine(text);
        for (String shown = label; !rest.isEmpty(); shown = "") {
            int space = rest.length() <= WIDTH ? -1 : rest.lastIndexOf(' ', WIDTH);
            lines.add(labelled(shown, space < 0 ? rest : rest.substring(0, space)));
            rest = space < 0 ? "" : rest.substring(space + 1);
        }
    }

    private static String labelled(String label, String text) {
        return "%-10s%s".formatted(label, text);
    }

    private static List<String> last(List<String> all, int count) {
        return all.subList(Math.max(0, all.size() - count), all.size());
    }

    static String oneLine(String text) {
        return printable(shortened(text.strip().replaceAll("\\s+", " ")));
    }

    static String shortened(String text) {
        return text.length() > MAX_CHARACTERS ? text.substring(0, MAX_CHARACTERS) + "…" : text;
    }

    /** A student's text must not steer the terminal of a teacher. */
    static String printable(String line) {
        return line.replace('\t', ' ').replaceAll("\\p{Cc}", "?");
    }
}
