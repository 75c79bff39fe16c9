package io.raftkv.raft.service;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.raftkv.common.DependencyVersions;
import io.raftkv.common.Payloads;
import io.raftkv.common.ProposalWindow;
import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.MembershipChange;
import io.raftkv.raft.internal.session.Backlog;
import io.raftkv.raft.internal.session.Retries;
import io.raftkv.raft.internal.session.Retries.AfterUnknown;
import io.raftkv.raft.internal.transport.MembershipCodec;
import io.raftkv.raft.internal.transport.proto.ClientProto.ClientRequest;
import io.raftkv.raft.internal.transport.proto.ClientProto.ClientResponse;
import io.raftkv.raft.node.Queryable;
import io.raftkv.raft.node.RaftException;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.raft.node.RaftStatus;
import io.raftkv.raft.session.Session;
import io.raftkv.raft.transport.PeerSecurity;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * A client of {@link RaftServer}s that {@linkplain RaftServer.Builder#serveClients serve clients}, for a process that is no
 * member (D 6). It learns the leader and the members from each answer, and repeats requests while that is safe.
 *
 * <p>Any thread may call any method, and only {@link #close} blocks. Virtual threads complete the futures, so dependent
 * actions may block. A future fails with a {@link RaftException}, which says whether the request had an effect; with
 * {@code IllegalArgumentException} if no server would accept the request; or with {@code IllegalStateException} if all
 * servers belong to another cluster or do not serve clients, or if the state throws at a query.
 *
 * <p>A request ends at most about a second after its timeout, which includes the registration of the session.
 */
public final class RaftClient implements AutoCloseable {
    /** A server needs up to its request timeout for a change or a transfer, and neither can be repeated. */
    private static final Duration ADMINISTRATION = Duration.ofSeconds(15);

    private final Endpoints endpoints;
    private final Duration timeout;
    private final Session session;

    /** Below a server's limit, so that a bulk load waits here, instead of being refused and sent again. */
    private final ProposalWindow window =
            new ProposalWindow(ClientBudget.BYTES_PER_CONNECTION / 2, Thread::startVirtualThread, failure -> null);

    /** Generous, because a bulk load waits in it. */
    private final Backlog backlog = new Backlog(Runtime.getRuntime().maxMemory() / 2, () -> true);

    /** A client without TLS that tries each request for 30 s. */
    public RaftClient(long clusterId, String... addresses) {
        this(clusterId, List.of(addresses), new PeerSecurity.Plaintext(), Session.DEFAULT_TIMEOUT);
    }

    /**
     * Prepares a client. It connects with its first request.
     *
     * @param addresses {@code host:port} of some members; one that runs is enough
     * @param security as on the servers; with mutual TLS, the client needs a certificate from the same CA
     * @param timeout a request is not repeated later than this after the call
     * @throws IllegalArgumentException if an address is invalid, or a file of {@code security} cannot be used
     */
    public RaftClient(long clusterId, List<String> addresses, PeerSecurity security, Duration timeout) {
        this(clusterId, addresses, security, timeout, Endpoints.FIRST_ATTEMPT_TIMEOUT);
    }

    /** The same with another limit for the first attempt, for tests that count attempts. */
    RaftClient(
            long clusterId,
            List<String> addresses,
            PeerSecurity security,
            Duration timeout,
            Duration firstAttemptTimeout) {
        if (!timeout.isPositive()) {
            throw new IllegalArgumentException("timeout is " + timeout + ", but must be positive");
        }
        DependencyVersions.check();
        this.endpoints = new Endpoints(clusterId, addresses, security, timeout, firstAttemptTimeout);
        this.timeout = timeout;
        this.session = Session.withTimedAttempts(this::proposeOnce, timeout, Session.Clock.SYSTEM);
    }

    /** Applies a command exactly once, with the contract of {@link Session#propose(ByteBuffer)}. */
    public CompletableFuture<ByteBuffer> propose(ByteBuffer command) {
        var bytes = Payloads.copyOf(command);
        return inTurn(bytes.remaining(), timeLeft -> session.propose(bytes, timeLeft));
    }

    /** Lets a large request wait for earlier ones, which counts toward its timeout. */
    private <T> CompletableFuture<T> inTurn(int bytes, Function<Duration, CompletableFuture<T>> request) {
        long begin = System.nanoTime();
        return backlog.admit(
                bytes,
                () -> window.propose(bytes, () -> {
                    var timeLeft = timeout.minusNanos(System.nanoTime() - begin);
                    return timeLeft.isPositive()
                            ? request.apply(timeLeft)
                            : CompletableFuture.failedFuture(
                                    new RaftException.Overloaded(
                                            "not sent, because earlier large requests took all the time; send less at a time, or raise the timeout"));
                }));
    }

    /** The session has copied the command, and never changes it. */
    private CompletableFuture<ByteBuffer> proposeOnce(ByteBuffer command, Duration timeLeft) {
        return endpoints
                .call(
                        ClientRequest.newBuilder().setCommand(UnsafeByteOperations.unsafeWrap(command)),
                        Duration.ZERO,
                        timeLeft)
                .thenApply(RaftClient::resultOf);
    }

    /**
     * Asks the state, which must be {@link Queryable}. The answer is linearizable, and needs no log entry. An exception of
     * the state arrives as {@code IllegalStateException}. The query is not repeated while a server confirms that it is evaluating it.
     */
    public CompletableFuture<ByteBuffer> query(ByteBuffer question) {
        var request = ClientRequest.newBuilder().setQuestion(ByteString.copyFrom(question.duplicate()));
        return inTurn(question.remaining(), timeLeft -> read(request, timeLeft)).thenApply(RaftClient::resultOf);
    }

    /** The status of the leader, or else of any server that answers. It needs no majority, and may be outdated. */
    public CompletableFuture<RaftStatus> status() {
        Retries retries = retries(timeout);
        return status(false, retries.timeLeft())
                .thenCompose(first -> first.leader() == 0 || first.leader() == first.self() || retries.nanosLeft() <= 0
                        ? CompletableFuture.completedFuture(first)
                        : status(false, retries.timeLeft()));
    }

    /** The members, with every change that was complete before this call. One that is in progress may show, too. */
    public CompletableFuture<Configuration> members() {
        return status(true, timeout).thenApply(RaftStatus::configuration);
    }

    /**
     * The {@linkplain io.raftkv.raft.node.VersionedState application's version} in force. It never decreases, so a command that needs it
     * can be proposed from then on. Needs a majority.
     */
    public CompletableFuture<Integer> version() {
        return version(/* afterRead= */ true);
    }

    CompletableFuture<Integer> version(boolean afterRead) {
        return read(ClientRequest.newBuilder().setStatusAfterRead(afterRead), timeout)
                .thenApply(response -> Math.max(1, response.getVersion()));
    }

    private CompletableFuture<RaftStatus> status(boolean afterRead, Duration timeLeft) {
        return read(ClientRequest.newBuilder().setStatusAfterRead(afterRead), timeLeft)
                .thenApply(response -> ClientCodec.decode(response.getStatus()));
    }

    /** Like {@link RaftNode#changeMembers}, but waits while the leader is new or another change is in progress. */
    public CompletableFuture<Configuration> changeMembers(MembershipChange change) {
        return administer(ClientRequest.newBuilder().setChange(MembershipCodec.encode(0, change)))
                .thenApply(response -> ClientCodec.configurationIn(response.getConfiguration()));
    }

    /** Like {@link RaftNode#transferLeadership} on the leader. */
    public CompletableFuture<Long> transferLeadership(long target) {
        return administer(ClientRequest.newBuilder().setTransferTo(target)).thenApply(ClientResponse::getNewLeader);
    }

    /** A read has no effect, so a lost answer only means that it has timed out. */
    private CompletableFuture<ClientResponse> read(ClientRequest.Builder request, Duration timeLeft) {
        Retries retries = retries(timeLeft);
        return retries.run(() -> endpoints
                .call(request, Duration.ZERO, retries.timeLeft())
                .exceptionallyCompose(failure -> {
                    Throwable cause = RaftNode.causeOf(failure);
                    return CompletableFuture.failedFuture(
                            cause instanceof RaftException.OutcomeUnknown
                                    ? new RaftException.TimedOut("no answer from " + cause.getMessage())
                                    : cause);
                }));
    }

    /** First finds a server with a leader, because a dead connection would leave the outcome unknown. */
    private CompletableFuture<ClientResponse> administer(ClientRequest.Builder request) {
        Retries retries = retries(timeout);
        return status(true, timeout)
                .thenCompose(status -> retries.run(() -> endpoints.call(request, ADMINISTRATION, retries.timeLeft())));
    }

    private static Retries retries(Duration timeLeft) {
        return new Retries(Session.Clock.SYSTEM, timeLeft, AfterUnknown.FAIL);
    }

    private static ByteBuffer resultOf(ClientResponse response) {
        return ByteBuffer.wrap(response.getResult().toByteArray());
    }

    /** Ends the session and closes the connections. Waits for a second at most. */
    @Override
    public void close() {
        session.close();
        endpoints.close();
    }
}
