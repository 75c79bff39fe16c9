package io.raftkv.raft.scenario.transcript;

import io.raftkv.raft.node.Recording;
import io.raftkv.raft.node.StepObserver;
import io.raftkv.raft.scenario.Audience;
import io.raftkv.raft.scenario.Event;
import io.raftkv.raft.scenario.Lesson;
import io.raftkv.raft.scenario.Scenario;
import io.raftkv.raft.scenario.Stage;
import io.raftkv.raft.scenario.View;
import io.raftkv.raft.sim.Packet;
import java.util.List;
import java.util.function.Consumer;

/** Records a scenario for the explorer. */
public final class ScenarioRecording implements Audience {

    private final Recording recording;

    private ScenarioRecording(Lesson lesson) {
        this.recording = new Recording(
                new Recording.Heading(lesson.title(), lesson.source(), lesson.introduction(), lesson.explanation()));
    }

    /**
     * Plays a scenario and returns its recording.
     *
     * @throws io.raftkv.raft.scenario.ScenarioFailed if a claim of the scenario is not true
     */
    public static String of(Scenario scenario, long seed) {
        var audience = new ScenarioRecording(scenario.lesson());
        Stage.play(scenario, seed, audience);
        return audience.recording.toString();
    }

    /** The same for a scenario that may fail. Its recording then ends with the failure, which {@code failed} receives. */
    public static String of(Scenario scenario, long seed, Consumer<Throwable> failed) {
        var audience = new ScenarioRecording(scenario.lesson());
        try {
            Stage.play(scenario, seed, audience);
        } catch (RuntimeException | AssertionError | StackOverflowError e) {
            audience.recording.failed(e.getMessage() == null ? e.toString() : e.getMessage());
            failed.accept(e);
        }
        return audience.recording.toString();
    }

    @Override
    public void see(Event event) {
        switch (event) {
            case Event.Cast(var servers) -> recording.servers(servers);
            case Event.Started(long time, var view) -> recording.started(startOf(time, view));
            case Event.Ended(long time, long server, var how) -> recording.stopped(time, server, how);
            case Event.Stepped stepped -> recording.stepped(stepped.step().at(stepped.time()));
            case Event.PartArrived(long time, var part) ->
                recording.happened(time, part.to(), "from S" + part.from() + ": " + Words.of(part));
            case Event.Lost(long time, Packet.OfMessage(var message), var why) -> recording.lost(time, message, why);
            case Event.Lost(long time, var part, var why) ->
                recording.happened(time, part.to(), "not received: " + Words.of(part) + " (" + why + ")");
            case Event.Noted(long time, long server, var text) -> recording.happened(time, server, text);
            case Event.Broken(long time, var what) -> recording.broken(time, what);
            case Event.CurtainFalls(var text) -> recording.summarized(text);
            case Event.CurtainRises _ -> recording.summarized("");
            case Event.Said(var text) -> recording.said(text);
            case Event.Confirmed(var claim) -> recording.confirmed(claim);
            case Event.Partitioned(var links) ->
                recording.cut(links.stream()
                        .map(link -> List.of(link.from(), link.to()))
                        .toList());
            case Event.Shown _, Event.OnItsWay _ -> {}
        }
    }

    private static StepObserver.Start startOf(long time, View view) {
        return new StepObserver.Start(view.server(), time, view.state(), view.log());
    }
}
