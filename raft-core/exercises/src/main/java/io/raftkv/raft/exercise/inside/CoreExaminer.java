package io.raftkv.raft.exercise.inside;

import io.raftkv.jepsen.explore.Search;
import io.raftkv.jepsen.explore.StateSpace;
import io.raftkv.raft.core.Raft;
import io.raftkv.raft.core.RaftConfig.Elections;
import io.raftkv.raft.exercise.judge.Examiner;
import io.raftkv.raft.exercise.judge.Trial;
import io.raftkv.raft.scenario.Audience;
import io.raftkv.raft.scenario.Event;
import io.raftkv.raft.scenario.Scenario;
import io.raftkv.raft.scenario.Stage;
import io.raftkv.raft.scenario.check.FaultScripts;
import io.raftkv.raft.scenario.script.Catalogue;
import io.raftkv.raft.world.Action;
import io.raftkv.raft.world.GuaranteeBroken;
import io.raftkv.raft.world.RandomActions;
import io.raftkv.raft.world.Run;
import io.raftkv.raft.world.Script;
import io.raftkv.raft.world.ScriptedRun;
import io.raftkv.raft.world.Shortening;
import java.lang.reflect.InvocationTargetException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Examines the core that the class loader of this class has loaded. */
public final class CoreExaminer implements Examiner {

    private static final int ACTIONS_IN_RANDOM_RUN = 400;
    private static final int RANDOM_SCRIPTS = 100;

    private static final String OWN_CHECK = GuaranteeBroken.nameOf(new IllegalStateException());

    /** How a scenario reports a broken guarantee. */
    private static final Pattern VIOLATION = Pattern.compile("([\\w -]+) \\(P Figure 3\\) is violated: (.*)");

    /** How an assertion of a test begins that only an unsafe core fails; see {@code Safety} among the tests. */
    private static final Pattern UNSAFE = Pattern.compile("^\\[unsafe] |(?<=^\\[)unsafe: ");

    @Override
    public List<String> changedStaticFields() {
        TraceRecorder.beginTrial(); // which looks at them once more
        return StaticFields.changed();
    }

    @Override
    public Optional<Failure> run(Trial trial) {
        return run(trial, Audience.NOBODY);
    }

    @Override
    public Trace trace(Trial trial, List<Step> lead) {
        var take = new TrialTrace(lead);
        if (TraceRecorder.trace(take, () -> run(trial, event -> narrate(event, take)))
                .isEmpty()) {
            take.passed();
        }
        return take;
    }

    @Override
    public List<String> script(Trial trial) {
        return switch (trial) {
            case Trial.ClientRun(var run) -> script(run);
            case Trial.Run run -> {
                TraceRecorder.beginTrial();
                yield Script.of(run.size(), elections(run.hasPreVote()), actionsOf(run))
                        .toString()
                        .lines()
                        .toList();
            }
            case Trial.Test _, Trial.Scenario _ -> List.of();
        };
    }

    private static List<Action> actionsOf(Trial.Run trial) {
        return Stream.of(trial.text().split("\\.")).skip(1).map(Action::parse).toList();
    }

    private static Optional<Failure> run(Trial trial, Audience audience) {
        TraceRecorder.beginTrial();
        try {
            switch (trial) {
                case Trial.Test test -> test(test);
                case Trial.Scenario(String name) -> Stage.play(scenario(name), 1, audience);
                case Trial.Run run -> repeat(run, new Run(run.size(), elections(run.hasPreVote()), step -> {}));
                case Trial.ClientRun(var run) ->
                    repeat(run, new Clients().runOf(run.size(), elections(run.hasPreVote())));
            }
            return Optional.empty();
        } catch (InvocationTargetException inTest) {
            return Optional.of(failure(trial, Objects.requireNonNull(inTest.getCause())));
        } catch (ReflectiveOperationException | RuntimeException | Error thrown) {
            return Optional.of(failure(trial, thrown));
        }
    }

    private static Failure failure(Trial trial, Throwable thrown) {
        Failure plain = classify(trial, thrown);
        return new Failure(
                plain.trial(), plain.symptom(), plain.guarantee(), plain.what() + TraceRecorder.noteOnBoxes());
    }

    private static Failure classify(Trial trial, Throwable thrown) {
        if (thrown instanceof GuaranteeBroken broken) {
            return new Failure(Optional.of(trial), Symptom.BROKEN_GUARANTEE, broken.guarantee(), broken.what());
        }
        String message = String.valueOf(thrown.getMessage()).strip().replaceAll("\\s+", " ");
        var violation = VIOLATION.matcher(message);
        if (violation.matches()) {
            return new Failure(Optional.of(trial), Symptom.BROKEN_GUARANTEE, violation.group(1), violation.group(2));
        }
        String what = switch (thrown) {
            case AssertionError claim ->
                trial instanceof Trial.Test test
                        ? AssertionText.of(
                                test.type(), claim, UNSAFE.matcher(message).replaceFirst(""))
                        : message;
            case IllegalStateException ignored -> "a server stops: " + message;
            case LinkageError ignored
            when thrown.getCause() == null || thrown instanceof NoClassDefFoundError ->
                "the judge needs a part of the core that was removed or has another signature; restore " + message;
            default -> "a server stops: " + TraceRecorder.describe(thrown);
        };
        Symptom symptom = switch (thrown) {
            case AssertionError ignored -> UNSAFE.matcher(message).find() ? Symptom.UNSAFE_STEP : Symptom.FALSE_CLAIM;
            case TraceRecorder.Crash ignored -> Symptom.CRASH;
            case IllegalStateException ignored -> Symptom.FAILED_CHECK;
            default -> Symptom.CRASH;
        };
        return new Failure(Optional.of(trial), symptom, "", what);
    }

    /** Runs a test by reflection. These tests do not need JUnit, whose startup would take longer than all of them. */
    private static void test(Trial.Test test) throws ReflectiveOperationException {
        Class<?> type = Class.forName(Raft.class.getPackageName() + "." + test.type());
        var constructor = type.getDeclaredConstructor();
        var method = test.seed() == 0
                ? type.getDeclaredMethod(test.method())
                : type.getDeclaredMethod(test.method(), int.class);
        constructor.setAccessible(true);
        method.setAccessible(true);
        method.invoke(constructor.newInstance(), test.seed() == 0 ? new Object[0] : new Object[] {test.seed()});
    }

    private static Scenario scenario(String name) {
        return Catalogue.scenarios().stream()
                .filter(scenario -> scenario.lesson().name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    /** Adds what a scenario knows besides the steps. */
    private static void narrate(Event event, TrialTrace take) {
        switch (event) {
            case Event.Cast(var servers) when servers.isEmpty() -> take.beginAnotherRun();
            case Event.Cast(var servers) -> take.note(recording -> recording.servers(servers));
            case Event.Said(var text) -> take.note(recording -> recording.said(text));
            case Event.Ended ended -> take.stopped(ended.server(), ended.how());
            default -> {}
        }
    }

    private static void repeat(Trial.Run trial, Run run) {
        for (Action action : actionsOf(trial)) {
            if (!isPossible(action, run)) {
                return;
            }
        }
    }

    /** Lets an action happen if it can. */
    private static boolean isPossible(Action action, Run run) {
        try {
            run.act(action);
            return true;
        } catch (IllegalArgumentException impossible) {
            if (Stream.of(impossible.getStackTrace())
                    .anyMatch(frame -> frame.getClassName().equals(Raft.class.getName()))) {
                throw new TraceRecorder.Crash(
                        TraceRecorder.describe(impossible)); // at a restart, which no guard watches
            }
            return false;
        }
    }

    @Override
    public Optional<Failure> search(Search search, boolean hasPreVote) {
        TraceRecorder.beginTrial();
        try {
            return searchStates(search, hasPreVote);
        } catch (RuntimeException | Error atAStart) { // no guard watches a constructor or a static initializer
            return Optional.of(new Failure(
                    Optional.empty(), Symptom.CRASH, "", "a server stops: " + TraceRecorder.describe(atAStart)));
        }
    }

    private Optional<Failure> searchStates(Search search, boolean hasPreVote) {
        return new StateSpace(search.bounds(), elections(hasPreVote))
                .lookingAhead()
                .search(progress -> progress.steps() < search.events())
                .map(found -> Optional.of(found.explorerRun())
                        .filter(text -> !text.isEmpty())
                        .flatMap(text -> run(new Trial.Run(text, hasPreVote)))
                        .orElseGet(() -> new Failure(
                                Optional.empty(),
                                found.guarantee().equals(OWN_CHECK) ? Symptom.FAILED_CHECK : Symptom.BROKEN_GUARANTEE,
                                found.guarantee(),
                                found.what() + ", after this: " + String.join("; ", found.way()))));
    }

    @Override
    public Optional<Failure> runAtRandom(long seed, boolean hasPreVote) {
        int size = seed % 3 == 2 ? 5 : 3;
        Supplier<Run> newRun = () -> new Run(size, elections(hasPreVote), step -> {});
        var random = new SplittableRandom(seed);
        var actions = new ArrayList<Action>();
        TraceRecorder.beginTrial();
        try {
            Run run = newRun.get();
            for (int i = 0; i < ACTIONS_IN_RANDOM_RUN; i++) {
                actions.add(RandomActions.choose(run, size, random));
                if (!isPossible(actions.getLast(), run)) {
                    actions.removeLast();
                }
            }
            return Optional.empty();
        } catch (RuntimeException | Error thrown) {
            var trial = trialOf(size, shortened(newRun, actions, thrown), hasPreVote);
            return run(trial).or(() -> Optional.of(failure(trial, thrown)));
        }
    }

    @Override
    public Optional<Failure> findWrongAnswer(boolean hasPreVote) {
        TraceRecorder.beginTrial();
        return scriptsForWrongAnswers()
                .flatMap(script -> play(script, hasPreVote, GuaranteeBroken.class::isInstance).stream())
                .findFirst();
    }

    @Override
    public Optional<Failure> findWrongAnswerOrStop(boolean hasPreVote) {
        return scriptsForWrongAnswers()
                .flatMap(script -> {
                    TraceRecorder.beginTrial();
                    return play(script, hasPreVote, IllegalStateException.class::isInstance).stream();
                })
                .findFirst();
    }

    private static Stream<String> scriptsForWrongAnswers() {
        Stream<String> random = LongStream.range(0, RANDOM_SCRIPTS).mapToObj(FaultScripts::random);
        return Stream.concat(FaultScripts.FOR_WRONG_ANSWERS.stream(), random);
    }

    @Override
    public Optional<Failure> findOutage(boolean hasPreVote) {
        TraceRecorder.beginTrial();
        return FaultScripts.FOR_OUTAGES.stream()
                .flatMap(script -> play(script, hasPreVote, thrown -> true).stream())
                .findFirst();
    }

    /** The failure of a script, if it is of the kind that is wanted. */
    private Optional<Failure> play(String script, boolean hasPreVote, Predicate<Throwable> isWanted) {
        var parsed = Script.parse(script);
        int size = parsed.size();
        ScriptedRun scripted = null;
        try {
            scripted = new ScriptedRun(new Clients().runOf(size, elections(hasPreVote)));
            parsed.moves().forEach(scripted::playIfPossible);
            return Optional.empty();
        } catch (RuntimeException | Error thrown) {
            if (scripted == null || !isWanted.test(thrown)) {
                return Optional.empty(); // a server that cannot even start fails every test
            }
            Supplier<Run> newRun = () -> new Clients().runOf(size, elections(hasPreVote));
            var trial = new Trial.ClientRun(trialOf(size, shortened(newRun, scripted.actions(), thrown), hasPreVote));
            return run(trial).or(() -> Optional.of(failure(trial, thrown)));
        }
    }

    /** Only the actions that a failure needs, or all of them if the run cannot be shortened. */
    private static List<Action> shortened(Supplier<Run> newRun, List<Action> actions, Throwable failure) {
        if (!(failure instanceof IllegalStateException) || actions.isEmpty()) {
            return actions; // Shortening knows only failed checks
        }
        TraceRecorder.beginTrial();
        try {
            return Shortening.of(newRun, actions);
        } catch (RuntimeException | Error otherBug) {
            return actions;
        }
    }

    private static Trial.Run trialOf(int size, List<Action> actions, boolean hasPreVote) {
        return new Trial.Run(
                size + actions.stream().map(Action::text).collect(Collectors.joining(".", ".", "")), hasPreVote);
    }

    private static Elections elections(boolean hasPreVote) {
        return hasPreVote ? Elections.WITH_PRE_VOTE : Elections.WITHOUT_PRE_VOTE;
    }
}
