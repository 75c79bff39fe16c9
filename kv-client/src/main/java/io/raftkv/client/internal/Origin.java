package io.raftkv.client.internal;

import io.raftkv.client.Backups;
import io.raftkv.client.Endpoint;
import io.raftkv.client.KvClient;
import io.raftkv.client.KvException;
import io.raftkv.client.MemberStatus;
import java.util.Map;

/**
 * Which cluster the member at an endpoint belongs to. A backup must not choose among two clusters: after a restore, an old
 * address may lead to the former one, and after a second bootstrap, an empty one has the same ids and the majority.
 *
 * @param nonces see {@link Backups#nonces}; empty if the member does not tell them
 */
public record Origin(Endpoint endpoint, long clusterId, Map<Long, Long> nonces) {

    /** The origin according to a member's status. It has no nonces, because the status does not include them. */
    public static Origin of(Endpoint endpoint, MemberStatus status) {
        return new Origin(endpoint, status.header().clusterId(), Map.of());
    }

    /**
     * Asks the member for its nonces, with a client of the first keyspace.
     *
     * @throws KvException if it does not answer, so that nobody takes it for a member of the same bootstrap
     */
    public Origin withNonces(KvClient client) {
        try {
            return new Origin(endpoint, clusterId, client.backups().nonces(endpoint));
        } catch (KvException untold) {
            if (!untold.code().equals("UNIMPLEMENTED")) {
                throw untold;
            }
            return this; // an etcd
        }
    }

    /** Whether the two members certainly belong to different clusters. */
    public boolean differsFrom(Origin other) {
        return clusterId != other.clusterId || conflict(nonces, other.nonces);
    }

    static boolean conflict(Map<Long, Long> nonces, Map<Long, Long> others) {
        return nonces.entrySet().stream()
                .anyMatch(own -> !own.getValue().equals(others.getOrDefault(own.getKey(), own.getValue())));
    }
}
