package io.raftkv.raft.node;

import io.raftkv.raft.core.Effects;
import io.raftkv.raft.core.Input;
import io.raftkv.raft.core.LogPosition;
import io.raftkv.raft.core.PeerProgress;
import io.raftkv.raft.internal.node.Json;
import io.raftkv.raft.internal.storage.FileTrouble;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes each step of a core as one line of JSON, for programs that show or compare runs. Each line has these fields,
 * in this order:
 *
 * <ul>
 *   <li>{@code server}: id of the server;
 *   <li>{@code now}: the server's monotonic time in nanoseconds;
 *   <li>{@code input}: the input, null if there was none;
 *   <li>{@code rules}: names of the {@link io.raftkv.raft.core.Rule}s that were applied, in order;
 *   <li>{@code effects}: what the caller must do. Its fields are named as in {@link Effects}: {@code messages}, {@code
 *       messagesWhenDurable}, {@code writes}, {@code commitIndex}, {@code grantedReads}, {@code refusals}, {@code
 *       entriesToRead}, {@code snapshotWanted} and {@code snapshotsToSend}. Empty ones are omitted;
 *   <li>{@code before} and {@code after}: the fields of {@link ServerState} that the step has changed.
 * </ul>
 *
 * <p>When a node starts, its line has no input and no rules, an empty {@code before}, and in {@code after} all fields of
 * {@link ServerState} and the {@code terms} of {@link StepObserver.Start}. A {@link TraceFile} can add the server's
 * {@code name}.
 *
 * <p>A {@link TraceFile} has two more fields, after {@code effects}. In each step of a leader, {@code followers} has the
 * {@code server}, {@code nextIndex} and {@code matchIndex} of each. A line with {@code reached} has the {@code stage},
 * {@code index} and {@code term} of {@link StepObserver#reached}; otherwise it looks like a step that does nothing.
 *
 * <p>A record, such as an input or a message, is an object: {@code kind} is its name without the package, such as
 * {@code AppendEntriesResponse.Accepted}, and the other fields are its components. An enum constant is written as its
 * name. The payload of a command is written in the words of a {@link CommandText}. Numbers have up to 64 bits.
 *
 * <p>The explorer plays such a file back; a {@link Recording} can tell it more.
 *
 * <p>Used by one thread. If a line cannot be written, the trace ends there and the server continues.
 */
public final class JsonTrace implements StepObserver {

    /** Not static, so that a {@link Recording} needs no logging library. */
    private final Logger log = LoggerFactory.getLogger(JsonTrace.class);

    private final Appendable out;
    private final CommandText commands;
    private boolean ended;

    /** Writes to {@code out}, one call per line. The caller must close it. */
    public JsonTrace(Appendable out) {
        this(out, CommandText.PLAIN);
    }

    /** Writes to {@code out}, one call per line. The caller must close it. {@code commands} says what each command does. */
    public JsonTrace(Appendable out, CommandText commands) {
        this.out = out;
        this.commands = commands;
    }

    @Override
    public void started(Start start) {
        append(start.server(), lineOf(start));
    }

    @Override
    public void stepped(Step step) {
        append(step.server(), lineOf(step, commands));
    }

    private void append(long server, String line) {
        if (ended) {
            return;
        }
        try {
            out.append(line);
        } catch (IOException e) {
            ended = true;
            log.warn(
                    "cannot write the trace of server {}, so it ends here: {}",
                    Long.toHexString(server),
                    FileTrouble.reason(e));
        }
    }

    static String lineOf(Start start) {
        return lineOf(start, "");
    }

    static String lineOf(Start start, String name) {
        var after = Json.components(start.state());
        after.put("terms", start.terms());
        var fields = begin(start.server(), start.now(), null, new Effects());
        fields.put("before", Map.of());
        fields.put("after", after);
        if (!name.isEmpty()) {
            fields.put("name", name);
        }
        return Json.line(fields);
    }

    static String lineOf(long server, long now, Stage stage, LogPosition entry) {
        var fields = begin(server, now, null, new Effects());
        fields.put("reached", new TreeMap<>(Map.of("stage", stage, "index", entry.index(), "term", entry.term())));
        addDifferences(fields, Map.of(), Map.of());
        return Json.line(fields);
    }

    static String lineOf(Step step, CommandText commands) {
        return lineOf(step, List.of(), commands);
    }

    static String lineOf(Step step, List<PeerProgress> followers, CommandText commands) {
        var fields = begin(step.server(), step.now(), step.input(), step.effects());
        addUnlessEmpty(
                fields, "followers", followers.stream().map(JsonTrace::of).toList());
        addDifferences(fields, Json.components(step.before()), Json.components(step.after()));
        return Json.line(fields, commands);
    }

    private static Map<String, Object> begin(long server, long now, @Nullable Input input, Effects effects) {
        var fields = new LinkedHashMap<String, Object>();
        fields.put("server", server);
        fields.put("now", now);
        fields.put("input", input == null ? Json.NULL : input);
        fields.put("rules", effects.rules());
        fields.put("effects", of(effects));
        return fields;
    }

    private static Map<String, Object> of(PeerProgress peer) {
        return new TreeMap<>(
                Map.of("server", peer.server(), "nextIndex", peer.nextIndex(), "matchIndex", peer.matchIndex()));
    }

    private static Map<String, Object> of(Effects effects) {
        var fields = new LinkedHashMap<String, Object>();
        addUnlessEmpty(fields, "messages", effects.messages());
        addUnlessEmpty(fields, "messagesWhenDurable", effects.messagesWhenDurable());
        addUnlessEmpty(fields, "writes", effects.writes());
        if (effects.commitIndex() != 0) {
            fields.put("commitIndex", effects.commitIndex());
        }
        addUnlessEmpty(fields, "grantedReads", effects.grantedReads());
        addUnlessEmpty(fields, "refusals", effects.refusals());
        addUnlessEmpty(fields, "entriesToRead", effects.entriesToRead());
        if (effects.snapshotWanted()) {
            fields.put("snapshotWanted", true);
        }
        addUnlessEmpty(fields, "snapshotsToSend", effects.snapshotsToSend());
        return fields;
    }

    private static void addUnlessEmpty(Map<String, Object> fields, String name, List<?> values) {
        if (!values.isEmpty()) {
            fields.put(name, values);
        }
    }

    private static void addDifferences(
            Map<String, Object> fields, Map<String, Object> before, Map<String, Object> after) {
        var was = new LinkedHashMap<>(before);
        was.entrySet().removeAll(after.entrySet());
        var is = new LinkedHashMap<>(after);
        is.keySet().retainAll(was.keySet());
        fields.put("before", was);
        fields.put("after", is);
    }
}
