package io.raftkv.jepsen.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.raftkv.client.Endpoint;
import io.raftkv.client.proto.etcdserverpb.HashKVRequest;
import io.raftkv.client.proto.etcdserverpb.HashKVResponse;
import io.raftkv.client.proto.etcdserverpb.KVGrpc;
import io.raftkv.client.proto.etcdserverpb.MaintenanceGrpc;
import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.client.proto.etcdserverpb.RangeResponse;
import io.raftkv.client.proto.etcdserverpb.ResponseHeader;
import io.raftkv.client.proto.etcdserverpb.StatusRequest;
import io.raftkv.client.proto.etcdserverpb.StatusResponse;
import io.raftkv.client.proto.mvccpb.KeyValue;
import io.raftkv.common.FreePorts;
import io.raftkv.jepsen.checker.Verdict;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class StateComparisonTest {

    private final List<Server> servers = new ArrayList<>();

    @AfterEach
    void stop() {
        servers.forEach(Server::shutdownNow);
    }

    @Test
    void membersAreComparedAtOneRevisionAlsoWhileALateWriteArrives() throws IOException {
        var members = Map.of(1L, start(new Member(22, 7)), 2L, start(new Member(23, 7)), 3L, start(new Member(21, 7)));

        assertThat(compared(members)).isInstanceOf(Verdict.Valid.class);
    }

    @Test
    void firstKeyThatDiffersIsNamedWithWhatEachMemberHas() throws IOException {
        var members = Map.of(1L, start(new Member(23, 7)), 2L, start(new Member(23, 8)));

        assertThat(compared(members))
                .isEqualTo(
                        new Verdict.Invalid("the members' stores differ at revision 23: S1: hash 7017; S2: hash 8017\n"
                                + "  the first key that differs is b: S1 has {value=7}, S2 has {value=8}"));
    }

    @Test
    void memberThatStaysBehindIsNamedWithWhatItWaitsFor() throws IOException {
        var members = Map.of(1L, start(new Member(30, 7)), 2L, start(new Member(23, 7)));

        assertThat(compared(members).explanation())
                .isEqualTo("S2 is stuck at revision 23 of 30, at entry 0: it waits for a leader");
    }

    @Test
    void membersThatHaveAppliedTheSameLogMustBeAtTheSameRevision() throws IOException {
        var members = Map.of(1L, start(new Member(23, 7).after(40)), 2L, start(new Member(22, 7).after(40)));

        assertThat(compared(members))
                .isEqualTo(new Verdict.Invalid(
                        "all members have applied the log up to entry 40, but their revisions differ: S1 is at"
                                + " 23, S2 is at 22"));
    }

    @Test
    void memberThatIsBehindInTheLogMayBeAtAnEarlierRevision() throws IOException {
        var members = Map.of(1L, start(new Member(23, 7).after(40)), 2L, start(new Member(22, 7).after(39)));

        assertThat(compared(members)).isInstanceOf(Verdict.Valid.class);
    }

    private static Verdict compared(Map<Long, Endpoint> members) {
        return StateComparison.of(members, Duration.ofMinutes(1));
    }

    private Endpoint start(Member member) throws IOException {
        var server = NettyServerBuilder.forAddress(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.pick()))
                .addService(member)
                .addService(member.keys())
                .build()
                .start();
        servers.add(server);
        return new Endpoint("127.0.0.1", server.getPort());
    }

    /** A member that applies another write after each request, up to revision 23. */
    private static final class Member extends MaintenanceGrpc.MaintenanceImplBase {
        private static final long LAST = 23;

        private final int data;
        private long revision;
        private long applied;

        Member(long revision, int data) {
            this.revision = revision;
            this.data = data;
        }

        synchronized Member after(long entry) {
            applied = entry;
            return this;
        }

        @Override
        public synchronized void status(StatusRequest request, StreamObserver<StatusResponse> observer) {
            observer.onNext(StatusResponse.newBuilder()
                    .setHeader(header())
                    .setRaftIndex(applied)
                    .setRaftAppliedIndex(applied)
                    .build());
            observer.onCompleted();
        }

        @Override
        public synchronized void hashKV(HashKVRequest request, StreamObserver<HashKVResponse> observer) {
            long asked = request.getRevision() == 0 ? revision : request.getRevision();
            boolean isKnown = asked <= revision;
            revision = Math.min(revision + 1, LAST);
            if (!isKnown) {
                observer.onError((asked > LAST ? Status.DEADLINE_EXCEEDED : Status.OUT_OF_RANGE).asRuntimeException());
                return;
            }
            observer.onNext(HashKVResponse.newBuilder()
                    .setHeader(header())
                    .setHash(data << 12 | (int) asked)
                    .build());
            observer.onCompleted();
        }

        /** Two keys, of which the second one holds the data. */
        KVGrpc.KVImplBase keys() {
            return new KVGrpc.KVImplBase() {
                @Override
                public void range(RangeRequest request, StreamObserver<RangeResponse> observer) {
                    observer.onNext(RangeResponse.newBuilder()
                            .addKvs(pair("a", "1"))
                            .addKvs(pair("b", Integer.toString(data)))
                            .build());
                    observer.onCompleted();
                }
            };
        }

        private static KeyValue pair(String key, String value) {
            return KeyValue.newBuilder()
                    .setKey(ByteString.copyFromUtf8(key))
                    .setValue(ByteString.copyFromUtf8(value))
                    .build();
        }

        private ResponseHeader header() {
            return ResponseHeader.newBuilder().setRevision(revision).build();
        }
    }
}
