package io.raftkv.server.lock;

import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.raftkv.client.proto.etcdserverpb.LeaseGrantRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseRevokeRequest;
import io.raftkv.client.proto.etcdserverpb.ResponseHeader;
import io.raftkv.client.proto.mvccpb.KeyValue;
import io.raftkv.server.SimulatedMember;
import io.raftkv.server.kv.ReplicatedStore;
import io.raftkv.server.lease.LeaseRequests;
import io.raftkv.server.lease.Lessor;
import io.raftkv.server.mvcc.KvError;
import io.raftkv.server.mvcc.RequestChecker;
import io.raftkv.server.permissions.Caller;
import io.raftkv.server.watch.WatchMemory;
import io.raftkv.server.watch.Watches;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The locks and elections of a {@link SimulatedMember}. */
public final class SimulatedLocks {
    /** The TTL of a lease that outlives each test, in seconds. */
    static final long LONG = 3_600;

    static final int MAX_WATCHES = 20;

    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);

    private final SimulatedMember member = new SimulatedMember();
    private final LeaseRequests leases;
    private final Waiters waiting;

    public SimulatedLocks() {
        var replicated = member.replicated();
        var watches = new Watches(
                member.environment(),
                member.store(),
                1 << 19,
                new Watches.Settings(
                        Duration.ofMinutes(10),
                        1 << 20,
                        new Watches.Limits(MAX_WATCHES, MAX_WATCHES, 1 << 20, WatchMemory.unlimited())),
                revision -> ResponseHeader.newBuilder().setRevision(revision).build(),
                CompletableFuture::new);
        var lessor = new Lessor(
                member.scheduler(),
                member.node()::status,
                request -> replicated.propose(request, Message.class),
                lease -> 0,
                ELECTION_TIMEOUT);
        member.store().leases().listen(lessor);
        leases = new LeaseRequests(
                replicated,
                member.store(),
                lessor,
                member.earlyRenewals(),
                member.simulation().random("leases"),
                ELECTION_TIMEOUT);
        waiting = new Waiters(new WaitQueue(replicated, watches), leases);
    }

    public SimulatedMember member() {
        return member;
    }

    public Waiters waiting() {
        return waiting;
    }

    public LeaseRequests leases() {
        return leases;
    }

    /** The locks as served by a member that still proposes, but never finishes a read. */
    Waiters stalled() {
        var store = new ReplicatedStore(member.node(), member.store(), new RequestChecker(128), 4_096, read -> {});
        return new Waiters(new WaitQueue(store, line().watches()), leases);
    }

    WaitQueue line() {
        return waiting.line();
    }

    /** Grants a lease and returns its id. */
    public long grant(long seconds) {
        return await(leases.grant(LeaseGrantRequest.newBuilder().setTTL(seconds).build(), Caller.MEMBER))
                .getID();
    }

    void revoke(long lease) {
        await(leases.revoke(LeaseRevokeRequest.newBuilder().setID(lease).build(), Caller.MEMBER));
    }

    /** Requests a lock for a client. When this returns, the client has its place in the line. */
    Waiters.Turn ask(String name, long lease) {
        return ask(waiting, name, lease);
    }

    Waiters.Turn ask(Waiters server, String name, long lease) {
        var turn = server.begin(ByteString.copyFromUtf8(name), lease, ByteString.EMPTY);
        settle();
        return turn;
    }

    /** The keys of all clients in the line for a lock. */
    List<String> keys(String name) {
        return await(member.replicated()
                        .range(WaitQueue.everybody(ByteString.copyFromUtf8(name))
                                .build()))
                .getKvsList()
                .stream()
                .map(KeyValue::getKey)
                .map(ByteString::toStringUtf8)
                .toList();
    }

    /** Lets all work finish that does not wait for a timeout. */
    public void settle() {
        letPass(Duration.ofMillis(500));
    }

    public void letPass(Duration time) {
        member.letPass(time);
    }

    /** Lets time pass until there is an outcome. */
    public <T> T await(CompletableFuture<T> outcome) {
        return member.await(outcome);
    }

    /** The error with which a request is refused. */
    KvError refusal(CompletableFuture<?> outcome) {
        return member.refusal(outcome);
    }
}
