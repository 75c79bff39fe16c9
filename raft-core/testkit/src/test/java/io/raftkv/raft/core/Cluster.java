package io.raftkv.raft.core;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftkv.raft.core.Input.StatePersisted.Followers;
import io.raftkv.raft.world.ModelServer;
import io.raftkv.raft.world.Step;
import io.raftkv.raft.world.World;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;

/**
 * A {@link World} whose messages are delivered in order, and whose disks answer at once. Time stands still unless a test
 * moves it.
 */
final class Cluster {

    static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);

    /** More messages than any test needs: finds servers that answer each other endlessly. */
    private static final int TOO_MANY_MESSAGES = 20_000;

    private final UnaryOperator<RaftConfig> adjust;
    private final World world = new World(this::note);
    private final Map<Long, List<Effects.GrantedRead>> grantedReads = new HashMap<>();
    private final Map<Long, List<Effects.Refused>> refusals = new HashMap<>();
    private final List<Rule> rules = new ArrayList<>();
    private final List<Message> delivered = new ArrayList<>();
    private Predicate<Message> lost = message -> false;
    private boolean snapshotsTravel = true;
    private boolean snapshotsTaken = true;

    private Cluster(UnaryOperator<RaftConfig> adjust) {
        this.adjust = adjust;
    }

    static Cluster of(int size) {
        return of(size, config -> config);
    }

    static Cluster of(int size, UnaryOperator<RaftConfig> adjust) {
        var cluster = new Cluster(adjust);
        List<Long> ids = LongStream.rangeClosed(1, size).boxed().toList();
        ids.forEach(id -> cluster.start(RaftConfig.of(id, Configuration.of(ids))));
        return cluster;
    }

    /** A new server that waits to be added. */
    void startNewServer(long id) {
        start(RaftConfig.of(id, Configuration.NONE));
    }

    /** New servers that wait to be added. */
    void startNewServers(long... ids) {
        LongStream.of(ids).forEach(this::startNewServer);
    }

    private void start(RaftConfig config) {
        grantedReads.put(config.self(), new ArrayList<>());
        refusals.put(config.self(), new ArrayList<>());
        world.start(adjust.apply(config));
    }

    /** The server has lost its memory, and starts with what is on its disk. */
    void restart(long id) {
        world.crash(id);
        world.restart(id);
    }

    Raft server(long id) {
        return world.server(id).raft();
    }

    private void note(Step step) {
        rules.addAll(step.effects().rules());
        grantedReads.get(step.server()).addAll(step.effects().grantedReads());
        refusals.get(step.server()).addAll(step.effects().refusals());
    }

    // What happens.

    void give(long id, Input input) {
        world.give(id, List.of(input));
        answerForDisks();
    }

    private void answerForDisks() {
        while (world.diskReads() > 0) {
            world.finishDiskRead(0);
        }
        if (snapshotsTaken) {
            List.copyOf(world.snapshotsWanted()).forEach(world::takeSnapshot);
        }
        if (snapshotsTravel) {
            endTransfers(World.TransferEnd.COMPLETE);
        }
    }

    /** From now on nobody takes the snapshots that are asked for, until {@link #takeSnapshot}. */
    void takeNoSnapshots() {
        snapshotsTaken = false;
    }

    /** The server takes a snapshot of all that is committed. */
    void takeSnapshot(long id) {
        world.takeSnapshot(id);
        answerForDisks();
    }

    /** From now on snapshots stay on their way until {@link #arriveSnapshots}. */
    void holdSnapshots() {
        snapshotsTravel = false;
    }

    /** All chunks of all snapshots on their way have arrived. */
    void arriveSnapshots() {
        endTransfers(World.TransferEnd.COMPLETE);
        answerForDisks();
    }

    /** All snapshots on their way are lost. */
    void loseSnapshots() {
        endTransfers(World.TransferEnd.FAILED);
        answerForDisks();
    }

    private void endTransfers(World.TransferEnd how) {
        List.copyOf(world.transfers()).forEach(transfer -> world.endTransfer(transfer, how));
    }

    List<InstallSnapshot> snapshotsOnTheWay() {
        return world.transfers().stream()
                .map(transfer -> (InstallSnapshot) transfer.message())
                .toList();
    }

    /** The state machine of this server has made all committed commands durable. */
    void persist(long id) {
        world.persist(id, Followers.HOLD);
        answerForDisks();
    }

    /** From now on the disk of this server finishes nothing, until {@link #resumeDisk}. */
    void stallDisk(long id) {
        world.slowDisk(id);
    }

    /** The disk of this server finishes what it had to do, and goes on. */
    void resumeDisk(long id) {
        world.force(id);
    }

    /** Delivers messages, and those that they cause, until none is left. */
    void settle() {
        settleUntil(() -> false);
    }

    /** Delivers messages, and those that they cause, until {@code enough}, or none is left. */
    void settleUntil(BooleanSupplier enough) {
        int count = 0;
        while (!world.messages().isEmpty() && !enough.getAsBoolean()) {
            World.Sent next = world.messages().getFirst();
            if (++count > TOO_MANY_MESSAGES) {
                throw new AssertionError("messages without end, the next one being " + next);
            }
            if (world.reaches(next.message().from(), next.message().to()) && !lost.test(next.message())) {
                delivered.add(next.message());
                world.deliver(next);
                answerForDisks();
            } else {
                world.lose(next);
            }
        }
    }

    /** All messages on their way are lost. */
    void loseMessages() {
        List.copyOf(world.messages()).forEach(world::lose);
    }

    /** The message that was sent last is not on its way any more: the test has it. */
    Message takeNewest() {
        World.Sent newest = world.messages().getLast();
        world.lose(newest);
        return newest.message();
    }

    /** The message that was sent first is not on its way any more: the test has it. */
    Message takeOldest() {
        World.Sent oldest = world.messages().getFirst();
        world.lose(oldest);
        return oldest.message();
    }

    /** Moves time for everybody, tells only {@code ids}, and lets the consequences settle. */
    void advance(Duration duration, long... ids) {
        beginAdvance(duration, ids);
        settle();
    }

    /** As {@link #advance}, but nothing is delivered yet. */
    void beginAdvance(Duration duration, long... ids) {
        world.pass(duration);
        for (long id : ids) {
            give(id, new Input.Tick());
        }
    }

    /** Moves time in small steps, everybody told. */
    void run(Duration duration) {
        long end = now() + duration.toNanos();
        while (now() < end) {
            advance(
                    Duration.ofMillis(20),
                    world.servers().stream().mapToLong(ModelServer::id).toArray());
        }
    }

    /** Everybody has forgotten its leader, and {@code id} is the first to notice: it stands for election. */
    void campaign(long id) {
        beginCampaign(id);
        settle();
    }

    /** As {@link #campaign}, but nothing is delivered yet. */
    void beginCampaign(long id) {
        beginAdvance(ELECTION_TIMEOUT.multipliedBy(2), id);
    }

    void elect(long id) {
        campaign(id);
        if (!server(id).isLeader()) {
            throw new AssertionError(
                    "server " + id + " was not elected, it is " + server(id).role());
        }
    }

    void propose(long id, String command) {
        world.propose(id, ByteBuffer.wrap(command.getBytes(UTF_8)));
        answerForDisks();
        settle();
    }

    void change(long id, MembershipChange.Step... steps) {
        change(id, MembershipChange.of(steps));
    }

    void change(long id, MembershipChange change) {
        beginChange(id, change);
        settle();
    }

    /** As {@link #change}, but nothing is delivered yet. */
    void beginChange(long id, MembershipChange change) {
        world.change(id, change);
        answerForDisks();
    }

    void transfer(long id, long target) {
        give(id, new Input.TransferRequested(target));
        settle();
    }

    // Who hears whom.

    void isolate(Long... group) {
        Collection<Long> inside = Arrays.asList(group);
        for (ModelServer from : world.servers()) {
            for (ModelServer to : world.servers()) {
                if (inside.contains(from.id()) != inside.contains(to.id())) {
                    cut(from.id(), to.id());
                }
            }
        }
    }

    void cut(long from, long to) {
        world.cut(from, to);
    }

    /** From now on such messages do not arrive. */
    void lose(Predicate<Message> messages) {
        lost = messages;
    }

    void heal() {
        world.connectAll();
        lost = message -> false;
    }

    // What there is to see.

    /** The commands in the log of this server, committed or not. */
    List<String> commands(long id) {
        return world.server(id).written().commandsUpTo(Long.MAX_VALUE).stream()
                .map(command -> UTF_8.decode(command.duplicate()).toString())
                .toList();
    }

    List<Effects.GrantedRead> grantedReads(long id) {
        return grantedReads.get(id);
    }

    List<Effects.Refused> refusals(long id) {
        return refusals.get(id);
    }

    /** The rules that were applied, by whomever, since {@link #forgetRules}. */
    List<Rule> rules() {
        return rules;
    }

    void forgetRules() {
        rules.clear();
    }

    <M extends Message> List<M> delivered(Class<M> type) {
        return delivered.stream().filter(type::isInstance).map(type::cast).toList();
    }

    void forgetDelivered() {
        delivered.clear();
    }

    List<Message> onTheWay() {
        return world.messages().stream().map(World.Sent::message).toList();
    }

    long now() {
        return world.now();
    }

    /** The entries with configurations in the log of a server. */
    List<LogEntry> configurationEntries(long id) {
        Log log = server(id).log();
        return log.entries(1, log.lastIndex(), Long.MAX_VALUE).stream()
                .filter(entry -> entry.type() == EntryType.CONFIGURATION)
                .toList();
    }
}
