package io.raftkv.jepsen.sequence.library;

import static io.raftkv.jepsen.sequence.ScenarioFailure.requireEqual;
import static io.raftkv.jepsen.sequence.library.CommandOrder.check;

import io.raftkv.raft.node.RaftListener;
import io.raftkv.raft.node.RaftStatus;
import io.raftkv.raft.service.Leadership;
import io.raftkv.raft.service.RaftServer;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** A server from its start to its stop, with a listener and a leader job that check their contracts. */
final class Member implements RaftListener {

    private static final Duration JOB_INTERVAL = Duration.ofMillis(500);

    final int id;
    final RaftServer server;
    final CompletableFuture<Boolean> removal = new CompletableFuture<>();

    private final AtomicLong jobToken = new AtomicLong();
    private final AtomicLong failedToken = new AtomicLong();

    Member(int id, RaftServer.Builder builder, ListState state, CommandOrder model) {
        this.id = id;
        builder.listener(this).whileLeader(leader -> work(leader, model));
        this.server = builder.start(state);
    }

    RaftStatus status() {
        return server.node().status();
    }

    private void work(Leadership leader, CommandOrder model) throws InterruptedException {
        long token = leader.fencingToken();
        if (failedToken.getAndSet(token) != token) {
            throw new IllegalStateException("injected: the job fails once in each term");
        }
        String job = "the job of " + this + " in term " + token;
        check(() -> requireEqual("the term of a job that runs beside " + job, jobToken.getAndSet(token), 0L));
        try {
            for (; ; leader.sleep(JOB_INTERVAL)) {
                var unused = model.write(job, leader.server()::propose);
                int before = model.size();
                ByteBuffer request = model.command(job);
                ByteBuffer answer = before % 2 == 0 ? leader.query(request) : leader.propose(request);
                check(() -> model.requireCurrent("an answer to " + job, answer.getInt(Integer.BYTES), before));
            }
        } catch (InterruptedException termIsOver) {
            var unused = leader.server().propose(model.forbidden(job + ", after that term"));
            leader.propose(model.forbidden(job + ", after that term"));
        } finally {
            jobToken.set(0);
        }
    }

    @Override
    public void removed() {
        removal.complete(true);
    }

    /** Holds soon after each change of the status. */
    void requireInformed() {
        RaftStatus now = status();
        requireEqual("whether the member " + this + " was told of its removal", removal.isDone(), false);
        requireToken(now.leader() == id ? now.term() : 0);
    }

    private void requireToken(long token) {
        requireEqual("the token of the job of " + this + " (0 for none)", jobToken.get(), token);
    }

    void close() {
        server.close();
        requireEqual("the token of a job that runs after the close of " + this, jobToken.get(), 0L);
    }

    @Override
    public String toString() {
        return "n" + id;
    }
}
