package io.raftkv.raft.scenario;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftkv.raft.node.InMemoryStateMachine;
import io.raftkv.raft.scenario.session.Sessions;
import io.raftkv.raft.scenario.session.Sessions.LastAnswer;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;

/**
 * The replicated state of the servers in a scenario: some keys with values, and the client sessions of the dissertation
 * (D 6.3).
 */
final class Store implements InMemoryStateMachine.State<String> {

    /** A value, and the number of commands applied up to and including the one that wrote it. */
    private record Value(String text, long revision) {}

    private final Map<String, Value> values = new TreeMap<>();
    private final Sessions sessions = new Sessions();
    private long revision;

    /** The value of a key, empty if there is none. */
    String value(String key) {
        Value value = values.get(key);
        return value == null ? "" : value.text();
    }

    /**
     * If the session has made this request before, returns the earlier answer without applying the command again (D
     * 6.3).
     */
    @Override
    public String apply(ByteBuffer payload) {
        Command command = Command.parse(UTF_8.decode(payload).toString());
        revision++;
        return command.hasSession()
                ? sessions.applyOnce(command.session(), command.sequence(), () -> apply(command))
                : apply(command);
    }

    private String apply(Command command) {
        String key = command.key();
        Value value = values.get(key);
        return switch (command.operation()) {
            case "=" -> put(key, command.value());
            case "+=" -> {
                long before = value == null ? 0 : Long.parseLong(value.text());
                yield put(key, Long.toString(before + Long.parseLong(command.value())));
            }
            case "?=" ->
                value == null
                        ? put(key, command.value()) + " with revision " + revision
                        : "refused: " + key + "=" + value.text() + " with revision " + value.revision();
            case "-" -> {
                values.remove(key);
                yield key + " is deleted";
            }
            default -> throw new IllegalArgumentException("not a command: " + command);
        };
    }

    private String put(String key, String text) {
        values.put(key, new Value(text, revision));
        return key + "=" + text;
    }

    @Override
    public void save(DataOutput out) throws IOException {
        out.writeLong(revision);
        out.writeInt(values.size());
        for (Map.Entry<String, Value> entry : values.entrySet()) {
            out.writeUTF(entry.getKey());
            out.writeUTF(entry.getValue().text());
            out.writeLong(entry.getValue().revision());
        }
        Map<String, LastAnswer> lastAnswers = sessions.snapshot();
        out.writeInt(lastAnswers.size());
        for (Map.Entry<String, LastAnswer> entry : lastAnswers.entrySet()) {
            out.writeUTF(entry.getKey());
            out.writeLong(entry.getValue().sequence());
            out.writeUTF(entry.getValue().answer());
        }
    }

    @Override
    public void load(DataInput in) throws IOException {
        values.clear();
        revision = in.readLong();
        for (int left = in.readInt(); left > 0; left--) {
            values.put(in.readUTF(), new Value(in.readUTF(), in.readLong()));
        }
        var lastAnswers = new TreeMap<String, LastAnswer>();
        for (int left = in.readInt(); left > 0; left--) {
            lastAnswers.put(in.readUTF(), new LastAnswer(in.readLong(), in.readUTF()));
        }
        sessions.restore(lastAnswers);
    }
}
