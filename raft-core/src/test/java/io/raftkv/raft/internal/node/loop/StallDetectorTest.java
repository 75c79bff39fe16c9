package io.raftkv.raft.internal.node.loop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftkv.raft.core.EntryType;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.internal.node.pipeline.Applier;
import io.raftkv.raft.internal.node.status.RaftMetrics;
import io.raftkv.raft.node.Gated;
import io.raftkv.raft.node.InMemoryStateMachine;
import io.raftkv.raft.node.LoopBody;
import io.raftkv.raft.node.NoNetwork;
import io.raftkv.raft.node.SystemEnvironment;
import io.raftkv.raft.storage.NioDisk;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StallDetectorTest {
    private final List<StallDetector.Stall> reported = new ArrayList<>();
    private final StallDetector stalls = new StallDetector(_ -> {}, reported::add);
    private final Semaphore gate = new Semaphore(0);

    @Test
    void blockingActionIsReportedOnceWithItsStack() {
        var answer = new CompletableFuture<Long>();
        var _ = answer.thenRun(this::blockingCallback);
        lookWhile(() -> answer.complete(1L), StallDetector.LOOKS);

        assertThat(reported).singleElement().satisfies(stall -> {
            assertThat(stall).hasMessageContainingAll("completeOn", "loop=n1/raft-applier");
            assertThat(stall.getStackTrace())
                    .extracting(StackTraceElement::getMethodName)
                    .contains("blockingCallback");
        });
    }

    @Test
    void otherLongWorkOfTheStateMachineIsReportedOnlyAfterAMinute() {
        lookWhile(this::blockingCallback, StallDetector.LOOKS_IN_OTHER_WORK);

        assertThat(reported)
                .singleElement()
                .satisfies(stall -> assertThat(stall).hasMessageContaining("a minute"));
    }

    @Test
    void snapshotThatWaitsForAFutureIsReportedOnlyAfterAMinute() {
        Runnable work = () -> CompletableFuture.completedFuture(1)
                .thenRun(this::blockingCallback)
                .join();
        lookWhile("n1/raft-snapshots", work, StallDetector.LOOKS_IN_OTHER_WORK);

        assertThat(reported)
                .singleElement()
                .satisfies(stall -> assertThat(stall).hasMessageContainingAll("a minute", "loop=n1/raft-snapshots"));
    }

    @Test
    void stateMachineThatBlocksInApplyIsReportedLater(@TempDir Path directory) {
        var disk = NioDisk.open(directory);
        var applier = new Applier<>(
                new InMemoryStateMachine<>(disk, new Gated(gate)),
                0,
                1 << 20,
                new SystemEnvironment("test", disk, new NoNetwork()),
                new RaftMetrics(new SimpleMeterRegistry()),
                () -> {},
                failure -> {});
        var entry = new LogEntry(1, 1, EntryType.COMMAND, 0, 0, ByteBuffer.allocate(0));
        applier.apply(new Applier.Batch<>(List.of(entry), List.of(new CompletableFuture<>()), entry.sizeInBytes()));

        lookWhile(() -> applier.run(0), StallDetector.LOOKS_IN_APPLY);

        assertThat(reported)
                .singleElement()
                .satisfies(stall -> assertThat(stall).hasMessageContaining("applying commands"));
    }

    private void blockingCallback() {
        gate.acquireUninterruptibly();
    }

    private void lookWhile(Runnable work, int earliestReport) {
        lookWhile("n1/raft-applier", work, earliestReport);
    }

    private void lookWhile(String name, Runnable work, int earliestReport) {
        var loop = new ThreadLoop(
                name,
                now -> {
                    work.run();
                    return LoopBody.WHEN_WOKEN;
                },
                System::nanoTime);
        stalls.watch(loop);
        loop.start();
        await().until(gate::hasQueuedThreads);
        for (int looks = 1; looks <= 2 * StallDetector.LOOKS_IN_OTHER_WORK; looks++) {
            assertThat(stalls.look()).isTrue();
            assertThat(looks >= earliestReport || reported.isEmpty()).isTrue();
        }
        gate.release();
        loop.close();
        assertThat(stalls.look()).as("anything left to watch").isFalse();
    }
}
