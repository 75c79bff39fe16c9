package io.raftkv.jepsen.node.internal;

import com.google.common.collect.Lists;
import io.raftkv.jepsen.checker.Checker;
import io.raftkv.jepsen.checker.FencingChecker;
import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.model.UnsuitableEventException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * One lock with fencing tokens, for a described system. Some holders stall, as in a long garbage collection, and write when another
 * client has the lock. Thread-safe.
 */
final class FencedLockWorkload implements NodeWorkload {
    private static final int HOLDERS_PER_STALL = 8;
    private static final int WRITES_PER_RELEASE = 3;

    /** A stall ends after so many requests of all clients, because a holder may renew its lock in the background. */
    private static final int MAX_STALL_TURNS = 1_500;

    /** The client of the requests after the faults. */
    private static final int LAST_CLIENT = -1;

    /** The same for {@link #missingSituation}. It never releases the lock. */
    private static final int STALLED_CLIENT = -2;

    private static final NodeRequest READ = NodeRequest.of("read", null, null, Body.of("read"));

    private record Hold(long token, long stallsUntilTurn) {}

    private final Map<Integer, Hold> holds = new ConcurrentHashMap<>();
    private final AtomicLong newest = new AtomicLong();

    @Override
    public NodeRequest next(Turn turn) {
        Hold hold = holds.get(turn.client());
        if (hold == null) {
            return acquire(
                    turn.client(), turn.random().nextInt(HOLDERS_PER_STALL) == 0 ? turn.number() + MAX_STALL_TURNS : 0);
        } else if (turn.number() < hold.stallsUntilTurn() && hold.token() == newest.get()) {
            return READ;
        } else if (turn.random().nextInt(WRITES_PER_RELEASE + 1) > 0) {
            return write(hold.token());
        }
        holds.remove(turn.client());
        return release(hold.token());
    }

    private NodeRequest acquire(int client, long stallsUntilTurn) {
        return new NodeRequest("acquire", null, null, Body.of("acquire"), answer -> {
            if (!(answer.value("token") instanceof Long token)) {
                throw answer.wrong("token", "a whole number");
            }
            newest.accumulateAndGet(token, Math::max);
            holds.put(client, new Hold(token, stallsUntilTurn));
            return token;
        });
    }

    private static NodeRequest write(long token) {
        return new NodeRequest(
                "write",
                null,
                token,
                Body.of("write", "token", token),
                answer -> answer.fields().get("previous"));
    }

    private static NodeRequest release(long token) {
        return NodeRequest.of("release", null, token, Body.of("release", "token", token));
    }

    @Override
    public NodeRequest anyWrite(Supplier<Turn> turns) {
        return release(newest.get());
    }

    /** Each request is made only when the caller comes to it, because it needs the token of an earlier one. */
    @Override
    public List<NodeRequest> demonstration(String kind, Supplier<Turn> turns) {
        Supplier<NodeRequest> release = () -> release(newest.get());
        List<Supplier<NodeRequest>> round =
                List.of(() -> READ, release, () -> acquire(LAST_CLIENT, 0), () -> write(newest.get()), release);
        return Lists.transform(round, Supplier::get);
    }

    /** One client acquires the lock and stalls. It writes when another one has acquired the lock, too. */
    @Override
    public List<NodeRequest> missingSituation() {
        Hold stalled = holds.get(STALLED_CLIENT);
        if (stalled == null) {
            return List.of(acquire(STALLED_CLIENT, 0));
        }
        return stalled.token() == newest.get()
                ? List.of(acquire(LAST_CLIENT, 0))
                : List.of(READ, write(stalled.token()), READ);
    }

    @Override
    public List<NodeRequest> finalRequests(String node) {
        return List.of(READ);
    }

    @Override
    public Checker checker() {
        return new FencingChecker();
    }

    @Override
    public Verdict tested(History history) {
        try {
            return FencingChecker.hasWriteOfFormerHolder(history)
                    ? new Verdict.Valid("")
                    : new Verdict.Unknown("no write of a former holder was refused, so the fencing was not"
                            + " tested; shorten the lease to a few seconds, or add faults that last longer than it."
                            + " A refusal always counts if its error is \"" + FencingChecker.STALE + "\"");
        } catch (UnsuitableEventException e) {
            return new Verdict.Unknown(String.valueOf(e.getMessage()));
        }
    }
}
