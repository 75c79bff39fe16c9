package io.raftkv.client;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;
import io.raftkv.client.internal.ClientEnvironment;
import io.raftkv.client.proto.etcdserverpb.CompactionRequest;
import io.raftkv.client.proto.etcdserverpb.KVGrpc;
import io.raftkv.client.proto.etcdserverpb.TxnRequest;
import io.raftkv.client.proto.etcdserverpb.TxnResponse;
import io.raftkv.common.DependencyVersions;
import io.raftkv.common.Internal;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A client of a key-value cluster. It uses one server, and switches to another if that server fails. Safe for use by
 * many threads.
 *
 * <p>Each request ends within {@link KvClientConfig#requestTimeout()}, with its result or with one of three exceptions:
 * <ul>
 *   <li>{@link RequestRefusedException}: the request had no effect, and would be refused again;
 *   <li>{@link UnavailableException}: the request had no effect, because no server could process it;
 *   <li>{@link OutcomeUnknownException}: a write may have taken effect.
 * </ul>
 *
 * <p>Within that time, failed reads are repeated at other servers. A write is sent again only if it certainly had no
 * effect: no connection could be made, or the server rejected it before processing it. A write is never executed twice.
 * A client {@link #withSession with a session} repeats most other writes, too.
 *
 * <p>The methods that return a future never block, and the future fails with one of these exceptions. The other methods
 * block, throw these exceptions, and ignore interruption, except those that may wait without a limit. Cancelling such a future, or
 * its {@code orTimeout}, ends the request, and closes the watch or lease that it would have returned. A write may still take effect.
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden
public final class KvClient implements AutoCloseable {
    /** Nested Txns have nested responses, which can exceed protobuf's default limit of 100 levels. */
    private static final MethodDescriptor<TxnRequest, TxnResponse> TXN = KVGrpc.getTxnMethod().toBuilder()
            .setResponseMarshaller(ProtoUtils.marshallerWithRecursionLimit(TxnResponse.getDefaultInstance(), 1_000))
            .build();

    private final KvClientConfig config;
    private final Connections connections;
    private final RequestSender sender;
    private final MemberRequests members;
    private final MaintenanceRequests maintenance;

    /** Creates a client. It connects when the first request is sent. */
    public KvClient(KvClientConfig config) {
        this(config, ClientEnvironment.SYSTEM, false);
    }

    /**
     * A client in another environment, such as a simulation.
     *
     * @hidden
     */
    @Internal
    public KvClient(KvClientConfig config, ClientEnvironment environment, boolean hasSession) {
        DependencyVersions.check();
        this.config = config;
        this.connections = Connections.to(config, environment);
        this.sender = new RequestSender(connections, config.requestTimeout(), hasSession);
        this.members = new MemberRequests(sender);
        this.maintenance = new MaintenanceRequests(sender);
    }

    /**
     * Creates a client that also repeats writes whose responses were lost. This is safe because the cluster executes
     * each of them at most once. An {@link OutcomeUnknownException} is then rare, but still possible, for example if no
     * server answers before the timeout.
     *
     * <p>This covers puts, deletions, and transactions whose operations are all puts, unless they request previous
     * values. The first write takes an additional round trip, and the cluster uses some memory for the session. Servers
     * without sessions, such as etcd, are used as by any other client.
     */
    public static KvClient withSession(KvClientConfig config) {
        return new KvClient(config, ClientEnvironment.SYSTEM, true);
    }

    /** The servers that this client may use. */
    public List<Endpoint> endpoints() {
        return config.endpoints();
    }

    /** Reads the pairs of a range. */
    public GetResult get(Get get) {
        return Blocking.join(getAsync(get));
    }

    /** Reads the pair of one key, in UTF-8. */
    public GetResult get(String key) {
        return get(Get.of(key));
    }

    /** Like {@link #get(Get)}, without blocking. */
    public CompletableFuture<GetResult> getAsync(Get get) {
        return Cancellation.map(
                sender.send(KVGrpc.getRangeMethod(), RequestMessages.of(get), RequestKind.of(get)),
                ResponseMessages::of);
    }

    /**
     * Reads a range of any size in pages of a few MiB, all at one revision. A result of up to 1,000 small pairs takes
     * one request. The pairs of all pages together are those that {@link #get(Get)} would return.
     *
     * <p>There is at least one page, and a page may be empty. Each has the header and the count of the whole result.
     * {@link GetResult#more} is true if a page follows; in the last page, it says whether the limit left out pairs.
     *
     * <p>This method makes the first request, and iterating makes the others, so both throw the exceptions of a read. The
     * request timeout applies to each request. Iterating fails with a {@link RequestRefusedException} if the revision is
     * compacted meanwhile. The result can be iterated again, by one thread at a time.
     *
     * <p>A large result in another order than that of ascending keys is sorted by this client, in 64 MiB of memory. It
     * reads the keys of the range once for each 64 MiB of them; if the order is by value, this includes the values.
     */
    public Iterable<GetResult> getInPages(Get get) {
        return RangePages.read(this, get);
    }

    GetResult get(Get get, CallOptions options) {
        return ResponseMessages.of(Blocking.join(UnaryCall.start(
                connections,
                KVGrpc.getRangeMethod(),
                RequestMessages.of(get),
                RequestKind.of(get),
                options,
                config.requestTimeout())));
    }

    /** Executes a transaction that only reads. */
    TxnResult read(Txn reads, CallOptions options) {
        return ResponseMessages.of(Blocking.join(UnaryCall.start(
                connections, TXN, RequestMessages.of(reads), RequestKind.of(reads), options, config.requestTimeout())));
    }

    /** Writes one pair. */
    public PutResult put(Put put) {
        return Blocking.join(putAsync(put));
    }

    /** Writes one pair, in UTF-8. */
    public PutResult put(String key, String value) {
        return put(Put.of(key, value));
    }

    /** Like {@link #put(Put)}, without blocking. */
    public CompletableFuture<PutResult> putAsync(Put put) {
        return Cancellation.map(
                sender.write(KVGrpc.getPutMethod(), RequestMessages.of(put), put), ResponseMessages::of);
    }

    /** Deletes the keys of a range. */
    public DeleteResult delete(Delete delete) {
        return Blocking.join(deleteAsync(delete));
    }

    /** Deletes one key, in UTF-8. */
    public DeleteResult delete(String key) {
        return delete(Delete.of(key));
    }

    /** Like {@link #delete(Delete)}, without blocking. */
    public CompletableFuture<DeleteResult> deleteAsync(Delete delete) {
        return Cancellation.map(
                sender.write(KVGrpc.getDeleteRangeMethod(), RequestMessages.of(delete), delete), ResponseMessages::of);
    }

    /** Evaluates the compares and executes one of the two lists of operations, atomically. */
    public TxnResult txn(Txn txn) {
        return Blocking.join(txnAsync(txn));
    }

    /** Like {@link #txn(Txn)}, without blocking. */
    public CompletableFuture<TxnResult> txnAsync(Txn txn) {
        return Cancellation.map(sender.write(TXN, RequestMessages.of(txn), txn), ResponseMessages::of);
    }

    CompletableFuture<TxnResponse> txn(TxnRequest request, RequestKind kind) {
        return sender.send(TXN, request, kind);
    }

    /**
     * Watches the changes of a range of keys. The watch delivers every write that starts after this method has
     * returned.
     *
     * @throws HistoryCompactedException from {@link Watcher#next}, if the watch starts before the last compaction
     */
    public Watcher watch(Watch watch) {
        return Blocking.join(watchAsync(watch));
    }

    /** Like {@link #watch}, without blocking. */
    public CompletableFuture<Watcher> watchAsync(Watch watch) {
        return Watcher.start(connections, watch, SeenHistory.NOTHING, config.requestTimeout());
    }

    /**
     * Watches the changes that follow a read. Unlike {@link #watch}, this also notices a restore between the read and
     * the start of the watch.
     *
     * @param read the header of the response to the read
     * @param watch its start revision is replaced by the one after the read
     * @throws HistoryReplacedException if the cluster was restored from a backup since the read
     */
    public Watcher watchAfter(Header read, Watch watch) {
        var seen = SeenHistory.NOTHING.with(read);
        return Blocking.join(
                Watcher.start(connections, watch.from(read.revision() + 1), seen, config.requestTimeout()));
    }

    /** Requests about users and roles. */
    public Auth auth() {
        return new Auth(sender);
    }

    /** Requests that add, move and remove keyspaces. To use one, see {@link KvClientConfig#withKeyspace}. */
    public Keyspaces keyspaces() {
        return new Keyspaces(sender, false);
    }

    /** Individual requests about leases. */
    public Leases leases() {
        return new Leases(sender);
    }

    /**
     * Grants a lease and renews it until it is closed.
     *
     * @param ttl how long the lease remains after this program has ended or lost the cluster; the server may raise it
     */
    public Lease lease(Duration ttl) {
        return Blocking.join(leaseAsync(ttl));
    }

    /** Like {@link #lease}, without blocking. */
    public CompletableFuture<Lease> leaseAsync(Duration ttl) {
        return Lease.start(leases(), ttl);
    }

    /**
     * Waits for a lock, without a time limit. Clients receive the lock in the order of their requests, including those
     * that use etcd's clients or the lock service.
     *
     * @param name the name of the lock
     * @param ttl how long the lock remains taken if this program ends without releasing it
     * @throws InterruptedException if this thread was interrupted; it then no longer waits for the lock
     */
    public HeldLock lock(String name, Duration ttl) throws InterruptedException {
        return new LockQueue(this, name).lock(ttl);
    }

    /**
     * Waits for a lock, with a time limit.
     *
     * @param name the name of the lock
     * @param ttl how long the lock remains taken if this program ends without releasing it
     * @param limit how long to wait for the lock; 0 does not wait
     * @return null if the lock did not become free within the limit
     * @throws InterruptedException if this thread was interrupted; it then no longer waits for the lock
     */
    public @Nullable HeldLock tryLock(String name, Duration ttl, Duration limit) throws InterruptedException {
        return new LockQueue(this, name).tryLock(ttl, limit);
    }

    /**
     * Waits, without a time limit, until this client is the leader. This works like {@link #lock}, but other clients
     * can find the leader: {@link #leader} and {@link #observe} return {@code value}.
     *
     * @param election the name of the election
     * @param value what other clients should know about this one, such as its address
     * @param ttl how long this client remains the leader if the program ends without resigning
     * @throws InterruptedException if this thread was interrupted; it is then no longer a candidate
     */
    public Leadership campaign(String election, String value, Duration ttl) throws InterruptedException {
        return new LockQueue(this, election).campaign(ByteString.copyFromUtf8(value), ttl);
    }

    /** The leader of an election, with its value; null if there is none. */
    public @Nullable KeyValue leader(String election) {
        return get(LockQueue.first(election)).first();
    }

    /** Observes the leaders of an election. */
    public LeaderObserver observe(String election) {
        return new LeaderObserver(this, election);
    }

    /**
     * Discards all versions of keys that a read at {@code revision} or later cannot see.
     *
     * @param revision at least the revision of the last compaction, at most the store's current revision
     */
    public CompactResult compact(long revision) {
        return Blocking.join(compactAsync(revision));
    }

    /** Like {@link #compact}, without blocking. */
    public CompletableFuture<CompactResult> compactAsync(long revision) {
        return compact(CompactionRequest.newBuilder().setRevision(revision).build());
    }

    /**
     * Like {@link #compact}, and waits until the server has freed the space. This may take longer than other requests.
     *
     * @throws OutcomeUnknownException that {@linkplain OutcomeUnknownException#hasHappened has happened} if the history is
     *     compacted, but the disk is too full to free its space
     */
    public CompactResult compactPhysically(long revision) {
        return Blocking.join(compactPhysicallyAsync(revision));
    }

    /** Like {@link #compactPhysically}, without blocking. */
    public CompletableFuture<CompactResult> compactPhysicallyAsync(long revision) {
        return compact(CompactionRequest.newBuilder()
                .setRevision(revision)
                .setPhysical(true)
                .build());
    }

    private CompletableFuture<CompactResult> compact(CompactionRequest request) {
        return Cancellation.map(
                sender.send(KVGrpc.getCompactMethod(), request, RequestKind.WRITE), ResponseMessages::of);
    }

    /** The members of the cluster, confirmed by a quorum. */
    public MemberList memberList() {
        return Blocking.join(memberListAsync());
    }

    /** Like {@link #memberList()}, without blocking. */
    public CompletableFuture<MemberList> memberListAsync() {
        return members.list();
    }

    /**
     * The members as one server knows them. Works without a quorum, so the list may be outdated.
     *
     * @param endpoint one of {@link #endpoints()}
     * @throws IllegalArgumentException if {@code endpoint} is not one of them
     */
    public MemberList memberList(Endpoint endpoint) {
        return Blocking.join(memberListAsync(endpoint));
    }

    /** Like {@link #memberList(Endpoint)}, without blocking. */
    public CompletableFuture<MemberList> memberListAsync(Endpoint endpoint) {
        return members.list(endpoint);
    }

    /**
     * Adds a member. Start its server afterwards, with an empty data directory.
     *
     * @param peerUrls where the other members can reach the new one, at least one URL
     * @param role a voter votes as soon as it has caught up; until then it is listed as a learner
     */
    public MemberAddResult memberAdd(List<String> peerUrls, Member.Role role) {
        return Blocking.join(memberAddAsync(peerUrls, role));
    }

    /** Like {@link #memberAdd}, without blocking. */
    public CompletableFuture<MemberAddResult> memberAddAsync(List<String> peerUrls, Member.Role role) {
        return members.add(peerUrls, role);
    }

    /** Removes a member permanently and returns the remaining ones. */
    public MemberList memberRemove(long id) {
        return Blocking.join(memberRemoveAsync(id));
    }

    /** Like {@link #memberRemove}, without blocking. */
    public CompletableFuture<MemberList> memberRemoveAsync(long id) {
        return members.remove(id);
    }

    /**
     * Changes the peer URLs of a member.
     *
     * @param peerUrls the new URLs, at least one; they replace the old ones
     */
    public MemberList memberUpdate(long id, List<String> peerUrls) {
        return Blocking.join(memberUpdateAsync(id, peerUrls));
    }

    /** Like {@link #memberUpdate}, without blocking. */
    public CompletableFuture<MemberList> memberUpdateAsync(long id, List<String> peerUrls) {
        return members.update(id, peerUrls);
    }

    /** Turns a learner that has caught up into a voter. */
    public MemberList memberPromote(long id) {
        return Blocking.join(memberPromoteAsync(id));
    }

    /** Like {@link #memberPromote}, without blocking. */
    public CompletableFuture<MemberList> memberPromoteAsync(long id) {
        return members.promote(id);
    }

    /**
     * Transfers the leadership to another voter.
     *
     * @param leader the leader's endpoint, one of {@link #endpoints()}; other members refuse the request
     * @param target id of the voter that becomes the leader
     * @throws IllegalArgumentException if {@code leader} is not one of the endpoints
     */
    public void moveLeader(Endpoint leader, long target) {
        Blocking.join(moveLeaderAsync(leader, target));
    }

    /** Like {@link #moveLeader}, without blocking. */
    public CompletableFuture<Void> moveLeaderAsync(Endpoint leader, long target) {
        return maintenance.moveLeader(leader, target);
    }

    /**
     * The state of the server at one endpoint. The request is sent only once, so the call fails as soon as a connection
     * is refused.
     *
     * @param endpoint one of {@link #endpoints()}
     * @throws IllegalArgumentException if {@code endpoint} is not one of them
     */
    public MemberStatus status(Endpoint endpoint) {
        return Blocking.join(statusAsync(endpoint));
    }

    /** Like {@link #status}, without blocking. */
    public CompletableFuture<MemberStatus> statusAsync(Endpoint endpoint) {
        return maintenance.status(endpoint);
    }

    /** The active alarms of the cluster. */
    public AlarmList alarmList() {
        return Blocking.join(alarmListAsync());
    }

    /** Like {@link #alarmList}, without blocking. */
    public CompletableFuture<AlarmList> alarmListAsync() {
        return maintenance.alarms();
    }

    /** Clears all alarms, and returns them. If its cause remains, an alarm returns. */
    public AlarmList alarmDisarm() {
        return Blocking.join(alarmDisarmAsync());
    }

    /** Like {@link #alarmDisarm()}, without blocking. */
    public CompletableFuture<AlarmList> alarmDisarmAsync() {
        return maintenance.disarm(any -> true);
    }

    /** Like {@link #alarmDisarm()}, but only for the alarms of one type. */
    public AlarmList alarmDisarm(Alarm.Type type) {
        return Blocking.join(maintenance.disarm(type::equals));
    }

    /**
     * Returns the space of deleted data to the disk of one server. May take longer than other requests.
     *
     * @param endpoint one of {@link #endpoints()}
     * @throws IllegalArgumentException if {@code endpoint} is not one of them
     */
    public void defragment(Endpoint endpoint) {
        Blocking.join(defragmentAsync(endpoint));
    }

    /** Like {@link #defragment}, without blocking. */
    public CompletableFuture<Void> defragmentAsync(Endpoint endpoint) {
        return maintenance.defragment(endpoint);
    }

    /**
     * A hash of the keys of one server, for comparison with others. Reads its entire store.
     *
     * @param endpoint one of {@link #endpoints()}
     * @param revision the latest revision to include, 0 for the current one
     * @throws IllegalArgumentException if {@code endpoint} is not one of them
     */
    public HashKvResult hashKv(Endpoint endpoint, long revision) {
        return Blocking.join(hashKvAsync(endpoint, revision));
    }

    /** Like {@link #hashKv}, without blocking. */
    public CompletableFuture<HashKvResult> hashKvAsync(Endpoint endpoint, long revision) {
        return maintenance.hashKv(endpoint, revision);
    }

    /**
     * Saves a backup of the data of one server, in the format of etcd's snapshots. Blocks until it is complete, which
     * takes as long as the transfer; the request timeout applies only until the server has answered at all. A raft-kv
     * server refuses if it has no majority, or if the backup would lack further keyspaces; use {@link #backups} then.
     *
     * @param endpoint one of {@link #endpoints()}
     * @param output receives the backup; not closed
     * @throws IllegalArgumentException if {@code endpoint} is not one of them
     * @throws IOException if {@code output} fails
     */
    public SnapshotResult snapshot(Endpoint endpoint, OutputStream output) throws IOException {
        status(endpoint);
        var login = connections.login();
        return new SnapshotDownload(endpoint, output)
                .run(connections.only(endpoint).channel(0), login == null ? "" : Blocking.join(login.token()));
    }

    /**
     * Empty unless this client has logged in.
     *
     * @hidden
     */
    @Internal
    public String token() {
        var login = connections.login();
        return login == null ? "" : login.lastToken();
    }

    /** Saves and restores any keyspace. */
    public Backups backups() {
        return new Backups(this, connections);
    }

    /**
     * Closes the connections. Open requests fail at once; the outcome of open writes is unknown. Leases and locks count as lost,
     * but their keys stay until they expire, so close those first.
     */
    @Override
    public void close() {
        connections.close();
    }

    Duration requestTimeout() {
        return config.requestTimeout();
    }
}
