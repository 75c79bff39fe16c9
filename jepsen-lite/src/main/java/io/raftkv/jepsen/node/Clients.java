package io.raftkv.jepsen.node;

import static io.raftkv.jepsen.node.internal.NodeWorkload.FINAL_TRIES;
import static java.util.Objects.requireNonNull;

import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.history.Operation;
import io.raftkv.jepsen.node.internal.Body;
import io.raftkv.jepsen.node.internal.EventQueue;
import io.raftkv.jepsen.node.internal.Node;
import io.raftkv.jepsen.node.internal.NodeMessage;
import io.raftkv.jepsen.node.internal.NodeRequest;
import io.raftkv.jepsen.node.internal.NodeWorkload;
import io.raftkv.jepsen.node.internal.ProtocolViolation;
import io.raftkv.jepsen.run.Operations;
import io.raftkv.jepsen.run.Plan;
import io.raftkv.jepsen.run.TestSpec;
import io.raftkv.jepsen.run.internal.ClientProcess;
import io.raftkv.jepsen.run.internal.Recorder;
import io.raftkv.jepsen.workload.Attempt;
import io.raftkv.jepsen.workload.internal.NotDoneException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The clients of a run. Each talks to one node and has one request at a time. Its turns and its requests follow from the
 * seed alone; it skips a turn while it waits.
 */
final class Clients {

    /** A request that has been sent. */
    private record Sent(Client client, NodeRequest request, long at, Consumer<EventType> then) {}

    private record Client(Node node, ClientProcess process) {
        String name() {
            return "c" + (process.number() + 1);
        }
    }

    private record RequestId(String client, long id) {}

    private final Plan plan;
    private final NodeWorkload workload;
    private final EventQueue events;
    private final NodeNetwork network;
    private final Recorder recorder;
    private final long timeoutNanos;
    private final List<Client> working = new ArrayList<>();
    private final List<Client> readers = new ArrayList<>();
    private final Map<String, Long> lastIds = new HashMap<>();
    private final Map<RequestId, Sent> waiting = new HashMap<>();
    private final Map<RequestId, Long> givenUp = new HashMap<>();

    /** The first of each kind of answer that came when it no longer counted, and how many there were. */
    private final Map<String, String> firstStrays = new TreeMap<>();

    private final Map<String, Integer> strays = new HashMap<>();

    /** For each working client, its first turn that is not planned yet. */
    private final Map<Integer, Long> nextTurns = new HashMap<>();

    private long endNanos;
    private long turnsTaken;

    Clients(
            Plan plan,
            NodeWorkload workload,
            List<Node> nodes,
            EventQueue events,
            NodeNetwork network,
            Recorder recorder) {
        this.plan = plan;
        this.workload = workload;
        this.events = events;
        this.network = network;
        this.recorder = recorder;
        var latency = requireNonNull(plan.spec().program()).latency().mean();
        this.timeoutNanos = workload.timeout().plus(latency.multipliedBy(10)).toNanos();
        int clients = plan.spec().clients();
        int round = Operations.processesPerRound(clients);
        for (int i = 0; i < clients; i++) {
            working.add(new Client(nodes.get(i % nodes.size()), new ClientProcess(recorder, i, round)));
        }
        for (int i = 0; i < nodes.size(); i++) {
            readers.add(
                    new Client(nodes.get(i), new ClientProcess(recorder, clients + i * round, nodes.size() * round)));
        }
    }

    /** Plans the turns of all clients up to a time. Called again at that time, it lets them go on. */
    void workUntil(long nanos) {
        endNanos = nanos;
        for (int client = 0; client < working.size(); client++) {
            planTurn(client, nextTurns.getOrDefault(client, 0L));
        }
    }

    private void planTurn(int number, long turn) {
        TestSpec spec = plan.spec();
        long interval = 1_000_000_000L * spec.clients() / spec.rate();
        var random = new SplittableRandom(spec.seed() * 1_000_000_007L + turn * 1_009 + number).split();
        long at = turn * interval + random.nextLong(interval);
        if (at >= endNanos) {
            nextTurns.put(number, turn);
            return;
        }
        double share = requireNonNull(spec.program()).rateShare();
        long place = turn * spec.clients() + number;
        boolean isTaken = Math.round((place + 1) * share) > Math.round(place * share);
        events.at(at, () -> {
            var client = working.get(number);
            if (isTaken && !client.process.waits() && plan.operations().include(new Operations.Start(at, number))) {
                turnsTaken = Math.max(turnsTaken, place + 1);
                var request = workload.next(new NodeWorkload.Turn(number, place, random));
                send(client, request, outcome -> {});
            }
            planTurn(number, turn + 1);
        });
    }

    /**
     * Sends the workload's final requests to every node. Returns the nodes that answer all of them; the list is complete when
     * the clients are {@linkplain #areIdle idle}.
     */
    List<Node> readFinally() {
        var answered = new ArrayList<Node>();
        for (Client reader : readers) {
            var requests = workload.finalRequests(reader.node.name()).iterator();
            askAll(
                    reader,
                    requests,
                    1,
                    () -> askAll(reader, workload.followUps(), FINAL_TRIES, () -> answered.add(reader.node)));
        }
        return answered;
    }

    /**
     * Sends a node a write, and runs {@code onSuccess} if it succeeds.
     *
     * @param aside records it in place of the run's history, so it must come after the last read
     */
    void writeFinally(Node node, Recorder aside, Runnable onSuccess) {
        ask(readerOf(node, aside), workload.anyWrite(lastTurns()), 1, onSuccess);
    }

    /** Sends a node the workload's {@linkplain NodeWorkload#demonstration demonstration} of a kind of request. */
    void demonstrate(String kind, Node node, Recorder into, Runnable onSuccess) {
        askAll(readerOf(node, into), workload.demonstration(kind, lastTurns()).iterator(), 1, onSuccess);
    }

    private Client readerOf(Node node, Recorder into) {
        Client reader = readers.get((int) node.id() - 1);
        return into.equals(recorder) ? reader : new Client(node, new ClientProcess(into, reader.process.number(), 1));
    }

    private Supplier<NodeWorkload.Turn> lastTurns() {
        var random = new SplittableRandom(plan.spec().seed() + turnsTaken);
        return () -> new NodeWorkload.Turn(0, turnsTaken++, random);
    }

    /** Sends one request after another, and runs {@code then} if all have succeeded. */
    private void askAll(Client reader, Iterator<NodeRequest> requests, int triesOfFirst, Runnable then) {
        if (requests.hasNext()) {
            ask(reader, requests.next(), triesOfFirst, () -> askAll(reader, requests, FINAL_TRIES, then));
        } else {
            then.run();
        }
    }

    private void ask(Client reader, NodeRequest request, int tries, Runnable then) {
        send(reader, request, outcome -> {
            if (outcome == EventType.OK) {
                then.run();
            } else if (outcome == EventType.FAIL && tries > 1) {
                ask(reader, request, tries - 1, then);
            }
        });
    }

    private void send(Client client, NodeRequest request, Consumer<EventType> then) {
        client.process.invoke(request, client.node.name());
        var sent = new Sent(client, request, events.now(), then);
        if (!client.node.isRunning()) {
            finish(sent, null, new NotDoneException(client.node.name() + " is down"));
            return;
        }
        var id = new RequestId(client.name(), lastIds.merge(client.name(), 1L, Long::sum));
        waiting.put(id, sent);
        network.request(
                client.node,
                NodeMessage.of(id.client(), client.node.name(), request.body().with("msg_id", id.id())));
        events.after(timeoutNanos, () -> {
            if (waiting.remove(id) != null) {
                givenUp.put(id, sent.at());
                then.accept(client.process.timeOut());
            }
        });
    }

    /**
     * A message has arrived at a client.
     *
     * @throws ProtocolViolation if it is not a response to one of its requests
     */
    void receive(Node from, NodeMessage message) {
        try {
            var id = new RequestId(message.dest(), message.body().number("in_reply_to"));
            if (id.id() < 1 || id.id() > lastIds.getOrDefault(id.client(), 0L)) {
                throw new IllegalArgumentException(id.client() + " has sent no request with this \"msg_id\"");
            }
            Sent sent = waiting.remove(id);
            if (sent == null) {
                noteStray(from, message, givenUp.remove(id));
            } else {
                accept(sent, message.body());
            }
        } catch (IllegalArgumentException wrong) {
            throw message.violation(from.name(), wrong.getMessage());
        }
    }

    private void accept(Sent sent, Body answer) {
        var reply = sent.request().replyOf(answer);
        finish(sent, reply.answer(), reply.failure());
    }

    private void finish(Sent sent, Attempt.@Nullable Answer answer, @Nullable Exception failure) {
        sent.then().accept(sent.client().process.complete(answer, failure));
    }

    /** Faults cause such answers in correct programs, too, so they are no violation. */
    private void noteStray(Node from, NodeMessage message, @Nullable Long askedAt) {
        String kind = askedAt == null ? "twice" : "late";
        String how = askedAt == null
                ? "answered a request a second time"
                : "answered after " + (events.now() - askedAt) / 1_000_000 + " ms, but clients wait "
                        + timeoutNanos / 1_000_000 + " ms";
        strays.merge(kind, 1, Integer::sum);
        firstStrays.putIfAbsent(
                kind,
                from.name() + " " + how + ", in line " + message.lineNumber() + ": "
                        + ProtocolViolation.quote(message.line()));
    }

    /** A line for the late answers and one for the repeated ones, if there were any. */
    List<String> strays() {
        return firstStrays.entrySet().stream()
                .map(first ->
                        first.getValue() + "; such answers are ignored (" + strays.get(first.getKey()) + " in all)")
                .toList();
    }

    /** Whether an operation succeeded, or failed only because of what its key holds. */
    static boolean wasServed(Operation operation) {
        var end = operation.completion();
        return end != null
                && (end.type() == EventType.OK || String.valueOf(end.error()).matches("error 2[012](:.*)?"));
    }

    boolean areIdle() {
        return waiting.isEmpty();
    }

    long neverBegun() {
        return working.stream().filter(client -> client.process.began() == 0).count();
    }
}
