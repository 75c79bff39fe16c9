package io.raftkv.server.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.raft.sim.SimulatedCluster;
import io.raftkv.raft.sim.Simulation;
import io.raftkv.raft.sim.Trace;
import io.raftkv.server.kv.RequestTimes.Stage;
import io.raftkv.server.mvcc.RequestChecker;
import io.raftkv.server.state.KvResult;
import io.raftkv.server.state.KvStateMachine;
import io.raftkv.server.state.MvccStore;
import io.raftkv.server.store.memory.MemoryStore;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** A request's stages in a simulated cluster, with one fault at a time. */
class RequestTimesTest {

    private final Simulation simulation = new Simulation(1);
    private final Map<Long, MvccStore> stores = new HashMap<>();
    private final SimulatedCluster<KvResult> cluster =
            new SimulatedCluster<>(simulation, 3, new Trace(0), (server, disk) -> {
                stores.put(server, new MvccStore(new MemoryStore()));
                return new KvStateMachine(stores.get(server), simulation.random("snapshots"));
            });

    @Test
    void withoutALeaderARequestWaitsInTheQueue() {
        assertThat(longestStage(1, RequestTimesTest::put, () -> {})).isEqualTo(Stage.QUEUE);
    }

    @Test
    void aPausedLeaderDelaysTheConsensusOfWritesAndReads() {
        long leader = elect();
        var get = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build();
        for (var request : List.<Function<ReplicatedStore, CompletableFuture<?>>>of(
                RequestTimesTest::put, store -> store.range(get))) {
            cluster.pause(leader);

            assertThat(longestStage(leader % 3 + 1, request, () -> cluster.resume(leader)))
                    .isEqualTo(Stage.CONSENSUS);
        }
    }

    @Test
    void slowDisksAreNotMistakenForASlowConsensus() {
        long leader = elect();
        cluster.ids().forEach(server -> cluster.disk(server).slowDown(Duration.ofMillis(400)));

        assertThat(longestStage(leader, RequestTimesTest::put, () -> {})).isEqualTo(Stage.DISK);
    }

    private long elect() {
        simulation.runFor(Duration.ofSeconds(5));
        return cluster.leaders().getFirst();
    }

    private static CompletableFuture<?> put(ReplicatedStore store) {
        return store.put(
                PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build());
    }

    /** Makes a request, and ends the fault after half a second. */
    private Stage longestStage(
            long server, Function<ReplicatedStore, CompletableFuture<?>> request, Runnable endFault) {
        var store = new ReplicatedStore(
                cluster.node(server), stores.get(server), new RequestChecker(1), 100, Runnable::run);
        var times = new RequestTimes(simulation::now);
        times.starting();
        var stages = request.apply(store).thenApply(response -> times.stages(times.elapsed()));
        times.started();
        simulation.runFor(Duration.ofMillis(500));
        endFault.run();
        simulation.runFor(Duration.ofSeconds(5));
        assertThat(stages).isCompleted();
        return Collections.max(stages.join().entrySet(), Map.Entry.comparingByValue())
                .getKey();
    }
}
