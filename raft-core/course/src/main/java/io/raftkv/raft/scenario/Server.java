package io.raftkv.raft.scenario;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.Effects;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.core.MembershipChange;
import io.raftkv.raft.core.Proposal;
import io.raftkv.raft.core.Raft;
import io.raftkv.raft.core.RaftConfig;
import io.raftkv.raft.internal.storage.RaftStorage;
import io.raftkv.raft.node.InMemoryStateMachine;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.raft.node.RaftNodeConfig;
import io.raftkv.raft.sim.SimulatedDisk;
import io.raftkv.raft.sim.SimulatedNetwork;
import io.raftkv.raft.sim.SimulatedServer;
import io.raftkv.raft.sim.Trace;
import io.raftkv.raft.storage.Identity;
import io.raftkv.raft.storage.StorageException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One server of a scenario: a machine with a disk and a clock and, while it is running, a complete {@link RaftNode}.
 */
public final class Server {

    private static final long CLUSTER_ID = 0x5CE;

    private static final int LONGEST_NOTE = 90;

    /** Chunks are small enough to see several of them, with at most two on their way. */
    private static final RaftNodeConfig.Snapshots SNAPSHOTS =
            new RaftNodeConfig.Snapshots(32, 64, Long.MAX_VALUE, Stage.ELECTION_TIMEOUT, 1 << 20);

    private final long id;
    private final ScriptedSimulation simulation;
    private final SimulatedNetwork network;
    private final SimulatedServer<String> server;
    private final Clock clock;
    private final RaftNodeConfig config;
    private Store store = new Store();
    private @Nullable View seen;

    Server(
            RaftConfig raft,
            RaftNodeConfig.PersistEvery persistEvery,
            ScriptedSimulation simulation,
            SimulatedNetwork network) {
        this.id = raft.self();
        this.config = RaftNodeConfig.of(CLUSTER_ID, raft)
                .withPersistEvery(persistEvery)
                .withSnapshots(SNAPSHOTS);
        this.simulation = simulation;
        this.network = network;
        this.server = new SimulatedServer<>(
                id, simulation, Trace.live(this::see), network, simulation.referee()::check, this::failed);
        this.clock = new Clock(server.clock());
    }

    // Actions of the script.

    /** Starts the server with the data on its disk. No effect if it is running. */
    public void start() {
        if (isRunning()) {
            return;
        }
        simulation.act(() -> {
            store = new Store();
            simulation.referee().restarted(id);
            network.plugIn(id);
            try {
                server.start(
                        config,
                        new InMemoryStateMachine<>(disk(), store),
                        command -> simulation.referee().applied(id, command));
            } catch (StorageException e) {
                note("does not start: " + e.getMessage());
            }
            if (isRunning()) {
                seen = view();
                simulation.tell(new Event.Started(simulation.now(), seen));
            }
        });
    }

    /** The server loses power: its memory is lost, and so is everything that its disk had not forced. */
    public void crash() {
        running();
        server.losePower();
    }

    /** The server crashes and starts again at once. */
    public void restart() {
        crash();
        start();
    }

    /**
     * Suspends the server and stops its clock until {@link #goOn}, like a virtual machine that its host suspends.
     * Messages to it are lost.
     */
    public void suspend() {
        running();
        server.pause();
        network.unplug(id);
        clock.goAt(0);
        note("is suspended, and its clock stops");
    }

    /** The disk accepts writes but completes none until {@link #goOn}. */
    public void holdDisk() {
        running();
        server.hangDisk();
        note("its disk completes no writes from now on");
    }

    /** The server, its disk and its clock continue. */
    public void goOn() {
        running();
        note("continues");
        clock.goAt(1);
        network.plugIn(id);
        simulation.act(server::resume);
    }

    /**
     * Writes a log to the disk, as if the server had run before. The entry at index i with term t is the command {@code
     * x=iti}, which identifies it.
     *
     * @param currentTerm the latest term that the server has seen
     * @param terms the terms of the entries, from index 1 on
     */
    public void haveLog(long currentTerm, long... terms) {
        var entries = new ArrayList<LogEntry>();
        for (long term : terms) {
            long index = entries.size() + 1L;
            ByteBuffer payload = bytes("x=" + index + "t" + term);
            entries.add(LogEntry.command(index, term, 0, new Proposal(0, payload)));
        }
        write(new Effects.Write.TermAndVote(currentTerm, 0), new Effects.Write.Append(entries));
    }

    /**
     * Writes a term without a vote to the disk. The server must not be running, and the term must be higher than its
     * last one.
     */
    public void haveTerm(long currentTerm) {
        write(new Effects.Write.TermAndVote(currentTerm, 0));
    }

    private void write(Effects.Write... writes) {
        try (var storage = RaftStorage.open(disk(), new Identity(CLUSTER_ID, id), config.storage())) {
            storage.write(List.of(writes));
            storage.sync();
        }
    }

    // Requests of clients.

    /** Proposes a {@link Command}. */
    public Request propose(String command) {
        return ask(command, () -> running().propose(bytes(command)));
    }

    /** Reads a key, linearizable: the client sees everything that was done before its request (D 6.4). */
    public Request read(String key) {
        return ask("read " + key, () -> running().read().thenApply(index -> described(key, value(key))));
    }

    /** Reads a key from this server's state machine, without checking whether this is the latest value. */
    public String readHere(String key) {
        String value = value(key);
        note("client reads from the state machine: " + described(key, value));
        return value;
    }

    private static String described(String key, String value) {
        return value.isEmpty() ? key + " does not exist" : key + "=" + value;
    }

    /** Requests a membership change. */
    public Request change(MembershipChange.Step... steps) {
        return ask(
                "the membership change",
                () -> running()
                        .changeMembers(MembershipChange.of(steps))
                        .thenApply(configuration -> "the members are " + names(configuration)));
    }

    private static String names(Configuration configuration) {
        return String.join(
                ", ", configuration.members().stream().map(id -> "S" + id).toList());
    }

    /** Requests a leadership transfer. */
    public Request transferTo(long target) {
        return ask(
                "the transfer",
                () -> running().transferLeadership(target).thenApply(leader -> "S" + leader + " leads"));
    }

    private Request ask(String what, Supplier<CompletionStage<String>> asked) {
        var request = new Request();
        simulation.act(() -> asked.get().whenComplete((answer, cause) -> {
            request.finish(answer, cause);
            note("answer to " + shortened(what) + ": " + shortened(request.told()));
        }));
        return request;
    }

    private static String shortened(String text) {
        return text.length() > LONGEST_NOTE ? text.substring(0, LONGEST_NOTE) + "…" : text;
    }

    // The state of the server.

    /** The server's id. */
    public long id() {
        return id;
    }

    /** Whether the server is running. */
    public boolean isRunning() {
        return server.node() != null;
    }

    /** The server's core. */
    public Raft raft() {
        return running().raft();
    }

    /** Whether the server is running and considers itself the leader. */
    public boolean isLeader() {
        return isRunning() && raft().isLeader();
    }

    /** Whether the server considers itself the leader of this term. */
    public boolean leads(long term) {
        return isLeader() && raft().currentTerm() == term;
    }

    /** The server's state. */
    public View view() {
        return View.of(raft());
    }

    /** The current value of a key in this server's state machine, which may be outdated; empty if there is none. */
    public String value(String key) {
        running();
        return store.value(key);
    }

    /** The server's disk. */
    public SimulatedDisk disk() {
        return server.disk();
    }

    /** The server's clock. */
    public Clock clock() {
        return clock;
    }

    // For the stage.

    /** What draws its election timeouts. */
    ScriptedRandom scriptedRandom() {
        return simulation.random("S" + id);
    }

    private RaftNode<String> running() {
        RaftNode<String> node = server.node();
        if (node == null) {
            throw new ScenarioFailed("S" + id + " is not running");
        }
        return node;
    }

    private void see(Trace.Event event) {
        switch (event) {
            case Trace.Event.Stepped(long time, var step) -> {
                View after = view();
                View before = seen == null ? after : seen;
                seen = after;
                simulation.tell(new Event.Stepped(time, step, before, after));
            }
            case Trace.Event.Ended(long time, long self, var how) when !isRunning() -> note(how);
            case Trace.Event.Ended(long time, long self, var how)
            when how.startsWith("stops: ") -> {
                simulation.referee().report("S" + id + " " + how);
                simulation.tell(new Event.Ended(time, id, "has stopped"));
            }
            case Trace.Event.Ended(long time, long self, var how)
            when how.equals(SimulatedServer.TORN_WRITE) -> {} // the loss of power follows
            case Trace.Event.Ended(long time, long self, var how) -> simulation.tell(new Event.Ended(time, id, how));
            default -> {} // told by the action that causes it
        }
    }

    private void failed(AssertionError error) {
        simulation.referee().report(String.valueOf(error.getMessage()));
        server.kill();
    }

    private void note(String text) {
        simulation.tell(new Event.Noted(simulation.now(), id, text));
    }

    private static ByteBuffer bytes(String text) {
        return ByteBuffer.wrap(text.getBytes(UTF_8));
    }
}
