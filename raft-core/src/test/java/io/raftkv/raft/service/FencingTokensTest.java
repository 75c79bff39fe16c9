package io.raftkv.raft.service;

import static io.raftkv.raft.session.Sum.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.raft.node.InMemoryStateMachine.State;
import io.raftkv.raft.session.FileSum;
import io.raftkv.raft.session.Sum;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FencingTokensTest extends LoopbackServers {
    private final List<Long> tokens = new ArrayList<>();
    private final List<Long> indexes = new ArrayList<>();

    /** Runs the only server of a cluster for one term, in which it adds 1. Returns the sum. */
    private long lead(long cluster, State<ByteBuffer> state, Path backup) {
        var token = new CompletableFuture<Long>();
        try (var server = builder(cluster, 1)
                .join(address(1))
                .whileLeader(leader -> token.complete(leader.fencingToken()))
                .start(state)) {
            tokens.add(token.join());
            long sum = server.propose(bytes(1)).join().getLong();
            indexes.add(server.node().read().join());
            server.backup(backup).join();
            return sum;
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void tokensAndIndexesGrowAcrossRestoresAndRecoveriesOfOlderData(boolean isOnDisk) {
        Supplier<State<ByteBuffer>> states = isOnDisk ? FileSum::new : Sum::new;
        Path oldest = directory.resolve("oldest");
        Path latest = directory.resolve("latest");
        builder(CLUSTER, 1).init(states.get());
        assertThat(lead(CLUSTER, states.get(), oldest)).isEqualTo(1);
        assertThat(lead(CLUSTER, states.get(), latest)).isEqualTo(2);

        for (long cluster : List.of(6L, 5L)) {
            builder(cluster, 1).initFromBackup(states.get(), oldest);
            assertThat(lead(cluster, states.get(), latest)).isEqualTo(2);
        }
        builder(4, 1).initFromSurvivors(states, directory.resolve(CLUSTER + "-1"));
        assertThat(lead(4, states.get(), latest)).isEqualTo(3);
        builder(3, 1).initFromBackup(states.get(), latest);
        assertThat(lead(3, states.get(), latest)).isEqualTo(4);

        assertThat(tokens).isSorted().doesNotHaveDuplicates();
        assertThat(indexes).isSorted().doesNotHaveDuplicates();
    }
}
