package io.raftkv.raft.world;

import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.Effects;
import io.raftkv.raft.core.EntryType;
import io.raftkv.raft.core.LogPosition;
import io.raftkv.raft.core.Message;
import io.raftkv.raft.core.Raft;
import io.raftkv.raft.core.RaftConfig;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;

/** One server of a {@link World}: the core, a state machine, and a disk that loses unforced writes in a crash. */
public final class ModelServer {

    /** Written in one go, and the messages that are sent when all of it is durable. */
    private record Batch(List<Effects.Write> writes, List<Message> messages) {}

    private final RaftConfig config;
    private final IntFunction<RandomGenerator> randomOfStart;
    private Raft raft;
    private boolean isRunning;

    /** Counts the starts, so that an answer of the disk to an earlier start can be recognized. */
    private int starts;

    /** What a reader of the disk sees. */
    private ModelDisk written;

    /** What would survive a crash. */
    private ModelDisk durable;

    private final ArrayDeque<Batch> unforced = new ArrayDeque<>();
    private boolean isSlow;

    /** How far the state machine has applied the log, its last command there, and how far it would be after a crash. */
    private long appliedIndex;

    private long appliedCommand;
    private long persistedCommand;

    ModelServer(RaftConfig config, Map<LogPosition, List<ByteBuffer>> sentSnapshots, boolean guardsVote, long now) {
        this(config, sentSnapshots, guardsVote, start -> new RepeatableRandom(config.self() * 1000 + start), now);
    }

    /**
     * A server outside of a {@link World}, which does not learn the commands in a snapshot that it installs. The caller
     * steps its {@link #raft()}, and passes the effects to {@link #write}.
     *
     * @param random draws the election timeouts
     */
    public ModelServer(RaftConfig config, RandomGenerator random, long now) {
        this(config, Map.of(), true, start -> random, now);
    }

    private ModelServer(
            RaftConfig config,
            Map<LogPosition, List<ByteBuffer>> sentSnapshots,
            boolean guardsVote,
            IntFunction<RandomGenerator> randomOfStart,
            long now) {
        this.config = config;
        this.randomOfStart = randomOfStart;
        this.written = new ModelDisk(sentSnapshots, guardsVote);
        this.durable = new ModelDisk(sentSnapshots, guardsVote);
        this.raft = start(now);
    }

    // Running and crashing.

    private Raft start(long now) {
        starts++;
        isRunning = true;
        return new Raft(config, durable.state(persistedCommand), randomOfStart.apply(starts), now);
    }

    /** The server loses its memory and all writes that were not forced. */
    public void crash() {
        isRunning = false;
        written = durable.copy();
        unforced.clear();
        isSlow = false;
        appliedIndex = persistedCommand;
        appliedCommand = persistedCommand;
    }

    /** The server starts again, with what is on its disk. */
    public void restart(long now) {
        raft = start(now);
    }

    /** Whether it is running, and not crashed. */
    public boolean isRunning() {
        return isRunning;
    }

    int starts() {
        return starts;
    }

    /** The core. While the server is down, this is its state before the crash. */
    public Raft raft() {
        return raft;
    }

    /** Id of this server. */
    public long id() {
        return config.self();
    }

    Configuration firstConfiguration() {
        return config.configuration();
    }

    // The disk.

    /** Carries writes out. Returns the messages that may be sent now, because everything written is durable. */
    public List<Message> write(Effects effects) {
        effects.writes().forEach(written::write);
        if (!effects.writes().isEmpty() || !effects.messagesWhenDurable().isEmpty()) {
            unforced.add(new Batch(List.copyOf(effects.writes()), List.copyOf(effects.messagesWhenDurable())));
        }
        return isSlow ? List.of() : force();
    }

    /** From now on writes are not durable before {@link #force}. */
    public void slowDown() {
        isSlow = true;
    }

    /** Makes all writes durable, and the disk fast again. Returns the messages that waited for it. */
    public List<Message> force() {
        isSlow = false;
        var messages = new ArrayList<Message>();
        for (Batch batch : unforced) {
            for (Effects.Write write : batch.writes()) {
                durable.write(write);
                if (write instanceof Effects.Write.Reset(var snapshot)) {
                    appliedIndex = snapshot.lastIncluded().index();
                    appliedCommand = appliedIndex;
                    persistedCommand = appliedIndex;
                }
            }
            messages.addAll(batch.messages());
        }
        unforced.clear();
        apply();
        return messages;
    }

    /** Whether writes wait until they are forced. */
    public boolean isSlow() {
        return isSlow;
    }

    /** The messages that are sent when everything written so far is durable. */
    public List<Message> messagesWhenDurable() {
        return unforced.stream().flatMap(batch -> batch.messages().stream()).toList();
    }

    /** What has been written, durable or not. */
    public ModelDisk written() {
        return written;
    }

    /** What would survive a crash now. */
    public ModelDisk durable() {
        return durable;
    }

    // The state machine.

    /** Applies committed entries, but only when all writes are finished, because one of them may still replace the log. */
    private void apply() {
        while (appliedIndex < raft.log().commitIndex()) {
            appliedIndex++;
            if (written.entry(appliedIndex).type() == EntryType.COMMAND) {
                appliedCommand = appliedIndex;
            }
        }
    }

    /** Index of the last command that the state machine has applied, 0 for none. */
    public long appliedCommand() {
        if (isRunning && unforced.isEmpty()) {
            apply();
        }
        return appliedCommand;
    }

    /** The state machine makes its state durable. Returns the index of the last command in it, 0 for none. */
    public long persist() {
        persistedCommand = appliedCommand();
        return persistedCommand;
    }

    /** All commands that the state machine has applied. */
    public List<ByteBuffer> appliedCommands() {
        return written.commandsUpTo(appliedCommand());
    }

    /**
     * Random numbers for election timeouts. A seed gives the same numbers on every machine and in every implementation of
     * Java, which the generators of the class library do not promise.
     */
    private static final class RepeatableRandom implements RandomGenerator {

        private long state;

        RepeatableRandom(long seed) {
            this.state = seed;
            nextLong(); // neighbouring seeds have similar first states
            nextLong();
        }

        /** A linear congruential generator. Its low bits repeat soon, so the high ones are mixed into them. */
        @Override
        public long nextLong() {
            state = state * 6364136223846793005L + 1442695040888963407L;
            return state ^ (state >>> 32);
        }

        @Override
        public long nextLong(long bound) {
            return (nextLong() >>> 1) % bound;
        }
    }
}
