package io.raftkv.raft.service;

import io.raftkv.common.Payloads;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.core.PersistentState;
import io.raftkv.raft.internal.node.StateRunner;
import io.raftkv.raft.internal.storage.DiskFiles;
import io.raftkv.raft.internal.storage.RaftStorage;
import io.raftkv.raft.node.ApplyException;
import io.raftkv.raft.node.RaftNodeConfig;
import io.raftkv.raft.node.StoredStateMachine;
import io.raftkv.raft.session.ClientSessions;
import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.storage.Identity;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Reads and skips log entries at which the state throws. {@link RaftServer.Builder} states the contracts. */
final class PoisonEntries {
    private PoisonEntries() {}

    static ByteBuffer read(Path directory, RaftNodeConfig config, String entryId) {
        long index = ApplyException.indexIn(entryId);
        Disk disk = DiskFiles.at(directory);
        if (Identity.of(disk).isEmpty()) {
            throw new IllegalArgumentException(directory + " is not the data directory of a server");
        }
        try (var storage = RaftStorage.open(
                disk, new Identity(config.clusterId(), config.raft().self()), config.storage())) {
            PersistentState log = storage.recovered(0);
            if (index > log.snapshot().lastIncluded().index() && index <= log.lastLogIndex()) {
                LogEntry entry = storage.read(index, index, 1).getFirst();
                if (ApplyException.idOf(entry).equals(entryId)) {
                    return Payloads.copyOf(
                            ClientSessions.commandIn(entry.payload()).orElse(entry.payload()));
                }
            }
        }
        throw new IllegalArgumentException(
                "the log in " + directory + " has no entry " + entryId + "; check the id, or try another server");
    }

    /** Lets a state skip entries, unless it or a running member has applied one of them. */
    static void skip(
            Set<String> entryIds, StoredStateMachine<?> machine, StatePeers peers, Collection<String> addresses) {
        var pending = new HashSet<>(entryIds);
        StateRunner.of(machine).skipped().forEach(pending::remove);
        if (pending.isEmpty()) {
            return;
        }
        requireNotApplied(pending, peers.identity().serverId(), machine.appliedIndex(), List.of());
        try {
            peers.versionsAt(addresses)
                    .forEach(peer -> requireNotApplied(
                            pending, peer.getServer(), peer.getAppliedIndex(), peer.getSkippedList()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while asking the members; no entry was skipped", e);
        }
        StateRunner.of(machine).skip(pending);
    }

    static void requireNotApplied(Set<String> entryIds, long server, long appliedIndex, List<String> skipped) {
        for (String entryId : entryIds) {
            if (ApplyException.indexIn(entryId) <= appliedIndex && !skipped.contains(entryId)) {
                throw new IllegalStateException(
                        "log entry " + entryId + " cannot be skipped, because server " + Long.toHexString(server)
                                + " has applied it. Start without skipEntry, and repair or replace the servers on which it fails");
            }
        }
    }
}
