package io.raftkv.raft.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

class StallsTest {
    private final List<Stalls.Stall> reported = new ArrayList<>();
    private final Stalls stalls = new Stalls(unused -> {}, reported::add);
    private final Semaphore gate = new Semaphore(0);

    @Test
    void blockingActionIsReportedOnceWithItsStack() {
        var answer = new CompletableFuture<Long>();
        var unused = answer.thenRun(this::blockingCallback);
        lookWhile(() -> answer.complete(1L));

        assertThat(reported).singleElement().satisfies(stall -> {
            assertThat(stall).hasMessageContainingAll("completeOn", "loop=n1/raft-applier");
            assertThat(stall.getStackTrace())
                    .extracting(StackTraceElement::getMethodName)
                    .contains("blockingCallback");
        });
    }

    @Test
    void longWorkOfTheStateMachineIsNoStall() {
        lookWhile(this::blockingCallback);

        assertThat(reported).isEmpty();
    }

    private void blockingCallback() {
        gate.acquireUninterruptibly();
    }

    private void lookWhile(Runnable work) {
        var loop = new ThreadLoop(
                "n1/raft-applier",
                now -> {
                    work.run();
                    return LoopBody.WHEN_WOKEN;
                },
                System::nanoTime);
        stalls.watch(loop);
        loop.start();
        await().until(gate::hasQueuedThreads);
        for (int looks = 1; looks <= 3 * Stalls.LOOKS; looks++) {
            assertThat(stalls.look()).isTrue();
            assertThat(looks >= Stalls.LOOKS || reported.isEmpty()).isTrue();
        }
        gate.release();
        loop.close();
        assertThat(stalls.look()).as("anything left to watch").isFalse();
    }
}
