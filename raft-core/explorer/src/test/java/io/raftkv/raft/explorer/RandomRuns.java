package io.raftkv.raft.explorer;

import io.raftkv.raft.world.Action;
import io.raftkv.raft.world.GuaranteeBroken;
import io.raftkv.raft.world.RandomActions;
import io.raftkv.raft.world.Run;
import io.raftkv.raft.world.Shortening;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs with random actions, on the core of the class loader that has loaded this class. */
public final class RandomRuns implements RunFinder {

    private static final int LENGTH = 400;

    @Override
    public String find(int size, long seed) {
        var random = new SplittableRandom(seed);
        var run = new Run(size, step -> {});
        var actions = new ArrayList<Action>();
        for (int i = 0; i < LENGTH; i++) {
            Action action = RandomActions.choose(run, size, random);
            try {
                run.act(action);
                actions.add(action);
            } catch (IllegalArgumentException e) {
                continue; // impossible now
            } catch (IllegalStateException e) {
                actions.add(action);
                return size + "." + text(Shortening.of(size, actions));
            }
        }
        return "";
    }

    /** The texts of random actions that are possible one after the other, in a core that breaks nothing. */
    List<String> actions(int size, long seed, int count) {
        var random = new SplittableRandom(seed);
        var run = new Run(size, step -> {});
        var actions = new ArrayList<String>();
        while (actions.size() < count) {
            Action action = RandomActions.choose(run, size, random);
            try {
                run.act(action);
                actions.add(action.text());
            } catch (IllegalArgumentException e) {
                continue; // impossible now
            }
        }
        return actions;
    }

    private static String text(List<Action> actions) {
        return actions.stream().map(Action::text).collect(Collectors.joining("."));
    }

    @Override
    public String guaranteeBrokenBy(String text) {
        String[] parts = text.split("\\.");
        var run = new Run(Integer.parseInt(parts[0]), step -> {});
        List<Action> actions = Stream.of(parts).skip(1).map(Action::parse).toList();
        for (int i = 0; i < actions.size(); i++) {
            try {
                run.act(actions.get(i));
            } catch (IllegalArgumentException e) {
                return "";
            } catch (IllegalStateException e) {
                return i == actions.size() - 1 ? GuaranteeBroken.nameOf(e) : "";
            }
        }
        return "";
    }
}
