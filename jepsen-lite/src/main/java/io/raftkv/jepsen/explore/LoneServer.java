package io.raftkv.jepsen.explore;

import io.raftkv.raft.core.Effects;
import io.raftkv.raft.core.Input;
import io.raftkv.raft.core.Message;
import io.raftkv.raft.core.Proposal;
import io.raftkv.raft.core.RaftConfig;
import io.raftkv.raft.world.ModelServer;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * One server with its disk and its clock, and nothing around it.
 *
 * <p>Clocks are as unhelpful as possible: a follower notices every message just before its timer runs out, so it never
 * protects a leader from an election. The clock of a leader moves only when its own timer runs out.
 */
final class LoneServer {

    /** Far from all other numbers in the core, so that a number shows that it is a time. */
    static final long BEGINNING = Duration.ofSeconds(1000).toNanos();

    /** Far more than one event needs. */
    private static final int MAX_STEPS = 1000;

    /** The longest election timeouts, always. */
    private static final RandomGenerator LONGEST = new RandomGenerator() {
        @Override
        public long nextLong() {
            throw new UnsupportedOperationException("draw the election timeout with nextLong(bound)");
        }

        @Override
        public long nextLong(long bound) {
            return bound - 1;
        }

        @Override
        public long nextLong(long origin, long bound) {
            return bound - 1;
        }
    };

    private final ModelServer server;
    private final List<Message> sent = new ArrayList<>();
    private final List<Effects.GrantedRead> grantedReads = new ArrayList<>();
    private long now = BEGINNING;

    /** A server that has never run. */
    LoneServer(RaftConfig config) {
        this.server = new ModelServer(config, LONGEST, now);
        waitForTimer();
    }

    ModelServer server() {
        return server;
    }

    /** The messages that the last event has caused. */
    List<Message> sent() {
        return sent;
    }

    /** The reads that the last event has allowed. */
    List<Effects.GrantedRead> grantedReads() {
        return grantedReads;
    }

    /**
     * Lets an event happen.
     *
     * @throws IllegalStateException if the server finds out that a guarantee is broken
     */
    void happen(Event event) {
        sent.clear();
        grantedReads.clear();
        switch (event) {
            case Event.Receive(Message message) -> step(new Input.MessageReceived(message));
            case Event.Timeout() -> {
                now = server.raft().nextDeadline();
                step(new Input.Tick());
            }
            case Event.Stand ignored -> throw new IllegalArgumentException("more than one server takes part");
            case Event.Silence() -> {
                now += 2 * server.raft().config().electionTimeout().toNanos();
                step(new Input.Tick());
            }
            case Event.Propose(int number) ->
                step(new Input.Proposed(List.of(new Proposal(number, ByteBuffer.wrap(new byte[] {(byte) number})))));
            case Event.Read(int number) -> step(new Input.ReadRequested(number));
            case Event.Crash() -> server.crash();
            case Event.Restart() -> server.restart(now);
            case Event.SlowDisk() -> server.slowDown();
            case Event.Force() -> stepAll(inputs(server.force()));
        }
        waitForTimer();
    }

    private void waitForTimer() {
        if (server.isRunning() && !server.raft().isLeader()) {
            now = Math.max(now, server.raft().nextDeadline() - 1);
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
            var effects = new Effects();
            server.raft().handle(now, List.of(waiting.remove()), effects);
            List<Message> durableNow = server.write(effects);
            waiting.addAll(inputs(effects.messages()));
            waiting.addAll(inputs(durableNow));
            effects.entriesToRead()
                    .forEach(request -> waiting.add(
                            new Input.EntriesRead(request, server.written().entries(request))));
            grantedReads.addAll(effects.grantedReads());
        }
    }

    /** Sends the messages to others, and returns those to itself. */
    private List<Input> inputs(List<Message> messages) {
        var own = new ArrayList<Input>();
        for (Message message : messages) {
            if (message.to() == server.id()) {
                own.add(new Input.MessageReceived(message));
            } else if (server.raft().configuration().voters().contains(message.to())) {
                sent.add(message);
            } else {
                throw new IllegalStateException("there is no server " + message.to() + " to receive " + message);
            }
        }
        return own;
    }
}
