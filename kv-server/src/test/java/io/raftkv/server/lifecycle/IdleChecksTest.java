package io.raftkv.server.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.raftkv.client.proto.etcdserverpb.WatchGrpc;
import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.RoleName;
import io.raftkv.raft.node.Environment;
import io.raftkv.raft.node.LoopBody;
import io.raftkv.raft.node.RaftStatus;
import io.raftkv.raft.sim.SimulatedCluster;
import io.raftkv.raft.sim.Simulation;
import io.raftkv.raft.sim.Trace;
import io.raftkv.server.FakeCall;
import io.raftkv.server.api.admission.LeaderRequired;
import io.raftkv.server.lease.Lessor;
import io.raftkv.server.mvcc.StoredLease;
import io.raftkv.server.state.KvResult;
import io.raftkv.server.state.KvStateMachine;
import io.raftkv.server.state.MvccStore;
import io.raftkv.server.store.memory.MemoryStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** The regular checks of a keyspace stop while it is idle, and begin again when there is something to check. */
class IdleChecksTest {
    private final Simulation simulation = new Simulation(1);
    private final Environment environment = new SimulatedCluster<KvResult>(
                    simulation,
                    1,
                    new Trace(0),
                    (server, disk) ->
                            new KvStateMachine(new MvccStore(new MemoryStore()), simulation.random("snapshots")))
            .environment(1);
    private final AtomicInteger checks = new AtomicInteger();

    private int checksIn(int seconds) {
        checks.set(0);
        simulation.runFor(Duration.ofSeconds(seconds));
        return checks.get();
    }

    private AfterWrites everySecond(Duration atRest) {
        LoopBody check = now -> {
            checks.incrementAndGet();
            return now + Duration.ofSeconds(1).toNanos();
        };
        return new AfterWrites(new SharedScheduler(environment), "check", check, Duration.ofSeconds(5), atRest);
    }

    @Test
    void checkFollowsEachWriteAtItsOwnPaceAndThenStops() {
        var watch = everySecond(null);
        checksIn(10);
        assertThat(checksIn(60)).isZero();

        for (int write = 0; write < 100; write++) {
            watch.written();
            simulation.runFor(Duration.ofMillis(100));
        }

        assertThat(checks.get()).isBetween(10, 11);
        assertThat(checksIn(10)).isBetween(5, 7);
        assertThat(checksIn(60)).isZero();
    }

    @Test
    void checkAtRestIsRare() {
        everySecond(Duration.ofSeconds(10));
        checksIn(10);

        assertThat(checksIn(60)).isEqualTo(6);
    }

    @Test
    void lessorSleepsWithoutLeasesAndStillEndsTheNextOneInTime() {
        var proposed = new ArrayList<Object>();
        var lessor = new Lessor(
                environment,
                () -> {
                    checks.incrementAndGet();
                    return new RaftStatus(1, RoleName.LEADER, 1, 1, 1, 1, 1, 1, Configuration.NONE, true, List.of());
                },
                request -> CompletableFuture.completedFuture(proposed.add(request)),
                lease -> 0,
                Duration.ofSeconds(1));
        checksIn(11);
        assertThat(checksIn(60)).isZero();

        lessor.recorded(new StoredLease(7, 5, 1, 0));

        checksIn(5);
        assertThat(proposed).isEmpty();
        checksIn(1);
        assertThat(proposed).isNotEmpty();
    }

    @Test
    void leaderIsCheckedOnlyWhileAStreamRequiresIt() {
        var required = new LeaderRequired(environment, () -> checks.incrementAndGet() > 0, Duration.ofSeconds(3));
        checksIn(1);
        assertThat(checksIn(60)).isZero();

        var headers = new Metadata();
        headers.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
        var method = WatchGrpc.getWatchMethod();
        var service = ServerServiceDefinition.builder(method.getServiceName())
                .addMethod(method, (call, same) -> new ServerCall.Listener<>() {})
                .build();
        var stream = new FakeCall<>(method)
                .start(() -> ServerInterceptors.intercept(service, required.unless(() -> false)), headers);
        assertThat(checksIn(10)).isBetween(10, 11);

        stream.onCancel();
        checksIn(2);
        assertThat(checksIn(60)).isZero();
    }
}
