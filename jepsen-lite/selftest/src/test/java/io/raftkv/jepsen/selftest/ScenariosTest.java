package io.raftkv.jepsen.selftest;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.MethodDescriptor;
import io.raftkv.client.proto.etcdserverpb.MemberUpdateRequest;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.v3electionpb.LeaderRequest;
import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.sim.Build;
import io.raftkv.jepsen.sim.internal.SimulatedRun;
import io.raftkv.jepsen.sim.internal.SimulatedServers;
import io.raftkv.jepsen.workload.Store;
import io.raftkv.jepsen.workload.internal.Etcd;
import io.raftkv.raft.sim.Simulation;
import io.raftkv.server.state.MvccStore;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A scenario that cannot be carried out says nothing, so these tests show that the scenarios reach their ends. */
class ScenariosTest {

    @Test
    void changeOfMembersThatIsReportedButNotMadeIsFound() {
        assertThat(memberScenarios(request -> request)).isEmpty();

        assertThat(memberScenarios(request -> request instanceof MemberUpdateRequest update
                        ? update.toBuilder()
                                .setPeerURLs(0, "http://127.0.0.1:3")
                                .build()
                        : request))
                .anyMatch(wrong -> wrong.contains("reported MemberUpdate as made"));
    }

    @Test
    void observerThatIsNeverToldAfterASnapshotIsFound() {
        assertThat(new CatchUpScenario(ground(1, request -> request)).run()).isEmpty();

        var deaf = ground(
                1,
                request -> request instanceof LeaderRequest about
                        ? about.toBuilder().setName(Etcd.bytes("another")).build()
                        : request);
        assertThat(new CatchUpScenario(deaf).run().orElseThrow()).startsWith("an observer still waits");
    }

    @Test
    void writeThatIsMissingAfterTheSecondCrashIsFound() {
        assertThat(new ClusterScenarios(ground(1, request -> request)).secondCrash())
                .isEmpty();

        var forgetful = ground(
                1,
                request -> request instanceof PutRequest put
                        ? put.toBuilder().setKey(Etcd.bytes("another")).build()
                        : request);
        assertThat(new ClusterScenarios(forgetful).secondCrash().orElseThrow())
                .contains("but its write was acknowledged");
    }

    @Test
    void secondCrashWithoutAnAcknowledgedWriteIsNotCounted() {
        var refusing = ground(
                1,
                request -> request instanceof PutRequest put
                        ? put.toBuilder().clearKey().build()
                        : request);

        assertThat(new ClusterScenarios(refusing).judgeSecondCrash()).containsInstanceOf(Verdict.Unknown.class);
    }

    @Test
    void serverThatDoesNotAnswerAfterTheSecondCrashIsFound() {
        var tested = ground(1, request -> request);
        long silent = tested.followers().getFirst();
        tested.isolate(silent);

        assertThat(new ClusterScenarios(tested).secondCrash().orElseThrow())
                .contains("S" + silent + " should serve again");
    }

    /** A scenario ends early if a change is lost with the leader. */
    private static Stream<String> memberScenarios(UnaryOperator<Object> misunderstanding) {
        return LongStream.rangeClosed(1, 8)
                .mapToObj(seed -> new MemberScenario(
                                ground(seed, misunderstanding),
                                new SplittableRandom(seed),
                                /* asksLeader= */ seed % 2 == 0)
                        .run())
                .flatMap(wrong -> wrong.stream());
    }

    /** Three servers that take each request for another. */
    private static ScenarioCluster ground(long seed, UnaryOperator<Object> misunderstanding) {
        var build = new Build() {
            @Override
            public Store frontEnd(Store usual, MvccStore store) {
                return (Store) Proxy.newProxyInstance(
                        Store.class.getClassLoader(),
                        new Class<?>[] {Store.class},
                        (proxy, method, arguments) -> method.getName().equals("rpc")
                                ? usual.rpc().map(rpc -> rpc.through(new Changing(misunderstanding)))
                                : method.invoke(
                                        usual,
                                        arguments == null
                                                ? null
                                                : Stream.of(arguments)
                                                        .map(misunderstanding)
                                                        .toArray()));
            }
        };
        var simulation = new Simulation(seed);
        var servers = new SimulatedServers(simulation, 3, build, SimulatedRun.usualTrace());
        simulation.runFor(Duration.ofSeconds(5));
        return ScenarioCluster.of(simulation, servers).orElseThrow();
    }

    private record Changing(UnaryOperator<Object> change) implements ClientInterceptor {
        @Override
        public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
            return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
                @Override
                @SuppressWarnings("unchecked")
                public void sendMessage(Q request) {
                    super.sendMessage((Q) change.apply(request));
                }
            };
        }
    }
}
