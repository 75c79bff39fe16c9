package io.raftkv.jepsen.lesson;

import io.raftkv.raft.sim.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Carries messages between processes that are not servers of the same cluster, such as a client and a server. Each
 * message takes the same time, and arrives unless the script loses it or a partition separates the two.
 */
final class Wires {

    private static final long DELAY_NANOS = Duration.ofMillis(1).toNanos();

    private final Simulation simulation;
    private final Consumer<Step.Message> recorder;
    private final List<String> nextLost = new ArrayList<>();
    private Set<String> cutOff = Set.of();

    /** @param recorder receives each message when it arrives, or would arrive if it were not lost */
    Wires(Simulation simulation, Consumer<Step.Message> recorder) {
        this.simulation = simulation;
        this.recorder = recorder;
    }

    /** Loses the next message from one process to another. */
    void loseNext(String from, String to) {
        nextLost.add(from + to);
    }

    /** Separates these processes from all others. */
    void cutOff(Set<String> processes) {
        cutOff = Set.copyOf(processes);
    }

    void carry(String from, String to, String text, Runnable arrival) {
        long sent = simulation.now();
        boolean isLost = nextLost.remove(from + to) || cutOff.contains(from) != cutOff.contains(to);
        simulation.schedule(DELAY_NANOS, () -> {
            recorder.accept(new Step.Message(sent, simulation.now(), from, to, text, isLost, false));
            if (!isLost) {
                arrival.run();
            }
        });
    }
}
