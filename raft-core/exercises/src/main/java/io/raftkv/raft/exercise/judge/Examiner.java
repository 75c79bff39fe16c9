package io.raftkv.raft.exercise.judge;

import io.raftkv.jepsen.explore.Search;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;

/**
 * Runs one core. An examiner has a class loader of its own, with that core and with everything that uses it, so nothing
 * here mentions a class of the core. Every method ends within a number of steps and lines, whatever the core does. Used by
 * one thread.
 */
public interface Examiner {

    /** The {@link Step#event} of a start. */
    String START = "starts";

    /** The {@link Step#event} of a tick. */
    String TICK = "looks at its timer";

    /** The end of one of the {@link Step#actions} that sends a message without waiting for the disk. */
    String AT_ONCE = " at once";

    /** The end of one that waits for it. */
    String WHEN_DURABLE = " when its writes are durable";

    /** What has ended a trial. */
    enum Symptom {
        /** The servers have broken a guarantee of Raft, or one that clients rely on. */
        BROKEN_GUARANTEE,
        /** A server has done something that breaks a guarantee if the right faults follow. */
        UNSAFE_STEP,
        /** A claim of a test, a scenario or a run is not true. */
        FALSE_CLAIM,
        /** A check of a server's own, or of its disk, has stopped it. */
        FAILED_CHECK,
        /** The core has thrown another exception, or never finishes. */
        CRASH
    }

    /**
     * How a core has failed.
     *
     * @param trial what shows it; empty if a search found a way that servers with one common clock cannot repeat
     * @param guarantee the name of the broken guarantee; empty if something else went wrong
     * @param what what happened instead
     */
    record Failure(Optional<Trial> trial, Symptom symptom, String guarantee, String what) {

        /** Whether it shows that the core can break a guarantee. */
        boolean isUnsafe() {
            return symptom == Symptom.BROKEN_GUARANTEE || symptom == Symptom.UNSAFE_STEP;
        }
    }

    /** A line of the core, from 1, in the file of a class. */
    record Line(String type, int number) {}

    /**
     * One step of a server, its start, or a fault that hits it.
     *
     * @param server its id
     * @param event what it handled, in words after its name; empty if it only sent what had become ready
     * @param actions everything that it did, in words after its name
     * @param timer when its election timer runs out, in nanoseconds, if the step has reset it; otherwise 0
     * @param rules names of the rules that the core says it has applied, in order
     * @param lines the lines that ran, in the order in which each first did
     */
    record Step(long server, String event, List<String> actions, long timer, List<String> rules, Set<Line> lines) {}

    /** A method to show beside a step, and the lines of it that ran. */
    record Excerpt(String type, String method, int from, int to, List<Integer> lines) {}

    /** What happened in a trial. */
    interface Trace {

        /** The steps of all servers, in order. */
        List<Step> steps();

        /** Whether the trial is too long to record, so that these are only its first steps. */
        boolean isCut();

        /** Whether the trial has ended without a failure. */
        boolean hasPassed();

        /** All lines that ran, also outside of steps. */
        Set<Line> lines();

        /** The end of what the core has printed. */
        String printed();

        /**
         * The trace as a recording for the explorer.
         *
         * @param wrongStep position in {@link #steps} of the step at which the page opens, or -1 for the failure
         * @param why what is wrong in that step
         * @param excerpts the code to show beside the step at each position
         */
        String recording(String title, String failure, int wrongStep, String why, IntFunction<List<Excerpt>> excerpts);
    }

    /** One message for each static field that the trials so far have changed. Each begins with a file and a line. */
    List<String> changedStaticFields();

    /** Runs a trial. */
    Optional<Failure> run(Trial trial);

    /** The lines of a script that repeats a run; none for another trial. */
    List<String> script(Trial trial);

    /** Visits all states within the bounds of a search. */
    Optional<Failure> search(Search search, boolean hasPreVote);

    /** Lets random things happen to a cluster. The trial of a failure has only the actions that it needs. */
    Optional<Failure> runAtRandom(long seed, boolean hasPreVote);

    /** Looks for a short run in which a client loses a write, reads a stale value, or sees a write applied twice. */
    Optional<Failure> findWrongAnswer(boolean hasPreVote);

    /** The same runs, in which it is also a failure if a server stops. So an empty result means that all have finished. */
    Optional<Failure> findWrongAnswerOrStop(boolean hasPreVote);

    /** Looks for a run in which a server stops, or in which the cluster serves no client although all faults are over. */
    Optional<Failure> findOutage(boolean hasPreVote);

    /**
     * Runs a trial and records it.
     *
     * @param lead the steps of another core in the same trial, or none. This core then draws the same election timeouts
     *     and sends in the same order, so the two runs part only where the cores really differ
     */
    Trace trace(Trial trial, List<Step> lead);
}
