package io.raftkv.server.maintenance;

import io.raftkv.server.config.Url;
import io.raftkv.server.members.PeerClient;
import io.raftkv.server.mvcc.KvHash;
import io.raftkv.server.proto.PeerHashRequest;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Asks the other members at their peer URLs for the hashes of their keys.
 *
 * @param clusterId the id by which clients know the keyspace
 * @param others the current peer URLs of the other members
 */
public record PeerHashSurvey(long clusterId, Supplier<Collection<Url>> others, PeerClient peers) implements PeerHashes {

    @Override
    public CompletableFuture<Map<Long, KvHash>> at(long revision) {
        return CompletableFuture.supplyAsync(
                () -> ask(revision),
                task -> Thread.ofVirtual().name("peer-hashes").start(task));
    }

    private Map<Long, KvHash> ask(long revision) {
        var question = PeerHashRequest.newBuilder()
                .setClusterId(clusterId)
                .setRevision(revision)
                .build();
        var hashes = new HashMap<Long, KvHash>();
        for (var answer : peers.hashes(others.get(), question)) {
            hashes.put(
                    answer.getMemberId(),
                    new KvHash(answer.getHash(), answer.getCompactedRevision(), answer.getRevision()));
        }
        return hashes;
    }
}
