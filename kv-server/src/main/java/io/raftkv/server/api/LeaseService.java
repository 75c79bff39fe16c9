package io.raftkv.server.api;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.raftkv.client.proto.etcdserverpb.LeaseGrantRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseGrantResponse;
import io.raftkv.client.proto.etcdserverpb.LeaseGrpc;
import io.raftkv.client.proto.etcdserverpb.LeaseKeepAliveRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseKeepAliveResponse;
import io.raftkv.client.proto.etcdserverpb.LeaseLeasesRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseLeasesResponse;
import io.raftkv.client.proto.etcdserverpb.LeaseRevokeRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseRevokeResponse;
import io.raftkv.client.proto.etcdserverpb.LeaseTimeToLiveRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseTimeToLiveResponse;
import io.raftkv.client.proto.etcdserverpb.ResponseHeader;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.server.api.admission.Authentication;
import io.raftkv.server.api.admission.Responses;
import io.raftkv.server.lease.LeaseRequests;
import io.raftkv.server.permissions.Caller;
import java.util.function.Supplier;

/** etcd's Lease service. */
public final class LeaseService extends LeaseGrpc.LeaseImplBase {

    /** The number of keep-alive requests of a client that are processed at the same time. */
    private static final int KEEP_ALIVES_AT_ONCE = 1_000;

    private final LeaseRequests leases;

    private final Supplier<ResponseHeader> headers;

    /**
     * Serves the leases of this member's cluster.
     *
     * @param headers creates a header with this member's current revision
     */
    public LeaseService(LeaseRequests leases, Supplier<ResponseHeader> headers) {
        this.leases = leases;

        this.headers = headers;
    }

    @Override
    public void leaseGrant(LeaseGrantRequest request, StreamObserver<LeaseGrantResponse> observer) {
        Responses.send(leases.grant(request, Authentication.caller()), observer);
    }

    @Override
    public void leaseRevoke(LeaseRevokeRequest request, StreamObserver<LeaseRevokeResponse> observer) {
        Responses.send(leases.revoke(request, Authentication.caller()), observer);
    }

    @Override
    public void leaseTimeToLive(LeaseTimeToLiveRequest request, StreamObserver<LeaseTimeToLiveResponse> observer) {
        var caller = Authentication.caller();
        Responses.build(limit -> leases.timeToLive(request, caller, limit), observer);
    }

    @Override
    public void leaseLeases(LeaseLeasesRequest request, StreamObserver<LeaseLeasesResponse> observer) {
        var caller = Authentication.caller();
        Responses.build(limit -> leases.all(caller, limit), observer);
    }

    @Override
    public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(StreamObserver<LeaseKeepAliveResponse> responses) {
        return new KeepAlives((ServerCallStreamObserver<LeaseKeepAliveResponse>) responses);
    }

    /**
     * A client's stream of keep-alive requests. Each request is answered as soon as its lease is renewed, so the order
     * of the responses may differ.
     */
    private final class KeepAlives implements StreamObserver<LeaseKeepAliveRequest> {
        private final ServerCallStreamObserver<LeaseKeepAliveResponse> call;
        private final Caller caller = Authentication.caller();
        private int underWay;
        private int answeredWhileNotReady;
        private boolean isComplete;
        private boolean hasEnded;

        KeepAlives(ServerCallStreamObserver<LeaseKeepAliveResponse> call) {
            this.call = call;
            call.setOnCancelHandler(() -> {});
            call.setOnReadyHandler(this::takeMore);
            call.disableAutoRequest();
            call.request(KEEP_ALIVES_AT_ONCE);
        }

        @Override
        public void onNext(LeaseKeepAliveRequest request) {
            synchronized (this) {
                underWay++;
            }
            // Read before the renewal: the lease may end directly after it, and a client must not believe that it still
            // held the lease at the revision that deleted its keys.
            var header = headers.get();
            var _ = leases.keepAlive(request.getID(), caller).whenComplete((ttl, failure) -> {
                if (failure == null) {
                    answer(header, request.getID(), ttl);
                } else {
                    fail(Responses.statusOf(RaftNode.causeOf(failure)).asRuntimeException());
                }
            });
        }

        private synchronized void answer(ResponseHeader header, long id, long ttl) {
            underWay--;
            if (hasEnded) {
                return;
            }
            call.onNext(LeaseKeepAliveResponse.newBuilder()
                    .setHeader(header)
                    .setID(id)
                    .setTTL(ttl)
                    .build());
            answeredWhileNotReady++;
            takeMore();
            endIfDone();
        }

        /** Requests more keep-alives, but only if the client reads the responses. */
        private synchronized void takeMore() {
            if (call.isReady() && answeredWhileNotReady > 0) {
                call.request(answeredWhileNotReady);
                answeredWhileNotReady = 0;
            }
        }

        private synchronized void fail(StatusRuntimeException cause) {
            underWay--;
            if (!hasEnded) {
                hasEnded = true;
                call.onError(cause);
            }
        }

        @Override
        public void onError(Throwable gone) {}

        @Override
        public synchronized void onCompleted() {
            isComplete = true;
            endIfDone();
        }

        private void endIfDone() {
            if (isComplete && underWay == 0 && !hasEnded) {
                hasEnded = true;
                call.onCompleted();
            }
        }
    }
}
