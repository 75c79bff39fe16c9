package io.raftkv.server.members;

import io.grpc.stub.StreamObserver;
import io.raftkv.raft.internal.transport.CreationGuard;
import io.raftkv.raft.internal.transport.PeerState;
import io.raftkv.raft.internal.transport.PeerSurvey;
import io.raftkv.server.config.Url;
import io.raftkv.server.proto.CandidateAnswer;
import io.raftkv.server.proto.CandidateRequest;
import io.raftkv.server.proto.InitAnswer;
import io.raftkv.server.proto.NewcomerRequest;
import io.raftkv.server.proto.PeerDiscoveryGrpc;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Answers on the peer port while this server is looking for its place. The answer shows the other initial members that this
 * server has no data, and shows a running cluster that the peer URL leads to this server.
 *
 * <p>The id of a candidate depends on the random number in its {@link ClaimFile}. So an initial member that has lost its disk
 * never gets its former id, and two clusters that were formed with the same flags have different ids.
 */
final class BootstrapCandidate extends PeerDiscoveryGrpc.PeerDiscoveryImplBase implements AutoCloseable {

    /** {@code kvutl init} repeats its request more often. One that was cancelled must not act later. */
    private static final Duration INIT_VALIDITY = Duration.ofSeconds(5);

    private final CandidateAnswer answer;
    private final CreationGuard guard;
    private volatile @Nullable PeerSurvey survey;
    private volatile long initValidUntil = System.nanoTime();
    private volatile String waitingFor = "";

    BootstrapCandidate(CandidateAnswer answer, Set<Long> abandoned) {
        this.answer = answer;
        this.guard = new CreationGuard(0, Set.of(), null, abandoned);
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

    /** Answers at all the URLs, until {@link #close}. */
    void listen(PeerClient peers, List<Url> urls) {
        survey = peers.listen(urls, PeerState.EMPTY, this);
    }

    /** The answer, with what this server has heard from members of an existing cluster. */
    CandidateAnswer currentAnswer() {
        var listening = survey;
        if (listening == null) {
            return answer.toBuilder().setIsListening(true).build();
        }
        return answer.toBuilder()
                .setIsListening(listening.remainingWait().isPositive())
                .setRefusal(guard.check(listening.callers(), abandoned -> {})
                        .map(refusal -> refusal.message(Bootstrap.ABANDON_FLAG))
                        .orElse(""))
                .build();
    }

    /** Whether {@code kvutl init} is running for this server. */
    boolean isAskedToInit() {
        return initValidUntil - System.nanoTime() > 0;
    }

    /** Sets what {@code kvutl init} is told. */
    void waitsFor(String reason) {
        waitingFor = reason;
    }

    @Override
    public void init(CandidateRequest request, StreamObserver<InitAnswer> observer) {
        initValidUntil = System.nanoTime() + INIT_VALIDITY.toNanos();
        observer.onNext(InitAnswer.newBuilder().setWaitingFor(waitingFor).build());
        observer.onCompleted();
    }

    @Override
    public void candidate(CandidateRequest request, StreamObserver<CandidateAnswer> observer) {
        observer.onNext(currentAnswer());
        observer.onCompleted();
    }

    /** Returns when the ports are free, even if the thread is interrupted, which is how a start is cancelled. */
    @Override
    public void close() {
        Optional.ofNullable(survey).ifPresent(PeerSurvey::close);
    }
}
