package io.raftkv.jepsen.node.internal;

import static java.util.Objects.requireNonNull;

import io.raftkv.jepsen.node.Timing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * One node, through all its starts: its process, its introduction and its clock. After a delivery, time stands still until
 * the node has said all that it has to say, if there is a way to know that.
 */
public final class Node {

    /** Sends {@code init} and {@code topology}. */
    static final String OPERATOR = "c0";

    static final String CLOCK = "clock";

    private static final long LONGEST_TICK_MILLIS = 60_000;

    /** A node that works this long on one message may never rest, and is no longer waited for. */
    private static final long LONGEST_WORK_NANOS = 1_000_000_000;

    /** Between two looks at a node. Yielding instead would lose a whole time slice on a busy machine. */
    static final long SLEEP_NANOS = 30_000;

    /** What a node needs from its run. */
    public interface Context {
        EventQueue events();

        /** The command that starts the node for the given time, counted from 0. */
        ProcessBuilder command(Node node, int start);

        /** The requests that a node gets after each start: {@code init}, and any others. */
        List<Body> introduction(Node node);

        /** How long a node may take for one of these, or for a tick. */
        Duration timeout();

        /** Passes on a message that the node has printed. */
        void send(Node node, NodeMessage message);

        /** A number that no other message of the run has. */
        long nextMessageId();

        Timing timing();

        /** The node has turned out to need at least this timing. */
        void need(Timing timing);
    }

    private final long id;
    private final String name;
    private final Context run;

    /** Messages that arrived during a pause. */
    private final List<NodeMessage> held = new ArrayList<>();

    private volatile @Nullable NodeProcess process;
    private int starts;
    private boolean isStarting;
    private boolean isPaused;

    /** The time between two ticks; 0 if the node wants none. */
    private long tickNanos;

    /** The messages that were delivered since the node was last waited for. */
    private int unsettled;

    private boolean hasRaced;
    private long lastRequest;
    private @Nullable NodeMessage answer;

    /** @param id the number by which faults know it, from 1 */
    public Node(long id, String name, Context run) {
        this.id = id;
        this.name = name;
        this.run = run;
    }

    public long id() {
        return id;
    }

    public String name() {
        return name;
    }

    public boolean isRunning() {
        return process != null;
    }

    /** Whether the run waits for this node to answer its introduction. */
    public boolean isStarting() {
        return isStarting;
    }

    /** Starts the process. Several can start at the same time; {@link #introduce} must follow. */
    void start() {
        process = new NodeProcess(name(), run.command(this, starts++));
        isPaused = false;
        tickNanos = 0;
    }

    void introduce() {
        isStarting = true;
        for (Body request : run.introduction(this)) {
            NodeMessage reply = ask("", OPERATOR, request);
            if (request.is("init") && reply.body().fields().get("tick_ms") != null) {
                tickNanos = tickNanos(reply);
            }
        }
        requireNonNull(process).findChildren();
        if (tickNanos > 0) {
            keepTicking(requireNonNull(process));
        } else {
            run.need(NodeProcess.canSeeSleep() ? Timing.IN_STEP : Timing.REAL);
            awaitSleep();
        }
        isStarting = false;
    }

    private long tickNanos(NodeMessage reply) {
        if (reply.body().fields().get("tick_ms") instanceof Long millis
                && millis > 0
                && millis <= LONGEST_TICK_MILLIS) {
            return millis * 1_000_000;
        }
        throw reply.violation(name(), "expected an integer from 1 to " + LONGEST_TICK_MILLIS + " in \"tick_ms\"");
    }

    private void keepTicking(NodeProcess ticked) {
        if (ticked.equals(process)) {
            if (!isPaused) {
                tick("");
            }
            run.events().after(tickNanos, () -> keepTicking(ticked));
        }
    }

    private void tick(String before) {
        ask(before, CLOCK, Body.of("tick", "now", run.events().now() / 1_000_000));
    }

    /** Sends a request, after the lines {@code before}, and waits for its answer. */
    private NodeMessage ask(String before, String sender, Body request) {
        var running = requireNonNull(process);
        var type = request.text("type");
        answer = null;
        running.write(
                before
                        + NodeMessage.of(sender, name(), request.with("msg_id", ++lastRequest))
                                .numbered(run.nextMessageId()),
                tickNanos > 0);
        long begun = System.nanoTime();
        NodeMessage reply;
        while ((reply = answer) == null) {
            if (System.nanoTime() - begun > run.timeout().toNanos()) {
                throw silence(type, running.unfinishedLine());
            }
            if (!running.read(this::printed)) {
                LockSupport.parkNanos(SLEEP_NANOS);
            }
        }
        if (!reply.body().is(type + "_ok")) {
            throw reply.violation(name(), "expected the type \"" + type + "_ok\"");
        }
        return reply;
    }

    private ProtocolViolation silence(String type, String unfinished) {
        return new ProtocolViolation(
                name(),
                "silent",
                "did not answer " + type + " within " + run.timeout().toMillis() / 1e3 + " s; "
                        + (unfinished.isEmpty()
                                ? "expected " + type + "_ok; flush standard output after each message"
                                : "it printed " + ProtocolViolation.quote(unfinished) + " without ending the line"));
    }

    private void printed(NodeMessage message) {
        if (!message.dest().equals(OPERATOR) && !message.dest().equals(CLOCK)) {
            run.send(this, message);
            return;
        }
        if (!(message.body().fields().get("in_reply_to") instanceof Long request) || request > lastRequest) {
            throw message.violation(
                    name(), "expected the request's \"msg_id\", " + lastRequest + ", in \"in_reply_to\"");
        }
        if (request == lastRequest && answer == null) {
            answer = message;
        }
    }

    /** Gives a message to the node, which must be running. */
    public void deliver(NodeMessage message) {
        if (isPaused) {
            held.add(message);
        } else if (tickNanos > 0) {
            tick(message.numbered(run.nextMessageId()) + "\n");
        } else {
            deliverAtOnce(message);
            // Only after the other messages of this instant, so that the node's handlers can overlap.
            if (++unsettled == 1) {
                run.events().after(0, this::settle);
            }
        }
    }

    private void settle() {
        var running = process;
        if (running != null && !isPaused && tickNanos == 0) {
            awaitSleep();
            hasRaced |= unsettled > 1 && running.hadSeveralThreads();
        }
        unsettled = 0;
    }

    /** Whether the order of the node's output may have depended on its threads. */
    public boolean hasRaced() {
        return hasRaced;
    }

    /** Whether the node takes its time from the tester. */
    public boolean wantsTicks() {
        return tickNanos > 0;
    }

    /** Gives a message to the node without waiting for it, such as an answer that it needs for its start. */
    public void deliverAtOnce(NodeMessage message) {
        requireNonNull(process).write(message.numbered(run.nextMessageId()), false);
    }

    /** One look is not enough, because a thread that has been looked at may be woken by the next one. */
    private void awaitSleep() {
        var running = requireNonNull(process);
        long begun = System.nanoTime();
        int quietLooks = 0;
        while (quietLooks < 2 && run.timing() != Timing.REAL) {
            boolean isAsleep = running.isAsleep();
            quietLooks = !running.read(this::printed) && isAsleep ? quietLooks + 1 : 0;
            if (System.nanoTime() - begun > LONGEST_WORK_NANOS) {
                run.need(Timing.REAL);
            } else if (!isAsleep) {
                LockSupport.parkNanos(SLEEP_NANOS);
            }
        }
    }

    /** Passes on what the node has printed without being asked. */
    public void listen() {
        var running = process;
        if (running != null && running.read(this::printed)) {
            run.need(Timing.REAL);
        }
    }

    void pause() {
        if (process != null && !isPaused) {
            isPaused = true;
            signal("STOP");
        }
    }

    void resume() {
        if (isPaused) {
            isPaused = false;
            signal("CONT");
            var waiting = List.copyOf(held);
            held.clear();
            waiting.forEach(this::deliver);
        }
    }

    /** A node that gets ticks stands still without them. */
    private void signal(String signal) {
        if (tickNanos == 0) {
            requireNonNull(process).signal(signal);
        }
    }

    void kill() {
        abort();
        process = null;
        isPaused = false;
        held.clear();
    }

    /** Ends the process. Any thread may call it. */
    public void abort() {
        var running = process;
        if (running != null) {
            running.kill();
        }
    }
}
