package io.raftkv.jepsen.explore;

import io.raftkv.jepsen.explore.LocalState.Transition;
import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.RaftConfig;
import io.raftkv.raft.core.RequestVoteResponse;
import io.raftkv.raft.world.Run;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** All states that single servers have been in. Asks the core only once what an event makes of a state. */
final class LocalStates {

    private final Map<Long, RaftConfig> configs = new HashMap<>();
    private final Configuration initialMembers;
    private final Symmetry symmetry;
    private final Fingerprints fingerprints;
    private final MessageNumbers messages;
    private final Map<Long, LocalState> known = new HashMap<>();

    /** Most messages change nothing, so the server that has received one can receive the next one too. */
    private @Nullable IsolatedServer spare;

    private @Nullable LocalState stateOfSpare;

    LocalStates(
            Bounds bounds,
            RaftConfig.Elections elections,
            Symmetry symmetry,
            Fingerprints fingerprints,
            MessageNumbers messages) {
        this.initialMembers = Configuration.of(symmetry.ids().subList(0, bounds.founders()));
        for (long id : symmetry.ids()) {
            var config = Run.configOf(id, initialMembers.isVoter(id) ? initialMembers : Configuration.NONE)
                    .withElections(elections);
            configs.put(id, bounds.hasLeases() ? config.withReadPolicy(ModelClock.LEASES) : config);
        }
        this.symmetry = symmetry;
        this.fingerprints = fingerprints;
        this.messages = messages;
    }

    /** The first configuration of the cluster. */
    Configuration initialMembers() {
        return initialMembers;
    }

    /** A server that has never run. */
    LocalState start(long id) {
        var server = newServer(id);
        var hashes = fingerprints.of(server.state());
        return known.computeIfAbsent(hashes[0], _ -> new LocalState(server, null, null, hashes));
    }

    private IsolatedServer newServer(long id) {
        return new IsolatedServer(Objects.requireNonNull(configs.get(id)), symmetry);
    }

    /** What the arrival of a message leads to. */
    Transition afterMessage(LocalState state, int message) {
        var transition = state.after(message);
        if (transition == null) {
            transition = happen(state, new ServerEvent.Receive(messages.get(message)));
            state.remember(message, transition);
        }
        return transition;
    }

    /** What an event leads to. */
    Transition after(LocalState state, ServerEvent event) {
        var transition = state.after(event);
        if (transition == null) {
            transition = happen(state, event);
            state.remember(event, transition);
        }
        return transition;
    }

    /** The state of a new server after its share of these events. */
    LocalState after(long id, List<TraceStep> way) {
        var state = start(id);
        for (TraceStep happened : way) {
            if (happened.server() == ServerEvent.ALL || happened.server() == symmetry.position(id) + 1) {
                state = after(state, happened.event()).next();
            }
        }
        return state;
    }

    /** Whether a message leaves this state as it is, and gets no vote that was not given before. */
    boolean ignores(LocalState state, int message) {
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

    private Transition happen(LocalState state, ServerEvent event) {
        var server = spare != null && stateOfSpare == state ? spare : repeat(state);
        spare = null;
        try {
            server.happen(event);
        } catch (RuntimeException | AssertionError | StackOverflowError failure) {
            return new Transition(event, state, new int[0], List.of(), false, describe(failure));
        }
        var hashes = fingerprints.of(server.state());
        var next = known.computeIfAbsent(hashes[0], _ -> new LocalState(server, state, event, hashes));
        if (next == state && event instanceof ServerEvent.Receive) {
            spare = server;
            stateOfSpare = state;
        }
        int[] sent = new int[server.sent().size()];
        Arrays.setAll(sent, i -> messages.numberOf(server.sent().get(i)));
        var reads = List.copyOf(server.grantedReads());
        boolean makesHistory = SafetyInvariants.mustKnow(state.seen(), event, next.seen(), reads);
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
    IsolatedServer repeat(LocalState state) {
        var events = new ArrayList<ServerEvent>();
        for (var at = state; at.lastEvent() != null && at.previous() != null; at = at.previous()) {
            events.add(at.lastEvent());
        }
        var server = newServer(state.self());
        events.reversed().forEach(server::happen);
        return server;
    }
}
