package io.raftkv.raft.world;

import io.raftkv.raft.core.Effects;
import io.raftkv.raft.core.Input;
import io.raftkv.raft.core.InstallSnapshot;
import io.raftkv.raft.core.LogPosition;
import io.raftkv.raft.core.MembershipChange;
import io.raftkv.raft.core.Message;
import io.raftkv.raft.core.Proposal;
import io.raftkv.raft.core.Raft;
import io.raftkv.raft.core.RaftConfig;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Servers that are nothing but the core, and the network, the disks and the clock around them. Nothing happens by
 * itself: the caller delivers each message, answers for the disks, and moves the time.
 *
 * <p>After each step of a server the guarantees of the paper's Figure 3 are checked, and that reads are linearizable.
 * Every method that makes a server act throws {@link GuaranteeBroken} if one of them does not hold. If the server's own
 * checks fail, it throws their exception.
 */
public final class World {

    /**
     * A message on its way.
     *
     * @param number messages are numbered from 1, in the order in which they were sent
     * @param time when it was sent, in nanoseconds
     * @param message what was sent
     */
    public record Sent(long number, long time, Message message) {}

    /** How the transfer of a snapshot ends. */
    public enum TransferEnd {
        /** The follower has all files of the snapshot. */
        COMPLETE,
        /** The files are lost. */
        FAILED
    }

    private record Link(long from, long to) {}

    private record DiskRead(ModelServer server, int start, Effects.ReadEntries request) {}

    private final Consumer<Step> observer;
    private final boolean isChecked;
    private final SortedMap<Long, ModelServer> servers = new TreeMap<>();
    private final Checks checks = new Checks();
    private final Reads reads = new Reads();

    private final List<Sent> messages = new ArrayList<>();
    private final Set<Link> cut = new HashSet<>();
    private long lastSent;

    private final List<DiskRead> diskReads = new ArrayList<>();
    private final Set<Long> snapshotsWanted = new TreeSet<>();
    private final List<Sent> transfers = new ArrayList<>();
    private final Map<LogPosition, List<ByteBuffer>> sentSnapshots = new HashMap<>();

    private long now = Duration.ofSeconds(1000).toNanos();
    private long lastRequest;

    /** A world without servers; {@code observer} is told about each step, also about one that breaks a guarantee. */
    public World(Consumer<Step> observer) {
        this(observer, true);
    }

    /** If {@code isChecked} is false, the servers keep running after a broken guarantee or a second vote. */
    World(Consumer<Step> observer, boolean isChecked) {
        this.observer = observer;
        this.isChecked = isChecked;
    }

    // Servers.

    /** Starts a server that has never run. */
    public void start(RaftConfig config) {
        servers.put(config.self(), new ModelServer(config, sentSnapshots, isChecked, now));
    }

    /** All servers, ascending by id. */
    public Collection<ModelServer> servers() {
        return Collections.unmodifiableCollection(servers.values());
    }

    /** Whether there is a server with this id, running or not. */
    public boolean hasServer(long id) {
        return servers.containsKey(id);
    }

    /** The server with this id, which exists. */
    public ModelServer server(long id) {
        ModelServer server = servers.get(id);
        if (server == null) {
            throw new IllegalArgumentException("there is no server " + id + ", only " + servers.keySet());
        }
        return server;
    }

    /** The server stops and loses everything that is not durable. */
    public void crash(long id) {
        ModelServer server = server(id);
        server.crash();
        snapshotsWanted.remove(id);
        reads.crashed(server);
    }

    /** A crashed server starts again, with what is on its disk. */
    public void restart(long id) {
        ModelServer server = server(id);
        server.restart(now);
        if (isChecked) {
            checks.restarted(server);
        }
    }

    /** A server handles these inputs in one step. The inputs usually come from one of the methods below. */
    public void give(long id, List<Input> inputs) {
        ModelServer server = server(id);
        if (!server.isRunning()) {
            throw new IllegalStateException("server " + id + " is not running");
        }
        for (Input input : inputs) {
            if (input instanceof Input.ReadRequested(long readId)) {
                reads.requested(server, readId, checks.committedCount());
            }
        }
        long ledTerm = server.raft().isLeader() ? server.raft().currentTerm() : 0;
        carryOut(server, step(server.raft(), inputs), ledTerm);
    }

    private Effects step(Raft raft, List<Input> inputs) {
        var effects = Effects.followed();
        try {
            raft.handle(now, inputs, effects);
        } finally {
            observer.accept(new Step(raft.self(), inputs, effects));
        }
        return effects;
    }

    private void carryOut(ModelServer server, Effects effects, long ledTerm) {
        List<Message> durableNow = server.write(effects);
        if (isChecked) {
            checks.check(server, ledTerm, effects);
        }
        send(effects.messages());
        send(durableNow);
        effects.grantedReads().forEach(read -> reads.granted(server, read.readId(), read.readIndex()));
        for (Effects.Refused refused : effects.refusals()) {
            if (refused instanceof Effects.Refused.ReadRefused(long readId, var ignored)) {
                reads.refused(server, readId);
            }
        }
        effects.entriesToRead().forEach(request -> diskReads.add(new DiskRead(server, server.starts(), request)));
        for (InstallSnapshot request : effects.snapshotsToSend()) {
            LogPosition last = request.snapshot().lastIncluded();
            sentSnapshots.put(last, server.written().commandsUpTo(last.index()));
            transfers.add(new Sent(++lastSent, now, request));
        }
        if (effects.snapshotWanted()) {
            snapshotsWanted.add(server.id());
        }
    }

    // Clients.

    /** A client of the server proposes a command. Returns the number of the proposal. */
    public long propose(long id, ByteBuffer command) {
        long number = ++lastRequest;
        give(id, List.of(new Input.Proposed(List.of(new Proposal(number, command)))));
        return number;
    }

    /** A client of the server requests a linearizable read. Returns its id. */
    public long read(long id) {
        long readId = ++lastRequest;
        give(id, List.of(new Input.ReadRequested(readId)));
        return readId;
    }

    /** Whether a read still waits for its answer. */
    public boolean isUnanswered(long server, long readId) {
        return reads.isUnanswered(server, readId);
    }

    /** Whether a leader has not answered a read of its own clients yet. */
    public boolean isAnyReadOwed() {
        return reads.isAnyOwed();
    }

    /** How many reads were served. */
    public long grantedReads() {
        return reads.granted();
    }

    /** A client of the server requests a membership change. */
    public void change(long id, MembershipChange change) {
        give(id, List.of(new Input.MembershipChangeRequested(++lastRequest, change)));
    }

    /** How many entries are known to be committed by any server. */
    public long committedCount() {
        return checks.committedCount();
    }

    // The network.

    private void send(List<Message> leaving) {
        for (Message message : leaving) {
            if (isChecked) {
                checks.sent(message);
            }
            messages.add(new Sent(++lastSent, now, message));
        }
    }

    /** All messages on their way, in the order in which they were sent. */
    public List<Sent> messages() {
        return Collections.unmodifiableList(messages);
    }

    /** A message arrives. */
    public void deliver(Sent sent) {
        deliver(List.of(sent));
    }

    /** Messages to one server arrive together, and it handles them in one step. */
    public void deliver(List<Sent> together) {
        messages.removeAll(together);
        deliverCopies(together);
    }

    /** A copy of a message arrives. The message itself is still on its way. */
    public void deliverCopy(Sent sent) {
        deliverCopies(List.of(sent));
    }

    private void deliverCopies(List<Sent> together) {
        List<Input> inputs = together.stream()
                .<Input>map(sent -> new Input.MessageReceived(sent.message()))
                .toList();
        give(together.getFirst().message().to(), inputs);
    }

    /** A message is lost. */
    public void lose(Sent sent) {
        messages.remove(sent);
    }

    /** Cuts the connection in one direction. The caller decides what that means for messages on their way. */
    public void cut(long from, long to) {
        cut.add(new Link(from, to));
    }

    /** Restores the connection in one direction. */
    public void connect(long from, long to) {
        cut.remove(new Link(from, to));
    }

    /** Restores all connections. */
    public void connectAll() {
        cut.clear();
    }

    /** Whether a connection from one server to another exists, and the other one is running. */
    public boolean reaches(long from, long to) {
        return hasServer(to) && server(to).isRunning() && !isCut(from, to);
    }

    /** Whether the connection is cut in this direction. */
    public boolean isCut(long from, long to) {
        return cut.contains(new Link(from, to));
    }

    // The clock.

    /** Monotonic time in nanoseconds. */
    public long now() {
        return now;
    }

    /** Time passes. Each server notices at its next step. */
    public void pass(Duration duration) {
        now += duration.toNanos();
    }

    /** The server looks at the clock. */
    public void tick(long id) {
        give(id, List.of(new Input.Tick()));
    }

    // The disks.

    /** From now on, writes of this server are not durable before {@link #force}. */
    public void slowDisk(long id) {
        server(id).slowDown();
    }

    /** Everything that the server has written becomes durable, and its disk is fast again. */
    public void force(long id) {
        send(server(id).force());
    }

    /** How many requests for entries wait for an answer of a disk. */
    public int diskReads() {
        return diskReads.size();
    }

    /** A disk answers a request for entries. The answer is lost if the server has crashed in the meantime. */
    public void finishDiskRead(int position) {
        DiskRead read = diskReads.remove(position);
        if (read.server().isRunning() && read.server().starts() == read.start()) {
            List<Input> found = List.of(new Input.EntriesRead(
                    read.request(), read.server().written().entries(read.request())));
            give(read.server().id(), found);
        }
    }

    // Snapshots.

    /** The state machine makes durable what it has applied, so the log may be compacted up to there. */
    public void persist(long id, Input.StatePersisted.Followers followers) {
        long index = server(id).persist();
        if (index > 0) {
            give(id, List.of(new Input.StatePersisted(index, followers)));
        }
    }

    /** Leaders that need a snapshot for a follower. */
    public Set<Long> snapshotsWanted() {
        return Collections.unmodifiableSet(snapshotsWanted);
    }

    /** The server creates a snapshot of its state machine for followers. */
    public void takeSnapshot(long id) {
        snapshotsWanted.remove(id);
        give(id, List.of(new Input.SnapshotTaken(server(id).appliedCommand())));
    }

    /** Snapshots whose files are on their way. They are numbered like messages. */
    public List<Sent> transfers() {
        return Collections.unmodifiableList(transfers);
    }

    /** The transfer of a snapshot ends. If it is complete, the message that the core receives is now on its way. */
    public void endTransfer(Sent transfer, TransferEnd how) {
        transfers.remove(transfer);
        var request = (InstallSnapshot) transfer.message();
        if (how == TransferEnd.COMPLETE) {
            send(List.of(request));
        }
        if (server(request.from()).isRunning()) {
            give(request.from(), List.of(new Input.SnapshotTransferEnded(request)));
        }
    }
}
