package io.raftkv.raft.service;

import static io.raftkv.raft.session.Sum.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftkv.raft.node.RaftException;
import io.raftkv.raft.node.RaftListener;
import io.raftkv.raft.session.Sum;
import io.raftkv.raft.transport.LogRecorder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class LeaderJobsTest extends LoopbackServers {

    private RaftServer startWith(Leadership.Job job) {
        servers.put(1L, initialMember(1, 1).whileLeader(job).start(new Sum()));
        return servers.get(1L);
    }

    @Test
    void nothingThatADeposedJobProposesIsApplied() throws InterruptedException {
        var context = new CompletableFuture<Leadership>();
        var deposed = new CompletableFuture<Void>();
        var late = new CompletableFuture<List<CompletableFuture<ByteBuffer>>>();
        var first = startWith(leader -> {
            RaftServer server = leader.server();
            context.complete(leader);
            deposed.join(); // ignores the interrupt
            late.complete(List.of(
                    server.propose(bytes(1)),
                    server.propose(bytes(1), TIMEOUT),
                    server.node().propose(bytes(1)),
                    server.query(ByteBuffer.allocate(0))
                            .handle((sum, failure) -> bytes(1))
                            .thenCompose(server::propose)));
        });
        Leadership leader = context.join();
        assertThat(leader.propose(bytes(10))).isEqualTo(bytes(10));
        servers.put(2L, builder(CLUSTER, 2).join(address(1)).start(new Sum()));
        await().ignoreExceptions()
                .until(() -> first.node().term() > leader.fencingToken()
                        || first.node().transferLeadership(2).join() == 2);
        deposed.complete(null);

        assertThat(late.join())
                .allSatisfy(answer -> assertThatThrownBy(answer::join).hasCauseInstanceOf(RaftException.Deposed.class));
        assertThatThrownBy(() -> leader.propose(bytes(1))).isInstanceOf(InterruptedException.class);
        assertThat(first.propose(bytes(100)).join())
                .as("other threads still use the session")
                .isEqualTo(bytes(110));
    }

    @Test
    void jobStartsAgainAfterAnyFailure() {
        var runs = new AtomicInteger();
        startAlone();
        servers.get(1L).node().addListener(RaftListener.whileLeader(token -> {
            switch (runs.incrementAndGet()) {
                case 1 -> throw new IOException("expected");
                case 2 -> throw new StackOverflowError("expected");
                case 3 -> throw new InterruptedException("expected");
                default -> {}
            }
        }));
        await().until(() -> runs.get() == 4);
    }

    @Test
    void closeWaitsForTheJob() {
        var thread = new CompletableFuture<Thread>();
        var server = startWith(leader -> {
            try {
                thread.complete(Thread.currentThread());
                new CountDownLatch(1).await();
            } finally {
                Thread.sleep(500);
            }
        });
        Thread job = thread.join();
        server.close();
        assertThat(job.isAlive()).isFalse();
    }

    @Test
    @Tag("slow")
    void closeGivesUpOnAJobThatDoesNotEnd() {
        var started = new CompletableFuture<Void>();
        var end = new CompletableFuture<Void>();
        var server = startWith(leader -> {
            started.complete(null);
            end.join();
        });
        started.join();
        try (var log = new LogRecorder()) {
            server.close();
            assertThat(log.lines("job still runs")).hasSize(1);
        } finally {
            end.complete(null);
        }
    }

    @Test
    void jobMayCloseItsServer() {
        var closed = new CompletableFuture<Void>();
        startWith(leader -> {
            leader.server().close();
            closed.complete(null);
        });
        assertThat(closed).succeedsWithin(TIMEOUT);
    }
}
