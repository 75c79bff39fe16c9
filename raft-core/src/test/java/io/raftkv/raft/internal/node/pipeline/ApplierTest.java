package io.raftkv.raft.internal.node.pipeline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.internal.node.request.GrantedReads;
import io.raftkv.raft.internal.node.request.PendingReads;
import io.raftkv.raft.internal.node.status.RaftMetrics;
import io.raftkv.raft.node.InMemoryStateMachine;
import io.raftkv.raft.node.NoNetwork;
import io.raftkv.raft.node.Nothing;
import io.raftkv.raft.node.RaftException;
import io.raftkv.raft.node.SystemEnvironment;
import io.raftkv.raft.storage.NioDisk;
import io.raftkv.raft.storage.StorageException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The applier's thread is never started here, so a read that is done before {@code run} did not need it. */
class ApplierTest {
    private Applier<Long> applier;

    @BeforeEach
    void create(@TempDir Path directory) {
        var disk = NioDisk.open(directory);
        applier = new Applier<>(
                new InMemoryStateMachine<>(disk, new Nothing()),
                0,
                1 << 20,
                new SystemEnvironment("test", disk, new NoNetwork()),
                new RaftMetrics(new SimpleMeterRegistry()),
                () -> {},
                failure -> {});
        handOver(1);
        applier.run(0);
    }

    @Test
    void readOfAnAppliedIndexIsAnsweredAtOnce() {
        assertThat(ask(1, false)).isCompletedWithValue(1L);
    }

    @Test
    void readWaitsUntilItsIndexIsApplied() {
        var read = ask(2, false);
        applier.run(0);
        assertThat(read).isNotDone();

        handOver(2);
        applier.run(0);
        assertThat(read).isCompletedWithValue(2L);
    }

    @Test
    void queryIsAnsweredOnlyByTheApplier() {
        var query = ask(1, true);
        assertThat(query).isNotDone();

        applier.run(0);
        assertThat(query).isCompletedWithValue(1L);
    }

    @Test
    void readIsNotAnsweredDuringABatch() {
        handOver(2);
        assertThat(ask(1, false)).isNotDone();
    }

    @Test
    void readIsNotAnsweredAfterTheStateMachineHasFailed() {
        applier.install(5, () -> {});
        assertThatThrownBy(() -> applier.run(0)).isInstanceOf(StorageException.class);

        assertThat(ask(1, false)).isNotDone();
    }

    @Test
    void readsTimeOutWhileTheApplierCannotRun() {
        handOver(2);
        var applied = ask(1, true);
        var missing = ask(2, false);
        assertThat(applier.nextDeadline()).isOne();
        applier.expireReaders(0);
        assertThat(applier.waitingReaders()).isEqualTo(2);

        applier.expireReaders(1);

        assertThat(applied.exceptionNow())
                .isInstanceOf(RaftException.TimedOut.class)
                .hasMessageContaining("busy");
        assertThat(missing.exceptionNow()).hasMessageContaining("must see entry 2");
        applier.run(2);
        assertThat(applier.waitingReaders()).isZero();
    }

    @Test
    void readBehindABlockingQuestionOfItsGroupTimesOut() {
        var first = new CompletableFuture<Long>();
        var second = new CompletableFuture<Long>();
        var _ = first.thenRun(() -> applier.expireReaders(1)); // what the consensus loop would do meanwhile
        applier.read(new GrantedReads.Readers(
                1,
                List.of(new PendingReads.PendingRead(first, true, 1), new PendingReads.PendingRead(second, false, 1))));

        applier.run(0);

        assertThat(second.exceptionNow()).isInstanceOf(RaftException.TimedOut.class);
        assertThat(applier.waitingReaders()).isZero();
    }

    private void handOver(long index) {
        var entry = LogEntry.noOp(index, 1);
        applier.apply(new Applier.Batch<>(List.of(entry), List.of(new CompletableFuture<>()), entry.sizeInBytes()));
    }

    private CompletableFuture<Long> ask(long index, boolean isQuery) {
        var answer = new CompletableFuture<Long>();
        applier.read(new GrantedReads.Readers(index, List.of(new PendingReads.PendingRead(answer, isQuery, 1))));
        return answer;
    }
}
