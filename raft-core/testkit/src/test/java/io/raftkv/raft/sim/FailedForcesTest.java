package io.raftkv.raft.sim;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Known bug force-error-ignored, in whole clusters: what is read after a failed force may be gone with the next power failure. */
@ExtendWith(SilentNodes.class)
class FailedForcesTest {

    private static final int SEEDS = 10;

    @Test
    void nothingThatWasAcknowledgedIsLostWhenThePowerFailsAfterFailedForcesAndRestarts() {
        var faults = FaultSchedule.parse("""
                2000ms disk-error-once all
                2100ms restart all
                4000ms power-loss all
                4100ms restart all
                """);
        for (long seed = 1; seed <= SEEDS; seed++) {
            new FaultyRun(seed, 3, faults, 0).run();
        }
    }
}
