package io.raftkv.raft.internal.node.status;

import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.Raft;
import io.raftkv.raft.core.SnapshotMetadata;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Knows which servers were removed from the cluster, and whether this server is one of them (D 4.2.2).
 *
 * <p>A server was removed if a committed configuration has it and a later one does not. Absence from one configuration is not
 * enough: a new server that catches up sees configurations from before it was added. The configuration that a server was started
 * with does not count either, because it may be later than those in its log. An id that is used again, against the rules, may
 * count as removed until its server has caught up.
 *
 * <p>The leader sends nothing to a removed server after one last heartbeat. If that is lost, the server learns of its
 * removal from a member that refuses its connection.
 */
public final class Removals {
    /** The name is part of the log format. */
    private static final Logger LOG = LoggerFactory.getLogger("io.raftkv.raft.node.Removals");

    private final Raft raft;
    private final Set<Long> removed = ConcurrentHashMap.newKeySet();
    private volatile boolean isRefusedByPeer;

    /** The latest committed configuration that was seen. This and the next field belong to the consensus loop. */
    private Configuration committed = Configuration.NONE;

    private boolean isRemoved;

    public Removals(Raft raft) {
        this.raft = raft;
        logBeginsAnew();
    }

    /** Called at the start, and when a snapshot has replaced the log. */
    public void logBeginsAnew() {
        SnapshotMetadata start = raft.log().snapshot();
        if (start.lastIncluded().index() > 0) {
            committed(start.configuration());
        }
    }

    /** Called with each configuration that is about to be applied. */
    public void committed(Configuration next) {
        committed.members().stream().filter(server -> !next.contains(server)).forEach(removed::add);
        removed.removeAll(next.members());
        committed = next;
    }

    /** Whether this server has seen the removal of another one. Any thread may call it. */
    public boolean includes(long server) {
        return removed.contains(server);
    }

    /** A peer says that this server was removed. Any thread may call it. */
    public void hearOfOwn() {
        isRefusedByPeer = true;
    }

    /** Whether this server was removed. Called in each turn. */
    boolean includesSelf() {
        if (isRefusedByPeer && raft.leader() != 0) {
            isRefusedByPeer = false; // ignore the refusal while there is a leader; a peer that is right will repeat it
        }
        boolean wasRemoved = isRemoved;
        isRemoved = isRefusedByPeer
                || (!removed.isEmpty()
                        && removed.contains(raft.self())
                        && !raft.configuration().contains(raft.self()));
        if (isRemoved && !wasRemoved) {
            LOG.info("removed from the cluster; requests to this server fail server={}", Long.toHexString(raft.self()));
        }
        return isRemoved;
    }
}
