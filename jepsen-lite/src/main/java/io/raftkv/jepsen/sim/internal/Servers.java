package io.raftkv.jepsen.sim.internal;

import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.run.internal.KeyspaceTally;
import io.raftkv.jepsen.run.internal.Recorder;
import io.raftkv.jepsen.workload.Attempt.Answer;
import io.raftkv.jepsen.workload.Invocation;
import io.raftkv.jepsen.workload.KeyVersions;
import io.raftkv.raft.sim.Fault;
import io.raftkv.raft.sim.SimulatedCluster;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The servers of a run.
 *
 * @param <A> the kind of operation that they accept
 */
interface Servers<A extends Invocation> {

    /** The cluster of these servers. */
    SimulatedCluster<?> cluster();

    /** Sends an operation to a running server. Failures are those of {@link io.raftkv.jepsen.workload.Store}. */
    CompletableFuture<Answer> ask(long server, A operation);

    /** An addition to the explanation of an operation that keeps failing after the faults; empty if there is none. */
    default String whyUnserved(A operation) {
        return "";
    }

    /** Asks a running server for a write that changes nothing, if it knows one, and then for a read. */
    CompletableFuture<?> probe(long server);

    /** Asks a running server for everything that it offers, and fails if an answer is wrong. Changes the store. */
    default CompletableFuture<?> checkUp(long server) {
        return probe(server);
    }

    /**
     * Called before any fault is injected. Returns that fault, or one that hits another server in its place. Empty if it
     * cannot happen now.
     */
    default Optional<Fault> accept(Fault fault) {
        return Optional.of(fault);
    }

    /** Whether a fault that cannot happen now is tried again later. Otherwise it is left out. */
    default boolean postpones(Fault fault) {
        return false;
    }

    /** What has happened to further keyspaces so far, if these servers have any. */
    default Optional<KeyspaceTally> tally() {
        return Optional.empty();
    }

    /**
     * Waits until further groups on these servers have recovered, without a request. Null if they have;
     * unknown if all have but those that no server could save.
     *
     * @param await is {@link SimulationProbe#await}
     */
    default @Nullable Verdict settle(Predicate<BooleanSupplier> await) {
        return null;
    }

    /** Injects a fault of the service, but not one of clients' links. The result says later whether it took effect. */
    BooleanSupplier inject(Fault.OfService fault);

    /** Starts extra clients that ask one server as long as it runs, so that the log of a leader that is cut off grows. */
    default void addLoyalClients(int requestsPerSecond) {}

    /**
     * Starts the user's listeners and jobs, if there are any.
     *
     * @param processes gives an unused process number
     */
    default void startHooks(Recorder recorder, IntSupplier processes) {}

    /** Says so if one of those jobs has only ever failed. */
    default Optional<Verdict> untestedJob() {
        return Optional.empty();
    }

    /** Ends those jobs for good. */
    default void endJobs() {}

    /** Ends all such faults that are in force. */
    void heal();

    /** The simulation's time at which the faults end that {@link #heal} cannot stop. It may have passed. */
    default long healedAt() {
        return 0;
    }

    /**
     * Describes the state of a server. Equal states have equal texts; if the state cannot be described, all texts are
     * the same.
     */
    String stateOf(long server);

    /** Checks that members which have applied the same entries have the same state. */
    default Verdict compare(List<Long> members) {
        List<String> each = members.stream().map(this::stateOf).toList();
        String states = IntStream.range(0, each.size())
                .mapToObj(i -> "S" + members.get(i) + ": " + each.get(i))
                .collect(Collectors.joining("; "));
        if (Set.copyOf(each).size() != 1) {
            return new Verdict.Invalid("the members' stores differ: " + differenceOf(members) + "\n  " + states);
        }
        return differentRecord(members)
                .<Verdict>map(record -> new Verdict.Invalid("the members' stores differ: " + record))
                .orElse(new Verdict.Valid(states));
    }

    /** The history for the checker, in which operations have failed that no server can have performed. */
    default History withKnownFailures(History history) {
        return history;
    }

    /** Says how the states of servers differ; empty if that cannot be said. */
    default String differenceOf(List<Long> ids) {
        return "";
    }

    /** The versions of the key that the explanation of a violation names. */
    default KeyVersions versionsOfKeyIn(String explanation) {
        return KeyVersions.NONE;
    }

    /** From now on, reads that need no other server may come in the middle of a write, as those of other threads do. */
    default void interleaveReads() {}

    /** A record, such as that of a lease or a session, in which servers differ that have applied and compacted the same. */
    default Optional<String> differentRecord(List<Long> ids) {
        return Optional.empty();
    }
}
