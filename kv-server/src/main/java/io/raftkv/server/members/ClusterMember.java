package io.raftkv.server.members;

import java.util.List;

/**
 * A member of the cluster.
 *
 * @param id 64-bit, never 0
 * @param name its {@code --name}; empty until the member has announced it
 * @param peerUrls where the other members can reach it
 * @param clientUrls where clients can reach it; empty until the member has announced them
 * @param role whether it votes
 */
public record ClusterMember(long id, String name, List<String> peerUrls, List<String> clientUrls, Role role) {

    /** Whether a member votes. */
    public enum Role {
        /** Votes. */
        VOTER,
        /** Receives the log but does not vote. */
        LEARNER,
        /** Receives the log, and votes as soon as it has caught up. */
        JOINING
    }

    /** Copies the lists. */
    public ClusterMember {
        peerUrls = List.copyOf(peerUrls);
        clientUrls = List.copyOf(clientUrls);
    }

    /** The id as operators read it: lower-case hexadecimal. */
    public String hexId() {
        return Long.toHexString(id);
    }
}
