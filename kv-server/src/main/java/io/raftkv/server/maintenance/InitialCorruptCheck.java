package io.raftkv.server.maintenance;

import io.raftkv.raft.node.RaftNode;
import io.raftkv.server.config.StartRefusedException;
import io.raftkv.server.kv.ReplicatedStore;
import io.raftkv.server.members.ClusterIdentity;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Compares the data of this member with that of the others before clients can read it. */
public final class InitialCorruptCheck {

    private static final Logger LOG = LoggerFactory.getLogger(InitialCorruptCheck.class);

    /** How long to wait for a leader. Without one, the data can be compared only if no member lacks entries. */
    private static final int TIMEOUT_SECONDS = 10;

    private InitialCorruptCheck() {}

    /**
     * Blocks until all members that are running have been compared.
     *
     * @throws StartRefusedException if this member's data differs, or may be the data that differs
     */
    public static void run(CorruptionCheck check, ReplicatedStore replicated, ClusterIdentity identity) {
        Set<Long> damaged;
        try {
            damaged = replicated
                    .linearize()
                    .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .handle((index, failure) -> index)
                    .thenCompose(caughtUp -> check.findDamaged())
                    .join();
        } catch (CompletionException e) {
            throw new StartRefusedException(
                    "the initial check for corruption failed: "
                            + RaftNode.causeOf(e).getMessage(),
                    e);
        }
        if (damaged.contains(identity.memberId())) {
            throw new StartRefusedException(
                    "the data of this member differs from that of the others; start it with --rebuild-from-peers="
                            + identity.hexMemberId());
        }
        if (damaged.contains(CorruptionCheck.UNKNOWN_MEMBER)) {
            throw new StartRefusedException(
                    "the data of this member differs from that of another one, and no majority has the same data; start"
                            + " more members, or compare them with kvctl endpoint hashkv");
        }
        damaged.forEach(member -> LOG.error(
                "the data of another member differs from that of a majority: rebuild it with --rebuild-from-peers"
                        + " member={}",
                Long.toHexString(member)));
    }
}
