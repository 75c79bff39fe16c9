package io.raftkv.raft.scenario;

import io.raftkv.raft.sim.Simulation;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * A simulation that leaves less to chance, so that the script decides what happens. Servers need no time to think, their
 * clocks show the simulated time, and their random numbers come from {@link ScriptedRandom}.
 */
final class ScriptedSimulation extends Simulation {

    private final Audience audience;
    private final Referee referee = new Referee(what -> tell(new Event.Broken(now(), what)));
    private final Map<String, ScriptedRandom> scriptedRandom = new HashMap<>();

    ScriptedSimulation(long seed, Audience audience) {
        super(seed);
        this.audience = audience;
    }

    Referee referee() {
        return referee;
    }

    void tell(Event event) {
        audience.see(event);
    }

    @Override
    public ScriptedRandom random(String name) {
        return scriptedRandom.computeIfAbsent(name, _ -> new ScriptedRandom(super.random(name)));
    }

    @Override
    protected long nanosToWakeUp(RandomGenerator random) {
        return 0;
    }

    @Override
    protected long firstReading(RandomGenerator random) {
        return now();
    }

    /** Runs an action, and then all events that it causes without a delay. */
    void act(Runnable action) {
        action.run();
        runFor(Duration.ZERO);
    }
}
