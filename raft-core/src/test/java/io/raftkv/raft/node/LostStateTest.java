package io.raftkv.raft.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.core.RaftConfig;
import io.raftkv.raft.internal.node.pipeline.Applier;
import io.raftkv.raft.snapshot.Snapshot;
import io.raftkv.raft.snapshot.SnapshotManifest;
import io.raftkv.raft.snapshot.SnapshotReceiver;
import io.raftkv.raft.storage.NioDisk;
import io.raftkv.raft.storage.StorageException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A state machine of the user's own that has lost its files, beside a log that was compacted. */
class LostStateTest {

    @TempDir
    Path directory;

    @BeforeEach
    void compactTheLog() {
        try (var node = start(new Forgetful(() -> {}))) {
            await().pollInterval(Duration.ofMillis(1)).until(() -> {
                node.propose(ByteBuffer.allocate(1)).join();
                return node.status().firstLogIndex() > 1;
            });
            // The status is ahead of the disk, which has the compaction once it has a later entry.
            node.propose(ByteBuffer.allocate(1)).join();
        }
    }

    @Test
    void installThatDoesNothingDoesNotLetTheNodeStartWithoutItsState() {
        assertThatThrownBy(() -> start(new Forgetful(() -> {})).close())
                .isInstanceOfSatisfying(
                        StorageException.class,
                        lost -> assertThat(lost.isLostData()).isTrue())
                .hasMessageContaining("its state ends at entry 0");
    }

    @Test
    void installThatFailsAtTheStartIsExplained() {
        var stateMachine = new Forgetful(() -> {
            throw new StorageException("no such file");
        });

        assertThatThrownBy(() -> start(stateMachine).close())
                .hasMessageContainingAll("state ends at entry 0", "log begins after", "no such file", "A lost disk");
    }

    @Test
    void stateMachineMayReportAnInstalledSnapshotOnlyAfterPersist() {
        var stateMachine = new Forgetful(() -> {});
        stateMachine.indexAfterPersist = 5;

        Applier.install(stateMachine, 5);

        assertThatThrownBy(() -> Applier.install(stateMachine, 6)).hasMessageContaining("its state ends at entry 5");
    }

    private RaftNode<Long> start(StateMachine<Long> stateMachine) {
        var raft = RaftConfig.of(1, Configuration.of(new TreeMap<>(Map.of(1L, ""))))
                .withTimers(Duration.ofMinutes(2), Duration.ofMillis(100))
                .withRetainedEntries(0);
        return RaftNode.start(
                RaftNodeConfig.of(7, raft).withPersistEvery(new RaftNodeConfig.PersistEvery(10, 1 << 20)),
                new SystemEnvironment("test", NioDisk.open(directory), new NoNetwork())
                        .withHeadStart(raft.electionTimeout().multipliedBy(2)),
                stateMachine,
                new SimpleMeterRegistry());
    }

    /** Calls its state durable, and begins empty at each start. */
    private static final class Forgetful implements StateMachine<Long> {
        private final Runnable onInstall;
        private volatile long appliedIndex;
        private long indexAfterPersist;

        Forgetful(Runnable onInstall) {
            this.onInstall = onInstall;
        }

        @Override
        public long appliedIndex() {
            return appliedIndex;
        }

        @Override
        public List<Long> apply(List<LogEntry> commands) {
            appliedIndex = commands.getLast().index();
            return commands.stream().map(LogEntry::index).toList();
        }

        @Override
        public long durableIndex() {
            return appliedIndex;
        }

        @Override
        public void persist() {
            appliedIndex = Math.max(appliedIndex, indexAfterPersist);
        }

        @Override
        public Snapshot snapshot() {
            throw new AssertionError("there is no peer");
        }

        @Override
        public SnapshotReceiver receive(SnapshotManifest manifest) {
            throw new AssertionError("there is no peer");
        }

        @Override
        public void install(long lastIncludedIndex) {
            onInstall.run();
        }
    }
}
