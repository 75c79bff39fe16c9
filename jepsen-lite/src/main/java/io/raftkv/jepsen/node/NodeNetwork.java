package io.raftkv.jepsen.node;

import io.raftkv.jepsen.history.PlainJson;
import io.raftkv.jepsen.node.internal.EventQueue;
import io.raftkv.jepsen.node.internal.Node;
import io.raftkv.jepsen.node.internal.NodeFaults;
import io.raftkv.jepsen.node.internal.NodeMessage;
import io.raftkv.jepsen.node.internal.ProtocolViolation;
import io.raftkv.jepsen.report.MessageRow;
import io.raftkv.jepsen.run.Latency;
import io.raftkv.jepsen.run.TestSpec;
import io.raftkv.raft.sim.Link;
import io.raftkv.raft.sim.LinkConditions;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Carries all messages, and keeps the latest ones for the report. Faults affect only the links between nodes. Each link has
 * random numbers of its own, so the traffic on one does not change the others.
 */
final class NodeNetwork {

    /** The least time that a message takes, so that an endless exchange still lets time pass. */
    private static final long HOP_NANOS = 200_000;

    /** The most that is added to a constant delay. Otherwise nothing could happen between two messages sent together. */
    private static final long JITTER_NANOS = 1_000_000;

    /** The requests of one window in so many arrive together at its end. */
    private static final int WINDOWS_PER_BURST = 4;

    private static final long LONGEST_WINDOW_NANOS = 100_000_000;

    /** The copy of a message is up to 1.6 s later, like a retransmission, and so may arrive in another state. */
    private static final int COPY_DOUBLINGS = 14;

    /** More than this, on their way at once, are a flood. */
    static final int MAX_MESSAGES = 200_000;

    /** So is more than this from one node in a second, plus {@link #MAX_PER_OPERATION} for each operation and node. */
    private static final long MAX_PER_SECOND = 20_000;

    private static final long MAX_PER_OPERATION = 20;

    private static final long MAX_CHARACTERS = 256L << 20;
    private static final int MAX_ROWS = 300_000;
    private static final int MAX_ROW_CHARACTERS = 140;

    private final EventQueue events;
    private final List<Node> nodes;
    private final Latency latency;
    private final long seed;
    private final NodeFaults faults;
    private final MaelstromServices services;
    private final Map<Link, RandomGenerator> randoms = new HashMap<>();
    private final Deque<MessageRow> rows = new ArrayDeque<>();

    private final long maxPerSecond;
    private final Map<Node, Long> sentThisSecond = new HashMap<>();

    private final Map<Link, Long> lastArrivals = new HashMap<>();
    private final long burstNanos;
    private long serviceRequests;
    private long second;
    private int underWay;
    private long charactersUnderWay;
    private long betweenNodes;

    NodeNetwork(EventQueue events, List<Node> nodes, TestSpec spec, Latency latency, NodeFaults faults) {
        this.events = events;
        this.nodes = nodes;
        this.latency = latency;
        this.seed = spec.seed();
        this.maxPerSecond = MAX_PER_SECOND + MAX_PER_OPERATION * spec.rate() * spec.nodes();
        this.burstNanos = Math.min(LONGEST_WINDOW_NANOS, 1_000_000_000L * spec.clients() / spec.rate());
        this.faults = faults;
        this.services = new MaelstromServices(new SplittableRandom(seed).split());
    }

    /** The number of messages that no client has sent or received. A request to a service and its reply are two. */
    long betweenServers() {
        return betweenNodes + 2 * serviceRequests;
    }

    /** Whether any node has sent a message to another, or to a service. */
    boolean hasSharedAnything() {
        return betweenServers() > 0;
    }

    /** Sends a client's request. */
    void request(Node to, NodeMessage message) {
        // Requests that arrive one by one would never make the handlers of a node overlap.
        long window = events.now() / burstNanos;
        boolean isHeld = window % WINDOWS_PER_BURST == WINDOWS_PER_BURST - 1 && !to.wantsTicks();
        long sent = isHeld ? (window + 1) * burstNanos : events.now();
        events.at(sent + HOP_NANOS, () -> arrive(clientLane(), to, message, ""));
    }

    /**
     * Sends what a node has printed.
     *
     * @param clients receives the messages to clients
     * @throws ProtocolViolation if it has no receiver, or is part of a flood
     */
    void send(Node from, NodeMessage message, BiConsumer<Node, NodeMessage> clients) {
        count(from, message);
        Node to = node(message.dest());
        if (to != null) {
            sendBetweenNodes(from, to, message);
        } else if (MaelstromServices.NAMES.contains(message.dest())) {
            serviceRequests++;
            askService(from, message);
        } else if (message.dest().matches("c\\d{1,9}")) {
            carry(from, message, HOP_NANOS, () -> {
                draw(from.id(), clientLane(), message, "");
                clients.accept(from, message);
            });
        } else {
            throw message.violation(
                    from.name(),
                    "expected a client, " + nodes.getFirst().name() + " to "
                            + nodes.getLast().name() + " or one of " + MaelstromServices.NAMES + " in \"dest\""
                            + (message.dest().equals("n0") ? "; --first-node 0 names the nodes from n0" : ""));
        }
    }

    private void count(Node from, NodeMessage message) {
        if (events.now() / 1_000_000_000 != second) {
            second = events.now() / 1_000_000_000;
            sentThisSecond.clear();
        }
        if (sentThisSecond.merge(from, 1L, Long::sum) > maxPerSecond) {
            throw new ProtocolViolation(
                    from.name(),
                    "flood",
                    "floods the network with more than " + maxPerSecond
                            + " messages in a second; look for messages that"
                            + " go round in a circle. The last one is " + ProtocolViolation.quote(message.line()));
        }
    }

    private @Nullable Node node(String name) {
        return nodes.stream().filter(node -> node.name().equals(name)).findAny().orElse(null);
    }

    private void sendBetweenNodes(Node from, Node to, NodeMessage message) {
        betweenNodes++;
        faults.noteSent(from);
        var link = new Link(from.id(), to.id());
        var random = randomOf(link);
        var conditions = faults.conditions(link);
        boolean isLost = conditions.stream().anyMatch(bad -> random.nextInt(100) < bad.lossPercent());
        boolean isDoubled = conditions.stream().anyMatch(bad -> random.nextInt(100) < bad.duplicatePercent());
        for (int copy = 0; copy < (isDoubled ? 2 : 1); copy++) {
            long delay = jittered(link, delay(link));
            for (LinkConditions bad : conditions) {
                delay +=
                        random.nextLong(bad.minDelay().toNanos(), bad.maxDelay().toNanos() + 1);
            }
            if (copy > 0) {
                delay += HOP_NANOS << random.nextInt(COPY_DOUBLINGS);
            }
            carry(from, message, delay, () -> {
                String loss = faults.isCut(link) ? "the link is cut" : isLost ? "lost" : "";
                arrive(from.id(), to, message, loss);
            });
        }
    }

    private void askService(Node from, NodeMessage request) {
        if (from.isStarting()) { // time stands still until the node has answered init, for which it may need this
            from.deliverAtOnce(services.answer(from.name(), request));
            return;
        }
        var link = new Link(from.id(), serviceLane());
        carry(from, request, delay(link), () -> {
            draw(from.id(), serviceLane(), request, "");
            NodeMessage answer = services.answer(from.name(), request);
            Node to = Objects.requireNonNullElse(node(answer.dest()), from);
            carry(from, answer, delay(link), () -> arrive(serviceLane(), to, answer, ""));
        });
    }

    private RandomGenerator randomOf(Link link) {
        return randoms.computeIfAbsent(
                link, none -> new SplittableRandom(seed * 1_000_003 + link.from() * 1_009 + link.to()));
    }

    private long delay(Link link) {
        return Math.max(HOP_NANOS, latency.drawNanos(randomOf(link)));
    }

    /** Messages with a constant delay still keep their order. */
    private long jittered(Link link, long delay) {
        if (latency.distribution() != Latency.Distribution.CONSTANT
                && !latency.mean().isZero()) {
            return delay;
        }
        long arrival = events.now() + delay + randomOf(link).nextLong(JITTER_NANOS);
        return lastArrivals.merge(link, arrival, Math::max) - events.now();
    }

    private void carry(Node from, NodeMessage message, long delay, Runnable arrival) {
        int characters = message.line().length();
        charactersUnderWay += characters;
        if (++underWay > MAX_MESSAGES || charactersUnderWay > MAX_CHARACTERS) {
            throw flood(from, message);
        }
        events.after(delay, () -> {
            underWay--;
            charactersUnderWay -= characters;
            arrival.run();
        });
    }

    private ProtocolViolation flood(Node from, NodeMessage last) {
        return new ProtocolViolation(
                from.name(),
                "flood",
                "floods the network: " + underWay + " messages with " + (charactersUnderWay >> 20)
                        + " MiB are on their way at once; the last one is " + ProtocolViolation.quote(last.line()));
    }

    private void arrive(long from, Node to, NodeMessage message, String loss) {
        String reason = loss.isEmpty() && !to.isRunning() ? to.name() + " is down" : loss;
        draw(from, to.id(), message, reason);
        if (reason.isEmpty()) {
            to.deliver(message);
        }
    }

    // The picture has a lane for each node, one for all clients, and one for all services.

    private long clientLane() {
        return nodes.size() + 1L;
    }

    private long serviceLane() {
        return nodes.size() + 2L;
    }

    String nameOf(long lane) {
        return lane == clientLane()
                ? "clients"
                : lane == serviceLane() ? "services" : nodes.get((int) lane - 1).name();
    }

    private void draw(long from, long to, NodeMessage message, String loss) {
        var text = new StringBuilder(from > nodes.size() ? message.src() + " " : "")
                .append(to > nodes.size() ? message.dest() + " " : "")
                .append(message.body().fields().get("type"));
        for (var field : message.body().fields().entrySet()) {
            if (text.length() < MAX_ROW_CHARACTERS && !"type".equals(field.getKey())) {
                boolean isLong = field.getValue() instanceof List<?> list && list.size() > MAX_ROW_CHARACTERS;
                text.append(' ').append(field.getKey()).append('=');
                text.append(isLong ? "[…]" : PlainJson.write(field.getValue()));
            }
        }
        text.setLength(Math.min(text.length(), MAX_ROW_CHARACTERS));
        add(new MessageRow.Arrow(
                events.now(), from, to, ProtocolViolation.quote(text.toString()), loss, MessageRow.Weight.ORDINARY));
    }

    void add(MessageRow row) {
        if (rows.size() == MAX_ROWS) {
            rows.removeFirst();
        }
        rows.addLast(row);
    }

    List<MessageRow> rows() {
        return List.copyOf(rows);
    }
}
