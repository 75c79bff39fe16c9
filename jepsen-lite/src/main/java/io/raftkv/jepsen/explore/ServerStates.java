package io.raftkv.jepsen.explore;

import io.raftkv.jepsen.explore.ServerState.Transition;
import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.Message;
import io.raftkv.raft.core.RaftConfig;
import io.raftkv.raft.core.RequestVoteResponse;
import io.raftkv.raft.world.Run;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** All states that single servers have been in. Asks the core only once what an event makes of a state. */
final class ServerStates {

    private final Map<Long, RaftConfig> configs = new HashMap<>();
    private final Fingerprints fingerprints;
    private final Messages messages;
    private final Map<Long, ServerState> known = new HashMap<>();

    /** Most messages change nothing, so the server that has received one can receive the next one too. */
    private @Nullable LoneServer spare;

    private @Nullable ServerState stateOfSpare;

    ServerStates(Renamings renamings, Fingerprints fingerprints, Messages messages, RaftConfig.Elections elections) {
        var cluster = Configuration.of(renamings.ids());
        renamings.ids().forEach(id -> configs.put(id, Run.configOf(id, cluster).withElections(elections)));
        this.fingerprints = fingerprints;
        this.messages = messages;
    }

    /** A server that has never run. */
    ServerState start(long id) {
        var server = newServer(id);
        var hashes = hashes(server);
        return known.computeIfAbsent(hashes[0], unused -> new ServerState(server.server(), null, null, hashes));
    }

    private LoneServer newServer(long id) {
        return new LoneServer(Objects.requireNonNull(configs.get(id)));
    }

    /** What the arrival of a message leads to. */
    Transition afterMessage(ServerState state, int message) {
        var transition = state.after(message);
        if (transition == null) {
            transition = happen(state, new Event.Receive(messages.get(message)));
            state.remember(message, transition);
        }
        return transition;
    }

    /** What an event leads to. */
    Transition after(ServerState state, Event event) {
        var transition = state.after(event);
        if (transition == null) {
            transition = happen(state, event);
            state.remember(event, transition);
        }
        return transition;
    }

    /** Whether a message leaves this state as it is, and gets no vote that was not given before. */
    boolean ignores(ServerState state, int message) {
        var transition = afterMessage(state, message);
        for (int sent : transition.sent()) {
            if (messages.get(sent) instanceof RequestVoteResponse vote
                    && vote.voteGranted()
                    && vote.to() != state.votedFor()) {
                return false;
            }
        }
        return transition.next() == state && transition.failure() == null;
    }

    private Transition happen(ServerState state, Event event) {
        var server = spare != null && stateOfSpare == state ? spare : repeat(state);
        spare = null;
        try {
            server.happen(event);
        } catch (RuntimeException | AssertionError | StackOverflowError failure) {
            return new Transition(event, state, new int[0], List.of(), false, describe(failure));
        }
        var hashes = hashes(server);
        var next = known.computeIfAbsent(hashes[0], unused -> new ServerState(server.server(), state, event, hashes));
        if (next == state && event instanceof Event.Receive) {
            spare = server;
            stateOfSpare = state;
        }
        int[] sent = new int[server.sent().size()];
        Arrays.setAll(sent, i -> messages.numberOf(server.sent().get(i)));
        var reads = List.copyOf(server.grantedReads());
        boolean makesHistory = event instanceof Event.Read || !reads.isEmpty() || Histories.isReported(state, next);
        return new Transition(event, next, sent, reads, makesHistory, null);
    }

    /** A failed check explains itself. For any other failure, the reader needs its type and its line in the core. */
    static String describe(Throwable failure) {
        if (failure instanceof IllegalStateException && failure.getMessage() != null) {
            return failure.getMessage();
        }
        return failure
                + Arrays.stream(failure.getStackTrace())
                        .filter(frame -> frame.getClassName().startsWith(RaftConfig.class.getPackageName()))
                        .findFirst()
                        .map(frame -> " at " + frame.getFileName() + ":" + frame.getLineNumber())
                        .orElse("");
    }

    /** A server in this state. The core cannot be copied, so everything happens once more. */
    private LoneServer repeat(ServerState state) {
        var events = new ArrayList<Event>();
        for (var at = state; at.lastEvent() != null && at.previous() != null; at = at.previous()) {
            events.add(at.lastEvent());
        }
        var server = newServer(state.self());
        events.reversed().forEach(server::happen);
        return server;
    }

    private long[] hashes(LoneServer lone) {
        var server = lone.server();
        // A set, or every repeated request to a server with a slow disk would make a new state, without end.
        Set<Message> waiting = Set.copyOf(server.messagesWhenDurable());
        return fingerprints.of(new Object[] {
            server.id(),
            server.isRunning() ? server.raft() : null,
            server.isSlow(),
            server.written(),
            server.isSlow() ? server.durable() : null,
            waiting
        });
    }
}
