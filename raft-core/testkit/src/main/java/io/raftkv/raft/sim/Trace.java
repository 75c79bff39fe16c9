package io.raftkv.raft.sim;

import io.raftkv.raft.node.StepObserver;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Records the events of a simulation for later analysis. It keeps either the last events or those of an interval.
 * Events are stored as objects and converted to text only on request, so recording is cheap.
 */
public final class Trace {

    /** One event. */
    public sealed interface Event {

        /** The time, in nanoseconds of virtual time. */
        long time();

        /** A message was delivered. */
        record Delivered(long time, Packet packet) implements Event {}

        /** A message was lost. */
        record Lost(long time, Packet packet, Loss why) implements Event {}

        /** A server started, or was running when a trace with steps began. */
        record Started(long time, StepObserver.Start start) implements Event {}

        /** A server took a step. */
        record Stepped(long time, StepObserver.Step step) implements Event {}

        /** A server ended; {@code how} says it in words after the server's name. */
        record Ended(long time, long server, String how) implements Event {}

        /** A guarantee of the paper's Figure 3 was violated. Not recorded by the simulation, which ends with it. */
        record Broken(long time, String what) implements Event {}

        /** Any other event, as text. */
        record Note(long time, String text) implements Event {}
    }

    /** Why a message was lost. */
    public enum Loss {
        /** Lost at random, according to the link's conditions. */
        BAD_LUCK("lost"),
        /** The link was cut when the message was sent or should have arrived. */
        LINK_IS_CUT("link is cut"),
        /** The link's bandwidth was exceeded. */
        LINK_IS_FULL("link is full"),
        /** The receiver is not running. */
        SERVER_IS_DOWN("server is down"),
        /** The sender did not know the receiver, or sent the message to itself. */
        PEER_IS_UNKNOWN("peer is unknown");

        private final String text;

        Loss(String text) {
            this.text = text;
        }

        /** The reason as text, such as {@code link is cut}. */
        public String text() {
            return text;
        }
    }

    private final int capacity;
    private final long from;
    private final long to;
    private final boolean hasSteps;
    private final ArrayDeque<Event> last = new ArrayDeque<>();

    /** The servers that run when the interval begins; empty afterwards. */
    private Supplier<List<StepObserver.Start>> running = List::of;

    private Consumer<Event> audience = event -> {};

    /** Keeps the last {@code capacity} events. */
    public Trace(int capacity) {
        this(capacity, 0, Long.MAX_VALUE, false);
    }

    private Trace(int capacity, long from, long to, boolean hasSteps) {
        this.hasSteps = hasSteps;
        this.capacity = capacity;
        this.from = from;
        this.to = to;
    }

    /**
     * Keeps all events of an interval, including its limits. Meant for repeating a run in order to examine a part of
     * it.
     *
     * @param from in nanoseconds of virtual time
     * @param to in nanoseconds of virtual time
     */
    public static Trace between(long from, long to) {
        return new Trace(Integer.MAX_VALUE, from, to, false);
    }

    /**
     * The same with the starts, steps and ends of all servers, as a {@link io.raftkv.raft.node.Recording} needs them.
     * Following each step slows the servers down.
     */
    public static Trace withSteps(long from, long to) {
        return new Trace(Integer.MAX_VALUE, from, to, true);
    }

    /** Passes all events on when they happen, including the starts, steps and ends of all servers, and keeps none. */
    public static Trace live(Consumer<Event> audience) {
        var trace = new Trace(0, 0, Long.MAX_VALUE, true);
        trace.audience = audience;
        return trace;
    }

    /** Sets how to find out which servers are running, and in which states. */
    void observe(Supplier<List<StepObserver.Start>> runningServers) {
        running = runningServers;
    }

    /** An observer for one server, which observes its steps only if this trace keeps them. */
    StepObserver observer(Simulation simulation) {
        if (!hasSteps) {
            return StepObserver.NONE;
        }
        return new StepObserver() {
            @Override
            public void started(Start start) {
                addRunning(simulation.now());
                add(new Event.Started(simulation.now(), start));
            }

            @Override
            public void stepped(Step step) {
                if (!addRunning(simulation.now())) {
                    add(new Event.Stepped(simulation.now(), step));
                }
            }
        };
    }

    void ended(long time, long server, String how) {
        addRunning(time);
        add(hasSteps ? new Event.Ended(time, server, how) : new Event.Note(time, "S" + server + " " + how));
    }

    /** At the beginning of the interval, adds the running servers, whose states contain the current step already. */
    private boolean addRunning(long time) {
        if (!hasSteps || time < from) {
            return false;
        }
        List<StepObserver.Start> states = running.get();
        running = List::of;
        states.forEach(state -> add(new Event.Started(time, state)));
        return !states.isEmpty();
    }

    void delivered(long time, Packet packet) {
        add(new Event.Delivered(time, packet));
    }

    void lost(long time, Packet packet, Loss why) {
        add(new Event.Lost(time, packet, why));
    }

    /** Adds an event as text. */
    public void note(long time, String text) {
        add(new Event.Note(time, text));
    }

    private void add(Event event) {
        if (event.time() < from || event.time() > to) {
            return;
        }
        audience.accept(event);
        last.addLast(event);
        if (last.size() > capacity) {
            last.removeFirst();
        }
    }

    /** The recorded events, in the order in which they happened. */
    public List<Event> events() {
        return List.copyOf(last);
    }

    /** The recorded events as text, one per line. */
    public List<String> lines() {
        return last.stream().map(Trace::line).toList();
    }

    private static String line(Event event) {
        String what = switch (event) {
            case Event.Delivered(var time, var packet) -> route(packet, "→") + "  " + packet;
            case Event.Lost(var time, var packet, var why) ->
                route(packet, "✗") + "  " + packet + " (" + why.text + ")";
            case Event.Started(var time, var start) -> "S" + start.server() + " is running";
            case Event.Stepped(var time, var step) ->
                "S" + step.server() + "  " + step.effects().rules();
            case Event.Ended(var time, var server, var how) -> "S" + server + " " + how;
            case Event.Broken(var time, var broken) -> broken;
            case Event.Note(var time, var text) -> text;
        };
        return String.format(Locale.ROOT, "%12.6f ms  %s", event.time() / 1e6, what);
    }

    private static String route(Packet packet, String arrow) {
        return "S" + packet.from() + " " + arrow + " S" + packet.to();
    }
}
