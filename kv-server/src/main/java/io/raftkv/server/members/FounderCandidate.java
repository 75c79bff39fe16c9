package io.raftkv.server.members;

import io.grpc.Server;
import io.grpc.stub.StreamObserver;
import io.raftkv.common.EventLoops;
import io.raftkv.server.config.Url;
import io.raftkv.server.proto.CandidateAnswer;
import io.raftkv.server.proto.CandidateRequest;
import io.raftkv.server.proto.NewcomerRequest;
import io.raftkv.server.proto.PeerDiscoveryGrpc;
import java.util.ArrayList;
import java.util.List;

/**
 * Answers on the peer port while this server is looking for its place. The answer shows the other founders that this
 * server has no data, and shows a running cluster that the peer URL leads to this server.
 *
 * <p>The id of a candidate depends on the random number in its {@link ClaimFile}. So a founder that has lost its disk
 * never gets its former id, and two clusters that were formed with the same flags have different ids.
 */
final class FounderCandidate extends PeerDiscoveryGrpc.PeerDiscoveryImplBase implements AutoCloseable {

    private final CandidateAnswer answer;
    private final EventLoops threads = EventLoops.forPeers("raft-peer-port");
    private final List<Server> servers = new ArrayList<>();

    private FounderCandidate(CandidateAnswer answer) {
        this.answer = answer;
    }

    /** The id of the server that sends this request. It does not reveal the server's claim. */
    static long idOf(NewcomerRequest request) {
        return MemberIds.hash(
                "candidate",
                request.getToken(),
                request.getName(),
                PeerUrls.join(request.getPeerUrlsList()),
                Long.toHexString(request.getClaim()));
    }

    /** Gives this answer at all the URLs, until {@link #close}. */
    static FounderCandidate listen(PeerClient peers, List<Url> urls, CandidateAnswer answer) {
        var candidate = new FounderCandidate(answer);
        try {
            urls.forEach(url -> candidate.servers.add(peers.listen(url, candidate, candidate.threads)));
            return candidate;
        } catch (RuntimeException refused) {
            candidate.close();
            throw refused;
        }
    }

    @Override
    public void candidate(CandidateRequest request, StreamObserver<CandidateAnswer> observer) {
        observer.onNext(answer);
        observer.onCompleted();
    }

    /** Returns when the ports are free, even if the thread is interrupted, which is how a start is cancelled. */
    @Override
    public void close() {
        servers.forEach(Server::shutdownNow);
        threads.close();
    }
}
