package io.raftkv.raft.exercise.inside;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftkv.raft.core.Effects;
import io.raftkv.raft.core.Input;
import io.raftkv.raft.core.Message;
import io.raftkv.raft.core.PeerProgress;
import io.raftkv.raft.core.Proposal;
import io.raftkv.raft.core.Raft;
import io.raftkv.raft.core.Rule;
import io.raftkv.raft.exercise.judge.Examiner;
import io.raftkv.raft.exercise.judge.Examiner.Excerpt;
import io.raftkv.raft.exercise.judge.Examiner.Line;
import io.raftkv.raft.exercise.judge.Examiner.Step;
import io.raftkv.raft.node.Recording;
import io.raftkv.raft.node.StepObserver;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** The trace of one trial, while the {@link TraceRecorder} records it and afterwards. */
final class TrialTrace implements Examiner.Trace {

    /**
     * A part of the recording.
     *
     * @param step its position among the steps, or -1 if it is something else
     * @param isIdle whether it is worth showing only if it is wrong
     */
    private record Shot(int step, boolean isIdle, Consumer<Recording> write) {}

    private static final int MAX_PRINTED_BYTES = 1 << 20;

    /** A trace keeps every step with its entries, so it ends at these limits. Nobody would read more. */
    private static final int MAX_STEPS = 4_000;

    private static final long MAX_PAYLOAD_BYTES = 4 << 20;

    private final List<Step> lead;
    private final List<Step> steps = new ArrayList<>();
    private final List<Shot> shots = new ArrayList<>();
    private final Set<Long> running = new HashSet<>();
    private final Set<Line> allLines = new LinkedHashSet<>();
    private Set<Line> lines = new LinkedHashSet<>();
    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
    private final PrintStream out = new PrintStream(printed, true, UTF_8);

    /** The time of the last step, and the election timeout of its server, in nanoseconds. */
    private long now;

    private long electionTimeout;

    /** The time of the first step, which the recording shows as 0. */
    private long origin = -1;

    private long payloadBytes;
    private boolean isCut;
    private boolean hasPassed;

    /** {@code lead} is described at {@link Examiner#trace}. */
    TrialTrace(List<Step> lead) {
        this.lead = lead;
    }

    // Records a source line that {@link TraceRecorder} has seen run.

    void ran(String type, int number) {
        var line = new Line(type, number);
        lines.add(line);
        allLines.add(line);
    }

    PrintStream out() {
        if (printed.size() > MAX_PRINTED_BYTES) {
            printed.reset();
        }
        return out;
    }

    /** The leading core's deadline in this step, if this core could have drawn it, too. */
    long drawn(long own) {
        long other = steps.size() < lead.size() ? lead.get(steps.size()).timer() : 0;
        boolean isPossible = other >= now + electionTimeout && other <= now + 3 * electionTimeout;
        return other != 0 && isPossible ? other : own;
    }

    void note(Consumer<Recording> write) {
        if (!isCut) {
            shots.add(new Shot(-1, false, write));
        }
    }

    /** The trial has ended without a failure. */
    void passed() {
        hasPassed = !isCut;
    }

    /** The servers so far play no further part. */
    void beginAnotherRun() {
        running.clear();
        note(recording -> recording.servers(List.of()));
    }

    void stopped(long server, String how) {
        running.remove(server);
        long time = shownTime();
        tell(server, how, recording -> recording.stopped(time, server, how));
    }

    void happened(long server, String what) {
        long time = shownTime();
        tell(server, what, recording -> recording.happened(time, server, what));
    }

    /** Something that happens to a server, without a line of its core. */
    private void tell(long server, String event, Consumer<Recording> write) {
        if (!isCut) {
            note(write);
            steps.add(new Step(server, event, List.of(), 0, List.of(), Set.of()));
        }
    }

    void started(Raft raft) {
        if (running.contains(raft.self())) {
            beginAnotherRun(); // a test has made another cluster
        }
        running.add(raft.self());
        electionTimeout = raft.config().electionTimeout().toNanos();
        var start = StepObserver.Start.of(raft, shownTime());
        add(
                new Step(raft.self(), Examiner.START, StepWords.ofStart(start.state()), 0, List.of(), lines),
                false,
                recording -> recording.started(start));
    }

    /** Lets a server take a step with effects of its own, so that they can be told apart from those of other steps. */
    void step(Raft raft, long time, @Nullable Input input, Effects effects, Consumer<Effects> step) {
        payloadBytes += payloadBytesOf(input);
        if (steps.size() >= MAX_STEPS || payloadBytes > MAX_PAYLOAD_BYTES) {
            isCut = true;
            throw new TraceRecorder.Crash("the trial is too long to record");
        }
        now = Math.max(now, time);
        origin = origin < 0 ? now : origin;
        var before = StepWords.State.of(raft);
        var own = Effects.followed();
        lines = new LinkedHashSet<>();
        try {
            step.accept(own);
        } catch (IllegalStateException failure) {
            stepped(raft.self(), input, own, before, before, List.of("stops: " + failure.getMessage()));
            throw failure;
        }
        followOrderOfLead(own);
        effects.add(own);
        var after = StepWords.State.of(raft);
        stepped(raft.self(), input, own, before, after, StepWords.ofStep(before, after, own));
    }

    private static long payloadBytesOf(@Nullable Input input) {
        return switch (input) {
            case Input.Proposed(var proposals) ->
                proposals.stream().mapToLong(Proposal::sizeInBytes).sum();
            case Input.MessageReceived(Message message) -> message.payloadBytes();
            case null, default -> 0;
        };
    }

    /** The order of messages is free, but decides what happens next. Effects offer no way to change it. */
    private void followOrderOfLead(Effects effects) {
        if (steps.size() >= lead.size()) {
            return;
        }
        String order = String.join("\n", lead.get(steps.size()).actions());
        for (String name : List.of("messages", "messagesWhenDurable")) {
            try {
                Field messages = Effects.class.getDeclaredField(name);
                messages.setAccessible(true);
                ((List<?>) messages.get(effects))
                        .sort(Comparator.comparingInt(message -> order.indexOf(StepWords.of((Message) message))));
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("adapt the judge to the fields of Effects", e);
            }
        }
    }

    private void stepped(
            long server,
            @Nullable Input input,
            Effects effects,
            StepWords.State before,
            StepWords.State after,
            List<String> actions) {
        var step = new StepObserver.Step(server, shownTime(), input, effects, before.server(), after.server());
        long timer = after.electionDeadline() == before.electionDeadline() ? 0 : after.electionDeadline();
        List<String> rules = effects.rules().stream().map(Rule::name).toList();
        List<PeerProgress> followers = after.followers();
        boolean isIdle = actions.isEmpty() && (input == null || input instanceof Input.Tick);
        add(new Step(server, StepWords.ofInput(input), actions, timer, rules, lines), isIdle, recording -> {
            recording.stepped(step);
            recording.progress(followers);
        });
    }

    private long shownTime() {
        return origin < 0 ? 0 : now - origin;
    }

    private void add(Step step, boolean isIdle, Consumer<Recording> write) {
        shots.add(new Shot(steps.size(), isIdle, write));
        steps.add(step);
        lines = new LinkedHashSet<>();
    }

    // The trace.

    @Override
    public List<Step> steps() {
        return steps;
    }

    @Override
    public boolean isCut() {
        return isCut;
    }

    @Override
    public boolean hasPassed() {
        return hasPassed;
    }

    @Override
    public Set<Line> lines() {
        return allLines;
    }

    @Override
    public String printed() {
        return printed.toString(UTF_8);
    }

    @Override
    public String recording(
            String title, String failure, int wrongStep, String why, IntFunction<List<Excerpt>> excerpts) {
        var recording = new Recording(new Recording.Heading(title, "", failure, ""));
        for (Shot shot : shots) {
            boolean isWrong = shot.step() >= 0 && shot.step() == wrongStep;
            if (isWrong || !shot.isIdle()) {
                shot.write().accept(recording);
                if (shot.step() >= 0) {
                    recording.ran(excerpts.apply(shot.step()).stream()
                            .map(ran -> new Recording.Ran(ran.type(), ran.method(), ran.from(), ran.to(), ran.lines()))
                            .toList());
                }
                if (isWrong) {
                    recording.suspect(withNamesOfPage(why));
                }
            }
        }
        if (isCut) {
            recording.said("The steps from here to the failure are too many to show.");
        }
        recording.failed(withNamesOfPage(failure));
        return recording.toString();
    }

    /** The page numbers servers with large ids in the order of their starts. */
    private String withNamesOfPage(String text) {
        List<Long> ids = steps.stream().map(Step::server).distinct().toList();
        String named = text;
        for (long id : ids) {
            if (id != (int) id) {
                String name = "S" + (ids.indexOf(id) + 1);
                named = named.replaceFirst("S" + id, name + " (id " + id + ")").replace("S" + id, name);
            }
        }
        return named;
    }
}
