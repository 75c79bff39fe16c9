package io.raftkv.jepsen.explore;

import io.raftkv.jepsen.explore.GlobalState.Step;
import io.raftkv.jepsen.explore.LocalState.Transition;
import io.raftkv.raft.core.PreVote;
import io.raftkv.raft.core.PreVoteResponse;
import io.raftkv.raft.core.RaftConfig;
import io.raftkv.raft.world.GuaranteeBroken;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Visits every state that a cluster can reach within {@link Bounds}, nearest first, until a guarantee is broken. So the
 * way to a broken guarantee is the shortest that there is, unless it ends in a {@link FairRun}.
 *
 * <p>Messages can be lost, repeated, delayed, and overtake each other without a limit. One thing is simpler than in a
 * real cluster: a pre-vote and its answer take no time. {@link ModelClock} says what time means, and {@link FairRun} what
 * must finally happen.
 */
public final class StateSpace {

    /**
     * How far the search is.
     *
     * @param states the number of states that were visited, where states that differ only in the names of the servers
     *     count once
     * @param steps all states that can be reached with this number of events were visited
     * @param isComplete whether there are no others
     */
    public record Progress(int states, int steps, Duration elapsed, boolean isComplete) {}

    /**
     * How a guarantee is broken.
     *
     * @param guarantee the guarantee, by its name in the paper's Figure 3 where it has one
     * @param what what the servers did
     * @param way the events that lead there, a line for each
     * @param explorerRun the same as the address of the explorer contains it; empty if it cannot be shown there
     */
    public record Violation(String guarantee, String what, List<String> way, String explorerRun) {}

    /** Several times as many states as one election after a few crashes needs. */
    private static final int MAX_STATES_AHEAD = 200_000;

    private final Bounds bounds;
    private final Symmetry symmetry;

    private final MessageNumbers messages;
    private final LocalStates states;
    private final Histories histories;
    private final Choices choices;
    private final FirstFailure firstFailure;
    private final VisitedStates visited = new VisitedStates();
    private final VisitedStates fairRuns = new VisitedStates();
    private List<GlobalState> next = new ArrayList<>();

    /** The number of events that lead to the states in {@link #next}. */
    private int steps;

    private boolean looksAhead;

    /** A search within these bounds. */
    public StateSpace(Bounds bounds) {
        this(bounds, RaftConfig.Elections.WITH_PRE_VOTE);
    }

    /** A search within these bounds, with or without pre-vote. */
    public StateSpace(Bounds bounds, RaftConfig.Elections elections) {
        this.bounds = bounds;
        this.symmetry = new Symmetry(bounds.servers());
        var fingerprints = new Fingerprints(symmetry, bounds.hasLeases());
        this.messages = new MessageNumbers(symmetry, fingerprints);
        this.states = new LocalStates(bounds, elections, symmetry, fingerprints, messages);
        this.histories = new Histories(fingerprints);
        this.firstFailure = new FirstFailure(bounds, elections, symmetry);
        this.choices = new Choices(bounds, symmetry);
    }

    /** A search with other bounds that shares what {@code outer} has learned about the core. */
    private StateSpace(StateSpace outer, Bounds bounds) {
        this.bounds = bounds;
        this.firstFailure = outer.firstFailure;
        this.symmetry = outer.symmetry;
        this.messages = outer.messages;
        this.states = outer.states;
        this.histories = outer.histories;
        this.choices = new Choices(bounds, symmetry);
    }

    /**
     * Lets this search leave its bounds when a server could be elected without a committed entry: it then searches from
     * that state alone for the crashes and the election that lose the entry. This finds the paper's Figure 8 within
     * three terms, and an early acknowledgement within one. The way is the shortest to that state and the shortest from
     * there, but a shorter one may exist. This has no effect on a search that begins with a leader.
     *
     * @return this search
     */
    public StateSpace lookingAhead() {
        looksAhead = !bounds.beginsWithLeader();
        return this;
    }

    /**
     * Searches until a guarantee is broken or all states were visited.
     *
     * @param goesOn is told the progress after each step, and ends the search by answering false
     */
    public Optional<Violation> search(Predicate<Progress> goesOn) {
        return search(Duration.ofNanos(Long.MAX_VALUE), goesOn);
    }

    /** The same, but ends in the middle of a step when the time is up. */
    public Optional<Violation> search(Duration within, Predicate<Progress> goesOn) {
        long start = System.nanoTime();
        GlobalState first;
        try {
            var servers = symmetry.ids().stream().map(states::start).toArray(LocalState[]::new);
            first = new GlobalState(
                    servers, noMessages(), histories.of(new SafetyInvariants(states.initialMembers())), 0, null);
        } catch (RuntimeException failure) {
            firstFailure.failedToStart(failure);
            return firstFailure.violation();
        }
        if (bounds.beginsWithLeader()) {
            open(first);
        } else {
            visit(first);
        }
        boolean isWanted = true;
        for (steps = 1; isWanted && !firstFailure.exists() && !next.isEmpty(); steps++) {
            var current = next;
            next = new ArrayList<>();
            for (GlobalState state : current) {
                expand(state);
                if (firstFailure.exists() || System.nanoTime() - start > within.toNanos()) {
                    return firstFailure.violation();
                }
            }
            var elapsed = Duration.ofNanos(System.nanoTime() - start);
            isWanted = goesOn.test(new Progress(visited.size(), steps, elapsed, next.isEmpty()));
        }
        return firstFailure.violation();
    }

    private SentMessages noMessages() {
        return SentMessages.empty(bounds.servers(), symmetry.count());
    }

    private OrderedCluster clusterIn(GlobalState state, SafetyInvariants guarantees) {
        return new OrderedCluster(
                symmetry, Arrays.stream(state.servers()).map(states::repeat).toList(), guarantees);
    }

    /** Visits the state after the {@link InitialEvents}. */
    private void open(GlobalState first) {
        var guarantees = first.history().guarantees().copy();
        var cluster = clusterIn(first, guarantees);
        try {
            InitialEvents.play(bounds, symmetry, cluster);
        } catch (RuntimeException | AssertionError | StackOverflowError failure) {
            firstFailure.failed(first.way(cluster.way()), failure);
            return;
        }
        firstFailure.openedWith(cluster.way());
        var servers = cluster.servers().stream()
                .map(lone -> states.after(lone.server().id(), cluster.way()))
                .toArray(LocalState[]::new);
        visit(new GlobalState(servers, noMessages(), histories.of(guarantees), 0, null));
    }

    private void expand(GlobalState state) {
        for (int position = 0; position < state.servers().length; position++) {
            if (!state.servers()[position].isRunning()) {
                // To the others, a server that stays down looks like one that restarts at once and receives nothing.
                happen(state, position, new ServerEvent.Restart(), 0);
                return;
            }
        }
        for (int position = 0; position < state.servers().length && !firstFailure.exists(); position++) {
            var server = state.servers()[position];
            for (int message : state.network().to(position)) {
                var transition = states.afterMessage(server, message);
                follow(state, position, transition.event(), transition, 0);
            }
            if (!server.isLeader()) {
                stand(state, position);
            }
            int at = position;
            choices.offer(state, server, (event, use) -> happen(state, at, event, use));
        }
        if (choices.allowsTick(state)) {
            tick(state);
        }
    }

    private void happen(GlobalState state, int position, ServerEvent event, long use) {
        follow(state, position, event, states.after(state.servers()[position], event), use);
    }

    private void tick(GlobalState state) {
        var tick = new TraceStep(ServerEvent.ALL, new ServerEvent.Tick());
        GlobalState later = state;
        for (int position = 0; position < state.servers().length && later != null; position++) {
            var transition = states.after(state.servers()[position], tick.event());
            later = after(later, position, transition, new Step(state.last(), tick), position == 0 ? Choices.TICK : 0);
        }
        if (later != null) {
            visit(later);
        }
    }

    /** A timer runs out. If the server asks for pre-votes, one voter answers at once, or all if one is not enough. */
    private void stand(GlobalState state, int position) {
        var asking = states.after(state.servers()[position], new ServerEvent.Timeout());
        if (asking.sent().length == 0 || !arePreVotes(asking.sent())) {
            follow(state, position, asking.event(), asking, 0);
            return;
        }
        var waiting = state.with(position, asking.next());
        boolean needsMore = false;
        for (int request : asking.sent()) {
            needsMore |= answer(waiting, position, messages.receiver(request) + 1, request);
        }
        if (needsMore && asking.sent().length > 1) {
            answer(waiting, position, ServerEvent.ALL, asking.sent());
        }
    }

    private boolean arePreVotes(int[] sent) {
        for (int message : sent) {
            if (!(messages.get(message) instanceof PreVote)) {
                return false;
            }
        }
        return true;
    }

    /** Voters answer pre-votes in turn until the election begins. Returns whether one agreed, but it did not begin. */
    private boolean answer(GlobalState waiting, int position, int voters, int... requests) {
        var event = new ServerEvent.Stand(voters);
        long term = waiting.servers()[position].term();
        boolean isPromised = false;
        var state = waiting;
        for (int request : requests) {
            int voter = messages.receiver(request);
            var asked = states.afterMessage(state.servers()[voter], request);
            if (asked.failure() != null) {
                follow(state, position, event, asked, 0);
                return false;
            }
            state = state.with(voter, asked.next());
            for (int response : asked.sent()) {
                var told = states.afterMessage(state.servers()[position], response);
                follow(state, position, event, told, 0);
                if (told.next().term() > term) {
                    return false;
                }
                isPromised |= messages.get(response) instanceof PreVoteResponse vote && vote.voteGranted();
                state = state.with(position, told.next());
            }
        }
        return isPromised;
    }

    private void follow(GlobalState state, int position, ServerEvent event, Transition transition, long use) {
        if (transition.changesNothing(state.servers()[position])
                || transition.next().term() > bounds.terms()) {
            return;
        }
        var later = after(state, position, transition, new Step(state.last(), new TraceStep(position + 1, event)), use);
        if (later != null) {
            visit(later);
        }
    }

    /** The state after a transition of one server; null if a guarantee is broken. */
    private @Nullable GlobalState after(GlobalState state, int position, Transition transition, Step step, long use) {
        if (transition.failure() != null) {
            firstFailure.failed(step.way(), FirstFailure.OWN_CHECK, transition.failure());
            return null;
        }
        var servers = state.servers().clone();
        servers[position] = transition.next();
        try {
            return new GlobalState(
                    servers,
                    send(state.network(), position, transition, servers),
                    histories.after(state.history(), state.servers()[position], transition),
                    state.used() + use,
                    step);
        } catch (GuaranteeBroken broken) {
            firstFailure.failed(step.way(), broken);
        } catch (IndexOutOfBoundsException unknown) {
            firstFailure.failed(
                    step.way(),
                    FirstFailure.OWN_CHECK,
                    "it commits an entry that it has not written, or serves an unknown read");
        }
        return null;
    }

    private SentMessages send(SentMessages before, int position, Transition transition, LocalState[] servers) {
        var network = before;
        for (int message : before.to(position)) {
            if (servers[position].isPast(message, messages.get(message), states)) {
                network = network.changed(position, message, messages.hashes(message));
            }
        }
        for (int message : transition.sent()) {
            int receiver = messages.receiver(message);
            if (!network.contains(receiver, message)
                    && !servers[receiver].isPast(message, messages.get(message), states)) {
                network = network.changed(receiver, message, messages.hashes(message));
            }
        }
        return network;
    }

    private void visit(GlobalState state) {
        if (firstFailure.exists() || !visited.add(state.hash())) {
            return;
        }
        next.add(state);
        if (looksAhead && state.endangersCommittedEntry()) {
            lookAhead(state);
        }
        if (bounds.hasLeases()) {
            readAtLeaders(state);
        }
        if (bounds.finallyWithin() > 0 && steps <= bounds.finallyWithin()) {
            runFairly(state);
        }
    }

    /** A read by lease changes nothing, so it is tried in every state and does not count towards the bound. */
    private void readAtLeaders(GlobalState state) {
        var read = new ServerEvent.Read(state.history().guarantees().reads() + 1);
        for (int position = 0; position < state.servers().length; position++) {
            if (state.servers()[position].isLeader()) {
                var step = new Step(state.last(), new TraceStep(position + 1, read));
                after(state, position, states.after(state.servers()[position], read), step, 0);
            }
        }
    }

    private void runFairly(GlobalState state) {
        for (Outage outage : Outage.all(state)) {
            if (firstFailure.exists() || !fairRuns.add(outage.hash(state)) || !outage.leavesMajority(state)) {
                continue;
            }
            var cluster = clusterIn(state, state.history().guarantees().copy());
            try {
                new FairRun(cluster, outage, bounds.transfers() > 0).run();
            } catch (RuntimeException | AssertionError | StackOverflowError failure) {
                firstFailure.failedAfter(state, outage, cluster.way(), failure);
            }
        }
    }

    private void lookAhead(GlobalState state) {
        looksAhead = false; // if this core cannot win that election, it would fail in thousands of similar states too
        int slow =
                (int) Arrays.stream(state.servers()).filter(LocalState::isSlow).count();
        var ahead = new StateSpace(
                this,
                new Bounds(bounds.servers(), Math.min(bounds.terms() + 1, Bounds.MAX), 0, 0, slow, 0)
                        .withSpares(bounds.spares()));
        ahead.visit(new GlobalState(state.servers(), noMessages(), state.history(), 0, state.last()));
        for (int i = 0; i < ahead.next.size() && ahead.next.size() < MAX_STATES_AHEAD && !firstFailure.exists(); i++) {
            ahead.expand(ahead.next.get(i));
        }
    }
}
