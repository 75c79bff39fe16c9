package io.raftkv.jepsen.node.internal;

import io.raftkv.jepsen.checker.Checker;
import io.raftkv.jepsen.checker.DurabilityChecker;
import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.model.UnsuitableEventException;
import io.raftkv.jepsen.recovery.ReadBack;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** What the clients of programs ask, and how the answers are judged. An object is for one run. */
public interface NodeWorkload {

    /**
     * A client's turn to make a request.
     *
     * @param client its number, from 0
     * @param number counts the turns of all clients from 0, roughly in the order of time. No two turns have the same
     * @param random for this turn alone
     */
    record Turn(int client, long number, RandomGenerator random) {}

    /**
     * How often in a row a final request is sent if it is refused by a node that has answered the one before. A node may abort
     * any transaction, and would otherwise never get through all keys.
     */
    int FINAL_TRIES = 5;

    /** So many turns produce each kind of request that is possible. */
    int MAX_TURNS = 500;

    NodeRequest next(Turn turn);

    /** The request of a client that only reads. Workloads in which a stale read proves nothing make their usual one. */
    default NodeRequest nextOfReader(Turn turn) {
        return next(turn);
    }

    /** The first request of these turns that changes something, and that a server which works does not refuse. */
    default NodeRequest anyWrite(Supplier<Turn> turns) {
        return Stream.generate(turns)
                .map(this::next)
                .filter(request ->
                        !request.function().equals("cas") && NodeRequest.writes(request.function(), request.value()))
                .findFirst()
                .orElseThrow();
    }

    /** What a node is asked after all faults are healed. */
    List<NodeRequest> finalRequests(String node);

    /** What a node is asked after {@link #finalRequests}. Each request may depend on the answers before it. */
    default Iterator<NodeRequest> followUps() {
        return Collections.emptyIterator();
    }

    /** A request that shows whether a server serves, and that changes nothing which the checker judges. */
    default NodeRequest probe() {
        return finalRequests("").getFirst();
    }

    /** A write that no checker looks at, however often it is repeated; empty if the workload has none. */
    default Optional<NodeRequest> uncheckedWrite() {
        return Optional.empty();
    }

    Checker checker();

    /** Unknown if the history lacks the situation in which the {@link #checker} could find a violation. */
    default Verdict tested(History history) {
        return new Verdict.Valid("");
    }

    /**
     * Requests for quiet servers that bring about the situation of {@link #tested}, if they are repeated for a few seconds. Any
     * of them may fail. Empty if the workload needs no such situation.
     */
    default List<NodeRequest> missingSituation() {
        return List.of();
    }

    /** Called before the first request of a run with power loss, in which a lost write must not look like another one. */
    default void expectPowerLoss() {}

    /** No later request may overwrite an earlier write, which the final reads must find. */
    default void afterPowerLoss() {}

    /** What the {@link DurabilityChecker} must check; empty if there is no data, or {@link #checker} finds each lost write. */
    default Optional<DurabilityChecker.Data> data() {
        return Optional.empty();
    }

    /** Judges a history in which these servers have answered all final reads. {@code model} is the verdict of the {@link #checker}. */
    default ReadBack readBack(Verdict model, History history, Collection<String> servers) {
        return new ReadBack(
                model,
                model instanceof Verdict.Invalid violation && mayHeal(violation),
                data().filter(data -> !servers.isEmpty()).map(data -> {
                    try {
                        return new DurabilityChecker(data, new TreeSet<>(servers), readsUncommitted()).check(history);
                    } catch (UnsuitableEventException wrong) {
                        return new Verdict.Unknown("an answer does not fit the workload: " + wrong.expected());
                    }
                }));
    }

    /** Whether a read may show a write that is never committed. */
    default boolean readsUncommitted() {
        return false;
    }

    /** The {@linkplain RequestKinds kinds} of requests that must succeed in each run, even if chance produces none. */
    default List<String> requiredKinds() {
        return List.of();
    }

    /** Requests that a quiet server which works accepts one after the other, with one of this kind; empty if there are none. */
    default List<NodeRequest> demonstration(String kind, Supplier<Turn> turns) {
        return Stream.generate(turns)
                .limit(MAX_TURNS)
                .map(this::next)
                .filter(request ->
                        RequestKinds.of(request.function(), request.value()).equals(kind))
                .limit(1)
                .toList();
    }

    /** Whether a violation may only mean that the nodes have not caught up yet. */
    default boolean mayHeal(Verdict.Invalid violation) {
        return converges();
    }

    /** Whether the nodes should share their state, which needs messages. */
    default boolean isReplicated() {
        return true;
    }

    /** Whether nodes may lag behind for a while, so that all must answer the final requests, and may be asked again. */
    default boolean converges() {
        return false;
    }

    /** The requests that each node gets after {@code init}. */
    default List<Body> introduction() {
        return List.of();
    }

    /** How long a client waits for an answer, if messages take no time. */
    default Duration timeout() {
        return Duration.ofSeconds(5);
    }
}
