package io.raftkv.server.state;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.node.StateMachine;
import io.raftkv.raft.snapshot.Snapshot;
import io.raftkv.raft.snapshot.SnapshotManifest;
import io.raftkv.raft.snapshot.SnapshotReceiver;
import io.raftkv.raft.storage.StorageException;
import io.raftkv.server.mvcc.KvError;
import io.raftkv.server.mvcc.KvException;
import io.raftkv.server.mvcc.RequestChecker;
import io.raftkv.server.mvcc.ResponseLimit;
import io.raftkv.server.mvcc.ResponseSize;
import io.raftkv.server.permissions.Caller;
import io.raftkv.server.proto.CatalogChange;
import io.raftkv.server.proto.InternalRequest;
import io.raftkv.server.proto.SessionOutcome;
import io.raftkv.server.proto.SessionWrite;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.random.RandomGenerator;

/**
 * Applies log entries to the {@link MvccStore}, in one transaction for each batch that includes the applied index.
 * Requests are not copied while they are decoded: their keys and values are slices of the entry's payload until they
 * reach the store.
 *
 * <p>A crash resets the state, including the applied index, to the last flush of the store. The node then applies the
 * later log entries again.
 */
public final class KvStateMachine implements StateMachine<KvResult> {

    /**
     * The maximum depth that any server may have accepted, plus three levels for a session's write: an
     * {@link InternalRequest} that contains a {@link SessionWrite} that contains an {@link InternalRequest}.
     */
    private static final int MAX_MESSAGE_DEPTH = RequestChecker.MAX_MESSAGE_DEPTH + 3;

    private static final KvResult UNANSWERED = new KvResult.Unanswered();

    private final MvccStore store;
    private final RandomGenerator random;
    private final long maxAnswerBytes;

    /**
     * A state machine with the state of this store.
     *
     * @param random creates the ids of snapshots; used only by the thread that calls {@link #snapshot()}
     */
    public KvStateMachine(MvccStore store, RandomGenerator random) {
        this(store, random, Long.MAX_VALUE);
    }

    /**
     * A state machine with limited memory for responses.
     *
     * @param maxAnswerBytes the maximum memory of all responses of one batch. If the response to a request does not
     *     fit, the request is executed, and the client gets an error that says so
     */
    public KvStateMachine(MvccStore store, RandomGenerator random, long maxAnswerBytes) {
        this.store = store;
        this.random = random;
        this.maxAnswerBytes = maxAnswerBytes;
    }

    @Override
    public long appliedIndex() {
        return store.state().appliedIndex();
    }

    @Override
    public boolean mayUseReserve(ByteBuffer command) {
        try {
            return SpaceNeeded.by(InternalRequest.parseFrom(command.duplicate())) == 0;
        } catch (InvalidProtocolBufferException e) {
            return false;
        }
    }

    @Override
    public long durableIndex() {
        return store.durableIndex();
    }

    @Override
    public void persist() {
        store.flush();
    }

    @Override
    public Snapshot snapshot() {
        return store.snapshot(random.nextLong());
    }

    @Override
    public SnapshotReceiver receive(SnapshotManifest manifest) {
        return store.receive(manifest);
    }

    @Override
    public void install(long lastIncludedIndex) {
        store.install(lastIncludedIndex);
    }

    /**
     * {@inheritDoc}
     *
     * @throws StorageException if an entry cannot be decoded or the storage fails. The server must then stop. The store
     *     has the effects of exactly the entries up to its applied index
     */
    @Override
    public List<KvResult> apply(List<LogEntry> commands) {
        return apply(commands, position -> true);
    }

    @Override
    public List<KvResult> apply(List<LogEntry> commands, IntPredicate isAwaited) {
        List<KvResult> results = new ArrayList<>(commands.size());
        var limit = new BatchLimit(maxAnswerBytes);
        while (results.size() < commands.size()) {
            try (var batch = store.newBatch()) {
                while (results.size() < commands.size() && !batch.isFull()) {
                    LogEntry command = commands.get(results.size());
                    var answer = isAwaited.test(results.size()) ? ResponseSize.in(limit) : ResponseSize.forNobody();
                    results.add(apply(batch, decode(command), command.index(), answer));
                }
                batch.commit(commands.get(results.size() - 1).index());
            }
        }
        return results;
    }

    /** The remaining memory for the responses of a batch. */
    private static final class BatchLimit implements ResponseLimit {
        private long left;

        BatchLimit(long left) {
            this.left = left;
        }

        @Override
        public boolean take(long bytes) {
            boolean fits = bytes <= left;
            left -= fits ? bytes : 0;
            return fits;
        }
    }

    private static KvResult apply(ApplyBatch batch, InternalRequest request, long index, ResponseSize answer) {
        try {
            Message response = execute(batch, Caller.of(request), request, index, answer);
            return answer.isWanted() ? new KvResult.Done(response) : UNANSWERED;
        } catch (KvException e) {
            return new KvResult.Refused(e.error());
        }
    }

    private static Message execute(
            ApplyBatch batch, Caller caller, InternalRequest request, long index, ResponseSize answer)
            throws KvException {
        batch.requireAccess(caller, request);
        batch.alarms().check(request);
        return switch (request.getRequestCase()) {
            case PUT -> batch.put(request.getPut(), answer);
            case DELETE_RANGE -> batch.deleteRange(request.getDeleteRange(), answer);
            case TXN -> batch.txn(request.getTxn(), answer);
            case COMPACTION -> batch.compact(request.getCompaction());
            case RAISE_REVISION -> batch.raise(request.getRaiseRevision());
            case MEMBER_ATTRIBUTES -> batch.remember(request.getMemberAttributes());
            case RETIRE_MEMBER -> batch.retire(request.getRetireMember());
            case CLAIM_MEMBER -> batch.claim(request.getClaimMember());
            case GRANT_LEASE -> batch.grant(request.getGrantLease(), index);
            case REVOKE_LEASE -> batch.revoke(request.getRevokeLease());
            case RENEW_LEASES -> batch.renew(request.getRenewLeases(), caller, index);
            case JUDGE_LEASES -> batch.judge(request.getJudgeLeases());
            case OPEN_SESSION -> batch.open(request.getOpenSession(), index);
            case SESSION_WRITE -> executeOnce(batch, caller, request.getSessionWrite(), index, answer);
            case ALARM -> batch.alarm(request.getAlarm());
            case CHANGE_CATALOG -> batch.change(request.getChangeCatalog());
            case AUTH_ENABLE,
                    AUTH_DISABLE,
                    USER_ADD,
                    USER_DELETE,
                    USER_CHANGE_PASSWORD,
                    USER_GRANT_ROLE,
                    USER_REVOKE_ROLE,
                    ROLE_ADD,
                    ROLE_DELETE,
                    ROLE_GRANT_PERMISSION,
                    ROLE_REVOKE_PERMISSION,
                    SET_TOKEN_KEY,
                    COPY_AUTH -> batch.changeAuth(request, index);
            case REQUEST_NOT_SET -> throw new IllegalStateException("decoding refuses empty requests");
        };
    }

    /**
     * Executes a session's write unless it was executed before. Refusals are recorded too, because a refused write that
     * arrives again might otherwise succeed. The exception is a caller who must first prove their identity again, and
     * then repeats the write.
     */
    private static Message executeOnce(
            ApplyBatch batch, Caller caller, SessionWrite request, long index, ResponseSize answer) throws KvException {
        var before = batch.sessions().earlierOutcome(request);
        if (before != null) {
            return Sessions.answerAgain(request.getWrite(), before, batch.header(before.getRevision()));
        }
        try {
            Message response = execute(batch, caller, request.getWrite(), index, answer);
            batch.sessions().remember(request, Sessions.summaryOf(response), index);
            return response;
        } catch (KvException refused) {
            if (refused.error() == KvError.AUTH_REVISION_OLD || refused.error() == KvError.USER_NAME_EMPTY) {
                throw refused;
            }
            var outcome = SessionOutcome.newBuilder()
                    .setRefused(refused.error().name())
                    .build();
            batch.sessions().remember(request, outcome, index);
            throw refused;
        }
    }

    /**
     * Never skips an entry. If some servers skipped an entry that others apply, their states would differ permanently.
     */
    public static InternalRequest decode(LogEntry command) {
        InternalRequest request;
        try {
            request = parse(command.payload());
        } catch (InvalidProtocolBufferException e) {
            throw new StorageException(undecodable(command, e.toString()), e);
        }
        if (request.getRequestCase() == InternalRequest.RequestCase.REQUEST_NOT_SET
                || (request.hasChangeCatalog()
                        && request.getChangeCatalog().getChangeCase() == CatalogChange.ChangeCase.CHANGE_NOT_SET)) {
            throw new StorageException(undecodable(command, "it contains no request that this version supports"));
        }
        return request;
    }

    /** The request in a payload. Its keys and values are slices of the payload. */
    static InternalRequest parse(ByteBuffer payload) throws InvalidProtocolBufferException {
        CodedInputStream input =
                UnsafeByteOperations.unsafeWrap(payload.duplicate()).newCodedInput();
        input.enableAliasing(true);
        input.setRecursionLimit(MAX_MESSAGE_DEPTH);
        try {
            return InternalRequest.parseFrom(input);
        } catch (InvalidProtocolBufferException e) {
            throw e;
        } catch (IOException e) {
            throw new InvalidProtocolBufferException(e);
        }
    }

    private static String undecodable(LogEntry command, String reason) {
        return "log entry " + command.index() + " of term " + command.term() + " cannot be decoded: " + reason
                + "; if a newer version of the server wrote it, upgrade this one";
    }
}
