package io.raftkv.raft.core;

import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Map;
import java.util.function.Function;

/**
 * How the {@code toString} methods of this package, and so a debugger, show servers and commands. To Raft, a server is
 * only an id and a command only bytes, so a program must provide better words. No rule of the algorithm reads them.
 */
public final class DebugText {

    private static final int LONGEST_SHOWN_COMMAND = 32;

    private static volatile Map<Long, String> names = Map.of();
    private static volatile Function<ByteBuffer, String> commands = DebugText::plain;

    private DebugText() {}

    /**
     * Sets the words for the whole JVM. Meant for debugging only, because error messages then show commands, too. Any
     * thread may call it.
     *
     * @param serverNames by id; other servers are shown by their ids
     * @param commandText says what a command does, such as {@code put greeting hello}; must not throw
     */
    public static void use(Map<Long, String> serverNames, Function<ByteBuffer, String> commandText) {
        names = Map.copyOf(serverNames);
        commands = commandText;
    }

    static String server(long id) {
        return server(id, "");
    }

    /** The name of a server, or else its id after this prefix. */
    static String server(long id, String prefix) {
        return names.getOrDefault(id, prefix + id);
    }

    static String servers(Collection<Long> ids) {
        return ids.stream().map(DebugText::server).toList().toString();
    }

    /** A message in the format of a record. */
    static String message(Message message, String otherFields) {
        return message.getClass().getSimpleName() + "[from=" + server(message.from()) + ", to=" + server(message.to())
                + ", term=" + message.term() + ", " + otherFields + "]";
    }

    static String command(ByteBuffer command) {
        return commands.apply(command.duplicate());
    }

    /** A command in quotes if it is short and printable ASCII, and otherwise its size. */
    static String plain(ByteBuffer command) {
        String size = "(" + command.remaining() + " B)";
        if (command.remaining() > LONGEST_SHOWN_COMMAND) {
            return size;
        }
        var text = new StringBuilder();
        for (int at = command.position(); at < command.limit(); at++) {
            byte character = command.get(at);
            if (character < ' ' || character > '~') {
                return size;
            }
            text.append((char) character);
        }
        return "\"" + text + "\"";
    }
}
