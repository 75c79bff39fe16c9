package io.raftkv.jepsen.explore;

import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.ConfigurationEntry;
import io.raftkv.raft.core.Effects;
import io.raftkv.raft.core.EntryType;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.core.LogPosition;
import io.raftkv.raft.world.Figure3;
import io.raftkv.raft.world.GuaranteeBroken;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Checks what must never happen, and remembers what the servers must not contradict later. Besides {@link Figure3}:
 * reads are linearizable, a server uses the latest configuration in its log, and a snapshot contains the configuration
 * of its last entry.
 */
final class SafetyInvariants {

    private final Figure3 figure3;

    /** For each read, how many entries were committed when it was requested. */
    private final List<Long> committedBeforeRead;

    /** The first configuration and all committed ones, ascending. */
    private final List<ConfigurationEntry> configurations;

    /** For a cluster that has never run. */
    SafetyInvariants(Configuration initialMembers) {
        this(new Figure3(), List.of(), List.of(new ConfigurationEntry(0, initialMembers)));
    }

    private SafetyInvariants(Figure3 figure3, List<Long> committedBeforeRead, List<ConfigurationEntry> configurations) {
        this.figure3 = figure3;
        this.committedBeforeRead = new ArrayList<>(committedBeforeRead);
        this.configurations = new ArrayList<>(configurations);
    }

    SafetyInvariants copy() {
        return new SafetyInvariants(figure3.copy(), committedBeforeRead, configurations);
    }

    /** How many reads were requested. */
    int reads() {
        return committedBeforeRead.size();
    }

    /** The last entry that any server has committed, or the origin. */
    LogPosition lastCommitted() {
        return figure3.lastCommitted();
    }

    /** The last configuration that any server has committed, or the first one. */
    ConfigurationEntry committedMembers() {
        return configurations.getLast();
    }

    /** Whether {@link #check} must be told about an event. */
    static boolean mustKnow(ServerView before, ServerEvent event, ServerView now, List<Effects.GrantedRead> granted) {
        return event instanceof ServerEvent.Read || !granted.isEmpty() || now.hasNewsSince(before);
    }

    /**
     * Checks what an event has made of a server, and the reads that it has allowed.
     *
     * @throws GuaranteeBroken if a guarantee does not hold
     * @throws IndexOutOfBoundsException if the server commits an entry that it lacks, or serves an unknown read
     */
    void check(ServerView before, ServerEvent event, ServerView now, List<Effects.GrantedRead> granted) {
        if (event instanceof ServerEvent.Read) {
            committedBeforeRead.add(figure3.committedCount());
        }
        granted.forEach(read -> checkRead(now.self(), read));
        checkLeader(before, now);
        var previous = now.snapshot().lastIncluded();
        for (LogEntry entry : now.log()) {
            figure3.stores(now.self(), entry, previous);
            previous = entry.position();
        }
        if (!now.snapshot().equals(before.snapshot()) && now.startIndex() > 0) {
            checkSnapshot(now);
        }
        for (long index = Math.max(before.commitIndex(), now.startIndex()) + 1; index <= now.commitIndex(); index++) {
            commit(now, now.log().get((int) (index - now.startIndex() - 1)));
        }
        if (now.isRunning()) {
            checkMembers(now);
        }
    }

    private void checkRead(long server, Effects.GrantedRead read) {
        long committed = committedBeforeRead.get((int) read.readId() - 1);
        require(
                read.readIndex() >= committed,
                "Linearizable reads",
                () -> "server " + server + " serves a read at index " + read.readIndex() + ", but " + committed
                        + " entries were committed when it was requested");
    }

    private void checkLeader(ServerView before, ServerView now) {
        if (now.isElectedSince(before)) {
            figure3.leads(now.self(), now.term());
            figure3.elected(now.self(), now.term(), now::covers);
        } else if (now.isLeader()) {
            for (LogEntry entry : before.log()) {
                if (entry.index() > now.startIndex() && !now.log().contains(entry)) {
                    figure3.deletes(now.self(), now.term(), entry.index());
                }
            }
        }
    }

    private void checkSnapshot(ServerView now) {
        figure3.hasSnapshot(now.self(), now.snapshot().lastIncluded());
        figure3.commits(now.self(), now.term(), now.snapshot().lastIncluded());
        Configuration then = configurations.reversed().stream()
                .filter(entry -> entry.index() <= now.startIndex())
                .findFirst()
                .orElseThrow()
                .configuration();
        require(
                now.snapshot().configuration().equals(then),
                "State Machine Safety",
                () -> "server " + now.self() + " has " + now.snapshot() + ", but the configuration then was " + then);
    }

    private void commit(ServerView now, LogEntry entry) {
        figure3.commitsOnce(now.self(), now.term(), entry);
        if (entry.type() == EntryType.CONFIGURATION
                && entry.index() > committedMembers().index()) {
            configurations.add(new ConfigurationEntry(entry.index(), Configuration.decode(entry.payload())));
        }
    }

    private static void checkMembers(ServerView now) {
        Configuration latest = now.log().reversed().stream()
                .filter(entry -> entry.type() == EntryType.CONFIGURATION)
                .findFirst()
                .map(entry -> Configuration.decode(entry.payload()))
                .orElse(
                        now.startIndex() == 0
                                ? now.firstMembers()
                                : now.snapshot().configuration());
        require(
                now.members().equals(latest),
                "Configuration",
                () -> "server " + now.self() + " uses " + now.members() + ", but its log says " + latest);
    }

    private static void require(boolean holds, String guarantee, Supplier<String> what) {
        GuaranteeBroken.unless(holds, guarantee, holds ? "" : what.get());
    }
}
