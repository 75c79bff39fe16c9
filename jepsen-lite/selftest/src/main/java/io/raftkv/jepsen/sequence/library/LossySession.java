package io.raftkv.jepsen.sequence.library;

import static io.raftkv.jepsen.sequence.ScenarioFailure.eventually;
import static io.raftkv.jepsen.sequence.library.LibraryCluster.succeed;

import io.raftkv.raft.node.RaftException.OutcomeUnknown;
import io.raftkv.raft.session.Session;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** A session whose link to the cluster can lose an answer, and can deliver its requests again at any later time. */
final class LossySession {

    private static final String NAME = "a session with lost answers and late duplicates";
    private static final int REPLAYED = 6;

    private final LibraryCluster cluster;
    private final Session session = new Session(this::attempt, Duration.ofHours(1), Session.Clock.SYSTEM);
    private final List<ByteBuffer> sent = new CopyOnWriteArrayList<>();
    private final Queue<CompletableFuture<ByteBuffer>> losses = new ConcurrentLinkedQueue<>();

    LossySession(LibraryCluster cluster) {
        this.cluster = cluster;
    }

    private CompletableFuture<ByteBuffer> attempt(ByteBuffer request) {
        sent.add(request);
        var loss = losses.poll();
        return loss == null ? deliver(request) : loss;
    }

    private CompletableFuture<ByteBuffer> deliver(ByteBuffer request) {
        List<Member> members = cluster.members();
        return members.get(sent.size() % members.size()).server.node().propose(request);
    }

    void write(int commands) {
        for (int i = 0; i < commands; i++) {
            succeed("a command of " + NAME, cluster.model.write(NAME, session::propose));
        }
    }

    /** Has a command applied, and loses its answer. The session retries only when the returned function is called. */
    Supplier<CompletableFuture<ByteBuffer>> loseAnswer() {
        write(1);
        var loss = new CompletableFuture<ByteBuffer>();
        losses.add(loss);
        var result = cluster.model.write(NAME, session::propose);
        replay(sent.getLast());
        write(1);
        return () -> {
            loss.completeExceptionally(new OutcomeUnknown("injected: the answer was lost"));
            return result;
        };
    }

    /** Delivers the latest requests again, the newest first. The model notices a command that is applied twice. */
    void replay() {
        List.copyOf(sent).reversed().stream().limit(REPLAYED).forEach(this::replay);
    }

    private void replay(ByteBuffer request) {
        eventually(() -> succeed("a late duplicate", deliver(request)));
    }

    /** Registers further sessions, with copies of the first request. */
    void registerOthers(int count) {
        var answers =
                Stream.generate(() -> deliver(sent.getFirst())).limit(count).toList();
        answers.forEach(answer -> succeed("the registration of a session", answer));
    }
}
