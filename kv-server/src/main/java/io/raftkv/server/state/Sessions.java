package io.raftkv.server.state;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.raftkv.client.proto.etcdserverpb.DeleteRangeResponse;
import io.raftkv.client.proto.etcdserverpb.PutResponse;
import io.raftkv.client.proto.etcdserverpb.RequestOp;
import io.raftkv.client.proto.etcdserverpb.ResponseHeader;
import io.raftkv.client.proto.etcdserverpb.ResponseOp;
import io.raftkv.client.proto.etcdserverpb.TxnRequest;
import io.raftkv.client.proto.etcdserverpb.TxnResponse;
import io.raftkv.server.mvcc.KvError;
import io.raftkv.server.mvcc.KvException;
import io.raftkv.server.proto.InternalRequest;
import io.raftkv.server.proto.SessionOutcome;
import io.raftkv.server.proto.SessionWrite;
import io.raftkv.server.store.BigEndian;
import io.raftkv.server.store.Cursor;
import io.raftkv.server.store.DamagedStoreException;
import io.raftkv.server.store.Space;
import io.raftkv.server.store.StoreTransaction;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lets clients repeat writes that the cluster must not execute twice (dissertation, 6.3: opening a session corresponds
 * to RegisterClient, and the number of a write to sequenceNum). For the latest writes of each session, the store
 * remembers the revision and whether the write succeeded, but not the data that it read.
 *
 * <p>In {@link Space#META}, a session has the key {@code session/ id} and the value {@code used at | answered}. Each
 * write whose answer the client may still request has the key {@code session/ id number} and its {@link SessionOutcome}
 * as the value. All members must discard the same sessions, so this depends only on the log: if there are too many
 * sessions, the least recently used one ends. {@code session-used/ index id} finds it.
 */
public final class Sessions {

    /** The maximum number of sessions. If there are more, the least recently used one ends. */
    static final int MAX_SESSIONS = 10_000;

    /** The maximum number of unanswered writes in a session. */
    static final int MAX_UNANSWERED = 1_024;

    /**
     * The last use of a session is recorded again only after this many log entries, because each record costs a write.
     */
    private static final long ENTRIES_BETWEEN_NOTES = 1_000;

    private static final byte[] SESSION = "session/".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] USED = "session-used/".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] COUNT = "sessions".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] NOTHING = {};

    /**
     * A session.
     *
     * @param usedAt the log index of a recent use
     * @param answered the client no longer waits for answers to writes up to this number
     */
    private record Session(long id, long usedAt, long answered) {}

    private final StoreTransaction transaction;
    private boolean haveChanged;

    Sessions(StoreTransaction transaction) {
        this.transaction = transaction;
    }

    boolean haveChanged() {
        return haveChanged;
    }

    /**
     * Whether a write can be answered again. This requires that it consists of puts or deletions and returns no data.
     */
    public static boolean canRemember(InternalRequest write) {
        return switch (write.getRequestCase()) {
            case PUT -> !write.getPut().getPrevKv();
            case DELETE_RANGE -> !write.getDeleteRange().getPrevKv();
            case TXN -> {
                var txn = write.getTxn();
                yield Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
                        .allMatch(
                                op -> op.hasRequestPut() && !op.getRequestPut().getPrevKv());
            }
            default -> false;
        };
    }

    /**
     * Opens a session.
     *
     * @param id a random number, so that a client of another or a deleted cluster cannot accidentally write in this
     *     session
     * @param index the log index of the request
     */
    void open(long id, long index) {
        long count = count();
        if (count >= MAX_SESSIONS) {
            endOldest();
        } else {
            transaction.put(Space.META, COUNT, BigEndian.of(count + 1));
        }
        put(new Session(id, index, 0));
        transaction.put(Space.META, BigEndian.append(USED, index, id), NOTHING);
    }

    /**
     * The outcome of an earlier execution of this write; null if the write has not been executed yet.
     *
     * @throws KvException if the write must not be executed any more
     */
    @Nullable
    SessionOutcome earlierOutcome(SessionWrite write) throws KvException {
        var session = get(write.getSession());
        if (session == null) {
            throw new KvException(KvError.SESSION_UNKNOWN);
        }
        long answered = Math.max(session.answered(), write.getAnswered());
        if (write.getNumber() <= answered) {
            throw new KvException(KvError.WRITE_ABANDONED);
        }
        if (write.getNumber() - answered > MAX_UNANSWERED) {
            throw new KvException(KvError.SESSION_TOO_BUSY);
        }
        byte[] outcome = transaction.get(Space.META, BigEndian.append(SESSION, write.getSession(), write.getNumber()));
        return outcome == null ? null : parse(outcome);
    }

    /** Records the outcome of a write, and discards the outcomes that the client no longer needs. */
    void remember(SessionWrite write, SessionOutcome outcome, long index) {
        var before = get(write.getSession());
        if (before == null) {
            throw new IllegalStateException("session " + write.getSession() + " has ended during its own write");
        }
        long id = before.id();
        long answered = Math.max(before.answered(), write.getAnswered());
        long last = Math.min(answered, before.answered() + MAX_UNANSWERED);
        for (long number = before.answered() + 1; number <= last; number++) {
            transaction.delete(Space.META, BigEndian.append(SESSION, id, number));
        }
        transaction.put(Space.META, BigEndian.append(SESSION, id, write.getNumber()), outcome.toByteArray());
        boolean isNoted = index - before.usedAt() < ENTRIES_BETWEEN_NOTES;
        if (!isNoted) {
            transaction.delete(Space.META, BigEndian.append(USED, before.usedAt(), id));
            transaction.put(Space.META, BigEndian.append(USED, index, id), NOTHING);
        }
        put(new Session(id, isNoted ? before.usedAt() : index, answered));
    }

    /** The part of a response that is recorded. */
    static SessionOutcome summaryOf(Message response) {
        return switch (response) {
            case PutResponse put -> summary(put.getHeader()).build();
            case DeleteRangeResponse delete ->
                summary(delete.getHeader()).setDeleted(delete.getDeleted()).build();
            case TxnResponse txn ->
                summary(txn.getHeader()).setSucceeded(txn.getSucceeded()).build();
            default -> throw new IllegalStateException("not the response to a write: " + response.getClass());
        };
    }

    private static SessionOutcome.Builder summary(ResponseHeader header) {
        return SessionOutcome.newBuilder().setRevision(header.getRevision());
    }

    /**
     * Answers a repeated write in the same way as the first time.
     *
     * @throws KvException if the write was refused the first time
     */
    static Message answerAgain(InternalRequest write, SessionOutcome outcome, ResponseHeader header)
            throws KvException {
        if (!outcome.getRefused().isEmpty()) {
            throw new KvException(KvError.valueOf(outcome.getRefused()));
        }
        return switch (write.getRequestCase()) {
            case PUT -> PutResponse.newBuilder().setHeader(header).build();
            case DELETE_RANGE ->
                DeleteRangeResponse.newBuilder()
                        .setHeader(header)
                        .setDeleted(outcome.getDeleted())
                        .build();
            case TXN ->
                TxnResponse.newBuilder()
                        .setHeader(header)
                        .setSucceeded(outcome.getSucceeded())
                        .addAllResponses(puts(write.getTxn(), outcome))
                        .build();
            default ->
                throw new IllegalStateException("not a write that a session can repeat: " + write.getRequestCase());
        };
    }

    private static List<ResponseOp> puts(TxnRequest txn, SessionOutcome outcome) {
        var header = ResponseHeader.newBuilder().setRevision(outcome.getRevision());
        List<RequestOp> executed = outcome.getSucceeded() ? txn.getSuccessList() : txn.getFailureList();
        var answer = ResponseOp.newBuilder()
                .setResponsePut(PutResponse.newBuilder().setHeader(header))
                .build();
        return executed.stream().map(put -> answer).toList();
    }

    private void endOldest() {
        byte[] oldest;
        try (var cursor = transaction.cursor(Space.META)) {
            if (!cursor.seek(USED, Cursor.endOf(USED))) {
                throw new DamagedStoreException(
                        "the store is damaged: it contains sessions, but does not record their last use");
            }
            oldest = cursor.key();
        }
        transaction.delete(Space.META, oldest);
        byte[] session = BigEndian.append(SESSION, BigEndian.getLong(oldest, USED.length + Long.BYTES));
        transaction.records(session, (key, value) -> key).forEach(record -> transaction.delete(Space.META, record));
    }

    private @Nullable Session get(long id) {
        byte[] record = transaction.get(Space.META, BigEndian.append(SESSION, id));
        return record == null
                ? null
                : new Session(id, BigEndian.getLong(record, 0), BigEndian.getLong(record, Long.BYTES));
    }

    private void put(Session session) {
        transaction.put(
                Space.META,
                BigEndian.append(SESSION, session.id()),
                BigEndian.of(session.usedAt(), session.answered()));
        haveChanged = true;
    }

    private long count() {
        byte[] count = transaction.get(Space.META, COUNT);
        return count == null ? 0 : BigEndian.getLong(count, 0);
    }

    private static SessionOutcome parse(byte[] outcome) {
        try {
            return SessionOutcome.parseFrom(outcome);
        } catch (InvalidProtocolBufferException e) {
            throw new DamagedStoreException(
                    "the store is damaged: the recorded outcome of a session's write is unreadable: " + e.getMessage());
        }
    }
}
