package io.raftkv.jepsen.workload;

import com.google.protobuf.ByteString;
import io.raftkv.client.proto.etcdserverpb.KVGrpc;
import io.raftkv.client.proto.etcdserverpb.LeaseGrantResponse;
import io.raftkv.client.proto.etcdserverpb.LeaseGrpc;
import io.raftkv.client.proto.etcdserverpb.LeaseRevokeResponse;
import io.raftkv.jepsen.checker.HandoverChecker;
import io.raftkv.jepsen.workload.Attempt.Answer;
import io.raftkv.jepsen.workload.internal.Etcd;
import io.raftkv.jepsen.workload.internal.NotDoneException;
import io.raftkv.raft.node.RaftNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * Tests that a client which waits for a lock or for the lead gets it when it is free. Each hand-over has a name of its own,
 * which the holder releases at about the moment at which the next client begins to wait.
 *
 * <p>Under faults, no delay proves anything. But nothing else ever happens under that name, so a client that has missed the
 * release waits for ever. Its call therefore stays open, and is judged after all faults are healed.
 *
 * @param <A> the response to a client that has got its turn
 */
final class Handovers<A> {

    /** The calls of a lock or an election. */
    interface Line<A> {

        /** Begins to wait for a turn. */
        Call<A> join(Rpc rpc, ByteString name, long lease);

        /** Ends a turn. */
        CompletableFuture<?> leave(Rpc rpc, A turn);
    }

    /** Longer than any operation, so that these leases end only when they are revoked. */
    private static final long TTL = 60;

    /** How long an operation waits for something that should happen at once. */
    static final Duration TIMEOUT = Duration.ofMillis(300);

    private static final Duration PROBE = Duration.ofMillis(500);
    private static final Duration ROUND = Duration.ofSeconds(1);

    /** After the faults, a request that was lost has timed out within so many rounds. */
    private static final int ROUNDS = 15;

    /** A response that a server owes. The debt also ends if the call fails. */
    private record Debt(Rpc rpc, String name, String description, CompletableFuture<?> response) {}

    private final Line<A> line;
    private final Queue<Debt> debts = new ConcurrentLinkedQueue<>();
    private final AtomicInteger names = new AtomicInteger();

    Handovers(Line<A> line) {
        this.line = line;
    }

    /** A name that has not been used. */
    String newName() {
        return "turn" + names.incrementAndGet();
    }

    /** A delay of up to 16 ms. Short ones are more frequent, because a request to a quiet cluster takes about one. */
    static Duration moment(RandomGenerator random) {
        return Duration.ofNanos(random.nextLong(2_000_000L << random.nextInt(4)));
    }

    static CompletableFuture<Long> newLease(Rpc rpc, long ttl) {
        return rpc.ask(LeaseGrpc.getLeaseGrantMethod(), Etcd.grant(0, ttl)).thenApply(LeaseGrantResponse::getID);
    }

    static CompletableFuture<LeaseRevokeResponse> revoke(Rpc rpc, long lease) {
        return rpc.ask(LeaseGrpc.getLeaseRevokeMethod(), Etcd.revoke(lease));
    }

    /** A client that has its turn, and the lease of the next one. */
    record Pair<A>(ByteString name, A turn, long holder, long next) {}

    /** Takes the turn under a new name. */
    CompletableFuture<Pair<A>> begin(Rpc rpc, String name) {
        var bytes = Etcd.bytes(name);
        var other = newLease(rpc, TTL);
        return newLease(rpc, TTL)
                .thenCompose(holder -> line.join(rpc, bytes, holder)
                        .first()
                        .thenCombine(other, (turn, next) -> new Pair<>(bytes, turn, holder, next)));
    }

    /** Revokes both leases, without waiting. */
    static void end(Rpc rpc, Pair<?> pair) {
        var _ = revoke(rpc, pair.holder).thenCompose(revoked -> revoke(rpc, pair.next));
    }

    /** Lets a second client wait, and ends the turn of the first. */
    Attempt next(RandomGenerator random) {
        String name = newName();
        Duration delay = moment(random);
        boolean isRevoked = random.nextInt(4) == 0;
        return new Attempt(
                HandoverChecker.HAND_OVER,
                name,
                isRevoked ? "revoke" : "release",
                store -> Rpc.at(
                        store,
                        rpc -> begin(rpc, name).thenCompose(pair -> {
                            var waiter = line.join(rpc, pair.name, pair.next).first();
                            return rpc.after(delay).thenCompose(over -> handOver(rpc, pair, waiter, isRevoked));
                        })));
    }

    private CompletableFuture<Answer> handOver(Rpc rpc, Pair<A> pair, CompletableFuture<A> waiter, boolean isRevoked) {
        if (waiter.isDone() && !waiter.isCompletedExceptionally()) {
            return CompletableFuture.completedFuture(new Answer(HandoverChecker.TOO_EARLY));
        }
        CompletableFuture<?> released = isRevoked ? revoke(rpc, pair.holder) : line.leave(rpc, pair.turn);
        String debt = "a client waits for " + pair.name.toStringUtf8() + ", which is free";
        return released.thenCompose(done -> expect(rpc, debt, waiter, pair, HandoverChecker.DONE));
    }

    /**
     * Waits briefly for a response that is due. If it does not arrive, the final reads go on waiting. If its call
     * fails, the error is the answer.
     */
    CompletableFuture<Answer> expect(
            Rpc rpc, String debt, CompletableFuture<?> response, Pair<A> pair, String success) {
        return rpc.within(TIMEOUT, response).thenApply(hasArrived -> {
            if (!response.isDone()) {
                debts.add(new Debt(rpc, pair.name.toStringUtf8(), debt, response));
                return new Answer("still waiting");
            }
            end(rpc, pair);
            return new Answer(response.handle((value, failure) -> failure == null
                            ? success
                            : String.valueOf(RaftNode.causeOf(failure).getMessage()))
                    .join());
        });
    }

    /** The operations after the faults. */
    List<Attempt> finalReads() {
        var rounds = new AtomicInteger();
        return List.of(
                new Attempt(HandoverChecker.SETTLE, null, null, store -> settle(rounds.incrementAndGet())),
                new Attempt(
                        HandoverChecker.GIVE_UP,
                        null,
                        null,
                        store -> store.rpc()
                                .map(this::giveUp)
                                .orElseGet(() -> CompletableFuture.completedFuture(new Answer(null)))),
                untilItWorks(this::next, HandoverChecker.DONE));
    }

    /**
     * A hand-over for the time after the faults. An error proves nothing, but one hand-over must work in the end,
     * because every final read must succeed.
     */
    static Attempt untilItWorks(Function<RandomGenerator, Attempt> handOver, String success) {
        var random = new SplittableRandom(0);
        return new Attempt(
                HandoverChecker.HAND_OVER,
                null,
                "without faults",
                store -> store.rpc().isEmpty()
                        ? CompletableFuture.completedFuture(new Answer("not supported"))
                        : handOver.apply(random).action().apply(store).thenApply(answer -> {
                            String outcome = String.valueOf(answer.value());
                            if (outcome.equals(success) || HandoverChecker.isWrong(outcome)) {
                                return answer;
                            }
                            throw new NotDoneException(outcome);
                        }));
    }

    /**
     * Answers the debts that are still open after the last round, and fails in earlier rounds as long as there are any. A
     * server is excused if it does not answer a linearizable read: it may have stopped, or be no member any more. It
     * also owes nothing once the leases have ended.
     */
    private CompletableFuture<Answer> settle(int round) {
        var waits = List.copyOf(debts).stream().map(this::settle).toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(waits).thenApply(over -> {
            var open = debts.stream().map(Debt::description).toList();
            if (!open.isEmpty() && round < ROUNDS) {
                throw new NotDoneException(open.getFirst());
            }
            return new Answer(Map.of("seconds", round * ROUND.toSeconds(), "waiting", open));
        });
    }

    private CompletableFuture<?> settle(Debt debt) {
        if (debt.response.isDone()) {
            debts.remove(debt);
            return CompletableFuture.completedFuture(null);
        }
        var line = debt.rpc.ask(KVGrpc.getRangeMethod(), Etcd.prefix(debt.name + "/"));
        return debt.rpc
                .within(PROBE, line)
                .thenApply(serves -> !serves || line.join().getCount() == 0)
                .thenCombine(
                        debt.rpc.within(ROUND, debt.response),
                        (isExcused, isPaid) -> (isExcused || debt.response.isDone()) && debts.remove(debt));
    }

    /** Succeeds if a client that stops waiting loses its place, and the holder keeps its turn when it asks again. */
    private CompletableFuture<Answer> giveUp(Rpc rpc) {
        String name = newName();
        return begin(rpc, name).thenCompose(pair -> {
            var waiter = line.join(rpc, pair.name, pair.next);
            return requireInLine(rpc, name, 2)
                    .whenComplete((joined, failure) -> waiter.cancel())
                    .thenCompose(joined -> requireInLine(rpc, name, 1))
                    .thenCompose(left -> rpc.within(
                            TIMEOUT, line.join(rpc, pair.name, pair.holder).first()))
                    .thenApply(hasTurn -> {
                        if (!hasTurn) {
                            throw new NotDoneException("the holder of " + name + " does not get it again");
                        }
                        return new Answer(null);
                    })
                    .whenComplete((left, failure) -> end(rpc, pair));
        });
    }

    private static CompletableFuture<Void> requireInLine(Rpc rpc, String name, long clients) {
        return rpc.after(TIMEOUT)
                .thenCompose(over -> rpc.ask(KVGrpc.getRangeMethod(), Etcd.prefix(name + "/")))
                .thenAccept(read -> {
                    if (read.getCount() != clients) {
                        throw new NotDoneException(
                                read.getCount() + " clients are in the line for " + name + ", and not " + clients);
                    }
                });
    }
}
