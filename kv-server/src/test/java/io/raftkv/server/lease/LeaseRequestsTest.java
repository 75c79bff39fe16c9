package io.raftkv.server.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.raftkv.client.proto.etcdserverpb.LeaseGrantRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseTimeToLiveRequest;
import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.RoleName;
import io.raftkv.raft.node.RaftStatus;
import io.raftkv.server.SimulatedMember;
import io.raftkv.server.mvcc.ResponseLimit;
import io.raftkv.server.permissions.Caller;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a follower answers when it is asked for the remaining time of a lease. */
class LeaseRequestsTest {
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);
    private static final long LEADER = 2;
    private static final long LEASE = 7;
    private static final long TTL = 100;

    private final SimulatedMember member = new SimulatedMember();
    private LeaseRequests leases;

    @BeforeEach
    void grantALease() {
        var following =
                new RaftStatus(1, RoleName.FOLLOWER, 1, LEADER, 1, 1, 1, 1, Configuration.NONE, true, List.of());
        var lessor = new Lessor(
                member.environment(),
                () -> following,
                request -> new CompletableFuture<>(),
                lease -> 0,
                ELECTION_TIMEOUT);
        member.store().leases().listen(lessor);
        leases = new LeaseRequests(
                member.replicated(),
                member.store(),
                lessor,
                member.earlyRenewals(),
                member.simulation().random("leases"),
                ELECTION_TIMEOUT);
        member.await(leases.grant(
                LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(TTL).build(), Caller.MEMBER));
    }

    @Test
    void theTimeIsThatOfTheLeader() {
        leases.askLeaderWith(
                (asked, lease) -> CompletableFuture.completedFuture(asked == LEADER && lease == LEASE ? 3L : 0L));

        assertThat(secondsLeft(LEASE)).isEqualTo(3);
    }

    @Test
    void ifTheLeaderDoesNotAnswerTheTimeIsTheFollowers() {
        leases.askLeaderWith((asked, lease) -> CompletableFuture.failedFuture(Status.UNAVAILABLE.asRuntimeException()));
        member.letPass(Duration.ofSeconds(30));

        assertThat(secondsLeft(LEASE)).isBetween(TTL - 32, TTL - 29);
    }

    @Test
    void memberTellsOthersItsOwnTimeAndZeroForAnUnknownLease() {
        assertThat(member.await(leases.ownSecondsLeft(LEASE))).isBetween(TTL - 2, TTL);
        assertThat(member.await(leases.ownSecondsLeft(LEASE + 1))).isZero();
    }

    @Test
    void anUnknownLeaseIsAnsweredWithoutTheLeader() {
        leases.askLeaderWith((asked, lease) -> new CompletableFuture<>());

        assertThat(secondsLeft(LEASE + 1)).isEqualTo(-1);
    }

    private long secondsLeft(long lease) {
        var request = LeaseTimeToLiveRequest.newBuilder().setID(lease).build();
        return member.await(leases.timeToLive(request, Caller.MEMBER, ResponseLimit.UNLIMITED))
                .getTTL();
    }
}
