package io.raftkv.raft.core;

import io.raftkv.raft.core.MembershipChange.Step;
import io.raftkv.raft.world.ModelServer;
import io.raftkv.raft.world.World;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;

/**
 * A {@link World} that nothing but {@link Event}s move: its disks may forget, and its network may do anything.
 */
final class ScheduledCluster {

    private static final Duration TICK = Duration.ofMillis(20);
    private static final int TICKS_TO_RECOVER = 1_000;
    private static final int TOO_MANY_MESSAGES = 20_000;

    private final World world = new World(step -> note(step.effects()));
    private final Map<Rule, Integer> rules = new EnumMap<>(Rule.class);

    /** {@code size} servers that form a cluster, and two more. */
    ScheduledCluster(int size, UnaryOperator<RaftConfig> adjust) {
        List<Long> first = LongStream.rangeClosed(1, size).boxed().toList();
        for (long id = 1; id <= size + 2; id++) {
            Configuration configuration = first.contains(id) ? Configuration.of(first) : Configuration.NONE;
            world.start(adjust.apply(RaftConfig.of(id, configuration)));
        }
    }

    private void note(Effects effects) {
        effects.rules().forEach(rule -> rules.merge(rule, 1, Integer::sum));
    }

    // Events.

    void happen(Event event) {
        List<World.Sent> messages = world.messages();
        switch (event) {
            case Event.Deliver(int message) -> {
                if (!messages.isEmpty()) {
                    deliver(messages.get(choose(message, messages.size())));
                }
            }
            case Event.DeliverOldest(int count) -> {
                for (int i = 0; i < count && !messages.isEmpty(); i++) {
                    deliver(messages.getFirst());
                }
            }
            case Event.DeliverTogether(int count) -> deliverTogether(count);
            case Event.Duplicate(int message) -> {
                if (!messages.isEmpty()) {
                    World.Sent sent = messages.get(choose(message, messages.size()));
                    if (reaches(sent)) {
                        world.deliverCopy(sent);
                    }
                }
            }
            case Event.Lose(int message) -> {
                if (!messages.isEmpty()) {
                    world.lose(messages.get(choose(message, messages.size())));
                }
            }
            case Event.Split(int group) -> split(group);
            case Event.IsolateLeader() -> split(1 << server(0));
            case Event.Heal() -> world.connectAll();
            case Event.Calm(int ticks) -> {
                for (int i = 0; i < ticks; i++) {
                    tick();
                    deliverAll();
                }
            }
            case Event.Pass(int millis) -> {
                world.pass(Duration.ofMillis(millis));
                world.servers().forEach(server -> world.tick(server.id()));
            }
            case Event.PassFor(int server, int millis) -> {
                world.pass(Duration.ofMillis(millis));
                world.tick(server(server));
            }
            case Event.Propose(int server) -> propose(server(server));
            case Event.Read(int server) -> world.read(server(server));
            case Event.Change(int server, var kind, int target) -> world.change(server(server), change(kind, target));
            case Event.Transfer(int server, int target) ->
                world.give(server(server), List.of(new Input.TransferRequested(target == 0 ? 0 : server(target))));
            case Event.SlowDisk(int server) -> world.slowDisk(server(server));
            case Event.FinishWrites(int server) -> world.force(server(server));
            case Event.Persist(int server, var followers) -> world.persist(server(server), followers);
            case Event.TakeSnapshot(int server) -> {
                if (world.snapshotsWanted().contains(server(server))) {
                    world.takeSnapshot(server(server));
                }
            }
            case Event.ArriveSnapshot(int snapshot) -> endTransfer(snapshot, World.TransferEnd.COMPLETE);
            case Event.LoseSnapshot(int snapshot) -> endTransfer(snapshot, World.TransferEnd.FAILED);
            case Event.FetchEntries(int request) -> {
                if (world.diskReads() > 0) {
                    world.finishDiskRead(choose(request, world.diskReads()));
                }
            }
            case Event.Crash(int server) -> {
                long id = server(server);
                world.crash(id);
                world.restart(id);
            }
        }
    }

    private static int choose(int number, int count) {
        return Math.floorMod(number, count);
    }

    /** Server 0 stands for whoever leads, or server 1 when nobody does. */
    private long server(int number) {
        long numbered = 1L + choose(Math.max(0, number - 1), world.servers().size());
        return number == 0 ? leader().map(Raft::self).orElse(numbered) : numbered;
    }

    private void deliver(World.Sent sent) {
        if (reaches(sent)) {
            world.deliver(sent);
        } else {
            world.lose(sent);
        }
    }

    private void deliverTogether(int count) {
        if (!world.messages().isEmpty()) {
            long to = world.messages().getFirst().message().to();
            List<World.Sent> together = world.messages().stream()
                    .limit(count)
                    .filter(sent -> sent.message().to() == to)
                    .toList();
            together.stream().filter(sent -> !reaches(sent)).forEach(world::lose);
            List<World.Sent> arriving = together.stream().filter(this::reaches).toList();
            if (!arriving.isEmpty()) {
                world.deliver(arriving);
            }
        }
    }

    private boolean reaches(World.Sent sent) {
        return world.reaches(sent.message().from(), sent.message().to());
    }

    /** Those whose bit is set in {@code group} do not reach the others. */
    private void split(int group) {
        world.connectAll();
        for (ModelServer from : world.servers()) {
            for (ModelServer to : world.servers()) {
                if (((group >> from.id()) & 1) != ((group >> to.id()) & 1)) {
                    world.cut(from.id(), to.id());
                }
            }
        }
    }

    private void propose(long server) {
        world.propose(server, ByteBuffer.allocate(8));
    }

    private void endTransfer(int snapshot, World.TransferEnd how) {
        if (!world.transfers().isEmpty()) {
            world.endTransfer(
                    world.transfers().get(choose(snapshot, world.transfers().size())), how);
        }
    }

    private MembershipChange change(Event.Change.Kind kind, int target) {
        long id = server(target);
        long another = server(target + 1);
        return switch (kind) {
            case ADD_LEARNER -> MembershipChange.of(new Step.AddLearner(id, "at:" + id));
            case JOIN -> MembershipChange.of(new Step.Join(id, "at:" + id));
            case ADD_VOTER -> MembershipChange.of(new Step.AddVoter(id, "at:" + id));
            case PROMOTE -> MembershipChange.of(new Step.Promote(id));
            case REMOVE -> MembershipChange.of(new Step.Remove(id));
            case REPLACE_FORCED ->
                MembershipChange.of(new Step.Remove(id), new Step.AddVoter(another, "at:" + another))
                        .forced();
        };
    }

    // Afterwards.

    /** Heals everything and waits until all work again: a leader, everybody caught up, everything answered. */
    void recover() {
        world.connectAll();
        world.servers().forEach(server -> world.force(server.id()));
        waitUntil(() -> isSettled() && !world.isAnyReadOwed(), "nobody leads a cluster that has caught up");
        for (long member : leader().orElseThrow().configuration().members()) {
            long before = world.committedCount();
            propose(member);
            long readId = world.read(member);
            waitUntil(
                    () -> world.committedCount() > before && !world.isUnanswered(member, readId),
                    "server " + member + " gets no answer");
        }
    }

    private void waitUntil(BooleanSupplier condition, String otherwise) {
        for (int i = 0; i < TICKS_TO_RECOVER; i++) {
            settle();
            if (condition.getAsBoolean()) {
                return;
            }
            tick();
        }
        require(false, otherwise + "\n" + this);
    }

    /** Time passes, and those are told who want to be. */
    private void tick() {
        world.pass(TICK);
        for (ModelServer server : world.servers()) {
            if (server.raft().nextDeadline() <= world.now()) {
                world.tick(server.id());
                require(
                        server.raft().nextDeadline() > world.now(),
                        "server " + server.id() + " wants to be told without end");
            }
        }
    }

    private void deliverAll() {
        int count = 0;
        while (!world.messages().isEmpty()) {
            require(++count < TOO_MANY_MESSAGES, "messages without end: " + world.messages());
            deliver(world.messages().getFirst());
        }
    }

    private void settle() {
        deliverAll();
        int count = 0;
        while (world.diskReads() > 0
                || !world.transfers().isEmpty()
                || !world.snapshotsWanted().isEmpty()) {
            require(++count < TOO_MANY_MESSAGES, "disks that are asked without end: " + this);
            if (world.diskReads() > 0) {
                world.finishDiskRead(0);
            } else if (!world.transfers().isEmpty()) {
                endTransfer(0, World.TransferEnd.COMPLETE);
            } else {
                List.copyOf(world.snapshotsWanted()).forEach(world::takeSnapshot);
            }
            deliverAll();
        }
    }

    private boolean isSettled() {
        return leader().filter(this::leadsInPeace).isPresent();
    }

    /** No change is under way, and everybody follows this leader and has all that it has. */
    private boolean leadsInPeace(Raft leader) {
        Configuration configuration = leader.configuration();
        Log log = leader.log();
        return !leader.isHandingOver()
                && !configuration.isJoint()
                && configuration.joining().isEmpty()
                && log.termAt(log.commitIndex()) == leader.currentTerm()
                && configuration.members().stream()
                        .map(member -> world.server(member).raft())
                        .allMatch(member ->
                                member.leader() == leader.self() && member.log().commitIndex() == log.lastIndex());
    }

    /** The leader of the highest term that anybody leads. */
    private Optional<Raft> leader() {
        return world.servers().stream()
                .map(ModelServer::raft)
                .filter(Raft::isLeader)
                .max(Comparator.comparingLong(Raft::currentTerm));
    }

    private static void require(boolean holds, String what) {
        if (!holds) {
            throw new AssertionError(what);
        }
    }

    long committedEntries() {
        return world.committedCount();
    }

    long grantedReads() {
        return world.grantedReads();
    }

    Map<Rule, Integer> rules() {
        return rules;
    }

    @Override
    public String toString() {
        var text = new StringBuilder();
        for (ModelServer server : world.servers()) {
            Raft raft = server.raft();
            text.append("server ").append(server.id());
            text.append(" ").append(raft.role()).append(" term ").append(raft.currentTerm());
            text.append(" leader ").append(raft.leader()).append(" of ").append(raft.configuration());
            text.append(" log ")
                    .append(raft.log().firstIndex())
                    .append("..")
                    .append(raft.log().last());
            text.append(" commit ").append(raft.log().commitIndex());
            text.append(" ").append(raft.progress()).append("\n");
        }
        return text.toString();
    }
}
