package io.raftkv.raft.node;

import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.LogPosition;
import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.storage.Identity;
import io.raftkv.raft.storage.StorageException;
import io.raftkv.raft.transport.Transport;
import java.security.SecureRandom;
import java.util.Comparator;
import java.util.List;

/**
 * Makes a new cluster from the data that is left of one that has lost its majority for good.
 *
 * <p>A server does not store which entries are committed, and may not even have learned it. So recovery keeps all entries
 * of one log. The new cluster may thus have writes whose outcome was unknown to their clients, and it lacks the
 * acknowledged writes that only the lost servers had.
 */
public final class RecoverCluster {
    /**
     * A server of the new cluster.
     *
     * @param disk an empty directory
     * @param identity with a cluster id that was never used, so that the former servers cannot rejoin
     * @param stateMachine an empty one; start the node with a new object that loads its state
     */
    public record NewServer(Disk disk, Identity identity, StateMachine<?> stateMachine) {}

    private RecoverCluster() {}

    /**
     * Applies the whole log of the {@linkplain #best best} survivor, and writes the data of the new servers. Start them
     * with {@code configuration} when this has returned. If it fails, begin again with empty directories. Servers from
     * two calls refuse each other, even if they have the same ids.
     *
     * @param servers all members of the configuration
     * @return the survivor whose data they have
     * @throws IllegalArgumentException if there is no survivor, the survivors come from two bootstraps of the cluster, or the
     *     servers do not match the configuration
     * @throws StorageException if a disk fails
     */
    public static Survivor run(List<Survivor> survivors, Configuration configuration, List<NewServer> servers) {
        var ids = servers.stream()
                .map(server -> server.identity().serverId())
                .sorted()
                .toList();
        if (!ids.equals(configuration.members().stream().sorted().toList())) {
            throw new IllegalArgumentException("the new servers " + ids + " are not the members of " + configuration);
        }
        if (survivors.stream()
                .anyMatch(one -> survivors.stream()
                        .anyMatch(other -> Transport.Introductions.conflict(one.nonces(), other.nonces())))) {
            throw new IllegalArgumentException(
                    "the survivors come from two bootstraps of the cluster; pass only those with the original data");
        }
        var best = best(survivors);
        best.applyAll(index -> {});
        long nonce = new SecureRandom().nextLong();
        servers.forEach(server -> best.copyTo(server, configuration, nonce));
        return best;
    }

    /**
     * The survivor with the most up-to-date log (P 5.4.1), of those that have every entry which a survivor knows to be
     * committed. Without that condition, a later term could hide a committed entry, as in P Figure 8: the rule of
     * elections is safe only for a majority. If logs differ in entries of which no survivor knows that, no rule can tell
     * which were committed.
     *
     * @throws IllegalArgumentException if there is none
     */
    public static Survivor best(List<Survivor> survivors) {
        var committed = survivors.stream()
                .map(Survivor::lastCommitted)
                .max(Comparator.comparingLong(LogPosition::index))
                .orElseThrow(() -> new IllegalArgumentException("recovery needs at least one survivor"));
        return survivors.stream()
                .filter(survivor -> survivor.contains(committed))
                .max(Comparator.<Survivor>comparingLong(
                                survivor -> survivor.lastEntry().term())
                        .thenComparingLong(survivor -> survivor.lastEntry().index())
                        .thenComparingLong(survivor -> survivor.lastCommitted().index()))
                .orElseThrow();
    }
}
