package io.raftkv.raft.internal.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.raft.sim.SimulatedDisk;
import io.raftkv.raft.storage.Identity;
import io.raftkv.raft.storage.StorageException;
import java.io.IOException;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class ParticipantsTest {
    private static final Identity OWNER = new Identity(7, 1);

    private final SimulatedDisk disk = new SimulatedDisk("disk", new SplittableRandom(1));

    @Test
    void serversAndTheirFirstNoncesSurviveAPowerLoss() throws IOException {
        var participants = Participants.open(disk, OWNER, false);
        participants.addNonces(Map.of(2L, 20L));
        participants.addNonces(Map.of(2L, 21L, 3L, 30L));
        participants.add(2);

        disk.losePower();

        var reopened = Participants.open(disk, OWNER, false);
        assertThat(reopened.contains(2)).isTrue();
        assertThat(reopened.nonces()).isEqualTo(Map.of(2L, 20L, 3L, 30L));
    }

    @Test
    void listOfAnotherServerIsRefused() throws IOException {
        Participants.open(disk, OWNER, false).add(2);

        assertThatThrownBy(() -> Participants.open(disk, new Identity(7, 2), false))
                .isInstanceOf(StorageException.class);
    }

    @Test
    void duplicateNeverTakesPartAgain() throws IOException {
        var refusal = Participants.open(disk, OWNER, false).markAsDuplicate();

        disk.losePower();

        assertThatThrownBy(Participants.open(disk, OWNER, false)::requireNoMarker)
                .hasMessage(refusal.getMessage());
    }
}
