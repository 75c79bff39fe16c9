package io.raftkv.raft.playback;

import io.raftkv.raft.core.Raft;
import io.raftkv.raft.node.Recording;
import io.raftkv.raft.node.ServerState;
import io.raftkv.raft.node.StepObserver;
import io.raftkv.raft.world.Action;
import io.raftkv.raft.world.ModelServer;
import io.raftkv.raft.world.Run;
import io.raftkv.raft.world.Step;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Records a {@link Run}, so that a page can show it without a core that was compiled for browsers. */
public final class RunRecording {

    private final Map<Long, ServerState> running = new HashMap<>();
    private final Recording recording;
    private final Run run;

    private RunRecording(Recording.Heading heading, int size) {
        this.recording = new Recording(heading);
        this.run = new Run(size, this::stepped);
        recordStartsAndCrashes();
    }

    /** The recording of a run, which is given as the number of servers and the actions, separated by dots. */
    public static String of(Recording.Heading heading, String run) {
        List<String> parts = List.of(run.split("\\."));
        var recorder = new RunRecording(heading, Integer.parseInt(parts.getFirst()));
        try {
            parts.stream().skip(1).map(Action::parse).forEach(recorder::act);
        } catch (RuntimeException | AssertionError | StackOverflowError e) {
            recorder.recording.failed(e.getMessage() == null ? e.toString() : e.getMessage());
        }
        return recorder.recording.toString();
    }

    private void act(Action action) {
        if (action instanceof Action.SlowDisk(long server)) {
            recording.happened(run.world().now(), server, "its disk becomes slow");
        }
        run.act(action);
        recordStartsAndCrashes();
    }

    private void recordStartsAndCrashes() {
        for (ModelServer server : run.world().servers()) {
            if (server.isRunning() && running.putIfAbsent(server.id(), ServerState.of(server.raft())) == null) {
                recording.started(
                        StepObserver.Start.of(server.raft(), run.world().now()));
            } else if (!server.isRunning() && running.remove(server.id()) != null) {
                recording.stopped(run.world().now(), server.id(), "crashes");
            }
        }
    }

    private void stepped(Step step) {
        Raft raft = run.world().server(step.server()).raft();
        var after = ServerState.of(raft);
        var before = running.getOrDefault(step.server(), after);
        running.put(step.server(), after);
        recording.stepped(new StepObserver.Step(
                step.server(), run.world().now(), step.inputs().getFirst(), step.effects(), before, after));
        recording.progress(raft.progress());
    }
}
