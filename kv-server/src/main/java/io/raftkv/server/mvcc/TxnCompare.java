package io.raftkv.server.mvcc;

import com.google.protobuf.ByteString;
import io.raftkv.client.proto.etcdserverpb.Compare;
import io.raftkv.client.proto.etcdserverpb.Compare.CompareTarget;

/** Evaluates the compares of a Txn, which read <em>stored, result, given</em>, for every key of the interval. */
final class TxnCompare {
    private TxnCompare() {}

    /**
     * Whether a compare is true at the source's revision. An interval without keys is treated as one key whose numbers
     * are all 0. It has no value, so comparing the value is false.
     */
    static boolean holds(Compare compare, TxnRunner.Source source) {
        var interval = new Interval(compare.getKey(), compare.getRangeEnd());
        boolean needsValue = compare.getTarget() == CompareTarget.VALUE;
        if (source instanceof RevisionWriter writer && interval.isSingleKey() && !needsValue) {
            // The writer remembers the key, so this compare and a put of it search once at most.
            return accepts(compare, order(writer.newest(compare.getKey()), compare));
        }
        var scan = source.scan(interval, source.revision());
        if (!scan.next()) {
            return !needsValue && accepts(compare, order(NewestVersion.notAliveAt(source.revision()), compare));
        }
        do {
            var stored = needsValue ? scan.version().withValue(source.view()) : scan.versionWithoutValue();
            int order = needsValue
                    ? ByteString.unsignedLexicographicalComparator().compare(stored.value(), compare.getValue())
                    : order(NewestVersion.of(stored, source.revision()), compare);
            if (!accepts(compare, order)) {
                return false;
            }
        } while (scan.next());
        return true;
    }

    /** Compares one of a key's numbers with the given one. */
    private static int order(NewestVersion key, Compare compare) {
        return switch (compare.getTarget()) {
            case VERSION -> Long.compare(key.version(), compare.getVersion());
            case CREATE -> Long.compare(key.createRevision(), compare.getCreateRevision());
            case MOD -> Long.compare(key.isAlive() ? key.written().main() : 0, compare.getModRevision());
            case LEASE -> Long.compare(key.lease(), compare.getLease());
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
