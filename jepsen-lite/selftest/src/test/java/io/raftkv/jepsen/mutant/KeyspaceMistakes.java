package io.raftkv.jepsen.mutant;

import static io.raftkv.jepsen.mutant.Mutants.ofServer;
import static io.raftkv.raft.mistake.Replacement.ofCore;

import java.util.List;

/** Mistakes in hosting, moving and deleting the replicas of keyspaces. */
final class KeyspaceMistakes {

    /** The first one is the quickest to find. */
    static final List<Mutant> ALL = List.of(
            Mutant.of(
                    "a follower that rests is not woken when the machine of its leader falls silent",
                    trial("none").seconds(4),
                    3,
                    ofCore("host.Heartbeats", "handle -> handle.heartbeatsChanged(entry.getKey())", "handle -> {}")),
            Mutant.of(
                    "an idle group never quiesces",
                    trial("none").seconds(4),
                    1,
                    ofCore(
                            "internal.node.interceptor.Interceptors",
                            "pacing.quiesces(now, isBusy || !space.takesWrites() || lag.withholdsAck())",
                            "false")),
            Mutant.of(
                    "a keyspace waits for ever for a founder whose machine was lost before it could start",
                    trial("lost-founder.txt").nodes(5).seconds(12),
                    3,
                    ofServer(
                            "catalog.Catalog",
                            "2 * absent >= keyspace.initialMembers().size()",
                            "keyspace.initialMembers().isEmpty()")),
            Mutant.of(
                    "the journal acknowledges entries without forcing them",
                    trial("power-loss-all"),
                    5,
                    ofCore("storage.JournalFile", "file.force();\n        end = newEnd;", "end = newEnd;")),
            Mutant.of(
                    "recovery gives each replica the journal's entries of all keyspaces",
                    trial("power-loss-all"),
                    5,
                    ofCore("host.ReplicaDirectories", "recover(replica, its.getValue())", "recover(replica, batches)")),
            Mutant.of(
                    "a replica that has lost its data starts empty",
                    trial("lose-replica"),
                    3,
                    ofServer(
                            "keyspace.LocalReplica",
                            "suffer(keyspace, whyItIsAbsent().stored(), now);",
                            "site.create(replica);"),
                    ofCore(
                            "internal.node.interceptor.WipedServerGuard",
                            "participants.addOwnNonce(new SecureRandom().nextLong());",
                            "")),
            Mutant.of(
                    "a move removes the old voter before the new one votes",
                    trial("drain"),
                    3,
                    ofServer("keyspace.GroupStep", "others.size() >= keyspace.wantedReplicas()", "!others.isEmpty()")),
            Mutant.of(
                    "a replica that has moved away leaves its data behind",
                    trial("move-replica"),
                    3,
                    ofServer("keyspace.CatalogFollower", "site.delete(replica);", "")));

    private KeyspaceMistakes() {}

    private static Trial trial(String faults) {
        return Trial.of("keyspaces", faults).nodes(4);
    }
}
