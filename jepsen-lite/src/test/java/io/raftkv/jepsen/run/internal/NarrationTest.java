package io.raftkv.jepsen.run.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.jepsen.nemesis.Schedule;
import io.raftkv.raft.sim.Link;
import java.util.Set;
import org.junit.jupiter.api.Test;

class NarrationTest {

    @Test
    void partitionSaysWhoIsCutOffFromWhom() {
        var cut = Set.of(new Link(1, 2), new Link(2, 1), new Link(3, 2), new Link(2, 3));

        assertThat(narration("1ms cut start partition-one S2", cut)).isEqualTo("S2 is cut off from S1, S3");
    }

    @Test
    void cutInOneDirectionSaysWhichMessagesAreLost() {
        assertThat(narration("1ms cut start partition-one S2", Set.of(new Link(2, 1), new Link(2, 3))))
                .isEqualTo("messages from S2 to S1, S3 are lost");
    }

    private static String narration(String step, Set<Link> cut) {
        return Narration.of(Schedule.parse(step).steps().getFirst(), cut);
    }
}
