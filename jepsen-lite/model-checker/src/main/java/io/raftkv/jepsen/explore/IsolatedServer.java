package io.raftkv.jepsen.explore;

import io.raftkv.raft.core.AppendEntriesResponse.Accepted;
import io.raftkv.raft.core.Effects;
import io.raftkv.raft.core.Input;
import io.raftkv.raft.core.InstallSnapshot;
import io.raftkv.raft.core.MembershipChange;
import io.raftkv.raft.core.Message;
import io.raftkv.raft.core.Proposal;
import io.raftkv.raft.core.RaftConfig;
import io.raftkv.raft.world.ModelServer;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * One server with its disk and its {@link ModelClock}, and nothing around it. A leader reads entries and creates snapshots
 * for its followers at once.
 */
final class IsolatedServer {

    /** Far more than one event needs. */
    private static final int MAX_STEPS = 1000;

    private final Symmetry symmetry;
    private final ModelClock clock;
    private final ModelServer server;
    private final List<Message> sent = new ArrayList<>();
    private final List<Effects.GrantedRead> grantedReads = new ArrayList<>();
    private final Set<InstallSnapshot> snapshotsUnderWay = new LinkedHashSet<>();
    private final Set<Long> owedReads = new TreeSet<>();

    /** The last command that the state machine has made durable by itself. */
    private long persisted;

    /** A server that has never run. */
    IsolatedServer(RaftConfig config, Symmetry symmetry) {
        this.symmetry = symmetry;
        this.clock = new ModelClock(config);
        this.server = new ModelServer(config, clock, clock.now());
        waitForTimer();
    }

    ModelServer server() {
        return server;
    }

    ModelClock clock() {
        return clock;
    }

    /** The messages that the last event has caused. */
    List<Message> sent() {
        return sent;
    }

    /** The reads that the last event has allowed. */
    List<Effects.GrantedRead> grantedReads() {
        return grantedReads;
    }

    /** The snapshots that this leader has sent, as long as it has not been told that their transfer has ended. */
    Set<InstallSnapshot> snapshotsUnderWay() {
        return snapshotsUnderWay;
    }

    /** The reads that it has accepted from its own clients as a leader, and has neither allowed nor refused. */
    Set<Long> owedReads() {
        return owedReads;
    }

    /** Everything that its future depends on, for {@link Fingerprints}. */
    Object[] state() {
        return new Object[] {
            server.id(),
            server.isRunning() ? server.raft() : null,
            server.raft().config().configuration(),
            server.isSlow(),
            server.written(),
            server.isSlow() ? server.durable() : null,
            // A set, or every repeated request to a server with a slow disk would make a new state, without end.
            Set.copyOf(server.messagesWhenDurable()),
            Math.max(persisted, server.durable().startIndex()),
            snapshotsUnderWay,
            owedReads,
            clock.now()
        };
    }

    /**
     * Lets an event happen.
     *
     * @throws IllegalStateException if the server finds out that a guarantee is broken
     */
    void happen(ServerEvent event) {
        sent.clear();
        grantedReads.clear();
        switch (event) {
            case ServerEvent.Receive(Message message) -> step(new Input.MessageReceived(message));
            case ServerEvent.Timeout() -> {
                clock.skipTo(server.raft().nextDeadline());
                step(new Input.Tick());
            }
            case ServerEvent.Suspect() -> step(new Input.LeaderUnreachable());
            case ServerEvent.Stand _ -> throw new IllegalArgumentException("more than one server takes part");
            case ServerEvent.Silence() -> {
                clock.pass(2 * server.raft().config().electionTimeout().toNanos());
                step(new Input.Tick());
            }
            case ServerEvent.Tick() -> {
                clock.tick(server.raft());
                // The core remembers the time. Otherwise even a message that it ignores would make a new state.
                stepAll(handle(List.of()));
            }
            case ServerEvent.Propose(int number) ->
                step(new Input.Proposed(List.of(new Proposal(number, ByteBuffer.wrap(new byte[] {(byte) number})))));
            case ServerEvent.Read(int number) -> {
                if (server.raft().isLeader()) {
                    owedReads.add((long) number);
                }
                step(new Input.ReadRequested(number));
            }
            case ServerEvent.Change(int number, MembershipChange change) ->
                step(new Input.MembershipChangeRequested(number, change));
            case ServerEvent.Transfer(long target) -> step(new Input.TransferRequested(target));
            case ServerEvent.Compact() -> {
                persisted = server.persist();
                if (persisted > 0) {
                    step(new Input.StatePersisted(persisted, Input.StatePersisted.Followers.HOLD));
                }
            }
            case ServerEvent.SnapshotEnds(InstallSnapshot request) -> {
                snapshotsUnderWay.remove(request);
                step(new Input.SnapshotTransferEnded(request));
            }
            case ServerEvent.Crash() -> {
                server.crash();
                owedReads.clear();
            }
            case ServerEvent.Restart() -> server.restart(clock.now());
            case ServerEvent.SlowDisk() -> server.slowDown();
            case ServerEvent.Force() -> stepAll(inputs(server.force()));
        }
        if (!server.isRunning() || !server.raft().isLeader()) {
            snapshotsUnderWay.clear();
        }
        waitForTimer();
    }

    private void waitForTimer() {
        if (server.isRunning() && !server.raft().isLeader()) {
            clock.skipTo(server.raft().nextDeadline() - 1);
        }
    }

    private void step(Input input) {
        stepAll(List.of(input));
    }

    /** Handles these inputs, and what the server hears from itself and from its disk because of them. */
    private void stepAll(List<Input> inputs) {
        var waiting = new ArrayDeque<>(inputs);
        for (int steps = 0; !waiting.isEmpty(); steps++) {
            if (steps > MAX_STEPS) {
                throw new IllegalStateException("server " + server.id() + " never stops sending messages to itself");
            }
            waiting.addAll(handle(List.of(waiting.remove())));
        }
    }

    /** Carries out one step of the core, and returns the inputs that follow from it. */
    private List<Input> handle(List<Input> inputs) {
        var effects = new Effects();
        server.raft().handle(clock.now(), inputs, effects);
        List<Message> durableNow = server.write(effects);
        var following = inputs(effects.messages());
        following.addAll(inputs(durableNow));
        confirmRoundsEarly(effects);
        for (var request : effects.entriesToRead()) {
            following.add(new Input.EntriesRead(request, server.written().entries(request)));
        }
        if (effects.snapshotWanted()) {
            following.add(new Input.SnapshotTaken(server.appliedCommand()));
        }
        following.addAll(inputs(effects.snapshotsToSend()));
        snapshotsUnderWay.addAll(effects.snapshotsToSend());
        grantedReads.addAll(effects.grantedReads());
        effects.grantedReads().forEach(read -> owedReads.remove(read.readId()));
        for (var refused : effects.refusals()) {
            if (refused instanceof Effects.Refused.ReadRefused read) {
                owedReads.remove(read.readId());
            }
        }
        return following;
    }

    /** A real node does this only sometimes. The search covers that, because any message may be lost. */
    private void confirmRoundsEarly(Effects effects) {
        for (Message message : effects.messagesWhenDurable()) {
            if (server.isSlow()
                    && message instanceof Accepted answer
                    && answer.round() > 0
                    && answer.to() != server.id()) {
                sent.add(answer.withoutEntries());
            }
        }
    }

    /** Sends the messages to others, and returns those to itself. */
    private List<Input> inputs(List<? extends Message> messages) {
        var own = new ArrayList<Input>();
        for (Message message : messages) {
            if (message.to() == server.id()) {
                own.add(new Input.MessageReceived(message));
            } else if (symmetry.isId(message.to())) {
                sent.add(message);
            } else {
                throw new IllegalStateException("there is no server " + message.to() + " to receive " + message);
            }
        }
        return own;
    }
}
