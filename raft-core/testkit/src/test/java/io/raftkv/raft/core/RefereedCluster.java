package io.raftkv.raft.core;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftkv.raft.core.Input.StatePersisted.Followers;
import io.raftkv.raft.core.RaftConfig.Elections;
import io.raftkv.raft.world.ModelServer;
import io.raftkv.raft.world.Run;
import io.raftkv.raft.world.World;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** Servers that each have a {@link Referee}. A message that a test does not deliver is delayed, and can arrive in any later term. */
final class RefereedCluster {

    /** Finds servers that answer each other endlessly. */
    private static final int TOO_MANY_MESSAGES = 2_000;

    private final List<Long> ids;
    private final Map<Long, Referee> referees = new HashMap<>();
    private final Set<Long> servedReads = new HashSet<>();
    private final List<Message> earlierMessages = new ArrayList<>();
    private Effects effects;
    private final World world = new World(step -> effects = step.effects());
    private long lastRequest;

    /** Each message has at most {@code maxAppendBytes}, or one entry. */
    RefereedCluster(List<Long> ids, Elections elections, long maxAppendBytes, boolean usesLeases) {
        this.ids = ids;
        var windows = new RaftConfig.Windows(maxAppendBytes, 256, 64 << 20, 64 << 20, 64 << 20);
        for (long id : ids) {
            var config = Run.configOf(id, Configuration.of(ids))
                    .withElections(elections)
                    .withWindows(windows);
            world.start(usesLeases ? config.withReadPolicy(new ReadPolicy.Lease(0.1)) : config);
            referees.put(id, new Referee(world.server(id), world.now()));
        }
    }

    Raft server(long id) {
        return world.server(id).raft();
    }

    void give(long id, Input input) {
        referees.get(id).watch(input, world.now(), () -> {
            world.give(id, List.of(input));
            return effects;
        });
        effects.grantedReads().forEach(read -> servedReads.add(read.readId()));
        while (world.diskReads() > 0) {
            world.finishDiskRead(0);
        }
        List.copyOf(world.snapshotsWanted()).forEach(world::takeSnapshot);
        List.copyOf(world.transfers()).forEach(transfer -> world.endTransfer(transfer, World.TransferEnd.COMPLETE));
    }

    // Messages.

    void receive(Message message) {
        give(message.to(), new Input.MessageReceived(message));
    }

    /** All messages that were delivered or delayed, the oldest first. */
    List<Message> earlierMessages() {
        return earlierMessages;
    }

    /** Delivers the messages within a group, and those that they cause. */
    void deliver(List<Long> group) {
        deliver(within(group), () -> false);
    }

    void deliver(Predicate<Message> arrives, BooleanSupplier isEnough) {
        for (int count = 0; !world.messages().isEmpty() && !isEnough.getAsBoolean(); count++) {
            World.Sent next = world.messages().getFirst();
            require(count < TOO_MANY_MESSAGES, "the servers exchange messages without end");
            world.lose(next);
            earlierMessages.add(next.message());
            if (arrives.test(next.message())) {
                receive(next.message());
            }
        }
    }

    static Predicate<Message> within(List<Long> group) {
        return message -> group.contains(message.from()) && group.contains(message.to());
    }

    // Timers and faults.

    /** Time passes until the server's timer runs out. Only this server notices. */
    void timeOut(long id) {
        world.pass(Duration.ofNanos(Math.max(0, server(id).nextDeadline() - world.now())));
        give(id, new Input.Tick());
    }

    /** The group loses its leader, and its first server campaigns once. If it wins, its first entry is still on its way. */
    void campaign(List<Long> group) {
        deliver(List.of());
        world.pass(Solo.ELECTION_TIMEOUT);
        group.stream().filter(id -> server(id).isLeader()).forEach(this::timeOut);
        timeOut(group.getFirst());
        deliver(within(group), server(group.getFirst())::isLeader);
    }

    /** Campaigns up to two times, because the first attempt may only tell the candidate the current term. */
    void elect(List<Long> group) {
        campaign(group);
        if (!server(group.getFirst()).isLeader()) {
            campaign(group);
        }
    }

    void restart(long id) {
        world.crash(id);
        world.restart(id);
        referees.put(id, new Referee(world.server(id), world.now()));
    }

    void compact(long id) {
        world.persist(id, Followers.KEEP_NOTHING);
    }

    // Clients.

    /** Returns the command. */
    ByteBuffer write(long id) {
        var command = ByteBuffer.wrap(("w" + ++lastRequest).getBytes(UTF_8));
        give(id, new Input.Proposed(List.of(new Proposal(lastRequest, command))));
        return command;
    }

    /** Returns the id of the read. */
    long read(long id) {
        give(id, new Input.ReadRequested(++lastRequest));
        return lastRequest;
    }

    /** Asks a server to add {@code member}, or else to remove it. At least three voters stay. */
    void addOrRemove(long id, long member) {
        Configuration members = server(id).configuration();
        if (!members.contains(member) || members.voters().size() > 3) {
            MembershipChange.Step step = members.contains(member)
                    ? new MembershipChange.Step.Remove(member)
                    : new MembershipChange.Step.AddVoter(member, "");
            change(id, step);
        }
    }

    void change(long id, MembershipChange.Step... steps) {
        give(
                id,
                new Input.MembershipChangeRequested(
                        ++lastRequest, MembershipChange.of(steps).forced()));
    }

    /** Ends all faults. The cluster must then get a leader, finish what it has begun, and serve its clients. */
    void recover() {
        for (int timeouts = 0, heartbeats = 0; heartbeats < 3; timeouts++) {
            require(timeouts < 100, "all messages arrive, but no leader lasts");
            long next = ids.stream()
                    .min(Comparator.comparingLong(id -> server(id).nextDeadline()))
                    .orElseThrow();
            long term = server(latestLeader()).currentTerm();
            timeOut(next);
            deliver(ids);
            Raft leader = server(latestLeader());
            boolean lasts = leader.isLeader() && leader.currentTerm() == term && !leader.isHandingOver();
            heartbeats = !lasts ? 0 : next == leader.self() ? heartbeats + 1 : heartbeats;
        }
        Raft leader = server(latestLeader());
        require(!leader.configuration().isJoint(), "all messages arrive, but the joint configuration stays");
        List<Long> voters = leader.configuration().voters();
        require(voters.contains(leader.self()), "S" + leader.self() + " was removed, but still leads");
        List<ByteBuffer> writes = voters.stream().map(this::write).toList();
        List<Long> reads = voters.stream().map(this::read).toList();
        deliver(ids);
        require(servedReads.containsAll(reads), "all messages arrive, but a read is not served");
        for (long id : voters) {
            ModelServer voter = world.server(id);
            require(
                    voter.appliedCommands().containsAll(writes),
                    "all messages arrive, but S" + id + " does not apply every new write");
            require(
                    voter.raft().log().uncommittedBytes() == 0,
                    "S" + id + " counts uncommitted bytes, but its whole log is committed");
        }
    }

    /** The leader with the highest term; if there is no leader, any server. */
    long latestLeader() {
        return ids.stream()
                .max(Comparator.comparingLong(
                        id -> server(id).isLeader() ? server(id).currentTerm() : 0))
                .orElseThrow();
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new AssertionError(otherwise);
        }
    }
}
