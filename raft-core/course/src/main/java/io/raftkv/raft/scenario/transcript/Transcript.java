package io.raftkv.raft.scenario.transcript;

import io.raftkv.common.Wrapped;
import io.raftkv.raft.core.Input;
import io.raftkv.raft.core.Message;
import io.raftkv.raft.core.Rule;
import io.raftkv.raft.node.StepObserver;
import io.raftkv.raft.scenario.Audience;
import io.raftkv.raft.scenario.Event;
import io.raftkv.raft.scenario.Lesson;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Prints a scenario as a diagram of messages. The time is on the left. On the right are each message with its fields,
 * the rules that were applied with their source and method, and how the server's state changed.
 */
public final class Transcript implements Audience {

    /** How much is printed. */
    public enum Detail {
        /** Messages, rules and changes. */
        FULL,
        /** Only the messages. */
        DIAGRAM
    }

    private static final int WIDTH = 118;
    private static final int TEXT_WIDTH = 100;
    private static final int TIME_WIDTH = 11;
    private static final long NOBODY = 0;

    private final Consumer<String> out;
    private final Paint paint;
    private final Detail detail;
    private final Runnable pause;
    private final Lifelines lifelines = new Lifelines();
    private final Routine routine = new Routine();
    private boolean namesAreDue;

    /** The number of nested sections that are not printed. */
    private int curtains;

    private long lastStepBy = NOBODY;
    private boolean lastLineIsEmpty;

    /**
     * Creates a transcript.
     *
     * @param out receives one line after the other
     * @param pause called after each printed event, for a reader who wants to continue step by step
     */
    public Transcript(Consumer<String> out, Paint paint, Detail detail, Runnable pause) {
        this.out = out;
        this.paint = paint;
        this.detail = detail;
        this.pause = pause;
    }

    /** Prints the introduction. */
    public void begin(Lesson lesson) {
        line(paint.bold(rule("═")));
        line(paint.bold(lesson.title()) + paint.dim("   " + lesson.name()));
        if (!lesson.source().isEmpty()) {
            line(paint.source(lesson.source()));
        }
        line(paint.bold(rule("═")));
        paragraphs(lesson.introduction());
    }

    /** Prints the explanation, after the scenario has succeeded. */
    public void end(Lesson lesson) {
        finishRoutine();
        emptyLine();
        if (lesson.explanation().isEmpty()) {
            return;
        }
        line(paint.bold(rule("─")));
        line(paint.bold("What happened, and why"));
        paragraphs(lesson.explanation());
        emptyLine();
    }

    @Override
    public void see(Event event) {
        if (curtains > 0 || event instanceof Event.Partitioned) {
            follow(event);
        } else if (!routine.covers(event)) {
            print(event);
            pause.run();
        }
    }

    /** Updates the curtains and the servers' lifelines without printing. */
    private void follow(Event event) {
        switch (event) {
            case Event.CurtainFalls _ -> curtains++;
            case Event.CurtainRises _ -> curtains--;
            case Event.Cast(var servers) -> lifelines.cast(servers);
            case Event.Started(long time, var view) ->
                lifelines.up(view.server(), view.state().role());
            case Event.Ended(long time, long server, var how) -> lifelines.down(server);
            case Event.Stepped stepped ->
                lifelines.up(stepped.step().server(), stepped.after().state().role());
            default -> {}
        }
    }

    private void print(Event event) {
        finishRoutine();
        if (!(event instanceof Event.Stepped)) {
            follow(event);
        }
        switch (event) {
            case Event.Stepped stepped -> stepped(stepped);
            case Event.Cast _ -> namesAreDue = true;
            case Event.Started(long time, var view) ->
                event(time, lifelines.at(view.server()), "S" + view.server() + " starts");
            case Event.Ended(long time, long server, var how) ->
                event(time, lifelines.end(server), "S" + server + " " + how);
            case Event.PartArrived(long time, var part) ->
                event(time, lifelines.arrow(part.from(), part.to(), Lifelines.Arrow.ARRIVES), Words.of(part));
            case Event.Lost(long time, var packet, var why) ->
                event(
                        time,
                        lifelines.arrow(packet.from(), packet.to(), Lifelines.Arrow.IS_LOST),
                        Words.of(packet) + " (" + why + ")");
            case Event.Noted(long time, long server, var text) ->
                event(time, lifelines.at(server), "S" + server + ": " + text);
            case Event.Broken(long time, var what) -> {
                emptyLine();
                Wrapped.lines("✗ " + what, TEXT_WIDTH).forEach(line -> line(paint.bad(line)));
            }
            case Event.Said(var text) -> said(text);
            case Event.CurtainFalls(var text) -> said(text);
            case Event.CurtainRises _, Event.Partitioned _ -> {}
            case Event.OnItsWay(var message, int number) ->
                Wrapped.lines(
                                "on its way from S" + message.from() + " to S" + message.to() + ", number " + number
                                        + ": " + Words.of(message),
                                WIDTH - 2)
                        .forEach(line -> line(paint.dim("  " + line)));
            case Event.Confirmed(var claim) -> {
                namesAreDue = true;
                Wrapped.lines("✓ " + claim, TEXT_WIDTH).forEach(line -> line(paint.good(line)));
            }
            case Event.Shown(long time, var views) -> {
                namesAreDue = true;
                emptyLine();
                StateTable.of(views).forEach(this::line);
                emptyLine();
            }
        }
        if (!(event instanceof Event.Broken)) {
            lastStepBy = event instanceof Event.Stepped stepped ? stepped.step().server() : NOBODY;
        }
    }

    private void stepped(Event.Stepped stepped) {
        StepObserver.Step step = stepped.step();
        long server = step.server();
        Input input = step.input();
        if (input instanceof Input.MessageReceived(Message message) && message.from() != server) {
            String arrow = lifelines.arrow(message.from(), server, Lifelines.Arrow.ARRIVES);
            event(stepped.time(), arrow, Words.of(message));
        } else if (input != null) {
            event(stepped.time(), lifelines.at(server), "S" + server + ": " + StepText.cause(input, step.effects()));
        } else if (lastStepBy != server) {
            event(stepped.time(), lifelines.at(server), "S" + server + " continues");
        }
        follow(stepped); // only now, because the message arrived in the former role

        if (detail == Detail.FULL) {
            for (Rule rule : new LinkedHashSet<>(step.effects().rules())) {
                detail("[" + rule.source() + "] " + rule.text() + " (" + rule.method() + ")", paint::source);
            }
            StepText.changes(stepped.before(), stepped.after()).forEach(change -> detail(change, paint::bold));
            StepText.effects(server, step.effects()).forEach(effect -> detail(effect, paint::dim));
        }
    }

    private void said(String text) {
        emptyLine();
        Wrapped.paragraphs(text, TEXT_WIDTH).forEach(line -> line(paint.bold(line)));
        namesAreDue = true;
    }

    private void finishRoutine() {
        String summary = routine.summary();
        if (!summary.isEmpty()) {
            names();
            line(paint.dim(" ".repeat(TIME_WIDTH) + lifelines.gap() + summary));
        }
    }

    private void event(long time, String diagram, String text) {
        names();
        List<String> lines = Wrapped.lines(text, WIDTH - TIME_WIDTH - diagram.length());
        String clock = String.format(Locale.ROOT, "%8.1f   ", time / 1e6);
        line(paint.dim(clock) + diagram + lines.getFirst());
        lines.stream().skip(1).forEach(more -> line(" ".repeat(TIME_WIDTH) + lifelines.plain() + more));
    }

    private void detail(String text, UnaryOperator<String> painted) {
        String margin = " ".repeat(TIME_WIDTH) + lifelines.plain() + "  ";
        List<String> lines = Wrapped.lines(text, WIDTH - margin.length() - 2);
        line(margin + painted.apply(lines.getFirst()));
        lines.stream().skip(1).forEach(more -> line(margin + "  " + painted.apply(more)));
    }

    /** The heads of the columns, after a text has interrupted the diagram. */
    private void names() {
        if (namesAreDue && !lifelines.isEmpty()) {
            namesAreDue = false;
            emptyLine();
            line(paint.dim("     ms    ") + paint.bold(lifelines.names().stripTrailing()));
        }
    }

    private void paragraphs(String text) {
        Wrapped.paragraphs(text, TEXT_WIDTH).forEach(this::line);
    }

    private static String rule(String sign) {
        return sign.repeat(WIDTH);
    }

    private void line(String text) {
        out.accept(text);
        lastLineIsEmpty = text.isEmpty();
    }

    private void emptyLine() {
        if (!lastLineIsEmpty) {
            line("");
        }
    }
}
