package io.raftkv.raft.world;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftkv.raft.core.AppendEntries;
import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.Input;
import io.raftkv.raft.core.Input.StatePersisted.Followers;
import io.raftkv.raft.core.MembershipChange;
import io.raftkv.raft.core.Message;
import io.raftkv.raft.core.RaftConfig;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * A {@link World} in which one {@link Action} happens after another. The same actions always lead to the same state.
 *
 * <p>Only what can make a difference needs an action. The rest happens at once: a server hears from itself, disks answer
 * requests for entries, leaders create the snapshots that their followers need, and a message is lost when it is sent to
 * a server that cannot be reached.
 */
public final class Run {

    /** Long enough that a cluster at rest sends few heartbeats, because a reader wants to follow all messages. */
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);

    private static final Duration HEARTBEAT_INTERVAL = ELECTION_TIMEOUT.dividedBy(2);

    /** Each message carries one entry at most, so that an entry can arrive without the next one. */
    private static final RaftConfig.Windows ONE_ENTRY_AT_A_TIME =
            new RaftConfig.Windows(1, 256, 64 << 20, 64 << 20, 64 << 20);

    /** How long a message travels at least. */
    private static final Duration LATENCY = Duration.ofMillis(10);

    private final World world;
    private final RaftConfig.Elections elections;
    private final IntFunction<String> commands;
    private final Consumer<World> check;
    private int proposed;

    /** Servers 1 to {@code size}, which form a cluster and have never run; {@code observer} is told about each step. */
    public Run(int size, Consumer<Step> observer) {
        this(size, RaftConfig.Elections.WITH_PRE_VOTE, observer);
    }

    /** The same with or without pre-vote. */
    public Run(int size, RaftConfig.Elections elections, Consumer<Step> observer) {
        this(size, elections, new World(observer), Run::letter, _ -> {});
    }

    /**
     * A run that goes on after a guarantee of Figure 3 is broken, so that the caller can see what becomes of the clients.
     *
     * @param commands gives the text of each command that clients propose, counted from 0
     * @param check is called after each action, and ends the run by throwing
     */
    public static Run checkedBy(
            Consumer<World> check,
            int size,
            RaftConfig.Elections elections,
            IntFunction<String> commands,
            Consumer<Step> observer) {
        return new Run(size, elections, new World(observer, false), commands, check);
    }

    private Run(
            int size,
            RaftConfig.Elections elections,
            World world,
            IntFunction<String> commands,
            Consumer<World> check) {
        this.elections = elections;
        this.world = world;
        this.commands = commands;
        this.check = check;
        List<Long> ids = LongStream.rangeClosed(1, size).boxed().toList();
        ids.forEach(id -> start(id, Configuration.of(ids)));
    }

    private void start(long id, Configuration configuration) {
        world.start(configOf(id, configuration).withElections(elections));
    }

    /** The settings of a server in a cluster where every step can be followed. */
    public static RaftConfig configOf(long id, Configuration configuration) {
        return RaftConfig.of(id, configuration)
                .withTimers(ELECTION_TIMEOUT, HEARTBEAT_INTERVAL)
                .withWindows(ONE_ENTRY_AT_A_TIME)
                .withRetainedEntries(0);
    }

    /** The state that the actions have led to. */
    public World world() {
        return world;
    }

    /**
     * Makes an action happen.
     *
     * @throws IllegalArgumentException if it is impossible now: there is no such message or server, or the server is
     *     down
     * @throws GuaranteeBroken if a guarantee of Raft does not hold afterwards. The run then has no future
     * @throws io.raftkv.raft.core.Invariants.InvariantViolation if a server finds this out by itself
     */
    public void act(Action action) {
        long sentBefore = lastSent();
        switch (action) {
            case Action.Deliver(long message) -> deliver(find(message));
            case Action.Duplicate(long message) -> {
                World.Sent sent = find(message);
                requireRunning(sent.message().to());
                travel(sent);
                world.deliverCopy(sent);
            }
            case Action.Lose(long message) -> lose(find(message));
            case Action.Timeout(long server) -> {
                long deadline = requireRunning(server).raft().nextDeadline();
                passUntil(deadline);
                world.tick(server);
            }
            case Action.Wait(long millis) -> {
                require(millis > 0 && millis <= 60_000, "a wait lasts from 1 to 60000 ms, not " + millis);
                world.pass(Duration.ofMillis(millis));
            }
            case Action.Propose(long server) -> {
                requireRunning(server);
                world.propose(server, ByteBuffer.wrap(commands.apply(proposed++).getBytes(UTF_8)));
            }
            case Action.Read(long server) -> {
                requireRunning(server);
                world.read(server);
            }
            case Action.Crash(long server) -> {
                requireRunning(server);
                world.crash(server);
            }
            case Action.Restart(long server) -> {
                require(!world.server(server).isRunning(), "server " + server + " is running");
                world.restart(server);
            }
            case Action.Cut(long server, long other) -> {
                world.cut(server, other);
                world.cut(other, server);
            }
            case Action.Connect(long server, long other) -> {
                world.connect(server, other);
                world.connect(other, server);
            }
            case Action.SlowDisk(long server) -> {
                requireRunning(server);
                world.slowDisk(server);
            }
            case Action.Force(long server) -> {
                requireRunning(server);
                world.force(server);
            }
            case Action.Compact(long server) -> {
                requireRunning(server);
                world.persist(server, Followers.HOLD);
            }
            case Action.Add(long server, long added) -> {
                requireRunning(server);
                if (!world.hasServer(added)) {
                    start(added, Configuration.NONE);
                }
                world.change(server, MembershipChange.of(new MembershipChange.Step.Join(added, "S" + added)));
            }
            case Action.Remove(long server, long removed) -> {
                requireRunning(server);
                world.change(server, MembershipChange.of(new MembershipChange.Step.Remove(removed)));
            }
            case Action.Transfer(long server, long target) -> {
                requireRunning(server);
                world.give(server, List.of(new Input.TransferRequested(target)));
            }
        }
        settle(sentBefore);
        check.accept(world);
    }

    /**
     * What happens next if nobody interferes: the oldest message arrives, or is lost if it cannot; or a timer runs out
     * before that. Nothing if no server is running.
     */
    public Optional<Action> next() {
        return timeOfArrival() <= timeOfTimer()
                ? oldest().map(this::arrivalOf)
                : firstToTimeOut().map(server -> new Action.Timeout(server.id()));
    }

    /** When {@link #next} happens; {@link Long#MAX_VALUE} for never. */
    long timeOfNext() {
        return Math.min(timeOfArrival(), timeOfTimer());
    }

    private long timeOfArrival() {
        return oldest().map(sent -> sent.time() + LATENCY.toNanos()).orElse(Long.MAX_VALUE);
    }

    private long timeOfTimer() {
        return firstToTimeOut().map(server -> server.raft().nextDeadline()).orElse(Long.MAX_VALUE);
    }

    private Optional<World.Sent> oldest() {
        return onTheWay().min(Comparator.comparingLong(World.Sent::number));
    }

    private Optional<ModelServer> firstToTimeOut() {
        return world.servers().stream()
                .filter(ModelServer::isRunning)
                .min(Comparator.comparingLong(server -> server.raft().nextDeadline()));
    }

    Action arrivalOf(World.Sent sent) {
        return world.reaches(sent.message().from(), sent.message().to())
                ? new Action.Deliver(sent.number())
                : new Action.Lose(sent.number());
    }

    // Messages.

    /** The message with this number, if it is on its way. */
    Optional<World.Sent> message(long number) {
        return onTheWay().filter(sent -> sent.number() == number).findFirst();
    }

    /**
     * The number of the message on its way that resembles one of another run most: of the same kind, between the same
     * servers, if possible with as many entries and the same number, and otherwise the oldest. Terms and indexes may
     * differ.
     */
    Optional<Long> find(World.Sent other) {
        Message message = other.message();
        return onTheWay()
                .filter(sent -> sent.message().getClass() == message.getClass()
                        && sent.message().from() == message.from()
                        && sent.message().to() == message.to())
                .min(Comparator.comparing((World.Sent sent) -> entriesIn(sent.message()) != entriesIn(message))
                        .thenComparing(sent -> sent.number() != other.number())
                        .thenComparingLong(World.Sent::number))
                .map(World.Sent::number);
    }

    private static int entriesIn(Message message) {
        return message instanceof AppendEntries request ? request.entries().size() : 0;
    }

    private Stream<World.Sent> onTheWay() {
        return Stream.concat(world.messages().stream(), world.transfers().stream());
    }

    /** These of the messages and snapshots on their way, the oldest first. */
    public List<World.Sent> messages(Predicate<Message> which) {
        return onTheWay()
                .filter(sent -> which.test(sent.message()))
                .sorted(Comparator.comparingLong(World.Sent::number))
                .toList();
    }

    World.Sent find(long number) {
        return message(number)
                .orElseThrow(() -> new IllegalArgumentException("there is no message " + number + " on its way"));
    }

    private void deliver(World.Sent sent) {
        requireRunning(sent.message().to());
        travel(sent);
        if (world.transfers().contains(sent)) {
            world.endTransfer(sent, World.TransferEnd.COMPLETE);
            world.deliver(world.messages().stream()
                    .filter(arrived -> arrived.message().equals(sent.message()))
                    .findFirst()
                    .orElseThrow());
        } else {
            world.deliver(sent);
        }
    }

    private void lose(World.Sent sent) {
        if (world.transfers().contains(sent)) {
            world.endTransfer(sent, World.TransferEnd.FAILED);
        } else {
            world.lose(sent);
        }
    }

    private void travel(World.Sent sent) {
        passUntil(sent.time() + LATENCY.toNanos());
    }

    private void passUntil(long time) {
        if (time > world.now()) {
            world.pass(Duration.ofNanos(time - world.now()));
        }
    }

    // What needs no decision.

    private void settle(long sentBefore) {
        Optional<World.Sent> own = nextToItself();
        while (own.isPresent()
                || world.diskReads() > 0
                || !world.snapshotsWanted().isEmpty()) {
            if (own.isPresent()) {
                world.deliver(own.get());
            } else if (world.diskReads() > 0) {
                world.finishDiskRead(0);
            } else {
                world.takeSnapshot(world.snapshotsWanted().iterator().next());
            }
            own = nextToItself();
        }
        List.copyOf(world.messages()).stream()
                .filter(sent -> sent.number() > sentBefore)
                .filter(sent ->
                        !world.reaches(sent.message().from(), sent.message().to()))
                .forEach(world::lose);
    }

    private Optional<World.Sent> nextToItself() {
        return world.messages().stream()
                .filter(sent -> sent.message().from() == sent.message().to())
                .findFirst();
    }

    private long lastSent() {
        return onTheWay().mapToLong(World.Sent::number).max().orElse(0);
    }

    // Clients.

    /** Commands are the letters from a to z, then a1 and so on. */
    static String letter(int command) {
        int round = command / 26;
        String letter = String.valueOf((char) ('a' + command % 26));
        return round == 0 ? letter : letter + round;
    }

    /** The text of the latest command; empty before the first. */
    String lastCommand() {
        return proposed == 0 ? "" : commands.apply(proposed - 1);
    }

    private ModelServer requireRunning(long server) {
        require(world.hasServer(server), "there is no server " + server);
        require(world.server(server).isRunning(), "server " + server + " is down");
        return world.server(server);
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }
}
