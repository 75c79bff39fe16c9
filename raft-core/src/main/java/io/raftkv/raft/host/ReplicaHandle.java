package io.raftkv.raft.host;

import io.raftkv.raft.core.Message;
import io.raftkv.raft.node.Host;
import io.raftkv.raft.snapshot.SnapshotPart;
import io.raftkv.raft.storage.Journal;
import io.raftkv.raft.storage.Replica;
import io.raftkv.raft.transport.RoutedMessage;
import io.raftkv.raft.transport.RoutedMessage.Idle;
import io.raftkv.raft.transport.SharedTransport;
import io.raftkv.raft.transport.Transport;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects one replica to its host while its node runs. It is that node's {@link Host} and {@link Transport}. */
final class ReplicaHandle implements Host, Transport {

    /** The name is part of the log format. */
    private static final Logger LOG = LoggerFactory.getLogger("io.raftkv.raft.host.Berth");

    /** How many servers outside the configuration can be answered. */
    private static final int MAX_NON_MEMBERS = 16;

    /**
     * What the replicas of a host share.
     *
     * @param self id of the host
     * @param handles the running replicas, by group
     */
    record Shared(
            long self,
            SharedTransport transport,
            Map<Long, ReplicaHandle> handles,
            Heartbeats heartbeats,
            GroupCommit groupCommit,
            Consumer<Throwable> onFailure) {}

    private final Replica replica;
    private final Shared shared;

    /** The hosts of the other members, by server. */
    private volatile Map<Long, Long> members = Map.of();

    private volatile Set<Long> hostsOfPeers = Set.of();

    /** The same for former members, and for servers that may know a later configuration than this one (P 6). */
    private final Map<Long, Long> nonMembers = new ConcurrentHashMap<>();

    private volatile @Nullable Guest guest;
    private volatile Receiver receiver = Receiver.NONE;
    private volatile ReplicaNonces nonces;
    private volatile @Nullable Idle idle;
    private volatile boolean isClosed;
    private volatile boolean hasLeft;

    ReplicaHandle(Replica replica, Shared shared) {
        this.replica = replica;
        this.shared = shared;
        this.nonces = new ReplicaNonces(replica, Introductions.NONE);
    }

    // For the host.

    Replica replica() {
        return replica;
    }

    /** What the heartbeats must say about this replica, if anything. */
    @Nullable
    Idle idle() {
        return isClosed ? null : idle;
    }

    Set<Long> hostsOfPeers() {
        return hostsOfPeers;
    }

    boolean isClosed() {
        return isClosed;
    }

    /** Whether the node has stopped, with its whole log durable. */
    boolean hasLeft() {
        return hasLeft;
    }

    void receive(long host, Message message, Map<Long, Long> theirs) {
        Receiver node = receiver; // first, because the nonces are set before it
        if (accepts(host, message.from(), message.to()) && nonces.admits(message, theirs)) {
            node.receive(message);
        }
    }

    void receive(long host, SnapshotPart part, Map<Long, Long> theirs) {
        Receiver node = receiver;
        if (accepts(host, part.from(), part.to()) && nonces.admits(part.from(), theirs)) {
            node.receive(part);
        }
    }

    /** A message may be meant for an earlier replica of this group on this host. */
    private boolean accepts(long host, long from, long to) {
        if (to != replica.server() || from == to || from == 0) {
            return false;
        }
        if (!members.containsKey(from)) {
            rememberStranger(from, host);
        }
        return true;
    }

    private void rememberStranger(long server, long host) {
        if (nonMembers.size() >= MAX_NON_MEMBERS && !nonMembers.containsKey(server)) {
            nonMembers.clear();
        }
        nonMembers.put(server, host);
    }

    /** A host refuses connections. */
    void suspect(long host) {
        members.forEach((server, itsHost) -> {
            if (itsHost == host) {
                receiver.suspect(server);
            }
        });
    }

    void heartbeatsChanged(long host) {
        var node = guest;
        if (node != null && hostsOfPeers.contains(host)) {
            node.heartbeatsChanged();
        }
    }

    /** See {@link Guest#settle}. If the node stops first, {@code done} never runs. */
    void settle(Runnable done) {
        var node = guest;
        if (node != null) {
            node.settle(done);
        }
    }

    // For the node, as its host.

    @Override
    public long group() {
        return replica.group();
    }

    @Override
    public void admit(Guest node) {
        guest = node;
        ReplicaHandle other = shared.handles().putIfAbsent(replica.group(), this);
        if (other != null) {
            throw new IllegalStateException(
                    "cannot start replica " + replica + " while replica " + other.replica + " runs on this host");
        }
        shared.heartbeats().updateReceivers();
    }

    @Override
    public void commit(Journal.Batch batch, Runnable whenDurable) {
        shared.groupCommit().commit(this, batch, whenDurable);
    }

    @Override
    public void announce(@Nullable Idle newIdle) {
        idle = newIdle;
        shared.heartbeats().update();
    }

    /** A leader that is not a member, because it has removed itself, has no heartbeats that could wake this replica. */
    @Override
    public @Nullable Heartbeat recentHeartbeat(long peer) {
        Long host = members.get(peer);
        return host == null ? null : shared.heartbeats().recent(host, replica.group());
    }

    @Override
    public long lastHeard(long peer) {
        Long host = members.get(peer);
        return host == null ? Long.MIN_VALUE : shared.heartbeats().lastHeard(host);
    }

    @Override
    public void leave(@Nullable Throwable failure) {
        guest = null;
        if (failure == null) {
            hasLeft = true;
            shared.groupCommit().noticeDeparture();
        } else {
            shared.onFailure().accept(failure);
        }
        shared.handles().remove(replica.group(), this);
        shared.heartbeats().updateReceivers();
    }

    // For the node, as its transport.

    @Override
    public void start(Receiver newReceiver) {
        start(newReceiver, Introductions.NONE);
    }

    @Override
    public void start(Receiver newReceiver, Introductions introductions) {
        nonces = new ReplicaNonces(replica, introductions);
        receiver = newReceiver;
    }

    @Override
    public boolean sendsNonces() {
        return true;
    }

    /** {@inheritDoc} An address is that of {@link RaftHost#addressOf}. */
    @Override
    public void setPeers(Map<Long, String> addresses) {
        var hosts = new ConcurrentHashMap<Long, Long>();
        addresses.forEach((server, address) -> {
            try {
                if (server != replica.server()) {
                    hosts.put(server, RaftHost.hostAt(address));
                }
            } catch (IllegalArgumentException e) {
                LOG.warn(
                        "cannot reach a peer: {} peer={} replica={}",
                        e.getMessage(),
                        Long.toHexString(server),
                        replica);
            }
        });
        members.forEach((server, host) -> {
            if (!hosts.containsKey(server)) {
                rememberStranger(server, host);
            }
        });
        members = hosts;
        var others = new TreeSet<>(hosts.values());
        others.remove(shared.self());
        hostsOfPeers = Collections.unmodifiableSet(others);
        shared.heartbeats().updateReceivers();
    }

    @Override
    public int maxPayloadBytes() {
        return Math.max(1, shared.transport().maxPayloadBytes() - ReplicaNonces.MAX_SENT * SharedTransport.NONCE_BYTES);
    }

    @Override
    public void send(Message message) {
        long host = hostOf(message.to());
        if (host != 0) {
            shared.transport()
                    .carry(
                            new RoutedMessage.OfMessage(shared.self(), host, replica.group(), message),
                            nonces.toSend(members.keySet()));
        }
    }

    @Override
    public void send(SnapshotPart part) {
        long host = hostOf(part.to());
        if (host != 0) {
            shared.transport()
                    .carry(
                            new RoutedMessage.OfSnapshot(shared.self(), host, replica.group(), part),
                            nonces.toSend(members.keySet()));
        }
    }

    /** 0 if nothing can be sent to this server, as before the start, when a message would lack its nonces. */
    private long hostOf(long server) {
        Long host = members.get(server);
        return receiver.equals(Receiver.NONE) ? 0 : host != null ? host : nonMembers.getOrDefault(server, 0L);
    }

    @Override
    public void close() {
        isClosed = true;
        receiver = Receiver.NONE;
        shared.heartbeats().update();
    }
}
