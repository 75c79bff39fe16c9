package io.raftkv.server.members;

import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.raft.node.RaftStatus;
import io.raftkv.raft.transport.Transport.Introductions;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Detects while the server runs that it was removed from the cluster. Its own log may say so. But the remaining members
 * no longer send it entries, so the removal may be missing there, and the server has to ask them.
 */
public final class RemovalWatch {

    /**
     * The number of consecutive checks without a leader after which the other members are asked.
     */
    private static final int LOOKS_WITHOUT_LEADER = 6;

    private final RaftNode<?> node;
    private final MemberDirectory directory;
    private final ClusterIdentity identity;
    private final PeerClient peers;
    private final Supplier<Map<Long, Long>> nonces;
    private final CompletableFuture<Void> removal = new CompletableFuture<>();

    private int looksWithoutLeader;

    /** @param nonces those of this server; the answers of another bootstrap of the cluster do not count */
    public RemovalWatch(
            RaftNode<?> node,
            MemberDirectory directory,
            ClusterIdentity identity,
            PeerClient peers,
            Supplier<Map<Long, Long>> nonces) {
        this.node = node;
        this.directory = directory;
        this.identity = identity;
        this.peers = peers;
        this.nonces = nonces;
    }

    /** Completes when it is certain that this server was removed from the cluster. */
    public CompletionStage<Void> removal() {
        return removal;
    }

    /** Checks once, and returns whether to check again. One thread must call this twice in an election timeout. */
    public boolean look() {
        var status = node.status();
        if (isLeftOut(status)) {
            var _ = directory.known().thenAccept(this::checkOwn);
        }
        looksWithoutLeader = status.leader() == 0 ? looksWithoutLeader + 1 : 0;
        if (looksWithoutLeader >= LOOKS_WITHOUT_LEADER) {
            looksWithoutLeader = 0;
            askOthers(status.configuration());
        }
        return !removal.isDone();
    }

    /**
     * Whether the committed configuration lacks this member. That alone does not prove a removal: while a new member is catching
     * up, it sees configurations from before it was added.
     */
    private boolean isLeftOut(RaftStatus status) {
        return status.configurationIsCommitted()
                && !status.configuration().equals(Configuration.NONE)
                && !status.configuration().contains(identity.memberId());
    }

    private void checkOwn(Roster roster) {
        if (roster.removed().contains(identity.memberId())) {
            removal.complete(null);
        }
    }

    private void askOthers(Configuration configuration) {
        var others = PeerUrls.except(identity.memberId(), configuration.addresses());
        others.addAll(PeerUrls.except(identity.memberId(), identity.addresses()));
        for (var answer : peers.survey(others).values()) {
            if (Bootstrap.isRemoved(answer, identity) && !Introductions.conflict(nonces.get(), answer.getNoncesMap())) {
                removal.complete(null);
            }
        }
    }
}
