package io.raftkv.raft.world;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Checks that reads are linearizable (D 6.4): a read sees everything that was known to be committed when it was
 * requested.
 */
final class Reads {

    private record Attempt(long server, long readId) {}

    /** How many entries were known to be committed when each unanswered read was requested. */
    private final Map<Attempt, Long> committedBefore = new HashMap<>();

    /** Reads that a leader accepted from its own clients since its last start: it owes an answer to each of them. */
    private final Set<Attempt> owed = new HashSet<>();

    private long granted;

    void requested(ModelServer server, long readId, long committed) {
        var attempt = new Attempt(server.id(), readId);
        committedBefore.put(attempt, committed);
        if (server.raft().isLeader()) {
            owed.add(attempt);
        }
    }

    void granted(ModelServer server, long readId, long readIndex) {
        var attempt = new Attempt(server.id(), readId);
        Long committed = committedBefore.get(attempt);
        if (committed != null) {
            GuaranteeBroken.unless(
                    readIndex >= committed,
                    "Linearizable reads",
                    "server " + server.id() + " serves a read at index " + readIndex + ", but " + committed
                            + " entries were committed when it was requested");
            granted++;
            forget(attempt);
        }
    }

    void refused(ModelServer server, long readId) {
        forget(new Attempt(server.id(), readId));
    }

    /** The server has crashed. Its clients get no answer. */
    void crashed(ModelServer server) {
        committedBefore.keySet().removeIf(attempt -> attempt.server() == server.id());
        owed.removeIf(attempt -> attempt.server() == server.id());
    }

    private void forget(Attempt attempt) {
        committedBefore.remove(attempt);
        owed.remove(attempt);
    }

    boolean isUnanswered(long server, long readId) {
        return committedBefore.containsKey(new Attempt(server, readId));
    }

    /** Whether a leader has not answered a read of its own clients yet. */
    boolean isAnyOwed() {
        return !owed.isEmpty();
    }

    /** How many reads were served. */
    long granted() {
        return granted;
    }
}
