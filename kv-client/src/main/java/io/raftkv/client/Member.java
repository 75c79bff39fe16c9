package io.raftkv.client;

import java.util.List;
import java.util.Optional;

/**
 * A member of the cluster.
 *
 * @param id its id, an unsigned 64-bit number
 * @param name its name, empty until it has started
 * @param peerUrls where the other members can reach it
 * @param clientUrls where clients can reach it
 * @param role whether it votes
 */
public record Member(long id, String name, List<String> peerUrls, List<String> clientUrls, Role role) {

    /** Whether a member votes. */
    public enum Role {
        /** Votes. */
        VOTER,
        /** Receives the log but does not vote. */
        LEARNER
    }

    /** Copies the lists. */
    public Member {
        peerUrls = List.copyOf(peerUrls);
        clientUrls = List.copyOf(clientUrls);
    }

    /** Its first client URL; empty if it has not announced one that this client can use. */
    public Optional<Endpoint> endpoint() {
        try {
            return clientUrls.stream().findFirst().map(Endpoint::parse);
        } catch (IllegalArgumentException unusable) {
            return Optional.empty();
        }
    }
}
