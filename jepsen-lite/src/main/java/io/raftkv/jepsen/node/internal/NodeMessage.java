package io.raftkv.jepsen.node.internal;

import io.raftkv.jepsen.history.PlainJson;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A message of the protocol.
 *
 * @param src whom the message names as its sender. A node that forwards a request may leave the client's name there
 * @param line the message as it was printed, which is passed on with only an id added
 * @param hasId whether the line has a field {@code id} beside its body
 * @param lineNumber its place in the output of its process, from 1; 0 for a message of the tester
 */
public record NodeMessage(String src, String dest, Body body, String line, boolean hasId, long lineNumber) {

    public static NodeMessage of(String src, String dest, Body body) {
        return new NodeMessage(
                src, dest, body, PlainJson.write(Map.of("src", src, "dest", dest, "body", body.fields())), false, 0);
    }

    /**
     * Reads a line of a node's output.
     *
     * @throws ProtocolViolation if it is not a message
     */
    static NodeMessage parse(String node, long number, String line) {
        Object json;
        try {
            json = PlainJson.read(line);
        } catch (IllegalArgumentException malformed) {
            if (String.valueOf(malformed.getMessage()).contains("each field once")) {
                throw new ProtocolViolation(
                        node,
                        "wrong line",
                        "wrote an object with one key twice ("
                                + ProtocolViolation.quote(String.valueOf(malformed.getMessage()))
                                + "); JSON turns integer keys into strings, so 1 and \"1\" are the same key");
            }
            String hint = line.contains("}{") || line.contains("} {")
                    ? "expected one message on each line; let only one thread print at a time"
                    : line.stripLeading().startsWith("{")
                            ? malformed.getMessage() + ", all on one line; print everything else to standard error"
                            : "expected a JSON message; print everything else to standard error";
            throw ProtocolViolation.ofLine(node, number, line, hint);
        }
        if (!(json instanceof Map<?, ?> fields)) {
            throw ProtocolViolation.ofLine(
                    node, number, line, "expected a JSON object; print everything else to standard error");
        }
        try {
            var envelope = new Body(fields);
            return new NodeMessage(
                    envelope.text("src"),
                    envelope.text("dest"),
                    new Body(envelope.object("body")),
                    line,
                    fields.containsKey("id"),
                    number);
        } catch (IllegalArgumentException wrong) {
            throw ProtocolViolation.ofLine(node, number, line, String.valueOf(wrong.getMessage()));
        }
    }

    /** The line that the receiver gets. Maelstrom numbers all messages, and programs with typed envelopes rely on that. */
    String numbered(long id) {
        return hasId ? line : "{\"id\":" + id + "," + line.substring(1);
    }

    /** The response to this message. */
    public NodeMessage reply(Body answer) {
        return of(
                /* src= */ dest,
                /* dest= */ src,
                answer.with("in_reply_to", body.fields().get("msg_id")));
    }

    /** The node that printed this message should have printed something else. */
    public ProtocolViolation violation(String node, @Nullable String expected) {
        return ProtocolViolation.ofLine(node, lineNumber, line, String.valueOf(expected));
    }
}
