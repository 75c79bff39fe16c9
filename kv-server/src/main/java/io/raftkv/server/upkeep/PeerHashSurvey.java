package io.raftkv.server.upkeep;

import io.raftkv.raft.node.RaftNode;
import io.raftkv.server.members.ClusterIdentity;
import io.raftkv.server.members.PeerClient;
import io.raftkv.server.members.PeerUrls;
import io.raftkv.server.mvcc.KvHash;
import io.raftkv.server.proto.PeerHashRequest;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Asks the other members at their peer URLs for the hashes of their keys. */
public record PeerHashSurvey(RaftNode<?> node, ClusterIdentity identity, PeerClient peers) implements PeerHashes {

    @Override
    public CompletableFuture<Map<Long, KvHash>> at(long revision) {
        return CompletableFuture.supplyAsync(
                () -> ask(revision),
                task -> Thread.ofVirtual().name("peer-hashes").start(task));
    }

    private Map<Long, KvHash> ask(long revision) {
        var question = PeerHashRequest.newBuilder()
                .setClusterId(identity.clusterId())
                .setRevision(revision)
                .build();
        var hashes = new HashMap<Long, KvHash>();
        var addresses = node.status().configuration().addresses();
        for (var answer : peers.hashes(PeerUrls.except(identity.memberId(), addresses), question)) {
            hashes.put(
                    answer.getMemberId(),
                    new KvHash(answer.getHash(), answer.getCompactedRevision(), answer.getRevision()));
        }
        return hashes;
    }
}
