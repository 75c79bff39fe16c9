package io.raftkv.raft.sim;

import static java.util.Objects.requireNonNull;

import io.raftkv.raft.core.Message;
import io.raftkv.raft.snapshot.SnapshotPart;
import io.raftkv.raft.transport.RoutedMessage;
import io.raftkv.raft.transport.SharedTransport;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The network for one server, from its start to its end. Until the server sets its peers, it can reach every server;
 * afterwards only its peers, so a node that fails to update them is noticed. Servers that it has heard from are always
 * answered, because this server's configuration may be outdated (P 6).
 */
final class SimulatedTransport implements SharedTransport {

    private final long self;
    private final SimulatedNetwork network;

    /** The members of the cluster; null if not set yet. */
    private @Nullable Set<Long> members;

    private final Set<Long> heardFrom = new HashSet<>();

    /** Null before the start and after the end. */
    private @Nullable Receiver receiver;

    private BiConsumer<RoutedMessage, Map<Long, Long>> host = (dropped, nonces) -> {};
    private LongConsumer suspectListener = peer -> {};
    private Runnable ownMessageListener = () -> {};

    SimulatedTransport(long self, SimulatedNetwork network) {
        this.self = self;
        this.network = network;
    }

    @Override
    public void start(Receiver newReceiver) {
        receiver = newReceiver;
        network.connect(self, this);
    }

    /** Passes on a message that has arrived. */
    void receive(Packet packet) {
        heardFrom.add(packet.from());
        if (packet instanceof Packet.OfRoutedMessage(var routed)) {
            host.accept(routed, network.noncesOf(routed));
        } else {
            packet.deliver(requireNonNull(receiver));
        }
    }

    @Override
    public void onRoutedMessage(Consumer<RoutedMessage> newHost) {
        onRoutedMessageWithNonces((routed, nonces) -> newHost.accept(routed));
    }

    @Override
    public void onRoutedMessageWithNonces(BiConsumer<RoutedMessage, Map<Long, Long>> newHost) {
        host = newHost;
    }

    @Override
    public void onSuspect(LongConsumer listener) {
        suspectListener = listener;
    }

    void suspect(long peer) {
        requireNonNull(receiver).suspect(peer);
        suspectListener.accept(peer);
    }

    @Override
    public void beforeOwnMessage(Runnable listener) {
        ownMessageListener = listener;
    }

    @Override
    public void carry(RoutedMessage routed) {
        send(new Packet.OfRoutedMessage(routed));
    }

    @Override
    public void carry(RoutedMessage routed, Map<Long, Long> nonces) {
        network.attachNonces(routed, nonces);
        carry(routed);
    }

    @Override
    public void setPeers(Map<Long, String> addresses) {
        if (!addresses.isEmpty()) {
            members = Set.copyOf(addresses.keySet());
        }
    }

    @Override
    public void send(Message message) {
        ownMessageListener.run();
        send(new Packet.OfMessage(message));
    }

    @Override
    public void send(SnapshotPart part) {
        send(new Packet.OfSnapshot(part));
    }

    private void send(Packet packet) {
        if (receiver == null) {
            return;
        }
        if (knows(packet.to())) {
            network.send(network.throughCodec(packet));
        } else {
            network.refuse(packet);
        }
    }

    private boolean knows(long server) {
        return server != self && (members == null || members.contains(server) || heardFrom.contains(server));
    }

    @Override
    public void close() {
        network.disconnect(self, this);
        receiver = null;
    }
}
