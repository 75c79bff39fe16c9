package io.raftkv.raft.service;

import static io.raftkv.raft.session.Sum.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.raftkv.common.FreePorts;
import io.raftkv.raft.internal.transport.proto.ClientProto.ClientFailure;
import io.raftkv.raft.internal.transport.proto.ClientProto.ClientRequest;
import io.raftkv.raft.internal.transport.proto.ClientProto.ClientResponse;
import io.raftkv.raft.internal.transport.proto.ClientProto.ServerStatus;
import io.raftkv.raft.internal.transport.proto.RaftClientsGrpc;
import io.raftkv.raft.node.RaftException;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.raft.session.ClientSessions;
import io.raftkv.raft.session.Sum;
import io.raftkv.raft.transport.PeerSecurity;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A {@link RaftClient} meets random sequences of refusals and lost responses. {@code SessionTest} adds delays, in virtual time. */
@Tag("slow")
class GeneratedFailuresTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** Commands and transfers each add 1 to a sum. */
    private static final class UnreliableServer extends RaftClientsGrpc.RaftClientsImplBase {
        private static final List<ClientFailure.Kind> REFUSALS = List.of(
                ClientFailure.Kind.NO_LEADER,
                ClientFailure.Kind.OVERLOADED,
                ClientFailure.Kind.DISK_FULL,
                ClientFailure.Kind.INVALID);

        private final SplittableRandom random = new SplittableRandom(1);
        private final Sum sum = new Sum();
        private final ClientSessions sessions = new ClientSessions(sum);

        synchronized long effects() {
            return sum.value();
        }

        @Override
        public synchronized void call(ClientRequest request, StreamObserver<ClientResponse> responses) {
            var response = ClientResponse.newBuilder();
            if (random.nextInt(3) == 0) {
                response.getFailureBuilder().setKind(REFUSALS.get(random.nextInt(REFUSALS.size())));
            } else if (request.hasCommand()) {
                response.setResult(
                        ByteString.copyFrom(sessions.apply(request.getCommand().asReadOnlyByteBuffer())));
            } else if (request.hasTransferTo()) {
                response.setNewLeader(sum.apply(bytes(1)).getLong());
            } else {
                response.setStatus(ServerStatus.newBuilder().setRole("LEADER"));
            }
            if (random.nextInt(4) == 0) {
                responses.onError(Status.UNAVAILABLE.asException());
            } else {
                responses.onNext(response.build());
                responses.onCompleted();
            }
        }
    }

    @Test
    void requestCountsAtMostOnceAndItsErrorTellsTheTruth() throws IOException {
        var unreliable = new UnreliableServer();
        var server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", FreePorts.pick()))
                .addService(unreliable)
                .build()
                .start();
        var outcomes = new HashSet<String>();
        var addresses = List.of("127.0.0.1:" + server.getPort());
        try (var client = new RaftClient(1, addresses, new PeerSecurity.Plaintext(), TIMEOUT, TIMEOUT)) {
            for (int i = 0; i < 100; i++) {
                long before = unreliable.effects();
                var answer = i % 2 == 0 ? client.propose(bytes(1)) : client.transferLeadership(0);
                String outcome =
                        answer.handle((result, failure) -> outcomeOf(failure)).join();

                outcomes.add(outcome);
                assertThat(unreliable.effects() - before)
                        .as("request %d: %s", i, outcome)
                        .isBetween(outcome.equals("ok") ? 1L : 0L, outcome.equals("no effect") ? 0L : 1L);
            }
        } finally {
            server.shutdownNow();
        }
        assertThat(outcomes).hasSize(3);
    }

    private static String outcomeOf(Throwable failure) {
        if (failure == null) {
            return "ok";
        }
        return RaftNode.causeOf(failure) instanceof RaftException.OutcomeUnknown ? "unknown" : "no effect";
    }
}
