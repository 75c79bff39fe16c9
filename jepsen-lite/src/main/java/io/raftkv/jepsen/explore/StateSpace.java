package io.raftkv.jepsen.explore;

import io.raftkv.jepsen.explore.Histories.History;
import io.raftkv.jepsen.explore.ServerState.Transition;
import io.raftkv.raft.core.LogPosition;
import io.raftkv.raft.core.PreVote;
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
 * way to a broken guarantee is the shortest that there is.
 *
 * <p>Messages can be lost, repeated, delayed, and overtake each other without a limit. One thing is simpler than in a
 * real cluster: a pre-vote and its answer take no time.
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

    /** An event at the server with this number, from 1. */
    record Happened(int server, Event event) {}

    /** What has happened last. */
    private record Step(@Nullable Step previous, Happened happened) {}

    /** A state of the cluster. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Node(
            ServerState[] servers,
            Network network,
            History history,
            int used,
            @Nullable Step last) {}

    private static final String OWN_CHECK = "A server's own check";

    /** Several times as many states as one election after a few crashes needs. */
    private static final int MAX_STATES_AHEAD = 200_000;

    /** Counts one command, crash, slow disk or heartbeat in {@link Node#used}. */
    private static final int COMMAND = 1;

    private static final int CRASH = 1 << 8;
    private static final int SLOW_DISK = 1 << 16;
    private static final int HEARTBEAT = 1 << 24;

    private final Bounds bounds;
    private final RaftConfig.Elections elections;
    private final Renamings renamings;

    private final Messages messages;
    private final ServerStates states;
    private final Histories histories;
    private final VisitedStates visited = new VisitedStates();
    private List<Node> next = new ArrayList<>();
    private @Nullable Violation violation;
    private boolean looksAhead;

    /** A search within these bounds. */
    public StateSpace(Bounds bounds) {
        this(bounds, RaftConfig.Elections.WITH_PRE_VOTE);
    }

    /** A search within these bounds, with or without pre-vote. */
    public StateSpace(Bounds bounds, RaftConfig.Elections elections) {
        this.elections = elections;
        this.bounds = bounds;
        this.renamings = new Renamings(bounds.servers());
        var fingerprints = new Fingerprints(renamings);
        this.messages = new Messages(renamings, fingerprints);
        this.states = new ServerStates(renamings, fingerprints, messages, elections);
        this.histories = new Histories(fingerprints);
    }

    /** A search with other bounds that shares what {@code outer} has learned about the core. */
    private StateSpace(StateSpace outer, Bounds bounds) {
        this.bounds = bounds;
        this.elections = outer.elections;
        this.renamings = outer.renamings;
        this.messages = outer.messages;
        this.states = outer.states;
        this.histories = outer.histories;
    }

    /**
     * Lets this search leave its bounds when a server could be elected without a committed entry: it then searches from
     * that state alone for the crashes and the election that lose the entry. This finds the paper's Figure 8 within
     * three terms, and an early acknowledgement within one. The way is the shortest to that state and the shortest from
     * there, but a shorter one may exist.
     *
     * @return this search
     */
    public StateSpace lookingAhead() {
        looksAhead = true;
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
        try {
            var servers = renamings.ids().stream().map(states::start).toArray(ServerState[]::new);
            visit(new Node(servers, Network.empty(bounds.servers(), renamings.count()), histories.empty(), 0, null));
        } catch (RuntimeException failure) {
            return Optional.of(new Violation(
                    OWN_CHECK, renamings.inShort(ServerStates.describe(failure)), List.of("a server starts"), ""));
        }
        boolean isWanted = true;
        for (int steps = 1; isWanted && !next.isEmpty(); steps++) {
            var current = next;
            next = new ArrayList<>();
            for (Node node : current) {
                expand(node);
                if (violation != null || System.nanoTime() - start > within.toNanos()) {
                    return Optional.ofNullable(violation);
                }
            }
            var elapsed = Duration.ofNanos(System.nanoTime() - start);
            isWanted = goesOn.test(new Progress(visited.size(), steps, elapsed, next.isEmpty()));
        }
        return Optional.empty();
    }

    private void expand(Node node) {
        for (int position = 0; position < node.servers().length; position++) {
            if (!node.servers()[position].isRunning()) {
                // To the others, a server that stays down looks like one that restarts at once and receives nothing.
                happen(node, position, new Event.Restart(), 0);
                return;
            }
        }
        for (int position = 0; position < node.servers().length && violation == null; position++) {
            var server = node.servers()[position];

            for (int message : node.network().to(position)) {
                var transition = states.afterMessage(server, message);
                follow(node, position, transition.event(), transition, 0);
            }
            if (server.isLeader()) {
                happen(node, position, new Event.Silence(), 0);
                if (node.used() >> 24 < bounds.heartbeats()) {
                    happen(node, position, new Event.Timeout(), HEARTBEAT);
                }
            } else {
                stand(node, position);
            }
            int commands = node.used() & 0xff;
            if (commands < bounds.commands()) {
                happen(node, position, new Event.Propose(commands + 1), COMMAND);
            }
            int reads = node.history().committedBeforeRead().size();
            if (reads < bounds.reads()) {
                happen(node, position, new Event.Read(reads + 1), 0);
            }
            if ((node.used() >> 8 & 0xff) < bounds.crashes()) {
                happen(node, position, new Event.Crash(), CRASH);
            }
            if (server.isSlow()) {
                happen(node, position, new Event.Force(), 0);
            } else if ((node.used() >> 16 & 0xff) < bounds.slowDisks()) {
                happen(node, position, new Event.SlowDisk(), SLOW_DISK);
            }
        }
    }

    private void happen(Node node, int position, Event event, int use) {
        follow(node, position, event, states.after(node.servers()[position], event), use);
    }

    /** A timer runs out. If the server asks for pre-votes, one of the others answers at once. */
    private void stand(Node node, int position) {
        var asking = states.after(node.servers()[position], new Event.Timeout());
        if (hasFailed(node, position, new Event.Timeout(), asking)) {
            return;
        }
        if (asking.sent().length == 0 || !(messages.get(asking.sent()[0]) instanceof PreVote)) {
            follow(node, position, asking.event(), asking, 0);
            return;
        }
        for (int request : asking.sent()) {
            int voter = messages.receiver(request);

            var asked = states.afterMessage(node.servers()[voter], request);
            if (hasFailed(node, position, new Event.Stand(voter + 1), asked)) {
                return;
            }
            var servers = node.servers().clone();
            servers[voter] = asked.next();
            servers[position] = asking.next();
            var before = new Node(servers, node.network(), node.history(), node.used(), node.last());
            for (int response : asked.sent()) {
                follow(before, position, new Event.Stand(voter + 1), states.afterMessage(asking.next(), response), 0);
            }
        }
    }

    private void follow(Node node, int position, Event event, Transition transition, int use) {
        var before = node.servers()[position];
        if (hasFailed(node, position, event, transition)
                || transition.changesNothing(before)
                || transition.next().term() > bounds.terms()) {
            return;
        }
        var servers = node.servers().clone();
        servers[position] = transition.next();
        try {
            visit(new Node(
                    servers,
                    send(node.network(), position, transition, servers),
                    histories.after(node.history(), before, transition),
                    node.used() + use,
                    new Step(node.last(), new Happened(position + 1, event))));
        } catch (GuaranteeBroken broken) {
            fail(node, position, event, broken.guarantee(), broken.what());
        } catch (IndexOutOfBoundsException unknown) {
            fail(
                    node,
                    position,
                    event,
                    OWN_CHECK,
                    "it commits an entry that it has not written, or serves an unknown read");
        }
    }

    /** Whether the server has found out by itself that a guarantee is broken. */
    private boolean hasFailed(Node node, int position, Event event, Transition transition) {
        if (transition.failure() != null) {
            fail(node, position, event, OWN_CHECK, transition.failure());
        }
        return transition.failure() != null;
    }

    private Network send(Network before, int position, Transition transition, ServerState[] servers) {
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

    private void visit(Node node) {
        if (visited.add(hash(node))) {
            next.add(node);
            if (looksAhead && violation == null && endangersCommittedEntry(node)) {
                lookAhead(node);
            }
        }
    }

    /** Whether, if all servers crashed now, a majority would vote for one that lacks a committed entry (P 5.4.1). */
    private static boolean endangersCommittedEntry(Node node) {
        LogPosition committed = node.history().figure3().lastCommitted();
        for (ServerState candidate : node.servers()) {
            int votes = 0;
            for (ServerState voter : node.servers()) {
                votes += candidate
                                .durable()
                                .getLast()
                                .isAtLeastAsUpToDateAs(voter.durable().getLast())
                        ? 1
                        : 0;
            }
            if (votes > node.servers().length / 2 && !candidate.durable().contains(committed)) {
                return true;
            }
        }
        return false;
    }

    private void lookAhead(Node node) {
        looksAhead = false; // if this core cannot win that election, it would fail in thousands of similar states too
        int slow =
                (int) Arrays.stream(node.servers()).filter(ServerState::isSlow).count();
        var ahead = new StateSpace(
                this, new Bounds(bounds.servers(), Math.min(bounds.terms() + 1, Bounds.MAX), 0, 0, slow, 0));
        ahead.visit(new Node(
                node.servers(), Network.empty(bounds.servers(), renamings.count()), node.history(), 0, node.last()));
        for (int i = 0; i < ahead.next.size() && ahead.next.size() < MAX_STATES_AHEAD && ahead.violation == null; i++) {
            ahead.expand(ahead.next.get(i));
        }
        violation = ahead.violation;
    }

    /** The same for states that differ only in the names of the servers. */
    private long hash(Node node) {
        long least = Long.MAX_VALUE;
        for (int renaming = 0; renaming < renamings.count(); renaming++) {
            long sum = node.network().hashes()[renaming] + 31 * node.history().hashes()[renaming] + node.used();
            for (ServerState server : node.servers()) {
                sum += server.hashes()[renaming];
            }
            least = Math.min(least, Fingerprints.mix(sum));
        }
        return least;
    }

    private void fail(Node node, int position, Event event, String guarantee, String what) {
        var way = new ArrayList<Happened>();
        way.add(new Happened(position + 1, event));
        for (var step = node.last(); step != null; step = step.previous()) {
            way.addFirst(step.happened());
        }
        violation = new Violation(
                guarantee,
                renamings.inShort(what),
                way.stream()
                        .map(happened -> "server " + happened.server() + " "
                                + renamings.inShort(happened.event().text()))
                        .toList(),
                ExplorerRun.of(bounds.servers(), elections, way));
    }
}
