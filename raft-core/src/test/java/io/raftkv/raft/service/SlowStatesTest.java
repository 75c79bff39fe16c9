package io.raftkv.raft.service;

import static io.raftkv.raft.session.Sum.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftkv.raft.session.FileSum;
import java.io.DataOutput;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SlowStatesTest extends LoopbackServers {
    private final CompletableFuture<Boolean> release = new CompletableFuture<>();
    private final AtomicInteger entered = new AtomicInteger();
    private final CompletableFuture<Boolean> wasInterrupted = new CompletableFuture<>();

    private void block() {
        entered.incrementAndGet();
        release.join();
        wasInterrupted.complete(Thread.currentThread().isInterrupted());
    }

    @AfterEach
    void unblock() {
        release.complete(true);
    }

    private FileSum slowToSave() {
        return new FileSum() {
            @Override
            public void save(DataOutput out) {
                block();
            }
        };
    }

    @Test
    void interruptOfAComparisonDoesNotReachTheState() throws InterruptedException {
        builder(CLUSTER, 1).init(new FileSum());
        var comparing = Thread.ofPlatform().start(new FutureTask<>(restart(1, slowToSave())::compareStates));
        await().until(() -> entered.get() > 0);

        comparing.interrupt();
        assertThat(comparing.join(TIMEOUT)).isTrue();
        release.complete(true);

        assertThat(wasInterrupted.join()).isFalse();
    }

    @Test
    void jobThatClosesItsServerDoesNotSaveOnItsOwnThread() {
        var job = new CompletableFuture<Thread>();
        builder(CLUSTER, 1).init(new FileSum());
        restart(
                1,
                slowToSave(),
                builder -> builder.whileLeader(leader -> {
                    leader.propose(bytes(1));
                    job.complete(Thread.currentThread());
                    leader.server().close();
                }));
        await().until(() -> entered.get() > 0);

        job.join().interrupt();
        release.complete(true);

        assertThat(wasInterrupted.join()).isFalse();
    }

    @Test
    void concurrentQueriesHoldUpNeitherEachOtherNorCommandsNorCheckpoints() {
        create(1, () -> new FileSum() {
            @Override
            public boolean allowsConcurrentQueries() {
                return true;
            }

            @Override
            public ByteBuffer query(ByteBuffer question) {
                block();
                return super.query(question);
            }
        });
        var server = servers.get(1L);
        var queries = List.of(server.query(bytes(0)), client(CLUSTER, 1).query(bytes(0)));
        await().until(() -> entered.get() == 2);

        server.propose(bytes(5)).join();
        server.node().makeDurable().join();
        release.complete(true);

        assertThat(queries).extracting(CompletableFuture::join).containsOnly(bytes(5));
    }
}
