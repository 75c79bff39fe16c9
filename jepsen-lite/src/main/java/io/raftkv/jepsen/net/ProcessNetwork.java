package io.raftkv.jepsen.net;

import io.raftkv.jepsen.os.Launch;
import io.raftkv.jepsen.os.ServerLocation;
import io.raftkv.raft.sim.Fault;
import io.raftkv.raft.sim.Link;
import io.raftkv.raft.sim.LinkConditions;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The connections between servers and clients, and their faults. For one thread at a time. */
public interface ProcessNetwork extends AutoCloseable {

    /** The address of this machine on which a server listens. */
    String host(ServerLocation server);

    /** The URL by which the other servers reach a server and know it as a member. */
    String peerUrl(ServerLocation server);

    /** The address at which a client reaches a server. Clients are numbered from 0. */
    InetSocketAddress clientAddress(int client, ServerLocation server);

    /** The address at which the tester itself reaches a port of a server, whatever faults are in force. */
    InetSocketAddress testerAddress(ServerLocation server, int port);

    /** The same for the port of etcd's API. */
    default InetSocketAddress testerAddress(ServerLocation server) {
        return testerAddress(server, server.clientPort());
    }

    /** The address at which one server must reach a port of another one, so that the faults of their link apply. */
    InetSocketAddress between(ServerLocation from, ServerLocation to, int port);

    /** The same launch on the machine of a server; with null, where no fault applies. Any thread may call this. */
    default Launch at(@Nullable ServerLocation server, Launch launch) {
        return launch;
    }

    /** The same launch behind the links that faults of clients affect. Any thread may call this. */
    default Launch atClients(Launch launch) {
        return at(null, launch);
    }

    /** The address at which a client in this JVM reaches a port of a server over these links. */
    default InetSocketAddress addressForClients(ServerLocation server, int port) {
        return testerAddress(server, port);
    }

    /** JVM flags with which a server finds the others; may be empty. */
    default List<String> jvmFlags(ServerLocation server) {
        return List.of();
    }

    /** Cuts exactly these links and restores all others. */
    void cut(Set<Link> links);

    /** Whether cuts have stopped any traffic since the last call. Must be asked before they are healed. */
    boolean hasBlocked();

    /** Whether links with bad conditions have had a connection since the last call. Must be asked before conditions change. */
    default boolean hasDegraded() {
        return false;
    }

    /** Whether faults of clients' links have met traffic since the last call; true if the network does not measure that. */
    default boolean hasDisturbedClients() {
        return true;
    }

    /** The servers to which no client has sent a packet so far; empty if the network cannot tell. */
    default Optional<List<ServerLocation>> unreachedByClients() {
        return Optional.empty();
    }

    /** Gives each link between servers its conditions. */
    void setConditions(Function<Link, LinkConditions> conditions);

    /** Delays or loses messages between clients and servers as these faults say, and makes all other links of clients good. */
    void setClientFaults(List<Fault.ClientLinks> faults);

    /** What these faults together do to one direction of a client's link. */
    static LinkConditions conditionsOf(List<Fault.ClientLinks> faults, Fault.ClientLinks.Way way) {
        Duration delay = LinkConditions.GOOD.maxDelay();
        int loss = 0;
        for (Fault.ClientLinks fault : faults) {
            if (fault.way() == way || fault.way() == Fault.ClientLinks.Way.BOTH) {
                delay = delay.plus(fault.delay());
                loss = Math.max(loss, fault.lossPercent());
            }
        }
        return LinkConditions.GOOD
                .withDelays(LinkConditions.GOOD.minDelay(), delay)
                .withLoss(loss);
    }

    /** The reason why links of clients cannot be made bad; empty if they can. */
    default String problemWithClientFaults() {
        return "";
    }

    /** The reason why links cannot be cut; empty if they can. */
    default String problemWithCuts() {
        return "";
    }

    /** The reason why links cannot have these {@code conditions}; empty if they can. */
    String problem(LinkConditions conditions);

    @Override
    void close();
}
