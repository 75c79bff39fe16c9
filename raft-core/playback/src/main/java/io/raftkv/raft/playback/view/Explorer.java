package io.raftkv.raft.playback.view;

import io.raftkv.raft.core.RaftConfig.Elections;
import io.raftkv.raft.core.Rule;
import io.raftkv.raft.world.Action;
import io.raftkv.raft.world.GuaranteeBroken;
import io.raftkv.raft.world.Move;
import io.raftkv.raft.world.Run;
import io.raftkv.raft.world.Script;
import io.raftkv.raft.world.ScriptedRun;
import io.raftkv.raft.world.Shortening;
import io.raftkv.raft.world.Step;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** A run as the page plays it: actions come in as text, and what there is to see goes out as JSON. */
public final class Explorer {

    private final Ballots ballots = new Ballots();
    private final List<Step> steps = new ArrayList<>();
    private final Run run;

    /** A cluster of {@code size} servers that have never run. */
    public Explorer(int size) {
        this(size, Elections.WITH_PRE_VOTE);
    }

    /** The same with or without pre-vote. */
    public Explorer(int size, Elections elections) {
        this.run = new Run(size, elections, this::note);
    }

    private void note(Step step) {
        steps.add(step);
        ballots.note(step, run.world().server(step.server()).raft());
    }

    /**
     * Makes an action happen, and returns what there is to see afterwards: the world, the steps that servers have made,
     * and the guarantee that is broken, if any. If the action is impossible, the only field is {@code impossible}.
     */
    public String act(String action) {
        steps.clear();
        try {
            run.act(Action.parse(action));
            return see(Map.of());
        } catch (IllegalArgumentException e) {
            return Json.write(Map.of("impossible", String.valueOf(e.getMessage())));
        } catch (IllegalStateException e) {
            String what = e instanceof GuaranteeBroken broken ? broken.what() : String.valueOf(e.getMessage());
            return see(Map.of("guarantee", GuaranteeBroken.nameOf(e), "what", what));
        } catch (RuntimeException e) {
            return see(Map.of("guarantee", "", "what", "The core has thrown an exception: " + e.getMessage()));
        }
    }

    /** What there is to see before anything happens. */
    public String see() {
        return see(Map.of());
    }

    private String see(Map<String, Object> broken) {
        Map<String, Object> view = new WorldView(run.world(), ballots).toMap();
        view.put("steps", steps.stream().map(StepView::of).toList());
        if (broken.isEmpty()) {
            run.next().ifPresent(next -> view.put("next", next.text()));
        } else {
            view.put("broken", broken);
        }
        return Json.write(view);
    }

    /** Makes actions happen again that were possible before, without the cost of showing what there is to see. */
    public void repeat(String actions) {
        parse(actions).forEach(run::act);
    }

    /** A short run that breaks the same guarantee as this one. Runs are texts of actions, separated by dots. */
    public static String shorten(int size, Elections elections, String actions) {
        return Shortening.of(() -> new Run(size, elections, step -> {}), parse(actions)).stream()
                .map(Action::text)
                .collect(Collectors.joining("."));
    }

    /** The text of a {@link Script} that repeats these actions. */
    public static String script(int size, Elections elections, String actions) {
        return Script.of(size, elections, actions.isEmpty() ? List.of() : parse(actions))
                .toString();
    }

    /**
     * Plays the text of a {@link Script}, and returns JSON: its {@code size}, whether it {@code hasPreVote}, its {@code actions}, and
     * what is {@code wrong} with the line at which it has stopped, if any.
     */
    public static String play(String text) {
        var result = new LinkedHashMap<String, Object>();
        var actions = new ArrayList<String>();
        int line = 0;
        try {
            var script = Script.parse(text);
            result.put("size", script.size());
            result.put("hasPreVote", script.elections() == Elections.WITH_PRE_VOTE);
            result.put("actions", actions);
            var run = new Run(script.size(), script.elections(), step -> {});
            var scripted = new ScriptedRun(run, action -> {
                actions.add(action.text());
                run.act(action);
            });
            for (Move move : script.moves()) {
                line = move.line();
                scripted.play(move);
            }
        } catch (Script.Invalid wrong) {
            result.put("wrong", wrong.line() + ": " + wrong.getMessage());
        } catch (AssertionError wrong) {
            result.put("wrong", line + ": " + wrong.getMessage());
        } catch (RuntimeException failure) {
            // The page shows it when it repeats the last action.
        }
        return Json.write(result);
    }

    /** Parses actions separated by dots. Avoids {@code String.split}, which would add all of the regular expressions to the page. */
    private static List<Action> parse(String actions) {
        var parsed = new ArrayList<Action>();
        int begin = 0;
        for (int dot = actions.indexOf('.'); dot >= 0; dot = actions.indexOf('.', begin)) {
            parsed.add(Action.parse(actions.substring(begin, dot)));
            begin = dot + 1;
        }
        parsed.add(Action.parse(actions.substring(begin)));
        return parsed;
    }

    /** All rules by name, each with its source, the method that applies it, and its text. */
    public static String rules() {
        var rules = new LinkedHashMap<String, Object>();
        for (Rule rule : Rule.values()) {
            rules.put(rule.name(), Map.of("source", rule.source(), "method", rule.method(), "text", rule.text()));
        }
        return Json.write(rules);
    }
}
