package io.raftkv.jepsen.node.internal;

/** A node has broken the protocol, which ends the run. The message is one line that begins with the node's name. */
public final class ProtocolViolation extends RuntimeException {
    private static final long serialVersionUID = 1;

    private static final int LONGEST_QUOTE = 200;

    private final String node;
    private final String kind;

    /**
     * Creates a violation.
     *
     * @param kind a few words that are the same for all breaches of this kind
     * @param text continues a sentence whose subject is the node
     */
    public ProtocolViolation(String node, String kind, String text) {
        super(node + " " + text);
        this.node = node;
        this.kind = kind;
    }

    /** A line of a node's output is not what it should be. */
    static ProtocolViolation ofLine(String node, long number, String line, String expected) {
        return new ProtocolViolation(
                node, "wrong line", "printed as line " + number + ": " + quote(line) + "; " + expected);
    }

    /** The beginning of a program's text, with escapes for all characters that are invisible or would control a terminal. */
    public static String quote(String text) {
        var quoted = new StringBuilder();
        text.codePoints().limit(LONGEST_QUOTE).forEach(c -> {
            boolean isHidden = Character.isISOControl(c)
                    || Character.getType(c) == Character.FORMAT
                    || (c != ' ' && Character.isSpaceChar(c));
            quoted.append(isHidden ? "\\u%04X".formatted(c) : Character.toString(c));
        });
        return text.codePointCount(0, text.length()) > LONGEST_QUOTE ? quoted + "…" : quoted.toString();
    }

    public String node() {
        return node;
    }

    public String kind() {
        return kind;
    }
}
