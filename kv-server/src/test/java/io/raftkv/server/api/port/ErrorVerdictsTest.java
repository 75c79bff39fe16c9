package io.raftkv.server.api.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.raftkv.client.internal.Departure;
import io.raftkv.client.internal.Verdict;
import io.raftkv.client.proto.etcdserverpb.CompactionRequest;
import io.raftkv.client.proto.etcdserverpb.CompactionResponse;
import io.raftkv.client.proto.etcdserverpb.KVGrpc;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.PutResponse;
import io.raftkv.server.api.admission.Responses;
import io.raftkv.server.members.MemberError;
import io.raftkv.server.members.MemberException;
import io.raftkv.server.mvcc.KvError;
import io.raftkv.server.mvcc.KvException;
import io.raftkv.server.observe.HttpEndpoints;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that the client concludes the right thing about a write from each error of the server. */
class ErrorVerdictsTest {

    private volatile Status error = Status.OK;

    private final ClientPorts ports =
            TestPorts.open(ClientPortsTest.config(0), List.of(new Refusing()), new HttpEndpoints(Map.of()));
    private final ManagedChannel channel = ManagedChannelBuilder.forAddress(
                    "localhost", ports.clientPorts().getFirst())
            .usePlaintext()
            .build();

    private final class Refusing extends KVGrpc.KVImplBase {
        @Override
        public void put(PutRequest request, StreamObserver<PutResponse> observer) {
            observer.onError(error.asRuntimeException());
        }

        @Override
        public void compact(CompactionRequest request, StreamObserver<CompactionResponse> observer) {
            observer.onError(error.asRuntimeException());
        }
    }

    @AfterEach
    void close() {
        channel.shutdownNow();
        ports.close();
    }

    private <Q, A> Verdict verdict(MethodDescriptor<Q, A> method, Q request, Status ended) {
        error = ended;
        var departure = new Departure();
        var options = CallOptions.DEFAULT.withStreamTracerFactory(departure);
        var failure = catchThrowableOfType(
                StatusRuntimeException.class, () -> ClientCalls.blockingUnaryCall(channel, method, options, request));
        assertThat(failure.getStatus().getDescription()).isEqualTo(ended.getDescription());
        return Verdict.of(failure.getStatus(), departure);
    }

    private Verdict verdict(Exception refusal) {
        return verdict(KVGrpc.getPutMethod(), PutRequest.getDefaultInstance(), Responses.statusOf(refusal));
    }

    @ParameterizedTest
    @EnumSource(KvError.class)
    void errorOfTheStoreMeansThatNothingHasHappenedUnlessItSaysOtherwise(KvError error) {
        assertThat(verdict(new KvException(error)))
                .isEqualTo(
                        switch (error) {
                            case DONE_BUT_ANSWER_TOO_LARGE, COMPACTED_BUT_NO_SPACE -> Verdict.UNKNOWN;
                            case SESSION_EXPIRED -> Verdict.UNKNOWN; // a lock that was requested and lost
                            case TOO_MANY_REQUESTS, CORRUPT_MEMBER -> Verdict.NOT_DONE;
                            default -> Verdict.REFUSED;
                        });
    }

    @ParameterizedTest
    @EnumSource(MemberError.class)
    void refusedChangeOfMembersHasNotHappened(MemberError error) {
        assertThat(verdict(new MemberException(error))).isEqualTo(Verdict.REFUSED);
    }

    /** The space is freed after the cluster has agreed on the compaction. */
    @Test
    void compactionThatLacksSpaceSaysWhetherItHasHappened() {
        var request = CompactionRequest.getDefaultInstance();
        var refused = Responses.statusOf(new KvException(KvError.NO_SPACE));
        var notFreed = Responses.statusOf(new KvException(KvError.COMPACTED_BUT_NO_SPACE));

        assertThat(verdict(KVGrpc.getCompactMethod(), request, refused)).isEqualTo(Verdict.REFUSED);
        assertThat(verdict(KVGrpc.getCompactMethod(), request, notFreed)).isEqualTo(Verdict.UNKNOWN);
    }
}
