package io.raftkv.raft.scenario;

import static java.util.Objects.requireNonNull;

import io.raftkv.raft.core.Message;
import io.raftkv.raft.node.StepObserver;
import io.raftkv.raft.sim.Link;
import io.raftkv.raft.sim.Packet;
import io.raftkv.raft.world.Action;
import io.raftkv.raft.world.ModelServer;
import io.raftkv.raft.world.Move;
import io.raftkv.raft.world.Run;
import io.raftkv.raft.world.Script;
import io.raftkv.raft.world.ScriptedRun;
import io.raftkv.raft.world.Step;
import io.raftkv.raft.world.World;
import java.util.HashMap;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A scenario that is written as a {@link Script}. Its servers are bare cores, and it has no chance, so the seed does not matter. Each
 * move is announced with its line, and comments are the narration.
 */
public final class ScriptedScenario implements Scenario {

    private final Lesson lesson;
    private final Script script;
    private final BiConsumer<Script, IntConsumer> order;

    /** @param lesson the texts before and after the run */
    public ScriptedScenario(Lesson lesson, Script script) {
        this(
                lesson,
                script,
                (all, play) -> IntStream.range(0, all.moves().size()).forEach(play));
    }

    /** The same for a debugger: {@code order} must pass on the position of each move, in turn. */
    public ScriptedScenario(Lesson lesson, Script script, BiConsumer<Script, IntConsumer> order) {
        this.lesson = lesson;
        this.script = script;
        this.order = order;
    }

    @Override
    public Lesson lesson() {
        return lesson;
    }

    /** @throws Script.Invalid if a move is impossible */
    @Override
    public void play(Stage stage) {
        var performance = new Performance(stage.audience());
        order.accept(script, position -> performance.play(script.moves().get(position)));
    }

    /** One run of the script, as events. */
    private final class Performance {
        private final Audience audience;
        private final Run run = new Run(script.size(), script.elections(), this::stepped);
        private final ScriptedRun scripted = new ScriptedRun(run, this::perform);
        private final World world = run.world();
        private final long begun = world.now();
        private final SortedMap<Long, View> running = new TreeMap<>();
        private int known;

        Performance(Audience audience) {
            this.audience = audience;
            tellStartsAndCrashes();
        }

        void play(Move move) {
            String place = move.line() == 0 ? "" : "line " + move.line() + ": ";
            switch (move.verb()) {
                case COMMENT -> audience.see(new Event.Said(move.arguments().getFirst()));
                case SHOW -> show();
                case EXPECT -> {}
                default -> audience.see(new Event.Said("▶ " + place + move));
            }
            try {
                scripted.play(move);
            } catch (AssertionError wrong) {
                show();
                throw new ScenarioFailed(place + move + ": " + wrong.getMessage());
            }
            if (move.verb() == Move.Verb.EXPECT) {
                audience.see(new Event.Confirmed(place + move));
            }
        }

        private void show() {
            audience.see(new Event.Shown(now(), List.copyOf(running.values())));
            var numbers = new HashMap<Link, Integer>();
            for (World.Sent sent : run.messages(_ -> true)) {
                Message message = sent.message();
                int number = numbers.merge(new Link(message.from(), message.to()), 1, Integer::sum);
                audience.see(new Event.OnItsWay(message, number));
            }
        }

        private void perform(Action action) {
            switch (action) {
                case Action.Lose(long number) ->
                    run.messages(_ -> true).stream()
                            .filter(sent -> sent.number() == number)
                            .forEach(sent -> lost(sent.message()));
                case Action.SlowDisk(long server) ->
                    audience.see(new Event.Noted(now(), server, "its disk becomes slow"));
                case Action.Force(long server) ->
                    audience.see(new Event.Noted(now(), server, "its disk finishes all writes"));
                default -> {}
            }
            run.act(action);
            tellStartsAndCrashes();
            if (action instanceof Action.Cut || action instanceof Action.Connect) {
                List<Long> ids = world.servers().stream().map(ModelServer::id).toList();
                audience.see(Event.Partitioned.of(ids, world::isCut));
            }
        }

        private void tellStartsAndCrashes() {
            if (known < world.servers().size()) {
                known = world.servers().size();
                audience.see(new Event.Cast(
                        world.servers().stream().map(ModelServer::id).toList()));
            }
            for (ModelServer server : world.servers()) {
                if (server.isRunning() && !running.containsKey(server.id())) {
                    running.put(server.id(), View.of(server.raft()));
                    audience.see(new Event.Started(now(), View.of(server.raft())));
                } else if (!server.isRunning() && running.remove(server.id()) != null) {
                    audience.see(new Event.Ended(now(), server.id(), "crashes"));
                }
            }
        }

        private void stepped(Step step) {
            tellStartsAndCrashes(); // a new member starts in the action that adds it
            ModelServer server = world.server(step.server());
            View after = View.of(server.raft());
            View before = requireNonNull(running.put(step.server(), after));
            var observed = new StepObserver.Step(
                    step.server(), now(), step.inputs().getFirst(), step.effects(), before.state(), after.state());
            audience.see(new Event.Stepped(now(), observed, before, after));
            Stream.concat(
                            step.effects().messages().stream(),
                            server.isSlow() ? Stream.of() : step.effects().messagesWhenDurable().stream())
                    .filter(message -> !world.reaches(message.from(), message.to()))
                    .forEach(this::lost);
        }

        private void lost(Message message) {
            String why = world.isCut(message.from(), message.to())
                    ? "the link is cut"
                    : world.reaches(message.from(), message.to()) ? "dropped" : "S" + message.to() + " is down";
            audience.see(new Event.Lost(now(), new Packet.OfMessage(message), why));
        }

        private long now() {
            return world.now() - begun;
        }
    }
}
