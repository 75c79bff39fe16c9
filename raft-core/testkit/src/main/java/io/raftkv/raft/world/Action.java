package io.raftkv.raft.world;

/**
 * Something that happens in a {@link Run}. Each action is small, so that a reader can follow every step, and has a short
 * text, so that a link can hold a whole run.
 */
public sealed interface Action {

    /** A message arrives. Messages have the numbers of {@link World.Sent}. */
    record Deliver(long message) implements Action {}

    /** A copy of a message arrives, and the message is still on its way. */
    record Duplicate(long message) implements Action {}

    /** A message is lost. */
    record Lose(long message) implements Action {}

    /** Time passes until the timer of a server runs out, and this server is the first to notice. */
    record Timeout(long server) implements Action {}

    /** Time passes, and no server looks at its timer. */
    record Wait(long millis) implements Action {}

    /** A client of a server proposes a command. */
    record Propose(long server) implements Action {}

    /** A client of a server requests a linearizable read. */
    record Read(long server) implements Action {}

    /** A server stops and loses its memory, and all writes that were not forced. */
    record Crash(long server) implements Action {}

    /** A crashed server starts again. */
    record Restart(long server) implements Action {}

    /** Two servers do not reach each other any more. */
    record Cut(long server, long other) implements Action {}

    /** Two servers reach each other again. */
    record Connect(long server, long other) implements Action {}

    /** From now on the writes of a server are not durable before they are forced. */
    record SlowDisk(long server) implements Action {}

    /** All writes of a server become durable, and its disk is fast again. */
    record Force(long server) implements Action {}

    /** A server makes its state durable and compacts its log. */
    record Compact(long server) implements Action {}

    /** A client of a server requests that another server, new if necessary, joins the cluster. */
    record Add(long server, long added) implements Action {}

    /** A client of a server requests that a server leaves the cluster. */
    record Remove(long server, long removed) implements Action {}

    /** A leader is asked to transfer its leadership. */
    record Transfer(long server, long target) implements Action {}

    /** The action as a letter and one or two numbers, such as {@code d12} or {@code u1-3}. */
    default String text() {
        return switch (this) {
            case Deliver(long message) -> "d" + message;
            case Duplicate(long message) -> "c" + message;
            case Lose(long message) -> "l" + message;
            case Timeout(long server) -> "t" + server;
            case Wait(long millis) -> "z" + millis;
            case Propose(long server) -> "p" + server;
            case Read(long server) -> "r" + server;
            case Crash(long server) -> "x" + server;
            case Restart(long server) -> "s" + server;
            case Cut(long server, long other) -> "u" + server + "-" + other;
            case Connect(long server, long other) -> "j" + server + "-" + other;
            case SlowDisk(long server) -> "w" + server;
            case Force(long server) -> "f" + server;
            case Compact(long server) -> "k" + server;
            case Add(long server, long added) -> "a" + server + "-" + added;
            case Remove(long server, long removed) -> "e" + server + "-" + removed;
            case Transfer(long server, long target) -> "h" + server + "-" + target;
        };
    }

    /**
     * The action with this {@link #text}.
     *
     * @throws IllegalArgumentException if there is none
     */
    static Action parse(String text) {
        if (text.length() < 2) {
            throw new IllegalArgumentException("not an action: '" + text + "'");
        }
        int dash = text.indexOf('-');
        long first = number(text, 1, dash < 0 ? text.length() : dash);
        long second = dash < 0 ? 0 : number(text, dash + 1, text.length());
        Action action = switch (text.charAt(0)) {
            case 'd' -> new Deliver(first);
            case 'c' -> new Duplicate(first);
            case 'l' -> new Lose(first);
            case 't' -> new Timeout(first);
            case 'z' -> new Wait(first);
            case 'p' -> new Propose(first);
            case 'r' -> new Read(first);
            case 'x' -> new Crash(first);
            case 's' -> new Restart(first);
            case 'u' -> new Cut(first, second);
            case 'j' -> new Connect(first, second);
            case 'w' -> new SlowDisk(first);
            case 'f' -> new Force(first);
            case 'k' -> new Compact(first);
            case 'a' -> new Add(first, second);
            case 'e' -> new Remove(first, second);
            case 'h' -> new Transfer(first, second);
            default -> throw new IllegalArgumentException("not an action: '" + text + "'");
        };
        if (!action.text().equals(text)) {
            throw new IllegalArgumentException("not an action: '" + text + "'");
        }
        return action;
    }

    private static long number(String text, int from, int to) {
        try {
            return Long.parseLong(text.substring(from, to));
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("not an action: '" + text + "'", e);
        }
    }
}
