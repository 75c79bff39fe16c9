package io.raftkv.client.ctl;

import io.raftkv.client.Backups;
import io.raftkv.client.Endpoint;
import io.raftkv.client.KvClient;
import io.raftkv.client.KvException;
import io.raftkv.client.MemberStatus;
import java.io.PrintWriter;
import java.util.Map;
import java.util.Set;

/**
 * Which cluster the member at an endpoint belongs to. A backup must not choose among two clusters: after a restore, an old
 * address may lead to the former one, and after a second bootstrap, an empty one has the same ids and the majority.
 *
 * @param nonces see {@link Backups#nonces}; empty if the member does not tell them
 */
record Origin(Endpoint endpoint, long clusterId, Map<Long, Long> nonces) {

    /** What the status tells, which is not the nonces. */
    static Origin of(Endpoint endpoint, MemberStatus status) {
        return new Origin(endpoint, status.header().clusterId(), Map.of());
    }

    /** Asks the member for its nonces, with a client of the first keyspace. */
    Origin withNonces(KvClient client, PrintWriter errors) {
        try {
            return new Origin(endpoint, clusterId, client.backups().nonces(endpoint));
        } catch (KvException untold) {
            // The others come from an etcd, or from a member that would not send a snapshot to this user either.
            if (Set.of("UNAVAILABLE", "DEADLINE_EXCEEDED", "CANCELLED").contains(untold.code())) {
                errors.println("WARNING: " + endpoint + " has not told which bootstrap it comes from: "
                        + Escapes.of(untold.getMessage()));
            }
            return this;
        }
    }

    /** Whether the two members certainly belong to different clusters. */
    boolean differsFrom(Origin other) {
        return clusterId != other.clusterId
                || nonces.entrySet().stream()
                        .anyMatch(
                                own -> !own.getValue().equals(other.nonces.getOrDefault(own.getKey(), own.getValue())));
    }
}
