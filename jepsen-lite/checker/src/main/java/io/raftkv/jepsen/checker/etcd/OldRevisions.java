package io.raftkv.jepsen.checker.etcd;

import io.raftkv.jepsen.model.EtcdStore;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Checks whether answered reads of old revisions and compactions should have been refused. */
public record OldRevisions(Revisions revisions) {

    /** The first answer that should have been a refusal; null if there is none. */
    public @Nullable Contradiction contradiction() {
        Contradiction found = Contradiction.first(revisions.readsOfOldRevisions(), this::contradictionOf);
        return found != null ? found : Contradiction.first(revisions.compactions, this::ofCompaction);
    }

    private @Nullable Contradiction ofCompaction(EtcdCall call) {
        long asked = call.request().number("revision");
        if (asked > call.revision()) {
            return new Contradiction(
                    "future", call + " is accepted, although revision " + asked + " does not exist", call, null, null);
        }
        return Contradiction.first(
                revisions.compactions,
                earlier -> earlier.end() < call.begin() && earlier.request().number("revision") >= asked
                        ? new Contradiction(
                                "compacted",
                                call + " is accepted, although revision " + asked + " had been compacted",
                                call,
                                null,
                                earlier)
                        : null);
    }

    private @Nullable Contradiction contradictionOf(EtcdCall read) {
        long asked = read.askedRevision();
        if (asked > read.revision()) {
            return new Contradiction(
                    "future",
                    read + " shows revision " + asked + " at revision " + read.revision() + ", before it existed",
                    read,
                    Map.of(EtcdStore.REFUSED, EtcdStore.FUTURE_REVISION),
                    null);
        }
        for (EtcdCall compaction : revisions.compactions) {
            if (compaction.request().number("revision") > asked
                    && compaction.end() < read.begin()
                    && !read.isSerializable()) {
                return new Contradiction(
                        "compacted",
                        read + " shows revision " + asked + ", although it had been compacted",
                        read,
                        Map.of(EtcdStore.REFUSED, EtcdStore.COMPACTED_REVISION),
                        compaction);
            }
        }
        return revisions.staleness(read, read.revision() + 1);
    }
}
