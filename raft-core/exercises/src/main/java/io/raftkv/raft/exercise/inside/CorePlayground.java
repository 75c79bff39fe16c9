package io.raftkv.raft.exercise.inside;

import io.raftkv.raft.core.RaftConfig.Elections;
import io.raftkv.raft.exercise.judge.Playground;
import io.raftkv.raft.playback.view.Explorer;
import io.raftkv.raft.scenario.transcript.RecordedLessons;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Plays the explorer's runs with the core that the class loader of this class has loaded. */
public final class CorePlayground implements Playground {

    /** The run that the last action has led to. Most actions continue it, so it need not be played again. */
    private record Last(Run run, Explorer explorer) {}

    private @Nullable Last last;

    @Override
    public String act(Run run, String action) {
        TraceRecorder.beginTrial();
        Explorer explorer = last != null && last.run().equals(run) ? last.explorer() : replay(run);
        last = null;
        String view = action.isEmpty() ? explorer.see() : TraceRecorder.printing(() -> explorer.act(action));
        String actions = run.actions().isEmpty() ? action : run.actions() + "." + action;
        last = new Last(new Run(run.size(), run.elections(), actions), explorer);
        return view;
    }

    private static Explorer replay(Run run) {
        var explorer = new Explorer(run.size(), Elections.valueOf(run.elections()));
        if (!run.actions().isEmpty()) {
            explorer.repeat(run.actions());
        }
        return explorer;
    }

    @Override
    public String shorten(Run run) {
        TraceRecorder.beginTrial();
        return Explorer.shorten(run.size(), Elections.valueOf(run.elections()), run.actions());
    }

    @Override
    public String script(Run run) {
        TraceRecorder.beginTrial();
        return Explorer.script(run.size(), Elections.valueOf(run.elections()), run.actions());
    }

    @Override
    public String play(String script) {
        TraceRecorder.beginTrial();
        return Explorer.play(script);
    }

    @Override
    public String rules() {
        return Explorer.rules();
    }

    @Override
    public Map<String, String> recordedLessons() {
        TraceRecorder.beginTrial();
        return RecordedLessons.texts(failed -> {});
    }
}
