package io.raftkv.jepsen.node.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The process of a program that takes ticks, for a caller that chooses each of its steps. For one thread, except {@link #close}. */
public final class SteppedNode implements AutoCloseable {

    private static final int MAX_MESSAGES = 2_000;
    private static final long MAX_CHARACTERS = 2L * NodeProcess.MAX_LINE_BYTES;

    /** A message to or from the node. {@code peer} is its other end. */
    public record Message(String peer, Body body) {}

    /**
     * What the node did in one step.
     *
     * @param answer its answer to the tick; it has no fields after a breach
     * @param breach how it broke the protocol, after which it is closed
     */
    public record Reaction(List<Message> sent, Body answer, Optional<Breach> breach) {}

    /** {@code text} is one line that begins with the node's name. */
    public record Breach(String text, boolean hasEnded, boolean isSilent) {}

    private final String name;
    private final NodeProcess process;

    /** Starts the process without waiting for it. */
    public SteppedNode(String name, ProcessBuilder command) {
        this.name = name;
        this.process = new NodeProcess(name, command);
    }

    /** The lines that a node reads in one step: the message, if there is one, and a tick. */
    public static String input(String node, @Nullable Message message, Body tick) {
        return (message == null
                        ? ""
                        : NodeMessage.of(message.peer(), node, message.body()).line() + "\n")
                + NodeMessage.of(Node.CLOCK, node, tick.with("msg_id", 1)).line();
    }

    /** Sends an {@link #input}, and waits for the answer to its tick until {@code isTooLate}. */
    public Reaction step(String input, BooleanSupplier isTooLate) {
        var printed = new ArrayList<NodeMessage>();
        try {
            process.write(input, true);
            while (printed.isEmpty() || !printed.getLast().dest().equals(Node.CLOCK)) {
                if (!process.read(printed::add)) {
                    LockSupport.parkNanos(Node.SLEEP_NANOS);
                } else if (printed.size() > MAX_MESSAGES
                        || printed.stream()
                                        .mapToLong(message -> message.line().length())
                                        .sum()
                                > MAX_CHARACTERS) {
                    throw new ProtocolViolation(name, "flood", "does not stop sending or saving in one step");
                }
                if (isTooLate.getAsBoolean()) {
                    throw new ProtocolViolation(name, "silent", "does not finish its step");
                }
            }
        } catch (ProtocolViolation violation) {
            close();
            var breach = new Breach(
                    String.valueOf(violation.getMessage()),
                    violation.kind().equals("ended"),
                    violation.kind().equals("silent"));
            return new Reaction(List.of(), new Body(Map.of()), Optional.of(breach));
        }
        Body answer = printed.removeLast().body();
        return new Reaction(
                printed.stream()
                        .filter(message -> !message.dest().equals(Node.OPERATOR))
                        .map(message -> new Message(message.dest(), message.body()))
                        .toList(),
                answer,
                Optional.empty());
    }

    /** The process, for measuring it or sending it a signal. */
    public ProcessHandle handle() {
        return process.handle();
    }

    @Override
    public void close() {
        process.kill();
    }
}
