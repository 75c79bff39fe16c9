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
import io.raftkv.raft.transport.RoutedMessage;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Takes a server through every procedure that has several steps on disk, and tries all {@link CrashPoints} in them: the
 * first start, votes, new segments, compaction, truncation, saving the state, receiving and installing a snapshot, a
 * restart, and on a host the checkpoints and epochs of the journal. After each crash, the server must start, with all that it
 * has acknowledged and with a state that it has had.
 *
 * @hidden
 */
@Internal
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden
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
    private final Map<Long, SimulatedDisk> disks = new TreeMap<>();
    private final Map<Long, ListServer> servers = new TreeMap<>();

    /** The numbers of all commands that any server has applied, by their index. */
    private final SortedMap<Long, Long> applied = new TreeMap<>();

    // What the watched server has told others.
    private final List<LogPosition> acknowledged = new ArrayList<>();
    private long term;
    private long votedFor;

    private int continuations;

    /** {@code found} has the disks that are not empty. */
    private CrashScenario(long seed, boolean isHosted, Map<Long, SimulatedDisk> found) {
        this.isHosted = isHosted;
        this.simulation = new Simulation(seed);
        this.network = new SimulatedNetwork(simulation, new Trace(0));
        this.random = simulation.random("crash drill");
        ListServer.IDS.forEach(id ->
                disks.put(id, found.getOrDefault(id, new SimulatedDisk("disk", simulation.random("disk")))));
        this.disk = Objects.requireNonNull(disks.get(WATCHED));
        network.observe((packet, arrival) -> noteMessage(packet));
    }

    /**
     * Runs the scenario test for a seed, which restarts a server a few thousand times.
     *
     * @param isHosted whether the servers run on a {@code RaftHost}, with a journal
     */
    public static Result run(long seed, boolean isHosted) {
        var scenario = new CrashScenario(seed, isHosted, Map.of());
        var points = new CrashPoints(
                scenario.disk, scenario::restartOn, scenario::workOn, scenario.simulation.random("crashes"));
        String stopped = scenario.goThroughAllProcedures();
        return new Result(
                points.steps().stream().map(List::getLast).collect(Collectors.toCollection(TreeSet::new)),
                points.restarts(),
                points.failure() != null ? points.failure() : stopped);
    }

    /** Returns what has gone wrong even without a crash, or null. */
    private @Nullable String goThroughAllProcedures() {
        disks.forEach(this::start);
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
        return wrongAnswer()
                .map(wrong -> "after a truncation, a snapshot and a restart, a server " + wrong)
                .orElse(null);
    }

    /** Continues with a copy of the whole cluster, in which the watched server has this disk. */
    private void workOn(SimulatedDisk left) {
        var copies = new TreeMap<Long, SimulatedDisk>();
        disks.forEach((id, own) -> copies.put(id, id == WATCHED ? left : own.afterKill()));
        var later = new CrashScenario(simulation.seed() + ++continuations, isHosted, copies);
        later.applied.putAll(applied);
        later.workAndCrash();
    }

    /** Each procedure may remove what the recovery has left, so the power fails on a copy after each. */
    private void workAndCrash() {
        disks.forEach(this::start);
        lead(3);
        write(3, 100, 2);
        losePowerAfter("new entries");
        write(3, 100, ListServer.RETAINED_ENTRIES);
        losePowerAfter("saving its state");
        cutOff();
        write(3, 100, 2 * ListServer.RETAINED_ENTRIES);
        network.heal();
        write(3, 100, 2);
        losePowerAfter("a snapshot");
    }

    private void losePowerAfter(String procedure) {
        wrongAnswer().ifPresent(wrong -> {
            throw new AssertionError("then after " + procedure + " it " + wrong);
        });
        try {
            var _ = restartOn(disk.afterPowerLoss());
        } catch (AssertionError | RuntimeException lost) {
            throw new AssertionError("and loses power after " + procedure + ", " + lost.getMessage(), lost);
        }
    }

    /** Another group keeps filling the journal, so that an entry arrives during one checkpoint, and none during the next. */
    private void writeDuringCheckpoints(RaftNode<Integer> neighbour) {
        simulation.runUntil(() -> neighbour.raft().isLeader(), TIMEOUT);
        disk.slowDown(Duration.ofMillis(1));
        for (int round = 0; round < 6; round++) {
            for (int i = 0; i < 3; i++) {
                var _ = neighbour.propose(ByteBuffer.allocate(ListServer.JOURNAL_BYTES));
                if (i == 0) {
                    simulation.runFor(Duration.ofMillis(round));
                    write(3, 0, 1);
                }
                simulation.runFor(Duration.ofMillis(50));
            }
        }
        disk.repair();
    }

    /** Queries the watched server, which must have all commands that any server had applied before. */
    private Optional<String> wrongAnswer() {
        int before = applied.size();
        var read = server(WATCHED).node().query(server(WATCHED)::numbers);
        simulation.runUntil(read::isDone, TIMEOUT);
        return switch (read.state()) {
            case SUCCESS ->
                difference(read.resultNow(), Math.max(before, read.resultNow().size()))
                        .map(wrong -> "answers a query with " + wrong);
            case FAILED -> Optional.of("refuses a query: " + read.exceptionNow().getMessage());
            case RUNNING, CANCELLED -> Optional.of("does not answer a query within " + TIMEOUT.toSeconds() + " s");
        };
    }

    /** Compares a state with the first {@code count} commands that the cluster has applied. */
    private Optional<String> difference(List<Long> state, int count) {
        Object[] right = applied.values().stream().limit(count).toArray();
        int same = Arrays.mismatch(state.toArray(), right);
        return same < 0
                ? Optional.empty()
                : Optional.of(state.size() + " commands where " + right.length + " are expected, and only the first "
                        + same + " agree");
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
                        var _ = leader.transferLeadership(id);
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
            var _ = server(server).node().propose(ByteBuffer.wrap(command));
        }
        simulation.runFor(Duration.ofMillis(millisToWait));
    }

    private void noteMessage(Packet packet) {
        Message message = switch (packet) {
            case Packet.OfMessage own -> own.message();
            case Packet.OfRoutedMessage(RoutedMessage.OfMessage hosted) -> hosted.message();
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
            throw new AssertionError("it has term " + found.currentTerm() + " and vote " + found.votedFor()
                    + ", although it had announced term " + term + " and vote " + votedFor);
        }
        long index = restarted.stateMachine().appliedIndex();
        difference(restarted.numbers(), applied.headMap(index + 1).size()).ifPresent(wrong -> {
            throw new AssertionError("its state at entry " + index + " has " + wrong);
        });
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
