package io.raftkv.raft.exercise.command;

import io.raftkv.raft.exercise.course.Folder;
import io.raftkv.raft.exercise.judge.Verdict;
import java.util.ArrayList;
import java.util.List;

/** A verdict in words, for a terminal. */
final class VerdictText {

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
    static String inShort(Verdict verdict) {
        return oneLine(
                switch (verdict) {
                    case Verdict.Passed ignored -> "";
                    case Verdict.NotRunnable(var errors) -> errors.getFirst();
                    case Verdict.Unwritten unwritten ->
                        unwritten.type() + "." + unwritten.method() + " is not written yet";
                    case Verdict.Failed failed ->
                        failed.promise()
                                + failed.wrongStep()
                                        .map(step -> "; rule: " + step.rule())
                                        .orElse("");
                });
    }

    /** Everything that the student needs to find the mistake. */
    static List<String> inFull(Verdict verdict, Folder folder) {
        var text = new VerdictText(folder);
        switch (verdict) {
            case Verdict.Passed ignored ->
                text.lines.add("Passed: " + folder.exercise().title());
            case Verdict.NotRunnable(var errors) -> text.addErrors(errors);
            case Verdict.Unwritten unwritten -> {
                text.lines.add("✗ " + inShort(verdict) + ". Write it next:");
                text.lines.add("  " + folder.sourceOf(unwritten.type()) + ":" + unwritten.line());
            }
            case Verdict.Failed failed -> text.addFailure(failed);
        }
        return text.lines.stream().map(VerdictText::printable).toList();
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

    private void addFailure(Verdict.Failed failed) {
        lines.add("✗ " + failed.where());
        lines.add("");
        add("Promised", failed.promise());
        add("But", failed.what());
        addStory(failed.story());
        failed.wrongStep().ifPresent(step -> {
            add("Step " + failed.story().size(), "is where S" + step.server() + " first goes wrong.");
            step.difference().forEach(sentence -> add("", sentence));
            add("Rule", step.rule());
            String label = step.hasCause() ? "Look at" : "These ran";
            for (var ran : step.hasCause() ? step.code().subList(0, 1) : step.code()) {
                lines.add(labelled(label, folder.sourceOf(ran.type()) + ":" + ran.from() + " " + ran.method()));
                label = "";
            }
        });
        List<String> printed = failed.printed().lines().toList();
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

    private static String shortened(String text) {
        return text.length() > MAX_CHARACTERS ? text.substring(0, MAX_CHARACTERS) + "…" : text;
    }

    /** A student's text must not steer the terminal of a teacher. */
    private static String printable(String line) {
        return line.replace('\t', ' ').replaceAll("\\p{Cc}", "?");
    }
}
