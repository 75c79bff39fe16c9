package io.raftkv.raft.exercise.inside;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftkv.raft.core.Effects;
import io.raftkv.raft.core.EntryType;
import io.raftkv.raft.core.Input;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.core.RaftConfig.Elections;
import io.raftkv.raft.world.GuaranteeBroken;
import io.raftkv.raft.world.ModelServer;
import io.raftkv.raft.world.Run;
import io.raftkv.raft.world.Step;
import io.raftkv.raft.world.World;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The clients of a run. A server acknowledges a write when it applies it. The clients know nothing of terms and votes, so
 * they complain only about a write that disappears or is applied twice, and about a stale read.
 */
final class Clients {

    /** A write that a server has applied at an index of its log. */
    private record Applied(String write, long index, long server) {}

    private static final String KEYS = "xyzabcdefghijklmnopqrstuvw";

    /** The server of each write whose client waits. */
    private final Map<String, Long> waiting = new HashMap<>();

    private final Map<String, Applied> applied = new LinkedHashMap<>();
    private final List<Applied> acknowledged = new ArrayList<>();

    /** For each read, the writes that were acknowledged when it began. */
    private final Map<Long, List<Applied>> dueToRead = new HashMap<>();

    private String staleRead = "";

    /** A run that throws {@link GuaranteeBroken} when these clients notice a bug. Each write has a key of its own. */
    Run runOf(int size, Elections elections) {
        return Run.checkedBy(
                this::check,
                size,
                elections,
                count -> KEYS.charAt(count % KEYS.length()) + "=" + (1 + count / KEYS.length()),
                this::note);
    }

    private void note(Step step) {
        for (Input input : step.inputs()) {
            if (input instanceof Input.Proposed(var proposals)) {
                waiting.put(textOf(proposals.getFirst().payload()), step.server());
            } else if (input instanceof Input.ReadRequested(long readId)) {
                dueToRead.put(readId, List.copyOf(acknowledged));
            }
        }
        for (Effects.GrantedRead read : step.effects().grantedReads()) {
            for (Applied write : dueToRead.getOrDefault(read.readId(), List.of())) {
                if (write.index() > read.readIndex()) {
                    staleRead = told(write) + "; here S" + step.server() + " answers a later read without it";
                }
            }
        }
    }

    private void check(World world) {
        waiting.values().removeIf(server -> !world.server(server).isRunning());
        for (ModelServer server : world.servers()) {
            // A server applies nothing while its writes are unfinished.
            if (server.isRunning() && !server.isSlow()) {
                noteApplied(server);
                checkWrites(server);
            }
        }
        GuaranteeBroken.unless(staleRead.isEmpty(), "Linearizable reads", staleRead);
    }

    private void noteApplied(ModelServer server) {
        long last = server.appliedCommand();
        for (LogEntry entry : server.written().log()) {
            if (entry.index() <= last && entry.type() == EntryType.COMMAND) {
                var write = new Applied(textOf(entry.payload()), entry.index(), server.id());
                applied.putIfAbsent(write.write(), write);
                if (waiting.remove(write.write(), server.id())) {
                    acknowledged.add(write);
                    TraceRecorder.happened(server.id(), "tells its client that " + write.write() + " is stored");
                }
            }
        }
    }

    private void checkWrites(ModelServer server) {
        List<String> own = writesOf(server);
        for (Applied write : applied.values()) {
            if (own.indexOf(write.write()) != own.lastIndexOf(write.write())) {
                fail(
                        "At most once",
                        "a client sent " + write.write() + " once; here S" + server.id() + " applies it twice");
            }
            if (server.raft().log().commitIndex() >= write.index() && !own.contains(write.write())) {
                String lost = "; here it disappears: S" + server.id() + " commits another entry in its place";
                if (acknowledged.stream().anyMatch(other -> other.write().equals(write.write()))) {
                    fail("Durability", told(write) + lost);
                }
                fail("State Machine Safety", "clients of S" + write.server() + " could read " + write.write() + lost);
            }
        }
    }

    private static void fail(String guarantee, String what) {
        GuaranteeBroken.unless(false, guarantee, what);
    }

    private static String told(Applied write) {
        return "the client was told that " + write.write() + " is stored";
    }

    private static List<String> writesOf(ModelServer server) {
        return server.appliedCommands().stream().map(Clients::textOf).toList();
    }

    private static String textOf(ByteBuffer payload) {
        return UTF_8.decode(payload.duplicate()).toString();
    }
}
