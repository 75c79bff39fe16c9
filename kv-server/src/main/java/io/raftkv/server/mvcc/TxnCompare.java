package io.raftkv.server.mvcc;

import com.google.protobuf.ByteString;
import io.raftkv.client.proto.etcdserverpb.Compare;
import io.raftkv.client.proto.etcdserverpb.Compare.CompareTarget;
import io.raftkv.server.store.Cursor;
import io.raftkv.server.store.Space;

/** Evaluates the compares of a Txn, which read <em>stored, result, given</em>, for every key of the interval. */
final class TxnCompare {
    private TxnCompare() {}

    /**
     * Whether a compare is true at a revision. An interval without keys is treated as one key whose numbers are all 0.
     * It has no value, so comparing the value is false.
     *
     * @param keys a cursor over {@link Space#KEYS}
     */
    static boolean holds(Compare compare, Cursor keys, long revision) {
        var scan = new KeyScan(keys, new Interval(compare.getKey(), compare.getRangeEnd()), revision);
        if (!scan.next()) {
            return compare.getTarget() != CompareTarget.VALUE && accepts(compare, Long.compare(0, given(compare)));
        }
        do {
            if (!holds(compare, scan.version())) {
                return false;
            }
        } while (scan.next());
        return true;
    }

    private static boolean holds(Compare compare, StoredVersion stored) {
        int order = switch (compare.getTarget()) {
            case VERSION -> Long.compare(stored.version(), compare.getVersion());
            case CREATE -> Long.compare(stored.createRevision(), compare.getCreateRevision());
            case MOD -> Long.compare(stored.modRevision(), compare.getModRevision());
            case LEASE -> Long.compare(stored.lease(), compare.getLease());
            case VALUE -> ByteString.unsignedLexicographicalComparator().compare(stored.value(), compare.getValue());
            case UNRECOGNIZED -> 0;
        };
        return accepts(compare, order);
    }

    private static long given(Compare compare) {
        return switch (compare.getTarget()) {
            case VERSION -> compare.getVersion();
            case CREATE -> compare.getCreateRevision();
            case MOD -> compare.getModRevision();
            case LEASE -> compare.getLease();
            case VALUE, UNRECOGNIZED -> 0;
        };
    }

    private static boolean accepts(Compare compare, int order) {
        return switch (compare.getResult()) {
            case EQUAL -> order == 0;
            case NOT_EQUAL -> order != 0;
            case GREATER -> order > 0;
            case LESS -> order < 0;
            case UNRECOGNIZED -> true;
        };
    }
}
