package io.raftkv.raft.host;

import io.raftkv.common.Uninterrupted;
import io.raftkv.raft.core.SnapshotMetadata;
import io.raftkv.raft.internal.storage.FileTrouble;
import io.raftkv.raft.node.Environment;
import io.raftkv.raft.node.Host;
import io.raftkv.raft.node.Loop;
import io.raftkv.raft.node.LoopBody;
import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.storage.Replica;
import io.raftkv.raft.storage.StorageException;
import io.raftkv.raft.transport.RoutedMessage;
import io.raftkv.raft.transport.SharedTransport;
import io.raftkv.raft.transport.Transport;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.random.RandomGenerator;

/**
 * Runs replicas of many Raft groups in one process, at most one of each group. They share the connections of one
 * transport, the fsyncs of one journal, and one heartbeat to each other host. An idle group runs no code at all.
 *
 * <pre>{@code
 * host.create(replica); // once
 * var environment = host.environmentOf(replica);
 * var node = RaftNode.start(config, environment, stateMachine, registry);
 * }</pre>
 *
 * <p>In the configuration of a group, the address of each server is {@link #addressOf the address of its host}.
 *
 * <p>Any thread may call any method, but only one at a time for the same group. Methods that use the disk block, and
 * throw {@link StorageException} if it fails. After {@link #close}, those that could write throw {@link IllegalStateException},
 * because the directory may belong to another host by then.
 */
public final class RaftHost implements AutoCloseable {

    private static final String ADDRESS_PREFIX = "host-";

    private final Environment environment;
    private final AutoCloseable lock;
    private final ReplicaDirectories directories;
    private final Map<Long, ReplicaHandle> handles = new ConcurrentHashMap<>();

    /** The replicas whose storage a node has opened. */
    private final Set<Replica> locked = ConcurrentHashMap.newKeySet();

    private final ReplicaHandle.Shared shared;
    private final SplittableRandom seeds;
    private final CompletableFuture<Void> failure = new CompletableFuture<>();
    private final AtomicBoolean closed = new AtomicBoolean();

    /** Shared by creations and deletions, so that {@link #close} can wait for them. */
    private final ReadWriteLock writers = new ReentrantReadWriteLock();

    private RaftHost(
            HostConfig config, Environment environment, SharedTransport transport, Disk disk, AutoCloseable lock)
            throws IOException {
        this.environment = environment;
        this.lock = lock;
        this.directories = new ReplicaDirectories(disk, config.clusterId());
        this.seeds = new SplittableRandom(environment.random().nextLong());
        var journal = directories.openJournal(config.self(), config.journal());
        this.shared = new ReplicaHandle.Shared(
                config.self(),
                transport,
                handles,
                new Heartbeats(config, environment, transport, handles),
                new GroupCommit(journal, environment, this::fail),
                this::fail);
    }

    /**
     * Locks a directory, and copies the entries that a crash has left only in the journal to the logs of their replicas.
     * Starts no replica. If the log of one turns out to be damaged, this host no longer {@linkplain #has has} it.
     *
     * @param environment provides time, loops and a {@link SharedTransport}, which the caller must start and close. A node
     *     of the transport's own group may use this environment, too
     * @param disk the host's directory
     * @throws StorageException if the directory is damaged, in use, or belongs to another host
     * @throws IllegalArgumentException if the transport cannot be shared
     */
    public static RaftHost open(HostConfig config, Environment environment, Disk disk) {
        if (!(environment.transport() instanceof SharedTransport transport)) {
            throw new IllegalArgumentException("a host needs a SharedTransport, such as GrpcTransport");
        }
        RaftHost host = using(disk, () -> {
            var lock = disk.lock();
            try {
                return new RaftHost(config, environment, transport, disk, lock);
            } catch (IOException | RuntimeException | Error e) {
                release(lock);
                throw e;
            }
        });
        host.shared.groupCommit().start();
        host.shared.heartbeats().loop().start();
        transport.onRoutedMessageWithNonces(host::receive);
        transport.onSuspect(peer -> host.handles.values().forEach(handle -> handle.suspect(peer)));
        transport.beforeOwnMessage(host.shared.heartbeats()::joinOtherTraffic);
        return host;
    }

    /** The address of the replicas on a host, for configurations and membership changes. */
    public static String addressOf(long host) {
        return ADDRESS_PREFIX + Long.toHexString(host);
    }

    /**
     * The id of the host with this {@linkplain #addressOf address}.
     *
     * @throws IllegalArgumentException if it is not the address of a host
     */
    public static long hostAt(String address) {
        if (!address.matches(ADDRESS_PREFIX + "[0-9a-f]{1,16}")) {
            throw new IllegalArgumentException(
                    "'" + address + "' is not the address of a host; see RaftHost.addressOf");
        }
        return Long.parseUnsignedLong(address.substring(ADDRESS_PREFIX.length()), 16);
    }

    /** The replicas that have a directory here, including those whose creation or deletion was interrupted. */
    public List<Replica> replicas() {
        return using(directories.disk(), directories::list);
    }

    /** Whether a replica was created here and has not been deleted. */
    public boolean has(Replica replica) {
        return using(directories.disk(), () -> directories.has(replica));
    }

    /**
     * Creates the empty storage of a replica, durably, unless this host {@linkplain #has has} it.
     *
     * <p>A replica that has run before and lost its data has forgotten its votes and entries (known bug wiped-voter). The members
     * that know of its earlier run ignore it, and its node fails when it hears from one. Replace it by a replica with a new id.
     *
     * @throws IllegalArgumentException if its group is {@linkplain SharedTransport#ownGroup that of the transport}
     */
    public void create(Replica replica) {
        create(replica, SnapshotMetadata.NONE);
    }

    /** Like {@link #create(Replica)}, for a group whose state machine begins with everything up to {@code start}. */
    public void create(Replica replica, SnapshotMetadata start) {
        requireUsable(replica);
        write(() -> {
            directories.create(replica, start);
            return replica;
        });
    }

    /**
     * The environment for one start of a replica's node. Its disk is the replica's directory, in which the state machine
     * may keep its files. {@code RaftNode.start} throws {@link IllegalStateException} if the replica runs by then, or this
     * host or an earlier node with this environment has been closed.
     *
     * @throws IllegalStateException if the replica was not {@linkplain #create created}, or a replica of its group runs
     */
    public Environment environmentOf(Replica replica) {
        requireUsable(replica);
        if (!has(replica) || handles.containsKey(replica.group())) {
            throw new IllegalStateException("cannot start replica " + replica + ": "
                    + (has(replica) ? "a replica of its group runs on this host" : "it was not created on this host"));
        }
        var handle = new ReplicaHandle(replica, shared);
        synchronized (seeds) {
            return new Hosted(environment, seeds.split(), directories.diskOf(replica, () -> lockFor(handle)), handle);
        }
    }

    /** A node locks its directory before it recovers the log, which would damage the log of a running node. */
    private AutoCloseable lockFor(ReplicaHandle handle) {
        requireOpen();
        Replica replica = handle.replica();
        if (handle.isClosed()) {
            throw new IllegalStateException("cannot start replica " + replica
                    + " in the environment of a closed node; call environmentOf again");
        }
        if (!locked.add(replica)) {
            throw new IllegalStateException("cannot start replica " + replica + " while it runs on this host");
        }
        return () -> locked.remove(replica);
    }

    /**
     * Deletes the directory of a replica, if there is one. Symbolic links in it are deleted, but not followed.
     *
     * @throws IllegalStateException if its node has not been closed
     */
    public void delete(Replica replica) {
        ReplicaHandle handle = handles.get(replica.group());
        if (handle != null && handle.replica().equals(replica)) {
            throw new IllegalStateException(
                    "cannot delete replica " + replica + " while it runs; close its node first");
        }
        write(() -> {
            directories.delete(replica);
            return replica;
        });
    }

    /**
     * Completes exceptionally when the journal or the log of a replica cannot be written. The process should then end; its
     * next start recovers all that was acknowledged. Dependent actions must not block.
     */
    public CompletionStage<Void> failure() {
        return failure;
    }

    private void requireUsable(Replica replica) {
        requireOpen();
        if (replica.group() == shared.transport().ownGroup()) {
            throw new IllegalArgumentException("replica " + replica
                    + " cannot run: its group has the id of the transport's own group; choose another id");
        }
    }

    private void write(DiskWork<?> work) {
        writers.readLock().lock();
        try {
            requireOpen();
            using(directories.disk(), work);
        } finally {
            writers.readLock().unlock();
        }
    }

    private void requireOpen() {
        if (closed.get()) {
            throw new IllegalStateException("the host of " + directories.disk().describe() + " is closed");
        }
    }

    private void fail(Throwable cause) {
        failure.completeExceptionally(cause instanceof IOException e ? unusable(directories.disk(), e) : cause);
    }

    private void receive(RoutedMessage routed, Map<Long, Long> nonces) {
        switch (routed) {
            case RoutedMessage.Heartbeat heartbeat -> shared.heartbeats().receive(heartbeat);
            case RoutedMessage.OfMessage(long from, long to, long group, var message) -> {
                ReplicaHandle handle = handles.get(group);
                if (handle != null) {
                    handle.receive(from, message, nonces);
                }
            }
            case RoutedMessage.OfSnapshot(long from, long to, long group, var part) -> {
                ReplicaHandle handle = handles.get(group);
                if (handle != null) {
                    handle.receive(from, part, nonces);
                }
            }
        }
    }

    /** Stops the heartbeats and the journal, and releases the directory. Close the nodes first. */
    @Override
    public void close() {
        if (!closed.getAndSet(true)) {
            Uninterrupted.run(this::closeParts);
        }
    }

    private void closeParts() {
        shared.transport().onRoutedMessage(dropped -> {});
        shared.transport().beforeOwnMessage(() -> {});
        shared.heartbeats().loop().close();
        try {
            shared.groupCommit().close();
        } catch (IOException e) {
            throw unusable(directories.disk(), e);
        } finally {
            writers.writeLock().lock();
            try {
                release(lock);
            } finally {
                writers.writeLock().unlock();
            }
        }
    }

    @FunctionalInterface
    private interface DiskWork<T> {
        T run() throws IOException;
    }

    private static <T> T using(Disk disk, DiskWork<T> work) {
        try {
            return work.run();
        } catch (IOException e) {
            throw unusable(disk, e);
        }
    }

    private static StorageException unusable(Disk disk, IOException cause) {
        return new StorageException(
                "data directory " + disk.describe() + " cannot be used: " + FileTrouble.reason(cause)
                        + ". Repair the disk or free some space, then restart this server",
                cause);
    }

    private static void release(AutoCloseable lock) {
        try {
            lock.close();
        } catch (Exception e) {
            throw new StorageException("releasing the lock of a data directory failed: " + e, e);
        }
    }

    /** The environment of a replica: that of the host, with its own directory and random numbers. */
    private record Hosted(Environment shared, RandomGenerator random, Disk disk, ReplicaHandle handle)
            implements Environment {

        @Override
        public long nanoTime() {
            return shared.nanoTime();
        }

        @Override
        public Duration headStart() {
            return shared.headStart();
        }

        @Override
        public Transport transport() {
            return handle;
        }

        @Override
        public Host host() {
            return handle;
        }

        @Override
        public Loop newLoop(String name, LoopBody body) {
            return shared.newLoop(name, body);
        }
    }
}
