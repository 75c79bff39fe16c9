package io.raftkv.raft.sim;

import io.raftkv.raft.core.MembershipChange;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/**
 * Something that goes wrong, a repair, or an action of an operator. Faults are data: they can be {@linkplain #text
 * written} as a line of text, {@linkplain #parse parsed}, saved, replayed, and omitted one by one. So no fault depends
 * on another. A fault that makes no sense in the current state, such as starting a running server, has no effect.
 */
public sealed interface Fault {

    // Servers.

    /**
     * The machine loses power. Its memory is lost, and so are some or all bytes that the disk had not forced. A sector
     * that the disk was writing may be destroyed.
     */
    record PowerLoss(Target target) implements Fault {}

    /**
     * The machine loses power during its next write. Only the first part of the write reaches the disk, up to any byte,
     * and nothing after it. By contrast, a {@link PowerLoss} happens between writes and loses whole sectors. No effect
     * until the server writes.
     */
    record TornWrite(Target target) implements Fault {}

    /** The process is killed. Its memory is lost, but everything written to the disk is kept, forced or not. */
    record Kill(Target target) implements Fault {}

    /** Starts a server that is not running. */
    record Restart(Target target) implements Fault {}

    /** Suspends the process. */
    record Pause(Target target) implements Fault {}

    /** Resumes a suspended process. */
    record Resume(Target target) implements Fault {}

    // Network.

    /**
     * Cuts links.
     *
     * @param order the servers whose position in the partition matters; the others follow in the order of their ids
     */
    record Partition(PartitionKind kind, List<Target> order) implements Fault {}

    /**
     * Cuts and restores the links of a partition periodically.
     *
     * @param every how long each state lasts, positive
     * @param order see {@link Partition}
     */
    record Flapping(Duration every, PartitionKind kind, List<Target> order) implements Fault {}

    /** Changes the conditions of all links. */
    record Links(LinkConditions conditions) implements Fault {}

    /** Changes the conditions of one link. */
    record OneLink(Link link, LinkConditions conditions) implements Fault {}

    /** Restores all links and their good conditions. */
    record HealNetwork() implements Fault {}

    // Clocks.

    /** A clock runs fast or slow, see {@link SimulatedClock#drift}. */
    record ClockDrift(Target target, long partsPerMillion) implements Fault {}

    /** A clock is set forward or back. */
    record ClockJump(Target target, Duration by) implements Fault {}

    /** A clock stops. */
    record ClockFreeze(Target target) implements Fault {}

    /** A clock is set forward and back periodically, see {@link SimulatedClock#strobe}. */
    record ClockStrobe(Target target, Duration by, Duration every) implements Fault {}

    /** A clock runs normally again. */
    record HealClock(Target target) implements Fault {}

    // Disks.

    /** Every force takes this long. */
    record DiskSlow(Target target, Duration perForce) implements Fault {}

    /** The disk has space for only this many more bytes. */
    record DiskFull(Target target, long roomBytes) implements Fault {}

    /**
     * The next force fails. The server can still read the data that was not forced, but that data is not on the disk
     * and is lost when the power fails.
     */
    record DiskErrorOnce(Target target) implements Fault {}

    /** Every force fails. */
    record DiskError(Target target) implements Fault {}

    /** Forces are acknowledged without being done. Together with a power loss, no server can survive this. */
    record DiskLie(Target target) implements Fault {}

    /**
     * Flips a bit where a server can detect it. This excludes the last data written to a file, because damage there
     * looks like a torn write.
     *
     * @param path prefix of the file's path; if several files match, the last one is hit, which for the log is the
     *     newest
     */
    record DiskCorrupt(Target target, String path) implements Fault {}

    /** The disk works again and has unlimited space. Lost or damaged data is not restored. */
    record HealDisk(Target target) implements Fault {}

    // Operators.

    /** Requests a membership change. New machines are created with empty disks. */
    record Members(MembershipChange change) implements Fault {}

    /**
     * Asks the leaders to transfer their leadership.
     *
     * @param to id of the new leader, 0 for any
     */
    record TransferLeadership(long to) implements Fault {}

    /**
     * Replaces a server that has refused to start because its data is damaged. It gets an empty disk and a new
     * identity, and the cluster is asked until the new member has replaced the old one. No effect on any other server.
     */
    record Rebuild(Target target) implements Fault {}

    /**
     * Makes the state machines' state durable and compacts the logs now, so that followers that lag behind need a
     * snapshot.
     */
    record SnapshotNow(Target target) implements Fault {}

    // The replicated service.

    /**
     * A fault of the replicated store or its clients. {@link FaultInjector} does not know these and only adds the fault
     * to the trace; the program that runs the store and its clients must carry it out.
     */
    sealed interface OfService extends Fault {}

    /**
     * Compacts the history of the store.
     *
     * @param keep how many of the newest revisions remain, not negative
     */
    record Compact(long keep) implements OfService {}

    /**
     * The store rewrites its files.
     *
     * @param lasts how long no command is applied meanwhile
     */
    record Defragment(Target target, Duration lasts) implements OfService {}

    /**
     * An alarm says that a store has no space left, so all of them refuse writes that need some.
     *
     * @param isActive whether the alarm begins or ends
     */
    record NoSpace(boolean isActive) implements OfService {}

    /**
     * Extra clients send more requests than the cluster can serve.
     *
     * @param requestsPerSecond number of requests per second, sent in one burst to one server; 0 stops them
     */
    record Overload(int requestsPerSecond) implements OfService {}

    /**
     * Extra clients make servers hold much memory for them. This needs real connections, so no simulation can do it.
     *
     * @param target the servers to which they connect
     * @param isActive whether the clients of this kind start or stop
     */
    record BadClients(Kind kind, Target target, boolean isActive) implements OfService {

        /** How the clients misbehave. */
        public enum Kind {
            /** The clients read responses and send requests very slowly. */
            SLOW,
            /** The clients begin many calls, and then neither read nor write. */
            SUSPENDED,
            /** The clients make hundreds of large calls at the same time. */
            GREEDY;

            @Override
            public String toString() {
                return name().toLowerCase(Locale.ROOT);
            }
        }
    }

    /**
     * Delays or loses messages between clients and servers.
     *
     * @param client number of the client, from 1; 0 for all
     * @param way the affected direction
     * @param delay longest additional delay
     * @param lossPercent percentage of lost messages, 0 to 100
     */
    record ClientLinks(int client, Way way, Duration delay, int lossPercent) implements OfService {

        /** The affected direction. A request that is lost has no effect, while a request whose answer is lost does. */
        public enum Way {
            /** From clients to servers. */
            REQUESTS,
            /** From servers to clients. */
            ANSWERS,
            /** Both directions. */
            BOTH;

            @Override
            public String toString() {
                return name().toLowerCase(Locale.ROOT);
            }
        }

        /**
         * Checks the values.
         *
         * @throws IllegalArgumentException with the name, the value and the valid range
         */
        public ClientLinks {
            if (client < 0) {
                throw new IllegalArgumentException("client is " + client + ", but must not be negative");
            }
            if (delay.isNegative()) {
                throw new IllegalArgumentException("delay is " + delay + ", but must not be negative");
            }
            if (lossPercent < 0 || lossPercent > 100) {
                throw new IllegalArgumentException("lossPercent is " + lossPercent + ", but must be from 0 to 100");
            }
        }
    }

    /** The clients begin no more operations. */
    record Silence() implements OfService {}

    /** Restores all links of the clients and their good conditions, and ends their silence. */
    record HealClients() implements OfService {}

    // Keyspaces.

    /** A fault of a store with several keyspaces, or an action of its operator. */
    sealed interface OfKeyspaces extends OfService {}

    /** Adds a keyspace, unless one has this name. */
    record AddKeyspace(String keyspace) implements OfKeyspaces {}

    /** Removes a keyspace with all its data. */
    record RemoveKeyspace(String keyspace) implements OfKeyspaces {}

    /** Moves a replica of a keyspace to a machine or, if that has one, to the next machine that has none. */
    record MoveReplica(String keyspace, Target to) implements OfKeyspaces {}

    /**
     * Asks that a machine has no replicas.
     *
     * @param isActive whether the draining begins or ends
     */
    record Drain(Target target, boolean isActive) implements OfKeyspaces {}

    /**
     * A machine loses power and never starts again. {@link Rebuild} replaces it by a new one. If a keyspace cannot do
     * without this machine, the next one is hit.
     */
    record LoseMachine(Target target) implements OfKeyspaces {}

    /**
     * A machine is killed, and loses its replica of a keyspace. If it has none, the next machine that has one is hit.
     */
    record LoseReplica(String keyspace, Target target) implements OfKeyspaces {}

    /** This fault as one line of text. */
    default String text() {
        return FaultText.write(this);
    }

    /**
     * Parses the result of {@link #text}.
     *
     * @throws IllegalArgumentException if the text is not a fault
     */
    static Fault parse(String text) {
        return FaultText.read(text);
    }
}
