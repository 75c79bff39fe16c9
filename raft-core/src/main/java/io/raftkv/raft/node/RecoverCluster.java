package io.raftkv.raft.node;

import io.raftkv.common.Internal;
import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.Effects;
import io.raftkv.raft.core.LogPosition;
import io.raftkv.raft.core.SnapshotMetadata;
import io.raftkv.raft.internal.storage.MarkerFile;
import io.raftkv.raft.internal.storage.Participants;
import io.raftkv.raft.internal.storage.RaftStorage;
import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.storage.Identity;
import io.raftkv.raft.storage.StorageException;
import io.raftkv.raft.transport.Transport;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Makes a new cluster from the remaining data of a cluster that has permanently lost its majority.
 *
 * <p>A server may not have stored its latest commits, or even learned of them. So recovery keeps all entries
 * of one log. The new cluster may thus have writes whose outcome was unknown to their clients, and it lacks the
 * acknowledged writes that only the lost servers had.
 *
 * <p>The lost servers may have reached any term and index, and programs use both as fencing tokens. So the new log begins at a
 * {@linkplain #startAfter position that grows with the time}. Only a custom {@link StateMachine} keeps its index.
 *
 * <p>Work on copies, because recovery changes the survivor's state machine. For a new cluster of one server:
 *
 * <pre>{@code
 * var old = NioDisk.open(copyOfServer1);
 * var fresh = NioDisk.open(emptyDirectory);
 * try (var survivor = Survivor.open(old, new Identity(oldClusterId, 1), new InMemoryStateMachine<>(old, new MyState()))) {
 *     var server = new NewServer(fresh, new Identity(newClusterId, 1), new InMemoryStateMachine<>(fresh, new MyState()));
 *     RecoverCluster.run(List.of(survivor), newConfiguration, List.of(server));
 * }
 * }</pre>
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden
public final class RecoverCluster {
    private static final Instant EPOCH = Instant.parse("2025-01-01T00:00:00Z");

    /** More than a cluster sustains, and few enough that an index has 48 bits for 80 years. */
    private static final long ENTRIES_PER_MILLISECOND = 100;

    /** A minute of the clock. A cluster that begins ahead of the clock has greater tokens than any that is restored meanwhile. */
    private static final long MARGIN = 60_000 * ENTRIES_PER_MILLISECOND;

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
     * with {@code configuration} when this has returned. If it fails, no node starts with these directories; empty them. Servers from
     * two calls refuse each other, even if they have the same ids.
     *
     * @param servers all members of the configuration
     * @return the survivor whose data they have
     * @throws IllegalArgumentException if there is no survivor, the survivors come from two bootstraps of the cluster, or the
     *     servers do not match the configuration
     * @throws StorageException if a disk fails
     */
    public static Survivor run(List<Survivor> survivors, Configuration configuration, List<NewServer> servers) {
        return run(survivors, configuration, servers, floorByClock());
    }

    /**
     * Like {@link #run(List, Configuration, List)}, for a simulation. With a floor of 0, the new log continues the old one.
     *
     * @hidden
     */
    @Internal
    public static Survivor run(
            List<Survivor> survivors, Configuration configuration, List<NewServer> servers, long floor) {
        var ids = servers.stream()
                .map(server -> server.identity().serverId())
                .sorted()
                .toList();
        if (!ids.equals(configuration.members().stream().sorted().toList())) {
            throw new IllegalArgumentException("the new servers " + ids + " are not the members of " + configuration);
        }
        requireOneBootstrap(survivors);
        var best = best(survivors);
        servers.forEach(RecoverCluster::requireEmpty);
        servers.forEach(server -> MarkerFile.INCOMPLETE.set(server.disk()));
        best.applyAll(index -> {});
        long nonce = new SecureRandom().nextLong();
        for (NewServer server : servers) {
            best.copyTo(server);
            LogPosition start = above(best.lastApplied(), floor);
            long term = start.term();
            if (server.stateMachine() instanceof StoredStateMachine<?> stored) {
                stored.persistAs(start.index());
            } else {
                start = new LogPosition(best.lastApplied().index(), term);
            }
            var metadata = start.index() == 0 ? SnapshotMetadata.NONE : new SnapshotMetadata(start, configuration);
            createLog(server, metadata, term, configuration, nonce);
        }
        servers.forEach(server -> MarkerFile.INCOMPLETE.clear(server.disk()));
        return best;
    }

    /**
     * Where the log of a restored or recovered cluster must begin. The term and the index exceed those of the former cluster, also of
     * one that was restored from the same data before, unless this machine's clock is behind the time of that restore.
     *
     * @param last the end of the data that the new cluster has
     * @hidden
     */
    @Internal
    public static LogPosition startAfter(LogPosition last) {
        return above(last, floorByClock());
    }

    /** A clock that was never set counts as a day after the epoch. */
    private static long floorByClock() {
        long millis = Duration.between(EPOCH, Instant.now()).toMillis();
        return ENTRIES_PER_MILLISECOND * Math.max(millis, Duration.ofDays(1).toMillis());
    }

    /** Data that is ahead of the clock still needs a margin for what followed it. */
    static LogPosition above(LogPosition last, long floor) {
        long margin = floor == 0 ? 0 : MARGIN;
        return new LogPosition(
                last.index() < floor ? floor : last.index() + margin,
                last.term() < floor ? floor : last.term() + margin);
    }

    /**
     * Writes the data of the only server of a new cluster.
     *
     * @param machine is on an empty directory, and has applied no command. It stays open
     * @param start the entry that the state stands for, and the configuration with this server
     * @throws StorageException if the disk fails
     */
    public static void fromStateMachine(StoredStateMachine<?> machine, Identity identity, SnapshotMetadata start) {
        Disk disk = machine.disk;
        var server = new NewServer(disk, identity, machine);
        requireEmpty(server);
        MarkerFile.INCOMPLETE.set(disk);
        machine.persistAs(start.lastIncluded().index());
        createLog(server, start, start.lastIncluded().term(), start.configuration(), new SecureRandom().nextLong());
        MarkerFile.INCOMPLETE.clear(disk);
    }

    private static void requireEmpty(NewServer server) {
        if (server.stateMachine().appliedIndex() != 0) {
            throw new IllegalArgumentException("the state machine of the new " + server.identity() + " is not empty");
        }
        if (Identity.of(server.disk()).isPresent()) {
            throw new StorageException(
                    "data directory " + server.disk().describe() + " has been used; choose an empty one");
        }
    }

    /** Creates a new server's log and stores the bootstrap nonces, because a server that starts with data generates none itself. */
    private static void createLog(
            NewServer server, SnapshotMetadata start, long term, Configuration configuration, long nonce) {
        RaftStorage.bootstrap(server.disk(), server.identity(), start);
        var nonces = new TreeMap<>(Map.of(Participants.INITIAL_VOTERS, nonce));
        configuration.members().forEach(member -> nonces.put(member, nonce));
        try (var created = RaftStorage.open(server.disk(), server.identity(), Survivor.WITHOUT_PREALLOCATION)) {
            created.participants().addNonces(nonces);
            if (term > start.lastIncluded().term()) {
                created.write(List.of(new Effects.Write.TermAndVote(term, 0)));
                created.sync();
            }
        }
    }

    /**
     * Checks that the logs of the survivors can be compared.
     *
     * @return the {@linkplain Transport.Introductions#nonces nonces} that they know
     * @throws IllegalArgumentException if they come from two bootstraps of the cluster
     */
    public static Map<Long, Long> requireOneBootstrap(List<Survivor> survivors) {
        var nonces = new TreeMap<Long, Long>();
        for (Survivor survivor : survivors) {
            if (Transport.Introductions.conflict(nonces, survivor.nonces())) {
                throw new IllegalArgumentException(
                        "the survivors come from two bootstraps of the cluster; pass only those with the original data");
            }
            nonces.putAll(survivor.nonces());
        }
        return nonces;
    }

    /**
     * The survivor with the most up-to-date log (P 5.4.1), of those that have every entry which a survivor knows to be
     * committed. Without that condition, a later term could hide a committed entry, as in P Figure 8: the rule of
     * elections is safe only for a majority. If logs differ in entries that no survivor knows to be committed, no rule can tell
     * which were committed.
     *
     * @throws IllegalArgumentException if there is none
     */
    public static Survivor best(List<Survivor> survivors) {
        var withLostWrites = survivors.stream().filter(Survivor::hasLostWrites).toList();
        if (!withLostWrites.isEmpty() && withLostWrites.size() < survivors.size()) {
            return best(withLostWrites); // the others descend from a rolled-back disk
        }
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
