package io.raftkv.jepsen.recovery;

import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.history.Event;
import io.raftkv.jepsen.history.History;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * How {@link Recovery} reaches one kind of servers. A probe makes single attempts, and the procedure repeats and judges them.
 * A method that returns a text returns the reason for a failure, or an empty text for a success. For one thread and one run.
 */
public interface RecoveryProbe {

    /** Which servers must serve. */
    enum Duty {
        /** All of them, as these servers promise. Anything less is a violation. */
        PROMISED_BY_ALL,
        /** All of them, but one that stays away only makes the verdict unknown: some systems need an operator to take it back. */
        EXPECTED_OF_ALL,
        /** Any one, because the user has said that only the leader answers. */
        LEADER_ONLY
    }

    /**
     * The time in which the servers live.
     *
     * @param limit for each step of the recovery
     * @param toCatchUp for replicas that lag, once the servers serve
     * @param interval between two attempts
     */
    record Limits(Duration limit, Duration toCatchUp, Duration interval) {}

    /**
     * One round of the final reads.
     *
     * @param answered the servers that have answered all of them
     * @param error completes the sentence that the others have not; may be empty
     */
    record Reads(Set<String> answered, String error) {}

    /**
     * The kinds of requests that must succeed in each run.
     *
     * @param unlucky those without a success that may only have been unlucky
     * @param served those with a success
     * @param isAnyRefused whether one has failed too often for chance
     */
    record Kinds(List<String> unlucky, List<String> served, boolean isAnyRefused) {
        public static final Kinds NONE = new Kinds(List.of(), List.of(), false);
    }

    /**
     * A server is out of service.
     *
     * @param others the servers that must serve without it
     * @param situation completes a sentence about them
     */
    record Outage(List<String> others, String situation) {}

    Duty duty();

    Limits limits();

    /** The present time in nanoseconds, which may be virtual. */
    long now();

    /** Lets time pass. */
    void pause(Duration time);

    /** Whether the servers compute or wait for a disk. Such time does not count toward a limit. */
    default boolean isBusy() {
        return false;
    }

    /** Tells a user who waits what is going on. */
    default void report(String progress) {}

    History history();

    /** Whether an event is of an operation that changes data. Needed only if some servers may stay away. */
    default boolean isWrite(Event event) {
        return true;
    }

    /** The names of the servers that should serve. One whose damage excuses it is not among them. */
    List<String> servers();

    /** How often servers have ended by themselves so far, where no fault allowed it. */
    default int crashes() {
        return 0;
    }

    /** Takes one server out of service; empty if the others could not serve without it, or the probe cannot tell. */
    default Optional<Outage> beginOutage() {
        return Optional.empty();
    }

    /** Ends the outage. Returns false if it has turned out that the others did need the server. */
    default boolean endOutage() {
        return true;
    }

    /** Starts the servers that are down, and says why they are not ready for the final reads. */
    String whyUnsettled();

    /** Makes a server lead whose damage may show only then. Returns whether that has restarted any, which must settle again. */
    default boolean changeLeaders() {
        return false;
    }

    /** What only this kind of servers needs before the final reads; returns a verdict that ends the procedure, or none. */
    default Optional<Verdict> afterSettling() {
        return Optional.empty();
    }

    Reads readFinally();

    /** What the final reads have shown; empty if a later read cannot change that. */
    default Optional<ReadBack> readBack(Set<String> answered) {
        return Optional.empty();
    }

    /** Whether replicas may differ for a while, so that right answers can be chance, and nothing may be added after them. */
    default boolean converges() {
        return false;
    }

    default Kinds kinds() {
        return Kinds.NONE;
    }

    /** Tries a kind of request that has never succeeded, as a part of the history. */
    default void retry(String kind, String server) {}

    /** Makes the last requests that are part of the history. {@code answered} have answered the final reads. */
    default void completeHistory(Set<String> answered) {}

    /** Attempts to make a server accept a write. A probe that waits for an answer keeps its state in the result. */
    Supplier<String> writeTo(String server);

    /** Whether a server serves a kind of request that has succeeded before. */
    default boolean servesAgain(String kind, String server) {
        return true;
    }

    /** Judges how well these servers serve, after each has accepted a write; empty if there is nothing to object to. */
    default Optional<Verdict> judgeService(List<String> servers, String situation) {
        return Optional.empty();
    }

    /** Unknown if the faults have destroyed more than the servers must survive, so that this failure proves nothing. */
    default Optional<Verdict> excuse(String failure) {
        return Optional.empty();
    }

    /** Further lines for the explanation of a failure, each after a line break. */
    default String details() {
        return "";
    }
}
