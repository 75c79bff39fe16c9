package io.raftkv.raft.service;

import static io.raftkv.raft.session.Sum.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftkv.raft.session.FileSum;
import io.raftkv.raft.session.Sum;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class DifferingStatesTest extends LoopbackServers {
    @Test
    void stateThatSavesNothingIsNotCompared() throws InterruptedException {
        create(1, FileSum::new);

        StateChecksums result = servers.get(1L).compareStates();

        assertThat(result.agree()).isFalse();
        assertThat(result.notCompared()).containsExactly(1L);
    }

    @Test
    @Tag("slow")
    void memberThatDiffersFromAMajorityAnswersNothingUntilItIsEqualAgain() {
        create(3, Sum::new);
        var odd = new Sum();
        restart(3, odd).propose(bytes(5)).join();
        servers.get(3L).node().query(() -> odd.apply(bytes(1))).join();
        await().until(
                        servers.get(1L)::compareStates,
                        result -> result.differ() && result.notCompared().isEmpty());

        var repaired = new Sum();
        var restarted = restart(3, repaired);
        for (var refused : List.of(
                restarted.query(ByteBuffer.allocate(0)),
                restarted.propose(bytes(1)),
                restarted.backup(directory.resolve("backup")))) {
            assertThatThrownBy(refused::join).hasMessageContaining("differs from that of a majority");
        }
        assertThat(client(CLUSTER, 3).query(ByteBuffer.allocate(0)).join()).isEqualTo(bytes(5));

        repaired.apply(bytes(-1));
        await().until(servers.get(1L)::compareStates, StateChecksums::agree);
        assertThat(valueAt(restarted)).isEqualTo(5);
    }
}
