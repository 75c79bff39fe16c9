package io.raftkv.server.api;

import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.micrometer.core.instrument.MeterRegistry;
import io.raftkv.client.internal.SnapshotLabel;
import io.raftkv.client.proto.etcdserverpb.AlarmMember;
import io.raftkv.client.proto.etcdserverpb.AlarmRequest;
import io.raftkv.client.proto.etcdserverpb.AlarmResponse;
import io.raftkv.client.proto.etcdserverpb.AlarmType;
import io.raftkv.client.proto.etcdserverpb.DefragmentRequest;
import io.raftkv.client.proto.etcdserverpb.DefragmentResponse;
import io.raftkv.client.proto.etcdserverpb.DowngradeInfo;
import io.raftkv.client.proto.etcdserverpb.HashKVRequest;
import io.raftkv.client.proto.etcdserverpb.HashKVResponse;
import io.raftkv.client.proto.etcdserverpb.HashRequest;
import io.raftkv.client.proto.etcdserverpb.HashResponse;
import io.raftkv.client.proto.etcdserverpb.MaintenanceGrpc;
import io.raftkv.client.proto.etcdserverpb.MoveLeaderRequest;
import io.raftkv.client.proto.etcdserverpb.MoveLeaderResponse;
import io.raftkv.client.proto.etcdserverpb.SnapshotRequest;
import io.raftkv.client.proto.etcdserverpb.SnapshotResponse;
import io.raftkv.client.proto.etcdserverpb.StatusRequest;
import io.raftkv.client.proto.etcdserverpb.StatusResponse;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.raft.node.RaftStatus;
import io.raftkv.server.api.admission.Authentication;
import io.raftkv.server.api.admission.Responses;
import io.raftkv.server.api.flow.ResponseMemory;
import io.raftkv.server.backup.EtcdDatabase;
import io.raftkv.server.backup.WholeLog;
import io.raftkv.server.kv.ReplicatedStore;
import io.raftkv.server.maintenance.Alarms;
import io.raftkv.server.maintenance.StoreHashes;
import io.raftkv.server.members.MemberChanges;
import io.raftkv.server.mvcc.KvError;
import io.raftkv.server.mvcc.KvException;
import io.raftkv.server.observe.Health;
import io.raftkv.server.observe.Version;
import io.raftkv.server.permissions.Access;
import io.raftkv.server.permissions.Caller;
import io.raftkv.server.state.FrozenStore;
import io.raftkv.server.state.KvResult;
import io.raftkv.server.state.MvccStore;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The implemented part of etcd's Maintenance service. Only Alarm, Snapshot and MoveLeader need a quorum. */
public final class MaintenanceService extends MaintenanceGrpc.MaintenanceImplBase {

    private final RaftNode<KvResult> node;
    private final MvccStore store;
    private final ReplicatedStore replicated;
    private final StoreHashes hashes;
    private final Alarms alarms;
    private final Supplier<Map<Long, Long>> nonces;
    private final SnapshotSender snapshots;

    /**
     * Serves requests about this member.
     *
     * @param nonces those of the cluster's bootstrap
     * @param registry receives the meters for backups
     */
    public MaintenanceService(
            RaftNode<KvResult> node,
            MvccStore store,
            ReplicatedStore replicated,
            StoreHashes hashes,
            Alarms alarms,
            Supplier<Map<Long, Long>> nonces,
            MeterRegistry registry) {
        this.nonces = nonces;
        this.node = node;
        this.store = store;
        this.replicated = replicated;
        this.hashes = hashes;
        this.alarms = alarms;
        this.snapshots = new SnapshotSender(store, this::database, Version.API, SnapshotSender.MAX_PAUSE, registry);
    }

    /** Counts the snapshots that a majority has confirmed, and that a client has received completely. */
    public LongAdder backupsSent() {
        return snapshots.sent();
    }

    /** Counts the snapshots that could not be made, were abandoned, or were made without a majority. */
    public LongAdder backupsFailed() {
        return snapshots.failed();
    }

    private EtcdDatabase database(FrozenStore frozen) {
        var status = node.status();
        var label =
                new SnapshotLabel(store.header().getClusterId(), frozen.state().appliedIndex(), nonces.get());
        return new EtcdDatabase(frozen, status.term(), status.configuration().voters(), label);
    }

    @Override
    public void status(StatusRequest request, StreamObserver<StatusResponse> observer) {
        Responses.send(replicated.readNow(this::status), observer);
    }

    private StatusResponse status() {
        var header = store.header();
        RaftStatus status = node.status();
        var response = StatusResponse.newBuilder()
                .setHeader(header)
                .setVersion(Version.API)
                .setStorageVersion(Version.API)
                .setDbSize(store.sizeInBytes())
                .setDbSizeInUse(store.liveSizeInBytes())
                .setDbSizeQuota(replicated.quotaBytes())
                .setDowngradeInfo(DowngradeInfo.getDefaultInstance())
                .setLeader(status.leader())
                .setRaftIndex(status.commitIndex())
                .setRaftTerm(status.term())
                .setRaftAppliedIndex(status.appliedIndex())
                .setIsLearner(!status.configuration().isVoter(status.self()));
        if (status.leader() == 0) {
            response.addErrors("etcdserver: no leader");
        }
        store.alarms().list().forEach(alarm -> response.addErrors(print(alarm)));
        long behind = node.entriesBehind();
        if (behind > 0) {
            response.addErrors(behind + " entries behind the leader");
        }
        for (var disk : List.of(Health.ofDisk(node.diskShortage()), Health.ofStall(node.diskStall()))) {
            if (!disk.isGood()) {
                response.addErrors(disk.reason());
            }
        }
        return response.build();
    }

    private static String print(AlarmMember alarm) {
        var kind = alarm.getAlarm();
        return "memberID:" + Long.toUnsignedString(alarm.getMemberID()) + " alarm:"
                + (kind == AlarmType.UNRECOGNIZED ? alarm.getAlarmValue() : kind.name());
    }

    @Override
    public void alarm(AlarmRequest request, StreamObserver<AlarmResponse> observer) {
        Responses.send(alarms.request(request, Authentication.caller()), observer);
    }

    @Override
    public void hash(HashRequest request, StreamObserver<HashResponse> observer) {
        Responses.send(hashes.hashOfEverything(), observer);
    }

    @Override
    public void hashKV(HashKVRequest request, StreamObserver<HashKVResponse> observer) {
        Responses.send(
                hashes.hash(request.getRevision()),
                hash -> HashKVResponse.newBuilder()
                        .setHeader(request.getRevision() <= 0 ? store.header(hash.revision()) : store.header())
                        .setHash(hash.hash())
                        .setCompactRevision(hash.compactedRevision())
                        .setHashRevision(hash.revision())
                        .build(),
                observer);
    }

    /**
     * Sends a backup of this member's data in etcd's format, followed by its SHA-256 digest. The response cannot say that the backup
     * is stale or lacks keyspaces, so the call fails in these cases.
     */
    @Override
    public void snapshot(SnapshotRequest request, StreamObserver<SnapshotResponse> observer) {
        snapshots.send(
                (ServerCallStreamObserver<SnapshotResponse>) observer,
                ResponseMemory.current(),
                confirmCurrency().exceptionally(noMajority -> SnapshotSender.Currency.STALE),
                currency -> {
                    if (currency == SnapshotSender.Currency.STALE) {
                        throw incomplete("no majority confirms that this member has all acknowledged writes");
                    }
                    if (!store.catalog().keyspaces().isEmpty()) {
                        throw incomplete("a snapshot of default would lack the further keyspaces");
                    }
                    requireSoundData();
                    return null;
                });
    }

    private static StatusException incomplete(String reason) {
        return Status.FAILED_PRECONDITION
                .withDescription("etcdserver: " + reason + "; use 'kvctl snapshot save --all-keyspaces'")
                .asException();
    }

    private CompletableFuture<SnapshotSender.Currency> confirmCurrency() {
        return node.read().thenApply(index -> SnapshotSender.Currency.CONFIRMED);
    }

    /**
     * Without a leader, the snapshot also has the entries that this member could not apply. So the caller is checked again: the
     * call was admitted by the users in the store, which a crash may have set back to before they were enabled.
     *
     * @param needsUsers whether the keyspace must have copied those of the first one
     * @param ofUsers the service of the keyspace whose users have admitted the call
     */
    void snapshot(
            boolean allowsStale,
            boolean needsUsers,
            MaintenanceService ofUsers,
            StreamObserver<SnapshotResponse> observer) {
        var caller = Authentication.caller();
        var confirmed = confirmCurrency();
        snapshots.send(
                (ServerCallStreamObserver<SnapshotResponse>) observer,
                ResponseMemory.current(),
                allowsStale ? confirmed.exceptionally(noMajority -> SnapshotSender.Currency.STALE) : confirmed,
                currency -> {
                    if (ofUsers != this) {
                        ofUsers.requireRootByLatestUsers(caller);
                    }
                    if (currency == SnapshotSender.Currency.CONFIRMED) {
                        requireSoundData();
                    }
                    var whole = currency == SnapshotSender.Currency.STALE ? wholeLog() : null;
                    try {
                        if (currency == SnapshotSender.Currency.STALE && ofUsers == this) {
                            requireRoot(whole, caller);
                        }
                        if (needsUsers
                                && (whole == null ? store : whole.store())
                                        .auth()
                                        .isInitial()) {
                            throw new IOException(
                                    "the keyspace has not copied its users, and has never served a client");
                        }
                        return whole;
                    } catch (IOException | KvException refused) {
                        Stream.ofNullable(whole).forEach(WholeLog::close);
                        throw refused;
                    }
                });
    }

    /** A backup of wrong data would replace a good one. Without a majority, it may be all that is left, and is marked as stale. */
    private void requireSoundData() throws KvException {
        if (isCorrupt()) {
            throw new KvException(KvError.CORRUPT);
        }
    }

    boolean isCorrupt() {
        return store.alarms().has(node.status().self(), AlarmType.CORRUPT);
    }

    /** Checks a caller against the users at the end of this member's log, or against those that its leader confirms. */
    private void requireRootByLatestUsers(Caller caller) throws IOException, KvException {
        try (var whole = wholeLog()) {
            var status = node.status();
            if (whole == null && status.appliedIndex() < status.lastLogIndex()) {
                node.read().join();
            }
            requireRoot(whole, caller);
        } catch (CompletionException noMajority) {
            throw new IOException(
                    "the permission cannot be checked while default changes its leader; try again", noMajority);
        }
    }

    /** The log of a member that has never caught up may end long before the cluster got its users. */
    private void requireRoot(@Nullable WholeLog whole, Caller caller) throws IOException, KvException {
        var latest = whole == null ? store : whole.store();
        if (!replicated.hasCaughtUp() && !latest.hasAnnounced(node.status().self())) {
            throw new IOException(
                    "this member has never caught up, so it cannot check permissions; use another member, or stop it and use 'kvutl recover --save'");
        }
        new Access(latest.auth(), caller).requireRoot();
    }

    private @Nullable WholeLog wholeLog() throws IOException {
        var status = node.status();
        if (status.leader() != 0 || status.lastLogIndex() <= status.appliedIndex()) {
            return null;
        }
        var whole = WholeLog.of(node, store);
        if (whole == null) {
            throw new IOException(
                    "this member has no leader, and too little disk space to add its log to the snapshot; free as"
                            + " much as the store takes, or stop the server and use 'kvutl recover --save' with another disk");
        }
        return whole;
    }

    /** Merges the store's files. Needs no quorum. */
    @Override
    public void defragment(DefragmentRequest request, StreamObserver<DefragmentResponse> observer) {
        Responses.send(
                store.compaction().reclaim(),
                reclaimed -> DefragmentResponse.newBuilder()
                        .setHeader(store.header())
                        .build(),
                observer);
    }

    @Override
    public void moveLeader(MoveLeaderRequest request, StreamObserver<MoveLeaderResponse> observer) {
        Responses.send(
                MemberChanges.moveLeader(node, request.getTargetID()),
                moved -> MoveLeaderResponse.newBuilder()
                        .setHeader(store.header())
                        .build(),
                observer);
    }
}
