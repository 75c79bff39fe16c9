package io.raftkv.raft.service;

import static io.raftkv.raft.session.Sum.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftkv.raft.core.MembershipChange;
import io.raftkv.raft.core.MembershipChange.Step;
import io.raftkv.raft.internal.transport.TestAuthority;
import io.raftkv.raft.internal.transport.proto.ClientProto.ClientRequest;
import io.raftkv.raft.internal.transport.proto.RaftClientsGrpc;
import io.raftkv.raft.node.InMemoryStateMachine;
import io.raftkv.raft.node.Queryable;
import io.raftkv.raft.node.RaftException;
import io.raftkv.raft.node.RaftListener;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.raft.session.Sum;
import io.raftkv.raft.transport.LogRecorder;
import io.raftkv.raft.transport.PeerSecurity;
import java.io.DataInput;
import java.io.DataOutput;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Real servers and clients on loopback. */
class RaftServerTest extends LoopbackServers {
    private static final int MIB = 1 << 20;
    private static final int SESSION_BYTES = 41;
    private static final ByteBuffer QUESTION = ByteBuffer.allocate(0);

    @Test
    void clientThatKnowsOneServerCountsExactlyThroughTheLossOfIt() {
        security = TestAuthority.create(directory, "authority").issue("all", "ip:127.0.0.1");
        startThree();
        long leader = client(CLUSTER, 1)
                .members()
                .thenCompose(members -> client(CLUSTER, 1).status())
                .join()
                .leader();
        var client = client(CLUSTER, Math.max(1, leader));
        var _ = client.propose(bytes(0)).join();

        var sums = Stream.generate(() -> client.propose(bytes(1))).limit(200).toList();
        servers.get(Math.max(1, leader)).close();

        assertThat(sums.stream().map(sum -> sum.join().getLong()).sorted())
                .isEqualTo(LongStream.rangeClosed(1, 200).boxed().toList());
        assertThat(client.query(QUESTION).join()).isEqualTo(bytes(200));
    }

    @Test
    void serverJoinsWithOneCallAndTheJobFollowsTheLeadership() {
        startAlone();
        var _ = servers.get(1L).propose(bytes(5)).join();
        var tokens = new CopyOnWriteArrayList<Long>();
        var builder = builder(CLUSTER, 2).join(address(1)).listener(RaftListener.whileLeader(token -> {
            tokens.add(token);
            try {
                new CountDownLatch(1).await();
            } finally {
                tokens.add(-token);
            }
        }));
        servers.put(2L, builder.start(new Sum()));
        var client = client(CLUSTER, 1);
        await().until(() -> client.members().join().voters().contains(2L));
        assertThat(servers.get(2L).propose(bytes(1)).join()).isEqualTo(bytes(6));

        await().ignoreExceptions().until(() -> client.transferLeadership(2).join() == 2);
        await().until(() -> tokens.contains(client.status().join().term()));
        servers.get(2L).close();
        await().until(() -> tokens.stream().mapToLong(Long::longValue).sum() == 0);

        servers.get(1L).close();
        servers.put(2L, builder.start(new Sum())); // with its data it asks nobody
    }

    @Test
    void serverThatWasRemovedWhileItWasDownIsToldAndMayCloseItself() {
        startThree();
        servers.values().forEach(server -> server.propose(bytes(1)).join());
        servers.get(3L).close();
        var client = client(CLUSTER, 1);
        await().ignoreExceptions()
                .until(() -> !client.members().join().contains(3)
                        || !client.changeMembers(MembershipChange.of(new Step.Remove(3)))
                                .join()
                                .contains(3));

        var server = initialMember(3, 3).start(new Sum());
        servers.put(3L, server);
        var refusal = new CompletableFuture<Throwable>();
        server.node().addListener(new RaftListener() {
            @Override
            public void removed() {
                Throwable failure =
                        server.propose(bytes(1)).handle((sum, cause) -> cause).join();
                server.close();
                refusal.complete(RaftNode.causeOf(failure));
            }
        });

        assertThat(refusal).succeedsWithin(TIMEOUT).isInstanceOf(RaftException.Removed.class);
    }

    @Test
    void joinWithAWrongIdLeavesTheDirectoryFitForTheCorrectedOne() {
        startAlone();
        Path data = directory.resolve("joins");
        assertThatThrownBy(() -> RaftServer.builder(8, 2, address(2), data)
                        .join(address(1))
                        .start(new Sum()))
                .hasMessageContaining("another cluster");
        assertThatThrownBy(() -> RaftServer.builder(CLUSTER, 1, address(2), data)
                        .join(address(1))
                        .start(new Sum()))
                .hasMessageContaining("has this id");

        servers.put(
                2L,
                RaftServer.builder(CLUSTER, 2, address(2), data)
                        .join(address(1))
                        .start(new Sum()));

        assertThat(servers.get(2L).propose(bytes(1)).join()).isEqualTo(bytes(1));
    }

    @Test
    void waitForTheFirstMembersEndsWhenTheServerIsClosedAndNotByTheTimeoutOfAnotherCaller() {
        servers.put(1L, initialMember(1, 3).start(new Sum()));
        var node = servers.get(1L).node();
        var waiting = node.participation().toCompletableFuture();
        var _ = waiting.whenComplete((nothing, stopped) -> node.close());
        assertThatThrownBy(node.participation().toCompletableFuture().orTimeout(1, TimeUnit.MILLISECONDS)::join)
                .hasCauseInstanceOf(TimeoutException.class);

        node.close();

        assertThat(waiting.exceptionNow()).isInstanceOf(RaftException.Stopped.class);
    }

    @Test
    void nodeKeepsToTheMessageLimitOfItsTransport() {
        int limit = 4 << 10;
        LongConsumer start = id -> servers.put(
                id,
                initialMember(id, 3)
                        .configureTransport(transport -> transport.withLimits(limit, 64 * MIB))
                        .start(new Zeros()));
        start.accept(1);
        start.accept(2);
        var server = servers.get(1L);
        assertThatThrownBy(() -> server.node().propose(ByteBuffer.allocate(limit)))
                .hasMessageContaining("3776 that the transport can carry");
        for (int i = 0; i < 10; i++) {
            var _ = server.propose(ByteBuffer.allocate(3776 - SESSION_BYTES)).join();
        }

        start.accept(3); // needs all of them at once

        await().until(() -> servers.get(3L).node().status().appliedIndex() > 10);
    }

    @Test
    void onlyMemberTakesCommandsThatItsTransportCouldNotCarry() {
        servers.put(
                1L,
                initialMember(1, 1)
                        .configureTransport(transport -> transport.withLimits(4 << 10, MIB))
                        .start(new Zeros()));

        assertThat(servers.get(1L).propose(ByteBuffer.allocate(MIB))).succeedsWithin(TIMEOUT);
    }

    @Test
    void callerMayReuseTheBufferOfARequestThatWaits() {
        var zeros = new Zeros();
        servers.put(
                1L,
                initialMember(1, 2)
                        .configureNode(node -> node.withRequests(node.maxPendingRequests(), TIMEOUT))
                        .start(zeros));
        var client = client(CLUSTER, 1);
        var buffer = ByteBuffer.allocate(3 * MIB); // so large that most commands wait for their turn
        var answers = new ArrayList<CompletableFuture<ByteBuffer>>();
        answers.add(servers.get(1L).query(buffer.putLong(0, 0)));
        for (long size = 1; size <= 6; size++) {
            answers.add(client.propose(buffer.putLong(0, size)));
        }
        servers.put(2L, initialMember(2, 2).start(new Zeros()));

        assertThat(answers).extracting(answer -> answer.join().remaining()).containsExactly(0, 1, 2, 3, 4, 5, 6);
    }

    @Test
    void dependentActionMayWaitForTheNode() {
        startAlone();
        var server = servers.get(1L);

        assertThat(server.node()
                        .query(() -> 1)
                        .thenApply(first -> server.propose(bytes(2)).join()))
                .succeedsWithin(TIMEOUT)
                .isEqualTo(bytes(2));
    }

    @Test
    void leaderTransfersItsLeadershipWhenItIsClosed() {
        startAlone();
        var second = builder(CLUSTER, 2)
                .join(address(1))
                .configureRaft(raft -> raft.withTimers(Duration.ofMinutes(30), Duration.ofMillis(50)));
        servers.put(2L, second.start(new Sum()));
        await().until(
                        () -> servers.get(2L).node().status().configuration(),
                        members -> members.isVoter(2) && !members.isJoint());

        // Server 2 never starts an election by itself. A busy machine can make a transfer time out.
        await().until(() -> {
            var _ = servers.get(1L).propose(bytes(1)).join();
            servers.get(1L).close();
            startAlone();
            return servers.get(2L).node().status().leader() == 2;
        });
    }

    @Test
    @Tag("slow")
    void leaderReportsAMemberWhoseStateDiffers() {
        var meters = new SimpleMeterRegistry();
        UnaryOperator<RaftServer.Builder> comparing =
                each -> each.meters(meters).compareStatesEvery(Duration.ofMillis(1));
        servers.put(1L, comparing.apply(initialMember(1, 1)).start(new Sum()));
        var diverging = new Sum();
        servers.put(2L, comparing.apply(builder(CLUSTER, 2)).join(address(1)).start(diverging));
        var _ = servers.get(2L).propose(bytes(5)).join();
        StateChecksums before = await().until(
                        servers.get(2L)::compareStates,
                        result -> result.notCompared().isEmpty());
        assertThat(before.checksums()).hasSize(2);
        assertThat(meters.counter("raft.state.differences").count()).isZero();

        var _ = servers.get(2L).node().query(() -> diverging.apply(bytes(1))).join();

        await().until(() -> meters.counter("raft.state.differences").count() > 0);
    }

    @Test
    void mistakesOfAClientAreNamedAndStopNoServer() {
        startAlone();
        var client = client(CLUSTER, 1);

        assertThatThrownBy(client(8, 1).status()::join).hasMessageContaining("belongs to another cluster");
        assertThatThrownBy(client.query(bytes(1))::join).hasMessageContaining("only the empty question is known");
        for (int mebibytes : List.of(9, 17)) {
            assertThatThrownBy(client.propose(ByteBuffer.allocate(mebibytes << 20))::join)
                    .hasCauseInstanceOf(IllegalArgumentException.class);
        }
        assertThatThrownBy(client.changeMembers(MembershipChange.of(new Step.Remove(9)))::join)
                .hasCauseInstanceOf(RaftException.ChangeRefused.class);
        for (String address : List.of("no port", "h".repeat(5_000) + ":1")) {
            assertThatThrownBy(client.changeMembers(MembershipChange.of(new Step.Move(1, address)))::join)
                    .hasCauseInstanceOf(IllegalArgumentException.class);
        }
        assertThatThrownBy(() -> RaftServer.builder(CLUSTER, 1, address(2), directory.resolve("other"))
                        .join(address(1))
                        .start(new Sum()))
                .hasMessageContaining("has this id");
        assertThat(client.propose(bytes(1)).join()).isEqualTo(bytes(1));
    }

    @Test
    void clientsThatDoNotReadHoldLimitedMemoryAndOnlyDelayTheLargeAnswersOfOthers() {
        var state = new Zeros();
        servers.put(1L, initialMember(1, 1).start(state));
        var reading = client(CLUSTER, 1);
        var _ = reading.query(bytes(1)).join();
        var stuck = new ArrayList<ManagedChannel>();
        var refusals = new ArrayList<List<Status.Code>>();
        CompletableFuture<ByteBuffer> large;
        try (var log = new LogRecorder()) {
            // The fifth finds the memory for all clients taken.
            for (int held : new int[] {16, 16, 16, 16, 0}) {
                stuck.add(NettyChannelBuilder.forTarget(address(1))
                        .usePlaintext()
                        .flowControlWindow(64 << 10)
                        .build());
                refusals.add(askWithoutReading(stuck.getLast(), 24));
                await().until(() -> refusals.getLast().size() >= 24 - held && state.asked(MIB) == 24 * stuck.size());
                assertThat(reading.query(bytes(1000)).join().remaining()).isEqualTo(1000);
            }
            large = reading.query(bytes(20 * MIB));
            await().until(() -> state.asked(20 * MIB) > 1);

            assertThat(large).isNotDone();
            assertThat(log.lines("dropping responses")).isNotEmpty();
            assertThat(refusals).map(List::size).containsExactly(8, 8, 8, 8, 24);
            assertThat(refusals).flatMap(codes -> codes).containsOnly(Status.Code.RESOURCE_EXHAUSTED);
        } finally {
            stuck.forEach(ManagedChannel::shutdownNow);
        }

        assertThat(large.join().remaining()).isEqualTo(20 * MIB);
    }

    /** Asks for answers of 1 MiB each. The result collects the codes of the calls that end. */
    private static List<Status.Code> askWithoutReading(ManagedChannel channel, int calls) {
        var ends = new CopyOnWriteArrayList<Status.Code>();
        for (int i = 0; i < calls; i++) {
            var call = channel.newCall(RaftClientsGrpc.getCallMethod(), CallOptions.DEFAULT);
            call.start(
                    new ClientCall.Listener<>() {
                        @Override
                        public void onClose(Status status, Metadata trailers) {
                            ends.add(status.getCode());
                        }
                    },
                    new Metadata());
            call.sendMessage(ClientRequest.newBuilder()
                    .setClusterId(CLUSTER)
                    .setQuestion(ByteString.copyFrom(bytes(MIB)))
                    .build());
            call.halfClose();
        }
        return ends;
    }

    /** Has no content, and answers with as many bytes as a question says. */
    private static final class Zeros implements InMemoryStateMachine.State<ByteBuffer>, Queryable<ByteBuffer> {
        private final List<Integer> sizes = new CopyOnWriteArrayList<>();

        /** How often an answer of this size was made. */
        int asked(int size) {
            return Collections.frequency(sizes, size);
        }

        @Override
        public ByteBuffer apply(ByteBuffer command) {
            return query(command);
        }

        @Override
        public ByteBuffer query(ByteBuffer question) {
            sizes.add((int) question.getLong());
            return ByteBuffer.allocate(sizes.getLast());
        }

        @Override
        public void save(DataOutput out) {}

        @Override
        public void load(DataInput in) {}
    }

    @Test
    void serverServesNoClientUnlessItIsAskedTo() {
        builder(CLUSTER, 1).init(new Sum());
        var withoutClients = RaftServer.builder(CLUSTER, 1, address(1), directory.resolve("7-1"));
        servers.put(1L, withoutClients.join(address(1)).start(new Sum()));

        assertThatThrownBy(client(CLUSTER, 1).propose(bytes(1))::join).hasMessageContaining("serveClients()");
    }

    @Test
    void clientWithoutTheRightCertificateIsRefused() {
        security = TestAuthority.create(directory, "authority").issue("all", "ip:127.0.0.1");
        startAlone();
        var own = (PeerSecurity.Tls) security;
        var foreign = TestAuthority.create(directory, "other").issue("all", "ip:127.0.0.1");
        var stranger =
                new PeerSecurity.Tls(foreign.certificate(), foreign.privateKey(), own.trustedCa(), own.clientAuth());

        for (PeerSecurity wrong : List.of(stranger, new PeerSecurity.Plaintext())) {
            try (var client = new RaftClient(CLUSTER, List.of(address(1)), wrong, Duration.ofMillis(500))) {
                assertThatThrownBy(client.propose(bytes(1))::join).hasCauseInstanceOf(RaftException.NoLeader.class);
            }
        }
        assertThat(client(CLUSTER, 1).query(QUESTION).join()).isEqualTo(bytes(0));
    }
}
