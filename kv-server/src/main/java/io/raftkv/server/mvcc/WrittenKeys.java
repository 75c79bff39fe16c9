package io.raftkv.server.mvcc;

import com.google.protobuf.ByteString;
import io.raftkv.client.proto.etcdserverpb.RequestOp;
import io.raftkv.client.proto.etcdserverpb.TxnRequest;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * The keys that a branch of a Txn puts, and the intervals that it deletes, including those of nested Txns. No key may
 * be put twice, or put and deleted, because a key has at most one event in a revision. The two branches of a nested Txn
 * may write the same keys, because only one of them is executed.
 *
 * <p>Nested Txns can write more than a hundred thousand keys, and this check blocks the connection of the client. So
 * the smaller set is always merged into the larger one, and each key is moved only a few times, no matter how deep the
 * nesting is.
 */
final class WrittenKeys {
    private final NavigableSet<ByteString> puts = new TreeSet<>(Interval.ORDER);
    private final Intervals deletes = new Intervals();

    private WrittenKeys() {}

    /** Refuses a branch that writes a key twice. */
    static void check(List<RequestOp> branch) throws KvException {
        // Most branches have a single operation, which by itself writes no key twice.
        if (branch.size() > 1 || (branch.size() == 1 && branch.getFirst().hasRequestTxn())) {
            of(branch);
        }
    }

    private static WrittenKeys of(List<RequestOp> branch) throws KvException {
        var written = new WrittenKeys();
        for (RequestOp operation : branch) {
            written = switch (operation.getRequestCase()) {
                case REQUEST_PUT -> written.and(put(operation));
                case REQUEST_DELETE_RANGE -> written.and(delete(operation));
                case REQUEST_TXN -> written.and(eitherBranchOf(operation.getRequestTxn()));
                case REQUEST_RANGE, REQUEST_NOT_SET -> written;
            };
        }
        return written;
    }

    private static WrittenKeys put(RequestOp operation) {
        var written = new WrittenKeys();
        written.puts.add(operation.getRequestPut().getKey());
        return written;
    }

    private static WrittenKeys delete(RequestOp operation) {
        var written = new WrittenKeys();
        var request = operation.getRequestDeleteRange();
        written.deletes.add(new Interval(request.getKey(), request.getRangeEnd()));
        return written;
    }

    private static WrittenKeys eitherBranchOf(TxnRequest request) throws KvException {
        return of(request.getSuccessList()).or(of(request.getFailureList()));
    }

    /** Adds what another operation of the same branch writes. */
    private WrittenKeys and(WrittenKeys other) throws KvException {
        boolean putsTwice = puts.size() < other.puts.size()
                ? puts.stream().anyMatch(other.puts::contains)
                : other.puts.stream().anyMatch(puts::contains);
        if (putsTwice || deletes.containsAnyOf(other.puts) || other.deletes.containsAnyOf(puts)) {
            throw new KvException(KvError.DUPLICATE_KEY);
        }
        return or(other);
    }

    /** Merges two sets, which may overlap. Neither argument may be used afterwards. */
    private WrittenKeys or(WrittenKeys other) {
        if (size() < other.size()) {
            return other.or(this);
        }
        puts.addAll(other.puts);
        deletes.addAll(other.deletes);
        return this;
    }

    private int size() {
        return puts.size() + deletes.size();
    }
}
