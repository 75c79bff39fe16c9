package io.raftkv.raft.scenario;

import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.Log;
import io.raftkv.raft.core.Raft;
import io.raftkv.raft.core.RaftConfig;
import io.raftkv.raft.node.RaftNodeConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * The world in which a {@link Scenario} plays: servers, the network between them, and time, which advances only when
 * the script says so. Everything runs on one thread, so you can stop in a debugger for as long as you like.
 *
 * <p>The seed determines what may vary without changing the outcome: the delays of messages, and the exact election
 * timeouts.
 */
public final class Stage {

    /** The shortest time without heartbeats after which a follower starts an election. */
    public static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);

    /** The interval between heartbeats. */
    public static final Duration HEARTBEAT_INTERVAL = Duration.ofMillis(100);

    /** Longer than anything in a scenario should take. */
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final long seed;
    private final Audience audience;
    private final ScriptedSimulation simulation;
    private final Network network;
    private final Map<Long, Server> servers = new TreeMap<>();

    private RaftNodeConfig.PersistEvery persistEvery = RaftNodeConfig.PersistEvery.DEFAULTS;

    /** Other stages of the same scenario. */
    private final List<Stage> others = new ArrayList<>();

    private Stage(long seed, Audience audience) {
        this.seed = seed;
        this.audience = audience;
        this.simulation = new ScriptedSimulation(seed, audience);
        this.network = new Network(simulation);
    }

    /**
     * Plays a complete scenario on its own stage.
     *
     * @throws ScenarioFailed if a claim of the scenario is not true
     */
    public static void play(Scenario scenario, long seed, Audience audience) {
        var stage = new Stage(seed, audience);
        scenario.play(stage);
        stage.checkAtEnd();
    }

    /** A new, empty stage for the same scenario, to show what happens under other conditions. */
    public Stage another() {
        var other = new Stage(seed, audience);
        others.add(other);
        simulation.tell(new Event.Cast(List.of()));
        return other;
    }

    Audience audience() {
        return audience;
    }

    // The servers.

    /** Creates servers S1 to S{@code size} as one cluster. They are not running yet. */
    public void cast(int size) {
        cast(size, config -> config);
    }

    /** The same with adjusted configurations. */
    public void cast(int size, UnaryOperator<RaftConfig> adjustment) {
        List<Long> ids = LongStream.rangeClosed(1, size).boxed().toList();
        var configuration = Configuration.of(ids);
        ids.forEach(id -> add(
                adjustment.apply(RaftConfig.of(id, configuration).withTimers(ELECTION_TIMEOUT, HEARTBEAT_INTERVAL))));
        patience(ids.stream().mapToLong(Long::longValue).toArray());
    }

    /** The same with servers that compact their whole logs after every three entries, so followers soon need snapshots. */
    public void castWithShortLogs(int size) {
        persistEvery(3);
        cast(size, config -> config.withRetainedEntries(0));
    }

    /** Creates one more server, which waits to be added to the cluster. It is not running yet. */
    public Server castNew(long id) {
        return castWith(id, Configuration.NONE);
    }

    /**
     * Creates one more server, with {@code configuration} as the first configuration of its cluster. It is not running
     * yet.
     */
    public Server castWith(long id, Configuration configuration) {
        return add(RaftConfig.of(id, configuration).withTimers(ELECTION_TIMEOUT, HEARTBEAT_INTERVAL));
    }

    private Server add(RaftConfig config) {
        var server = new Server(config, persistEvery, simulation, network.with(config.self()));
        servers.put(config.self(), server);
        simulation.tell(new Event.Cast(List.copyOf(servers.keySet())));
        return server;
    }

    /** Starts all servers that are not running. */
    public void start() {
        servers.values().stream().filter(server -> !server.isRunning()).forEach(Server::start);
        check();
    }

    /**
     * Servers created from now on make their state durable after this many applied entries, and then compact their logs
     * (P 7).
     */
    public void persistEvery(long entries) {
        persistEvery = new RaftNodeConfig.PersistEvery(entries, Long.MAX_VALUE);
    }

    /** A server. */
    public Server server(long id) {
        return Objects.requireNonNull(
                servers.get(id), () -> "unknown server S" + id + ", expected one of " + servers.keySet());
    }

    /** The core of a running server. */
    public Raft raft(long id) {
        return server(id).raft();
    }

    /** The log of a running server. */
    public Log log(long id) {
        return raft(id).log();
    }

    /** The network between the servers. */
    public Network network() {
        return network;
    }

    /**
     * Chooses the order in which servers time out. Election timeouts stay random, but those drawn from now on are in
     * this order, from the shortest to the longest. Other servers are not affected.
     */
    public void patience(long... ids) {
        for (int i = 0; i < ids.length; i++) {
            server(ids[i]).scriptedRandom().keepTo(i, ids.length);
        }
    }

    // Time.

    /** The time since the scenario began. */
    public Duration now() {
        return Duration.ofNanos(simulation.now());
    }

    /** Advances the time by this duration. */
    public void pass(Duration duration) {
        simulation.runFor(duration);
        check();
    }

    /** Advances the time until all messages on their way have arrived, including those that they cause. */
    public void settle() {
        passUntil("messages arrive", () -> !network.isBusy());
    }

    /**
     * Advances the time until a condition holds.
     *
     * @throws ScenarioFailed if it does not hold within 20 s
     */
    public void passUntil(String what, BooleanSupplier condition) {
        boolean happened = simulation.runUntil(
                () -> {
                    simulation.runFor(Duration.ZERO); // so that no server is in the middle of something
                    return condition.getAsBoolean();
                },
                TIMEOUT);
        check();
        if (!happened) {
            throw new ScenarioFailed("not within " + TIMEOUT.toSeconds() + " s: " + what);
        }
    }

    /** Advances the time until this server is the leader and its first messages have arrived. */
    public void awaitLeader(long id) {
        passUntilLeader(id);
        settle();
    }

    /** Advances the time until one of these servers has just been elected. */
    public void passUntilLeader(long... ids) {
        String names = LongStream.of(ids).mapToObj(id -> "S" + id).collect(Collectors.joining(" or "));
        passUntil(
                names + " leads",
                () -> LongStream.of(ids).mapToObj(this::server).anyMatch(Server::isLeader));
    }

    /** Advances the time by this many heartbeat intervals. */
    public void passHeartbeats(int count) {
        pass(HEARTBEAT_INTERVAL.multipliedBy(count));
    }

    // Steps that many scenarios share.

    /**
     * Starts the servers, or three if none was cast. Then S1 is elected and the preparations run, {@link #offstage}.
     */
    public void beginWithLeader(String summary, Runnable... preparations) {
        if (servers.isEmpty()) {
            cast(3);
        }
        start();
        offstage(summary, () -> {
            awaitLeader(1);
            List.of(preparations).forEach(Runnable::run);
        });
    }

    /** Proposes a command at a server, and lets the messages {@link #settle}. */
    public Request write(long id, String command) {
        Request request = server(id).propose(command);
        settle();
        return request;
    }

    /** Sets x to 1, 2 and so on up to {@code count} at a server, each when the last write is done. */
    public void countTo(int count, long id) {
        for (int i = 1; i <= count; i++) {
            passUntil("x=" + i + " is done", server(id).propose("x=" + i)::isDone);
        }
    }

    /** Delivers the oldest held message between two servers, and lets the messages {@link #settle}. */
    public void deliver(long from, long to) {
        network.deliver(from, to);
        settle();
    }

    // Texts and claims.

    /** Does something that the reader already knows; {@code text} summarizes it. */
    public void offstage(String text, Runnable what) {
        simulation.tell(new Event.CurtainFalls(text));
        what.run();
        simulation.tell(new Event.CurtainRises());
    }

    /** Adds a comment of the narrator; paragraphs are separated by an empty line. */
    public void say(String text) {
        simulation.tell(new Event.Said(text));
    }

    /** Shows the state of all running servers. */
    public void show() {
        var views = servers.values().stream()
                .filter(Server::isRunning)
                .map(Server::view)
                .toList();
        simulation.tell(new Event.Shown(simulation.now(), views));
    }

    /**
     * Checks a claim about the current state.
     *
     * @throws ScenarioFailed if it is not true
     */
    public void expect(String claim, BooleanSupplier holds) {
        check();
        if (!holds.getAsBoolean()) {
            throw new ScenarioFailed("not true: " + claim);
        }
        simulation.tell(new Event.Confirmed(claim));
    }

    /** The same for a claim that has been evaluated. */
    public void expect(String claim, boolean holds) {
        expect(claim, () -> holds);
    }

    /**
     * Checks a value.
     *
     * @throws ScenarioFailed if the value is different
     */
    public void expectEqual(String what, Object expected, Object actual) {
        check();
        if (!expected.equals(actual)) {
            throw new ScenarioFailed(what + " should be " + expected + ", but is " + actual);
        }
        simulation.tell(new Event.Confirmed(what + " is " + (expected.toString().isEmpty() ? "empty" : expected)));
    }

    /** Checks a server's log, written as positions such as {@code 1/t1 2/t1}. */
    public void expectLog(long id, String cells) {
        expectEqual("the log of S" + id, cells, server(id).view().cells());
    }

    // Expected failures.

    /**
     * Announces a failure that should never happen: a violation of a guarantee of the paper's Figure 3, or a server
     * that stops. Without this announcement, the scenario fails if the failure occurs; with it, the scenario fails if
     * it does not occur.
     *
     * @param beginning of the reported text, such as {@code Election Safety}
     */
    public void letGoWrong(String beginning) {
        simulation.referee().allow(beginning);
    }

    private void check() {
        simulation.referee().checkSoFar();
    }

    private void checkAtEnd() {
        simulation.referee().checkAtEnd();
        others.forEach(Stage::checkAtEnd);
    }
}
