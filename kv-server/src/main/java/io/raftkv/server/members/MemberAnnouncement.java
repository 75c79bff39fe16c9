package io.raftkv.server.members;

import io.raftkv.raft.node.RaftException;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.server.config.Url;
import io.raftkv.server.kv.ReplicatedStore;
import io.raftkv.server.proto.MemberAttributes;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the cluster this member's name and client URLs, which the Raft configuration does not contain, unless the
 * cluster knows them already. The announcement is a log entry, and is repeated until it succeeds.
 */
public record MemberAnnouncement(ReplicatedStore store, long id, String name, List<Url> clientUrls) {
    private static final Logger LOG = LoggerFactory.getLogger(MemberAnnouncement.class);

    /** Waits for one attempt, and returns whether another one is needed. Repeating an announcement is harmless. */
    public boolean attempt() {
        var attributes = MemberAttributes.newBuilder()
                .setId(id)
                .setName(name)
                .addAllClientUrls(clientUrls.stream().map(Url::toString).toList())
                .setLevel(CommonLevel.OWN)
                .build();
        try {
            store.linearize().join();
            if (!store.memberAttributes().join().contains(attributes)) {
                store.remember(attributes).join();
            }
            return false;
        } catch (CompletionException failure) {
            LOG.debug("could not announce name and client URLs to the cluster, will try again", failure);
            return !(RaftNode.causeOf(failure) instanceof RaftException.Stopped);
        }
    }
}
