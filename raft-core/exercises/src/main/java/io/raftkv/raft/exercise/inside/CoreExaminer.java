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
import io.raftkv.raft.scenario.script.Catalogue;
import io.raftkv.raft.world.Action;
import io.raftkv.raft.world.GuaranteeBroken;
import io.raftkv.raft.world.RandomActions;
import io.raftkv.raft.world.Run;
import io.raftkv.raft.world.Shortening;
import java.lang.reflect.InvocationTargetException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Examines the core that the class loader of this class has loaded. */
public final class CoreExaminer implements Examiner {

    private static final int ACTIONS_IN_RANDOM_RUN = 400;

    @Override
    public Optional<Failure> run(Trial trial) {
        return run(trial, Audience.NOBODY);
    }

    @Override
    public Film film(Trial trial, List<Step> lead) {
        var take = new Take(lead);
        Camera.film(take, () -> run(trial, event -> narrate(event, take)));
        return take;
    }

    private static Optional<Failure> run(Trial trial, Audience audience) {
        try {
            switch (trial) {
                case Trial.Test test -> test(test);
                case Trial.Scenario(String name) -> Stage.play(scenario(name), 1, audience);
                case Trial.Run run -> repeat(run);
            }
            return Optional.empty();
        } catch (InvocationTargetException inTest) {
            return Optional.of(failure(trial, Objects.requireNonNull(inTest.getCause())));
        } catch (ReflectiveOperationException | RuntimeException | Error thrown) {
            return Optional.of(failure(trial, thrown));
        }
    }

    private static Failure failure(Trial trial, Throwable thrown) {
        if (thrown instanceof GuaranteeBroken broken) {
            return new Failure(Optional.of(trial), broken.guarantee(), broken.what());
        }
        String message = String.valueOf(thrown.getMessage()).strip().replaceAll("\\s+", " ");
        String what = switch (thrown) {
            case AssertionError ignored -> lineOfTest(trial, thrown) + message;
            case IllegalStateException ignored -> "a server stops: " + message;
            case LinkageError ignored
            when thrown.getCause() == null || thrown instanceof NoClassDefFoundError ->
                "the judge needs a part of the core that was removed or has another signature; restore " + message;
            default -> "a server stops: " + Camera.describe(thrown);
        };
        return new Failure(Optional.of(trial), "", what);
    }

    private static String lineOfTest(Trial trial, Throwable thrown) {
        return Arrays.stream(thrown.getStackTrace())
                .filter(frame -> trial instanceof Trial.Test test
                        && frame.getMethodName().equals(test.method()))
                .findFirst()
                .map(frame -> frame.getFileName() + ":" + frame.getLineNumber() + " fails: ")
                .orElse("");
    }

    /** These tests need nothing of JUnit, whose start would take longer than all of them. */
    private static void test(Trial.Test test) throws ReflectiveOperationException {
        Class<?> type = Class.forName(Raft.class.getPackageName() + "." + test.type());
        var constructor = type.getDeclaredConstructor();
        var method = type.getDeclaredMethod(test.method());
        constructor.setAccessible(true);
        method.setAccessible(true);
        method.invoke(constructor.newInstance());
    }

    private static Scenario scenario(String name) {
        return Catalogue.scenarios().stream()
                .filter(scenario -> scenario.lesson().name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    /** Adds what a scenario knows besides the steps. */
    private static void narrate(Event event, Take take) {
        switch (event) {
            case Event.Cast(var servers) when servers.isEmpty() -> take.beginAnotherRun();
            case Event.Cast(var servers) -> take.note(recording -> recording.servers(servers));
            case Event.Said(var text) -> take.note(recording -> recording.said(text));
            case Event.Ended ended -> take.stopped(ended.server(), ended.how());
            default -> {}
        }
    }

    private static void repeat(Trial.Run trial) {
        List<String> parts = List.of(trial.text().split("\\."));
        var run = new Run(Integer.parseInt(parts.getFirst()), elections(trial.hasPreVote()), step -> {});
        for (String action : parts.subList(1, parts.size())) {
            if (!isPossible(Action.parse(action), run)) {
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
            return false;
        }
    }

    @Override
    public Optional<Failure> search(Search search, boolean hasPreVote) {
        return new StateSpace(search.bounds(), elections(hasPreVote))
                .lookingAhead()
                .search(progress -> progress.steps() < search.events())
                .map(found -> Optional.of(found.explorerRun())
                        .filter(text -> !text.isEmpty())
                        .flatMap(text -> run(new Trial.Run(text, hasPreVote)))
                        .orElseGet(() -> new Failure(
                                Optional.empty(),
                                found.guarantee(),
                                found.what() + ", after this: " + String.join("; ", found.way()))));
    }

    @Override
    public Optional<Failure> runAtRandom(long seed, boolean hasPreVote) {
        int size = seed % 3 == 2 ? 5 : 3;
        Supplier<Run> newRun = () -> new Run(size, elections(hasPreVote), step -> {});
        var random = new SplittableRandom(seed);
        var actions = new ArrayList<Action>();
        try {
            Run run = newRun.get();
            for (int i = 0; i < ACTIONS_IN_RANDOM_RUN; i++) {
                actions.add(RandomActions.choose(run, size, random));
                if (!isPossible(actions.getLast(), run)) {
                    actions.removeLast();
                }
            }
            return Optional.empty();
        } catch (RuntimeException thrown) {
            // Shortening knows only failed checks.
            List<Action> needed = thrown instanceof IllegalStateException && !actions.isEmpty()
                    ? Shortening.of(newRun, actions)
                    : actions;
            var trial = new Trial.Run(
                    size + needed.stream().map(Action::text).collect(Collectors.joining(".", ".", "")), hasPreVote);
            return run(trial).or(() -> Optional.of(failure(trial, thrown)));
        }
    }

    private static Elections elections(boolean hasPreVote) {
        return hasPreVote ? Elections.WITH_PRE_VOTE : Elections.WITHOUT_PRE_VOTE;
    }
}
