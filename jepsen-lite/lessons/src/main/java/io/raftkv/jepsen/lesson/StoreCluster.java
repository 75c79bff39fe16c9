package io.raftkv.jepsen.lesson;

import io.raftkv.jepsen.sim.Build;
import io.raftkv.jepsen.sim.internal.SimulatedServers;
import io.raftkv.raft.sim.Link;
import io.raftkv.raft.sim.LinkConditions;
import io.raftkv.raft.sim.SimulatedCluster;
import io.raftkv.raft.sim.Trace;
import io.raftkv.raft.sim.internal.Partitions;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/** A cluster of key-value servers in a scene. Each message between two servers takes the same time. */
public final class StoreCluster {

    private static final long FIRST = 1;
    private static final Duration USUAL_DELAY = Duration.ofMillis(1);
    private static final Duration A_WHILE = Duration.ofMillis(500);

    final SimulatedServers servers;
    private final String name;
    private final Trace trace = Trace.between(0, Long.MAX_VALUE);
    private final InternalMessages messages;
    private boolean showsMessages;

    /** @param name of the only process that the picture shows for all servers; empty if it shows each of them */
    StoreCluster(Scene scene, String name, int size, Build build) {
        this.name = name;
        this.servers = new SimulatedServers(scene.simulation(), size, build, trace);
        this.messages = new InternalMessages(scene.simulation());
        setDelay(USUAL_DELAY);
        awaitFirstAsLeader(scene);
    }

    /** Lets time pass until S1 leads. Any other leader is asked to transfer the leadership. */
    private void awaitFirstAsLeader(Scene scene) {
        var cluster = servers.cluster();
        while (!cluster.leaders().equals(List.of(FIRST))) {
            for (long leader : cluster.leaders()) {
                var _ = cluster.node(leader).transferLeadership(FIRST);
            }
            scene.pass(A_WHILE);
        }
        scene.pass(A_WHILE); // until its first entry is committed
    }

    /** A server. */
    public Server server(long id) {
        return new Server(name.isEmpty() ? SimulatedCluster.addressOf(id) : name, this, id);
    }

    /** All servers. */
    public List<Server> servers() {
        return servers.cluster().ids().stream().map(this::server).toList();
    }

    /** Shows the messages between the servers, except for routine. */
    public void showMessages() {
        showsMessages = true;
    }

    /** Sets how long a message between two servers takes. */
    public void setDelay(Duration delay) {
        servers.cluster().network().setConditions(LinkConditions.GOOD.withDelays(delay, delay));
        messages.delayChanged(delay);
    }

    /** Sets how long a message from one server to another takes. */
    public void setDelay(Server from, Server to, Duration delay) {
        var link = new Link(from.id(), to.id());
        servers.cluster().network().setConditions(link, LinkConditions.GOOD.withDelays(delay, delay));
        messages.delayChanged(link, delay);
    }

    void cutOff(Set<String> side) {
        List<Long> all = servers.cluster().ids();
        List<Long> cut =
                all.stream().filter(id -> side.contains(server(id).name())).toList();
        List<Long> others = all.stream().filter(id -> !cut.contains(id)).toList();
        servers.cluster().network().cut(Partitions.groups(List.of(cut, others)));
    }

    void heal() {
        servers.cluster().network().heal();
    }

    /** The messages to show. */
    List<Step.Message> messages() {
        return showsMessages ? messages.of(trace.events()) : List.of();
    }
}
