package io.raftkv.jepsen.checker.etcd;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Checks that members which hash the same revisions get the same hash. */
public final class Hashes {
    private record Span(long compacted, long last) {}

    private final Map<Span, EtcdCall> first = new HashMap<>();

    /** Compares an answer with those that were passed before; null if nothing is wrong with it. */
    public @Nullable Contradiction contradiction(EtcdCall call) {
        if (!call.is("HashKV") || !call.isAnswered() || call.isRefused()) {
            return null;
        }
        long asked = call.request().number("revision");
        long named = call.response().number("hashRevision"); // an etcd before 3.6 names none
        if (asked > 0 && named > 0 && named != asked) {
            return new Contradiction("hash", call + " hashes revision " + named, call, null, null);
        }
        var span = new Span(call.response().number("compactRevision"), Math.max(asked, named));
        EtcdCall other = span.last == 0 ? null : first.putIfAbsent(span, call);
        return other == null
                        || other.response().number("hash") == call.response().number("hash")
                ? null
                : new Contradiction(
                        "hash",
                        call + " shows another hash of revision " + span.last + " than before",
                        call,
                        null,
                        other);
    }
}
