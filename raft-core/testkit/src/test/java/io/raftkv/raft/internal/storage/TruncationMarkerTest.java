package io.raftkv.raft.internal.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.raft.sim.SimulatedDisk;
import java.io.IOException;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class TruncationMarkerTest {
    @Test
    void deletedSegmentNeverReturnsWithoutTheMarker() throws IOException {
        String segment = Segment.DIRECTORY + "/segment";
        for (int seed = 0; seed < 100; seed++) {
            var disk = new SimulatedDisk("disk", new SplittableRandom(seed));
            disk.create(segment).close();
            TruncationMarker.write(disk, 5);
            disk.delete(segment);
            var failing = new FaultyDisk(disk);
            failing.losePowerAfterChanges(seed % 3);

            assertThatThrownBy(() -> TruncationMarker.remove(failing)).isInstanceOf(FaultyDisk.PowerFailure.class);
            disk.losePower();

            assertThat(disk.exists(segment) && TruncationMarker.read(disk, 0) == TruncationMarker.NONE)
                    .as("seed %d", seed)
                    .isFalse();
        }
    }
}
