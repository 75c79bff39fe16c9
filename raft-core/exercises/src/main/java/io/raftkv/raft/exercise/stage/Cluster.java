package io.raftkv.raft.exercise.stage;

import static io.raftkv.raft.exercise.stage.PaperRule.ARGUMENTS;
import static io.raftkv.raft.exercise.stage.PaperRule.CONSISTENCY_CHECK;
import static io.raftkv.raft.exercise.stage.PaperRule.FIGURE_3;
import static io.raftkv.raft.exercise.stage.PaperRule.FIGURE_8;
import static io.raftkv.raft.exercise.stage.PaperRule.FORMAT;
import static io.raftkv.raft.exercise.stage.PaperRule.HIGHER_TERM;
import static io.raftkv.raft.exercise.stage.PaperRule.INSTALL_SNAPSHOT;
import static io.raftkv.raft.exercise.stage.PaperRule.LAST_ENTRY;
import static io.raftkv.raft.exercise.stage.PaperRule.MAJORITY_OF_VOTES;
import static io.raftkv.raft.exercise.stage.PaperRule.ONE_VOTE;
import static io.raftkv.raft.exercise.stage.PaperRule.ONLY_CONFLICTS;
import static io.raftkv.raft.exercise.stage.PaperRule.RESTART;
import static io.raftkv.raft.exercise.stage.PaperRule.RUNS;
import static io.raftkv.raft.exercise.stage.PaperRule.STALE_TERM;
import static io.raftkv.raft.exercise.stage.PaperRule.UP_TO_DATE;

import io.raftkv.jepsen.history.PlainJson;
import io.raftkv.jepsen.node.internal.Body;
import io.raftkv.jepsen.node.internal.SteppedNode;
import io.raftkv.jepsen.trace.internal.LiveTrace;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The servers of one run. Each step goes through here, and throws a {@link Violation} if it breaks a rule. */
final class Cluster {

    private static final int MAX_STEPS = 200_000;
    static final int MAX_ENTRIES = 1_000;

    /** No correct timer sends messages in so many consecutive milliseconds. */
    private static final int MAX_HASTY_TIMERS = 60;

    /** If a server breaks one of these only after a restart, it has not restored its state. */
    private static final Set<PaperRule> NEED_MEMORY = EnumSet.of(
            HIGHER_TERM,
            STALE_TERM,
            ONE_VOTE,
            UP_TO_DATE,
            LAST_ENTRY,
            MAJORITY_OF_VOTES,
            ARGUMENTS,
            CONSISTENCY_CHECK,
            ONLY_CONFLICTS,
            INSTALL_SNAPSHOT);

    final List<Server> servers;
    final LogRules logs;
    final Clients clients;
    final Script script;
    final Journal journal = new Journal();
    final List<SavedSnapshot> snapshots = new ArrayList<>();

    /** In milliseconds. */
    long now;

    private final ElectionRules elections;
    private final LiveTrace guarantees = new LiveTrace();
    private final Map<Entry, LiveTrace.Entry> traced = new HashMap<>();
    private final Processes processes;
    private final boolean tracesLines;
    private int steps;
    private int lastAllowedStep = MAX_STEPS;
    private boolean isJudging = true;

    /** What was sent in the step that broke a rule. */
    private List<Packet> unsent = List.of();

    Cluster(Script script, Processes processes, boolean tracesLines) {
        this.script = script;
        this.processes = processes;
        this.tracesLines = tracesLines;
        servers = IntStream.rangeClosed(1, script.servers())
                .mapToObj(id -> new Server("n" + id))
                .toList();
        servers.forEach(processes::prepare);
        elections = new ElectionRules(servers.size());
        logs = new LogRules(servers, elections);
        clients = new Clients(logs, script.stage().repeatsRequests());
    }

    int steps() {
        return steps;
    }

    /** For a run without an end. */
    void allowMoreSteps() {
        lastAllowedStep = steps + MAX_STEPS;
    }

    /** From now on, only a crash or a malformed message is a violation. Returns the packets of the step that broke a rule. */
    List<Packet> stopJudging() {
        isJudging = false;
        List<Packet> packets = unsent;
        unsent = List.of();
        return packets;
    }

    boolean hasWon(Server server) {
        return elections.hasWon(server);
    }

    /** The running servers that form a connected majority; empty if there is none. */
    List<Server> majority() {
        return servers.stream()
                .map(server -> servers.stream().filter(server::reaches).toList())
                .filter(group -> 2 * group.size() > servers.size())
                .findFirst()
                .orElse(List.of());
    }

    /** Whether a server leads, and none that it reaches has a higher term. */
    boolean isUndisputed(Server server) {
        return server.leads() && servers.stream().filter(server::reaches).allMatch(other -> other.term <= server.term);
    }

    /** The leader of the {@link #majority}. */
    Optional<Server> leader() {
        return majority().stream().filter(this::isUndisputed).findFirst();
    }

    List<Packet> start(Server server) {
        server.start();
        int seed = new SplittableRandom(Objects.hash(script.scenario(), server.name, server.starts))
                .nextInt(Integer.MAX_VALUE);
        var judge = new HashMap<String, Object>(
                Map.of("seed", seed, "max_log", script.stage().maxLog(), "trace", tracesLines));
        if (server.state != null) {
            judge.put("state", server.state);
        }
        Body init = Body.of(
                "init",
                "msg_id",
                1,
                "node_id",
                server.name,
                "node_ids",
                servers.stream().map(Server::toString).toList(),
                "judge",
                judge);
        return step(server, new SteppedNode.Message("c0", init), null, server.starts == 1 ? "starts" : "restarts");
    }

    void crash(Server server) {
        if (server.isUp) {
            server.isUp = false;
            journal.crash(now, server);
        }
    }

    /** Lets time pass until the server's next timer is due, and fires it. */
    List<Packet> fire(Server server) {
        now = Math.max(now, server.nextTimer);
        return step(server, null, null, "");
    }

    List<Packet> deliver(Packet packet) {
        return step(
                packet.to(),
                new SteppedNode.Message(
                        packet.from().name, new Body(packet.fields().values())),
                packet,
                "");
    }

    List<Packet> ask(Server server, Clients.Request request) {
        return step(server, new SteppedNode.Message(request.client, request.body()), null, "receives " + request);
    }

    private List<Packet> step(
            Server server, SteppedNode.@Nullable Message input, @Nullable Packet received, String event) {
        server.lastStep = ++steps;
        var step = new Journal.Step(server, now, input, received, event);
        try {
            if (steps > lastAllowedStep || server.log.lastIndex() > MAX_ENTRIES) {
                throw RUNS.brokenBy(
                        server,
                        "and its peers never come to rest: %d steps and %d entries in %d ms",
                        steps,
                        server.log.lastIndex(),
                        now);
            }
            var reaction = processes.step(server, step.input(Map.of()));
            server.nextTimer = reaction.answer().fields().get("next_timer") instanceof Long due ? due : -1;
            step.ran = reaction.answer().fields().get("ran") instanceof List<?> lines ? lines : List.of();
            follow(step, reaction.sent());
        } catch (Violation violation) {
            throw server.hasJustRestarted && NEED_MEMORY.contains(violation.rule())
                    ? new Violation(RESTART, server.name, steps, "after its restart, " + violation.text())
                    : violation;
        } finally {
            step.printed = tracesLines ? processes.newlyPrintedBy(server.name) : List.of();
            journal.add(step, tracesLines ? clients.summary() : List.of());
        }
        return step.sentInOrder();
    }

    private void follow(Journal.Step step, List<SteppedNode.Message> output) {
        if (!isJudging) {
            observe(step, output);
            return;
        }
        try {
            check(step, output);
        } catch (Violation violation) {
            try {
                observe(step, output); // so that the page shows the whole step
            } catch (Violation alsoMalformed) {
                throw violation;
            }
            unsent = step.sentInOrder();
            throw violation;
        }
    }

    private void observe(Journal.Step step, List<SteppedNode.Message> output) {
        step.sent.clear();
        step.answers.clear();
        for (var message : output) {
            if (message.peer().equals("judge")) {
                Fields state = stateIn(step, message.body().fields());
                Observation.saved(step.server, state);
                step.server.state = state.values();
            } else if (clients.has(message.peer())) {
                step.answers.add(clients.heard(
                        step.server, message.peer(), message.body().fields()));
                Observation.answered(step.server, message.peer(), clients);
            } else {
                Packet packet = send(step, message.peer(), message.body().fields());
                if (packet.kind() != Packet.Kind.OTHER) {
                    Observation.sent(packet, step.answeredBy(packet));
                }
            }
        }
    }

    private static Fields stateIn(Journal.Step step, Map<?, ?> body) {
        return new Fields(step.server, "saved its state", body).object("state");
    }

    private Packet send(Journal.Step step, String to, Map<?, ?> body) {
        Server peer = servers.stream()
                .filter(other -> other.name.equals(to))
                .findAny()
                .orElseThrow(() -> FORMAT.brokenBy(
                        step.server, "sent a message to \"%s\", which is neither a server nor a client", to));
        step.sent.add(Packet.of(step.server, peer, body));
        return step.sent.getLast();
    }

    private void checkPace(Server server) {
        server.hastyTimers = now == server.lastTimerAt + 1 ? server.hastyTimers + 1 : 0;
        server.lastTimerAt = now;
        if (server.hastyTimers > MAX_HASTY_TIMERS) {
            throw PaperRule.MILLISECONDS.brokenBy(
                    server, "has a timer that sends messages every millisecond, as if its delay were in seconds");
        }
    }

    private void check(Journal.Step step, List<SteppedNode.Message> output) {
        Server server = step.server;
        Log before = server.log;
        int electionTerm = server.electionTerm;
        if (step.received != null) {
            elections.received(step.received, now);
            logs.received(step.received);
        }
        // Answers to clients come last, because a wrong one can be the effect of another broken rule.
        output.stream()
                .sorted(Comparator.comparing(message -> clients.has(message.peer())))
                .forEach(message ->
                        checkOutput(step, message.peer(), message.body().fields(), before));
        step.sent.forEach(elections::requireSaved);
        if (step.received != null
                && script.stage() == STALE_TERM.explainedAt(script.stage())
                && STALE_TERM.isDemandedAt(script.stage())) {
            elections.requireRefusal(step.received, step.sent);
        }
        step.sent.stream().filter(Packet::isRequest).forEach(logs::requested);
        if (!FIGURE_8.isDemandedAt(script.stage()) && server.leads()) {
            logs.requireEntriesOfMajority(server);
        }
        if (step.isTimer() && !step.sent.isEmpty()) {
            checkPace(server);
        }
        if (step.isTimer() && server.electionTerm != electionTerm) {
            elections.timedOut(server, now);
        }
        server.hasJustRestarted &=
                output.stream().noneMatch(message -> message.peer().equals("judge"));
        if (!output.isEmpty()) {
            checkFigure3(server);
        }
    }

    /** In the order of the output, because the server could crash between a reply and a later save. */
    private void checkOutput(Journal.Step step, String to, Map<?, ?> body, Log before) {
        Server server = step.server;
        if (to.equals("judge")) {
            Fields state = stateIn(step, body);
            elections.saved(server, state.number("currentTerm"), state.text("votedFor"));
            logs.saved(server, state, step.received);
            if (server.snapshotIndex > 0
                    && (server.state == null
                            || !Objects.equals(state.get("snapshot"), Fields.get(server.state, "snapshot")))) {
                snapshots.add(new SavedSnapshot(server, steps, state, server.snapshotIndex, server.log));
            }
            server.state = state.values();
        } else if (clients.has(to)) {
            step.answers.add(clients.heard(server, to, body));
            clients.check(server, to, body);
        } else {
            Packet packet = send(step, to, body);
            Packet request = step.answeredBy(packet);
            if (packet.kind() != Packet.Kind.OTHER) {
                elections.sent(packet, request, now);
            }
            if (request != null) {
                logs.replied(packet, request, before);
            }
        }
    }

    /** The rules imply the guarantees, so this finds what the judge's reading of the rules would miss. */
    private void checkFigure3(Server server) {
        List<LiveTrace.Entry> log = server.log.entries().stream()
                .map(entry -> traced.computeIfAbsent(
                        entry, unknown -> new LiveTrace.Entry(entry.term(), PlainJson.write(entry.command()))))
                .toList();
        guarantees
                .check(steps, server.name, server.term, server.ledTerm, server.leads() ? server.announced : 0, log)
                .ifPresent(text -> {
                    throw new Violation(FIGURE_3, server.name, steps, text);
                });
    }
}
