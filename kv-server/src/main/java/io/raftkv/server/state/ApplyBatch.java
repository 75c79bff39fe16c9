package io.raftkv.server.state;

import com.google.protobuf.ByteString;
import io.raftkv.client.proto.etcdserverpb.AlarmMember;
import io.raftkv.client.proto.etcdserverpb.AlarmRequest;
import io.raftkv.client.proto.etcdserverpb.AlarmResponse;
import io.raftkv.client.proto.etcdserverpb.AuthStatusResponse;
import io.raftkv.client.proto.etcdserverpb.CompactionRequest;
import io.raftkv.client.proto.etcdserverpb.CompactionResponse;
import io.raftkv.client.proto.etcdserverpb.DeleteRangeRequest;
import io.raftkv.client.proto.etcdserverpb.DeleteRangeResponse;
import io.raftkv.client.proto.etcdserverpb.LeaseGrantRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseGrantResponse;
import io.raftkv.client.proto.etcdserverpb.LeaseRevokeRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseRevokeResponse;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.PutResponse;
import io.raftkv.client.proto.etcdserverpb.ResponseHeader;
import io.raftkv.client.proto.etcdserverpb.TxnRequest;
import io.raftkv.client.proto.etcdserverpb.TxnResponse;
import io.raftkv.server.catalog.Catalog;
import io.raftkv.server.catalog.CatalogException;
import io.raftkv.server.catalog.CatalogRecords;
import io.raftkv.server.mvcc.BatchLeases;
import io.raftkv.server.mvcc.Compaction;
import io.raftkv.server.mvcc.EventRecord;
import io.raftkv.server.mvcc.KeyCaches;
import io.raftkv.server.mvcc.KvError;
import io.raftkv.server.mvcc.KvException;
import io.raftkv.server.mvcc.LeaseRecords;
import io.raftkv.server.mvcc.RecentEvents;
import io.raftkv.server.mvcc.ResponseLimit;
import io.raftkv.server.mvcc.ResponseSize;
import io.raftkv.server.mvcc.RevisionWriter;
import io.raftkv.server.mvcc.StoreState;
import io.raftkv.server.mvcc.StoredLease;
import io.raftkv.server.mvcc.StoredVersion;
import io.raftkv.server.mvcc.TxnRunner;
import io.raftkv.server.mvcc.VersionKey;
import io.raftkv.server.permissions.Access;
import io.raftkv.server.permissions.AuthChanges;
import io.raftkv.server.permissions.AuthState;
import io.raftkv.server.permissions.Caller;
import io.raftkv.server.proto.CatalogAnswer;
import io.raftkv.server.proto.CatalogChange;
import io.raftkv.server.proto.ClaimMember;
import io.raftkv.server.proto.ClaimMemberAnswer;
import io.raftkv.server.proto.InternalRequest;
import io.raftkv.server.proto.JudgeLeases;
import io.raftkv.server.proto.LeaseJudgement;
import io.raftkv.server.proto.MemberAttributes;
import io.raftkv.server.proto.OpenSession;
import io.raftkv.server.proto.RaiseRevision;
import io.raftkv.server.proto.RenewLeases;
import io.raftkv.server.proto.RenewLeasesAnswer;
import io.raftkv.server.proto.RetireMember;
import io.raftkv.server.store.Cursor;
import io.raftkv.server.store.Space;
import io.raftkv.server.store.StoreTransaction;
import java.util.List;
import java.util.OptionalLong;

/**
 * Requests that are applied together. Each request sees the effects of earlier ones, and all take effect in one atomic
 * {@link #commit}, which includes the applied index. A refused request changes nothing. Used only by the applier.
 * Closing without commit discards all effects.
 *
 * <p>Responses are incomplete if they are not wanted.
 */
public final class ApplyBatch implements AutoCloseable {

    /**
     * Every member keeps all leases in memory, about 260 bytes for each. The limit must be the same on all members.
     * Otherwise their stores would differ.
     */
    public static final int MAX_LEASES = 250_000;

    private static final long ENOUGH_BYTES = 16 << 20;

    private final MvccStore store;
    private final StoreTransaction transaction;
    private final Cursor keys;
    private final KeyCaches caches;
    private final RecentEvents.Batch events;
    private final BatchLeases leases;
    private final Sessions sessions;
    private StoreState.Format format;
    private final int deletesPerStep;
    private final int maxInlineBytes;
    private AuthState auth;
    private Catalog catalog;
    private boolean committed;
    private long revision;
    private long compactedRevision;
    private OptionalLong pendingBump;
    private boolean reclaims;
    private boolean retires;
    private ActiveAlarms alarms;
    private boolean alarmsHaveChanged;

    ApplyBatch(
            MvccStore store,
            StoreTransaction transaction,
            KeyCaches caches,
            RecentEvents.Batch events,
            StoreLimits limits) {
        var state = store.state();
        this.store = store;
        this.transaction = transaction;
        this.keys = transaction.cursor(Space.KEYS);
        this.caches = caches;
        this.events = events;
        this.leases =
                new BatchLeases(transaction, caches.leases(), store.leases().count());
        this.sessions = new Sessions(transaction);
        boolean separates = store.separatesValues();
        this.format = separates ? state.format().atLeast(StoreState.Format.SEPARATE_VALUES) : state.format();
        this.maxInlineBytes = separates ? limits.maxInlineBytes() : Integer.MAX_VALUE;
        this.auth = store.auth();
        this.catalog = store.catalog();
        this.revision = state.revision();
        this.compactedRevision = state.compactedRevision();
        this.pendingBump = state.pendingBump();
        this.alarms = store.alarms();
        this.deletesPerStep = limits.recordsPerStep();
    }

    /** Refuses a request that its caller may not make, according to the users and roles as of this request. */
    void requireAccess(Caller caller, InternalRequest request) throws KvException {
        if (auth.isEnabled()) {
            accessOf(caller).require(request);
        }
    }

    private Access accessOf(Caller caller) {
        return new Access(
                auth, caller, (lease, from) -> LeaseRecords.firstKey(transaction, lease, from), caches.leases());
    }

    /**
     * Executes a request that changes users or roles. Creates no revision.
     *
     * @param index the log index of the request
     */
    AuthStatusResponse changeAuth(InternalRequest request, long index) throws KvException {
        var next = AuthChanges.apply(auth, request, index);
        if (next.changedAt() != auth.changedAt()) {
            AuthRecords.replace(transaction, auth, next);
            auth = next;
            caches.leases().clear(); // so that the former permissions can be freed
        }
        return AuthStatusResponse.newBuilder()
                .setHeader(header(revision))
                .setEnabled(auth.isEnabled())
                .setAuthRevision(auth.revision())
                .build();
    }

    /** Changes the catalog of keyspaces, or answers why not. Creates no revision. */
    CatalogAnswer change(CatalogChange change) {
        try {
            var next = catalog.after(change);
            CatalogRecords.replace(transaction, catalog, next);
            catalog = next;
            if (change.hasConfigure() || change.hasAddWithRate()) {
                format = format.atLeast(StoreState.Format.KEYSPACE_SETTINGS);
            }
            if (change.hasAddWithAuth()) {
                format = format.atLeast(StoreState.Format.COPIED_AUTH);
            }
            if (change.hasRestore() || change.hasShrink()) {
                format = format.atLeast(StoreState.Format.RESTORED_KEYSPACES);
            }
            return CatalogAnswer.getDefaultInstance();
        } catch (CatalogException refused) {
            return refused.toAnswer();
        }
    }

    /** Puts a key. */
    public PutResponse put(PutRequest request) throws KvException {
        return put(request, ResponseSize.in(ResponseLimit.UNLIMITED));
    }

    PutResponse put(PutRequest request, ResponseSize answer) throws KvException {
        var writer = nextRevision(answer);
        writer.check(request);
        var response = writer.put(request);
        revision = writer.revision();
        return response.setHeader(header(revision)).build();
    }

    /** Deletes the keys of an interval. */
    public DeleteRangeResponse deleteRange(DeleteRangeRequest request) {
        return deleteRange(request, ResponseSize.in(ResponseLimit.UNLIMITED));
    }

    DeleteRangeResponse deleteRange(DeleteRangeRequest request, ResponseSize answer) {
        var writer = nextRevision(answer);
        var response = writer.deleteRange(request);
        revision = writer.revision();
        return response.setHeader(header(revision)).build();
    }

    /** Executes a Txn atomically. */
    public TxnResponse txn(TxnRequest request) throws KvException {
        return txn(request, ResponseSize.in(ResponseLimit.UNLIMITED));
    }

    TxnResponse txn(TxnRequest request, ResponseSize answer) throws KvException {
        var writer = nextRevision(answer);
        var response = new TxnRunner(writer, answer).run(request);
        revision = writer.revision();
        return response.setHeader(header(revision)).build();
    }

    /** Makes older revisions unreadable immediately. {@link Compaction} frees their space later. */
    public CompactionResponse compact(CompactionRequest request) throws KvException {
        if (request.getRevision() <= compactedRevision) {
            throw new KvException(KvError.COMPACTED);
        }
        if (request.getRevision() > revision) {
            throw new KvException(KvError.FUTURE_REVISION);
        }
        compactedRevision = request.getRevision();
        reclaims |= request.getPhysical();
        return CompactionResponse.newBuilder().setHeader(header(revision)).build();
    }

    /** Raises the revision as {@link RestoredStore#raise} does, and compacts up to it, if that is {@linkplain StoreState#pendingBump pending}. */
    RaiseRevision raise(RaiseRevision request) {
        if (pendingBump.isPresent()) {
            pendingBump = OptionalLong.empty();
            revision = Math.max(revision + 1, request.getRevision());
            compactedRevision = revision;
            var mark = new StoredVersion(
                    VersionKey.of(ByteString.EMPTY, revision, 0, VersionKey.Kind.PUT),
                    StoredVersion.encode(0, 0, 0, ByteString.EMPTY));
            EventRecord.write(transaction, mark, maxInlineBytes);
            events.skipRevisions();
        }
        return request;
    }

    /**
     * Grants a lease, to which keys can then be attached.
     *
     * @param request the id, which must not be 0, and the TTL. Both are used unchanged
     * @param index the log index of the request
     */
    public LeaseGrantResponse grant(LeaseGrantRequest request, long index) throws KvException {
        if (leases.get(request.getID()) != null) {
            throw new KvException(KvError.LEASE_EXISTS);
        }
        if (leases.count() >= MAX_LEASES) {
            throw new KvException(KvError.TOO_MANY_LEASES);
        }
        leases.grant(new StoredLease(request.getID(), request.getTTL(), index, 0));
        return LeaseGrantResponse.newBuilder()
                .setHeader(header(revision))
                .setID(request.getID())
                .setTTL(request.getTTL())
                .build();
    }

    /** Ends a lease and deletes its keys, in one revision. */
    public LeaseRevokeResponse revoke(LeaseRevokeRequest request) throws KvException {
        if (leases.get(request.getID()) == null) {
            throw new KvException(KvError.LEASE_NOT_FOUND);
        }
        revoke(request.getID());
        return LeaseRevokeResponse.newBuilder().setHeader(header(revision)).build();
    }

    private void revoke(long lease) {
        var writer = nextRevision(ResponseSize.forNobody());
        writer.revoke(lease);
        revision = writer.revision();
    }

    /**
     * Renews leases for their full TTL, except those with keys that the caller may not write.
     *
     * @param index the log index of the request
     */
    public RenewLeasesAnswer renew(RenewLeases request, Caller caller, long index) {
        var answer = RenewLeasesAnswer.newBuilder();
        var access = accessOf(caller);
        for (long id : request.getIdsList()) {
            var lease = leases.get(id);
            if (!access.mayWriteLease(id)) {
                answer.addDenied(id);
            } else if (lease != null) {
                leases.record(lease.renewedAt(index));
            }
            answer.addTtls(lease == null ? 0 : lease.ttlSeconds());
        }
        return answer.build();
    }

    /**
     * Ends expired leases, each in its own revision, and records the remaining time of others, so that a new leader
     * does not start them from their full TTL. If a lease was renewed after the leader's decision, this has no effect
     * on it, even if the leader has changed since.
     */
    public JudgeLeases judge(JudgeLeases request) {
        for (LeaseJudgement judgement : request.getLeasesList()) {
            var lease = leases.get(judgement.getId());
            if (lease == null || lease.renewedAt() != judgement.getRenewedAt()) {
                continue;
            }
            if (judgement.getSecondsLeft() == 0) {
                revoke(lease.id());
            } else {
                leases.record(lease.withRemaining(judgement.getSecondsLeft()));
            }
        }
        return request;
    }

    /**
     * Opens a session.
     *
     * @param index the log index of the request
     */
    OpenSession open(OpenSession request, long index) {
        sessions.open(request.getId(), index);
        return request;
    }

    /**
     * Whether further requests must go into another batch. A short request can write much, as a deletion of many keys does. A change of
     * permissions ends the batch, because the earlier permissions apply to its data until the change is durable.
     */
    boolean isFull() {
        return events.bytes() >= ENOUGH_BYTES || store.changesPermissions(auth);
    }

    Sessions sessions() {
        return sessions;
    }

    /**
     * Raises or clears an alarm. Creates no revision. Like etcd, returns the alarm, or none if the request names no kind
     * of alarm or clears an alarm that is not active.
     */
    public AlarmResponse alarm(AlarmRequest request) {
        var alarm = ActiveAlarms.of(request);
        var affected = switch (request.getAction()) {
            case GET -> alarms.list(request.getAlarmValue());
            case ACTIVATE -> ActiveAlarms.isOfAnyKind(alarm) ? List.of(alarm) : List.<AlarmMember>of();
            case DEACTIVATE -> alarms.contains(alarm) ? List.of(alarm) : List.<AlarmMember>of();
            case UNRECOGNIZED -> List.<AlarmMember>of();
        };
        if (!affected.isEmpty() && request.getAction() != AlarmRequest.AlarmAction.GET) {
            boolean isActive = request.getAction() == AlarmRequest.AlarmAction.ACTIVATE;
            alarms = isActive ? alarms.with(transaction, alarm) : alarms.without(transaction, alarm);
            alarmsHaveChanged = true;
        }
        return AlarmResponse.newBuilder()
                .setHeader(header(revision))
                .addAllAlarms(affected)
                .build();
    }

    /** The alarms that are active after the requests so far. */
    ActiveAlarms alarms() {
        return alarms;
    }

    ResponseHeader header(long at) {
        return store.header(at);
    }

    /** Stores the attributes of a member, replacing earlier ones. Creates no revision. */
    public MemberAttributes remember(MemberAttributes attributes) {
        MemberRecords.put(transaction, attributes);
        return attributes;
    }

    /** Marks a member's id as retired, so that no other member ever gets it. Creates no revision. */
    public RetireMember retire(RetireMember request) {
        retires = true;
        MemberRecords.retire(transaction, request.getId());
        return request;
    }

    /**
     * Stores the attributes of a new member, unless its id is retired or another server has stored attributes for it. A
     * server can repeat its claim with the same number until it is running as the member and announces attributes
     * without a number. After that it has data, and must not start without it.
     */
    public ClaimMemberAnswer claim(ClaimMember request) {
        var attributes = request.getAttributes();
        var known = MemberRecords.get(transaction, attributes.getId());
        boolean again = known != null && attributes.getClaim() != 0 && known.getClaim() == attributes.getClaim();
        boolean free = (known == null || again) && !MemberRecords.isRetired(transaction, attributes.getId());
        if (free) {
            MemberRecords.put(transaction, attributes);
        }
        return ClaimMemberAnswer.newBuilder().setGranted(free).build();
    }

    /**
     * Makes the effects of all requests visible atomically. May be called once.
     *
     * @param appliedIndex index of the last log entry of this batch
     */
    public void commit(long appliedIndex) {
        var written = format.atLeast(leases.haveChanged() ? StoreState.Format.LEASES : StoreState.Format.KEYS)
                .atLeast(sessions.haveChanged() ? StoreState.Format.SESSIONS : StoreState.Format.KEYS)
                .atLeast(alarmsHaveChanged ? StoreState.Format.ALARMS : StoreState.Format.KEYS)
                .atLeast(catalog.isUsed() ? StoreState.Format.CATALOG : StoreState.Format.KEYS);
        var state = new StoreState(revision, compactedRevision, appliedIndex, written)
                .withAuthChangedAt(auth.changedAt())
                .withPendingBump(pendingBump);
        boolean hasRaised = !pendingBump.equals(store.state().pendingBump());
        transaction.put(Space.META, StoreState.KEY, state.encode());
        store.commit(transaction, events, leases, alarms, state, auth);
        committed = true;
        if (hasRaised) {
            caches.clear(revision); // they have not seen the mark
        }
        store.publish(catalog);
        if (retires) {
            store.announceRetirement();
        }
        if (reclaims) {
            var _ = store.compaction().reclaim(); // on every member, because any disk may be full
        }
    }

    @Override
    public void close() {
        if (!committed) {
            caches.clear(store.state().revision());
        }
        keys.close();
        transaction.close();
    }

    private RevisionWriter nextRevision(ResponseSize answer) {
        return new RevisionWriter(
                transaction,
                keys,
                caches,
                events,
                leases,
                revision,
                compactedRevision,
                answer,
                deletesPerStep,
                maxInlineBytes);
    }
}
