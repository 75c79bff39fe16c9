package io.raftkv.raft.sim;

import io.raftkv.common.Internal;
import io.raftkv.raft.core.AppendEntriesResponse;
import io.raftkv.raft.core.Log;
import io.raftkv.raft.core.LogPosition;
import io.raftkv.raft.core.Message;
import io.raftkv.raft.core.Raft;
import io.raftkv.raft.core.RequestVote;
import io.raftkv.raft.core.RequestVoteResponse;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.raft.transport.Freight;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Takes a server through every procedure that has several steps on disk, and tries all {@link CrashPoints} in them: the
 * first start, votes, new segments, compaction, truncation, saving the state, receiving and installing a snapshot, a
 * restart, and on a host the checkpoints and epochs of the journal. After each crash, the server must start, with all that it
 * has acknowledged and with a state that it has had.
 */
@Internal
public final class CrashScenario {

    /**
     * The result of a scenario test.
     *
     * @param operations the disk operations after which the server has crashed, with {@code N} for the numbers in their paths
     * @param restarts how often the server has restarted
     * @param failure the first crash that it does not survive; null if there is none
     */
    public record Result(
            Set<String> operations, int restarts, @Nullable String failure) {}

    private static final long WATCHED = 1;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** Long enough to finish what a crash has interrupted, and too short for an election. */
    private static final Duration TIME_TO_START = Duration.ofMillis(300);

    /** Half of the commands that can be committed. With fewer, the test has not reached its procedures. */
    private static final int FEWEST_COMMITTED = 80;

    private final boolean isHosted;
    private final Simulation simulation;
    private final SimulatedNetwork network;
    private final RandomGenerator random;
    private final SimulatedDisk disk;
    private final Map<Long, ListServer> servers = new TreeMap<>();

    /** The numbers of all commands that any server has applied, by their index. */
    private final SortedMap<Long, Long> applied = new TreeMap<>();

    // What the watched server has told others.
    private final List<LogPosition> acknowledged = new ArrayList<>();
    private long term;
    private long votedFor;

    private CrashScenario(long seed, boolean isHosted) {
        this.isHosted = isHosted;
        this.simulation = new Simulation(seed);
        this.network = new SimulatedNetwork(simulation, new Trace(0));
        this.random = simulation.random("crash drill");
        this.disk = new SimulatedDisk("disk", simulation.random("disk"));
        network.observe((parcel, arrival) -> noteMessage(parcel));
    }

    /**
     * Runs the scenario test for a seed, which restarts a server a few thousand times.
     *
     * @param isHosted whether the servers run on a {@code RaftHost}, with a journal
     */
    public static Result run(long seed, boolean isHosted) {
        var scenario = new CrashScenario(seed, isHosted);
        var points = new CrashPoints(scenario.disk, scenario::restartOn, scenario.simulation.random("crashes"));
        String stopped = scenario.goThroughAllProcedures();
        return new Result(
                points.steps().stream().map(List::getLast).collect(Collectors.toCollection(TreeSet::new)),
                points.restarts(),
                points.failure() != null ? points.failure() : stopped);
    }

    /** Returns what has gone wrong even without a crash, or null. */
    private @Nullable String goThroughAllProcedures() {
        ListServer.IDS.forEach(id -> start(id, id == WATCHED ? disk : new SimulatedDisk("disk", random)));
        lead(2);
        write(2, 50);
        lead(WATCHED);
        cutOff();
        write(WATCHED, 100, 15); // never committed, so they are truncated, with several segments
        lead(3);
        network.heal();
        write(3, 10);
        for (int round = 0; round < 3; round++) { // a journal still has what is truncated, unless it happens to be full
            lead(WATCHED);
            cutOff();
            write(WATCHED, 100, 2);
            lead(3);
            network.heal();
            write(3, 1);
            simulation.runFor(Duration.ofSeconds(1));
        }
        server(WATCHED).startNeighbour(WATCHED).ifPresent(this::writeDuringCheckpoints);
        cutOff();
        write(3, 3 * ListServer.RETAINED_ENTRIES); // so a snapshot follows
        network.heal();
        write(3, 30);
        server(WATCHED).kill();
        servers.remove(WATCHED);
        start(WATCHED, disk);
        write(3, 10);
        simulation.runFor(Duration.ofSeconds(3));
        if (applied.size() < FEWEST_COMMITTED) {
            return "a cluster with a connected majority has applied only " + applied.size() + " commands";
        }
        var read = server(WATCHED).node().query(server(WATCHED)::numbers);
        simulation.runUntil(read::isDone, TIMEOUT);
        return read.state() == Future.State.SUCCESS && read.resultNow().equals(List.copyOf(applied.values()))
                ? null
                : "after a truncation, a snapshot and a restart, a server " + whyNot(read);
    }

    /** Another group keeps filling the journal, so that an entry arrives during one checkpoint, and none during the next. */
    private void writeDuringCheckpoints(RaftNode<Integer> neighbour) {
        simulation.runUntil(() -> neighbour.raft().isLeader(), TIMEOUT);
        disk.slowDown(Duration.ofMillis(1));
        for (int round = 0; round < 6; round++) {
            for (int i = 0; i < 3; i++) {
                var unused = neighbour.propose(ByteBuffer.allocate(ListServer.JOURNAL_BYTES));
                if (i == 0) {
                    simulation.runFor(Duration.ofMillis(round));
                    write(3, 0, 1);
                }
                simulation.runFor(Duration.ofMillis(50));
            }
        }
        disk.repair();
    }

    private static String whyNot(CompletableFuture<?> read) {
        return switch (read.state()) {
            case SUCCESS -> "answers a query with other commands than the cluster has applied";
            case FAILED -> "refuses a query: " + read.exceptionNow().getMessage();
            case RUNNING, CANCELLED -> "does not answer a query";
        };
    }

    private void start(long id, SimulatedDisk itsDisk) {
        servers.put(
                id,
                new ListServer(
                        id,
                        isHosted,
                        itsDisk,
                        simulation,
                        network,
                        command -> applied.put(
                                command.index(), command.payload().duplicate().getLong())));
    }

    private ListServer server(long id) {
        return Objects.requireNonNull(servers.get(id));
    }

    private void lead(long id) {
        for (int second = 0;
                second < TIMEOUT.toSeconds() && !server(id).node().raft().isLeader();
                second++) {
            servers.values().stream()
                    .map(ListServer::node)
                    .filter(node -> node.raft().isLeader())
                    .forEach(leader -> {
                        var unused = leader.transferLeadership(id);
                    });
            simulation.runFor(Duration.ofSeconds(1));
        }
    }

    private void cutOff() {
        network.cut(List.of(new Link(1, 2), new Link(2, 1), new Link(1, 3), new Link(3, 1)));
    }

    /** Writes in small batches, and gives each time to be committed. */
    private void write(long server, int commands) {
        for (int left = commands; left > 0; ) {
            int batch = Math.min(left, random.nextInt(1, 5));
            write(server, 100, batch);
            left -= batch;
        }
    }

    private void write(long server, long millisToWait, int commands) {
        for (int i = 0; i < commands; i++) {
            var command = new byte[Long.BYTES + random.nextInt(1_200)];
            random.nextBytes(command);
            var unused = server(server).node().propose(ByteBuffer.wrap(command));
        }
        simulation.runFor(Duration.ofMillis(millisToWait));
    }

    private void noteMessage(Parcel parcel) {
        Message message = switch (parcel) {
            case Parcel.OfMessage own -> own.message();
            case Parcel.OfFreight(Freight.OfMessage hosted) -> hosted.message();
            default -> null;
        };
        if (message == null || message.from() != WATCHED) {
            return;
        }
        switch (message) {
            case RequestVoteResponse vote when vote.voteGranted() -> promise(vote.term(), vote.to());
            case RequestVote request -> promise(request.term(), WATCHED);
            case AppendEntriesResponse.Accepted response -> {
                promise(response.term(), 0);
                Raft raft = server(WATCHED).node().raft();
                if (raft.currentTerm() == response.term()
                        && response.matchIndex() >= raft.log().firstIndex()) {
                    acknowledged.add(raft.log().positionAt(response.matchIndex()));
                }
            }
            default -> {}
        }
    }

    private void promise(long newTerm, long candidate) {
        if (newTerm > term || (newTerm == term && candidate != 0)) {
            term = newTerm;
            votedFor = candidate;
        }
    }

    private LogPosition restartOn(SimulatedDisk left) {
        var alone = new Simulation(simulation.seed());
        var restarted =
                new ListServer(WATCHED, isHosted, left, alone, new SimulatedNetwork(alone, new Trace(0)), any -> {});
        alone.runFor(TIME_TO_START);
        var failure = restarted.node().failure().toCompletableFuture();
        if (failure.isCompletedExceptionally()) {
            throw new AssertionError(
                    "it stops after its restart: " + failure.exceptionNow().getMessage());
        }
        if (restarted.isNewReplica() && term > 0) {
            throw new AssertionError("its host has lost the replica, or gives it up as damaged");
        }
        Raft found = restarted.node().raft();
        if (found.currentTerm() < term
                || (found.currentTerm() == term && votedFor != 0 && found.votedFor() != votedFor)) {
            throw new AssertionError("it has forgotten its term or its vote of term " + term);
        }
        long index = restarted.stateMachine().appliedIndex();
        if (!restarted.numbers().equals(List.copyOf(applied.headMap(index + 1).values()))) {
            throw new AssertionError("its state is not that of entry " + index + ", as it says");
        }
        if (!applied.subMap(index + 1, Math.max(index + 1, found.log().firstIndex()))
                .isEmpty()) {
            throw new AssertionError("its state ends at entry " + index + ", but its log begins at "
                    + found.log().firstIndex());
        }
        ListServer running = servers.get(WATCHED);
        if (running != null) {
            requireDurableState(running, index);
            // A later leader may have replaced entries, and a snapshot may have.
            acknowledged.removeIf(
                    entry -> entry.index() < running.node().raft().log().firstIndex()
                            || !running.node().raft().log().contains(entry));
        }
        requireAcknowledged(found.log());
        return found.log().last();
    }

    private static void requireDurableState(ListServer running, long foundIndex) {
        if (foundIndex < running.stateMachine().durableIndex()) {
            throw new AssertionError("its state ends at entry " + foundIndex + ", although it was durable up to "
                    + running.stateMachine().durableIndex());
        }
    }

    private void requireAcknowledged(Log found) {
        for (LogPosition entry : acknowledged) {
            if (entry.index() >= found.firstIndex() && !found.contains(entry)) {
                throw new AssertionError(
                        "it has lost entry " + entry + ", which it had acknowledged; its log ends at " + found.last());
            }
        }
    }
}
