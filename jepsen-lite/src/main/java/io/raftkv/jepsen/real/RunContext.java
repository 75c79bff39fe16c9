package io.raftkv.jepsen.real;

import io.raftkv.jepsen.os.TempDirectory;
import io.raftkv.jepsen.run.Plan;
import io.raftkv.jepsen.run.internal.Recorder;
import io.raftkv.raft.sim.Fault;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;

/**
 * What a {@link RealRun} shares with its {@link Target}.
 *
 * @param progress receives a line from time to time
 */
public record RunContext(Plan plan, TempDirectory temp, RunTimer timer, Recorder recorder, Consumer<String> progress) {

    /** Linux doubles the time between two retransmissions up to this. */
    private static final Duration MAX_RETRANSMISSION = Duration.ofMinutes(2);

    /**
     * How long a connection may stay silent after everything is healed. TCP waits about as long as its packets were lost, and
     * may miss the gaps between partitions.
     */
    public Duration retransmissionDelay() {
        return plan.schedule().steps().stream()
                .filter(step -> step.fault() instanceof Fault.Partition
                        || step.fault() instanceof Fault.Flapping
                        || step.fault() instanceof Fault.Links
                        || step.fault() instanceof Fault.OneLink)
                .map(step -> plan.spec().time().minus(step.at()))
                .max(Comparator.naturalOrder())
                .map(span -> Collections.min(List.of(span, MAX_RETRANSMISSION)))
                .orElse(Duration.ZERO);
    }
}
