package io.raftkv.raft.internal.node.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftkv.raft.core.Effects.Write;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.core.Proposal;
import io.raftkv.raft.internal.node.status.RaftMetrics;
import io.raftkv.raft.internal.storage.JournaledLog;
import io.raftkv.raft.internal.storage.RaftStorage;
import io.raftkv.raft.node.Host;
import io.raftkv.raft.storage.Identity;
import io.raftkv.raft.storage.Journal;
import io.raftkv.raft.storage.NioDisk;
import io.raftkv.raft.storage.Replica;
import io.raftkv.raft.storage.StorageOptions;
import io.raftkv.raft.transport.RoutedMessage.Idle;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JournalFsyncTest {

    private final List<Journal.Batch> journal = new ArrayList<>();
    private RaftStorage storage;
    private JournalFsync log;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        var disk = NioDisk.open(directory);
        JournaledLog.create(disk, 1, new Replica(2, 3));
        storage = RaftStorage.open(disk, new Identity(1, 3), new StorageOptions(1 << 20, 1));
        storage.write(List.of(new Write.TermAndVote(1, 0)));
        log = new JournalFsync(
                new RecordingHost(),
                storage,
                JournaledLog.open(disk, storage),
                () -> 0,
                new RaftMetrics(new SimpleMeterRegistry()));
    }

    @AfterEach
    void close() {
        storage.close();
    }

    private static Write append(long index, int bytes) {
        return new Write.Append(
                List.of(LogEntry.command(index, 1, 3, new Proposal(index, ByteBuffer.allocate(bytes)))));
    }

    private void commit(Write... writes) {
        log.write(List.of(writes));
        log.fsync(1, 0, () -> {});
    }

    private List<LogEntry> ownLog() {
        return storage.read(1, Long.MAX_VALUE, Long.MAX_VALUE);
    }

    @Test
    void appendReachesTheJournalAndTheOwnLog() {
        commit(append(1, 10));
        log.close();

        assertThat(journal).hasSize(1);
        assertThat(ownLog()).hasSize(1).isEqualTo(journal.getFirst().entries());
    }

    @Test
    void appendsAfterATruncationBelongToTheNextEpoch() {
        commit(append(1, 10));
        commit(new Write.Truncate(1));
        commit(append(1, 20), append(2, 20));

        assertThat(journal).extracting(Journal.Batch::epoch).containsExactly(1L, 2L, 2L);
    }

    private final class RecordingHost implements Host {
        @Override
        public void commit(Journal.Batch batch, Runnable whenDurable) {
            journal.add(batch);
        }

        @Override
        public void leave(Throwable failure) {
            assertThat(failure).isNull();
        }

        @Override
        public long group() {
            return 2;
        }

        @Override
        public void admit(Guest guest) {}

        @Override
        public void announce(Idle idle) {}

        @Override
        public Heartbeat recentHeartbeat(long peer) {
            return null;
        }

        @Override
        public long lastHeard(long peer) {
            return Long.MIN_VALUE;
        }
    }
}
