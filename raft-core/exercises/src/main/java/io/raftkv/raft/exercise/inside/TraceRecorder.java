package io.raftkv.raft.exercise.inside;

import io.raftkv.raft.core.Effects;
import io.raftkv.raft.core.Input;
import io.raftkv.raft.core.Raft;
import io.raftkv.raft.world.ModelServer;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Receives the calls that {@code judge.Probes} has put into the classes. It stops a core that never comes to an end, and
 * passes everything on to a {@link TrialTrace} while one is being traced. Each examiner has its own copy of this class, so the
 * static state is that of one examiner.
 */
public final class TraceRecorder {

    /** A core has thrown something other than the result of a check. The world and the searches expect this type. */
    static final class Crash extends IllegalStateException {
        private static final long serialVersionUID = 1;

        Crash(String message) {
            super(message);
        }
    }

    /** A step that runs more lines counts as endless. Lines are counted, because time varies between machines. */
    private static final int MAX_LINES = 1_000_000;

    /** More messages in one step would make each later step slow. */
    private static final int MAX_MESSAGES = 2_000;

    /** The longest test takes the project's core about 200,000 steps and 16 million lines, and each search takes less. */
    private static final long MAX_STEPS_IN_TRIAL = 1_000_000;

    private static final long MAX_LINES_IN_TRIAL = 400_000_000;

    private static final PrintStream NOWHERE = new PrintStream(OutputStream.nullOutputStream());

    private static int linesInStep;
    private static long stepsLeft;
    private static long linesLeft;
    private static String noteOnBoxes = "";
    private static PrintStream out = NOWHERE;
    private static @Nullable TrialTrace take;

    private TraceRecorder() {}

    /** Allows the core the steps and lines of one trial, or of one search. */
    static void beginTrial() {
        noteOnBoxes = "";
        linesInStep = 0;
        stepsLeft = MAX_STEPS_IN_TRIAL;
        linesLeft = MAX_LINES_IN_TRIAL;
        StaticFields.look();
    }

    static <T> T trace(TrialTrace newTake, Supplier<T> trial) {
        take = newTake;
        try {
            return trial.get();
        } finally {
            take = null;
            linesInStep = 0;
        }
    }

    /** Lets the core print to the terminal meanwhile. */
    static <T> T printing(Supplier<T> action) {
        out = System.out;
        try {
            return action.get();
        } finally {
            out = NOWHERE;
        }
    }

    /** A line of the student's core begins, or a loop repeats. */
    public static void line(String type, int number) {
        if (take != null) {
            take.ran(type, number);
        }
        // The first crash leaves enough lines to describe the state. If the core catches it, each line fails from the
        // second on.
        if (++linesInStep == MAX_LINES || linesInStep >= 2 * MAX_LINES) {
            // The count may run out some calls below the loop.
            throw new Crash("it never finishes a step; look for an endless loop" + placeOf(new Throwable(), 6));
        }
        linesLeft--;
    }

    /** The student's core has caught something. It must not swallow what ends an endless loop or recursion. */
    public static void caught(Throwable thrown) {
        if (thrown instanceof Crash crash) {
            throw crash;
        } else if (thrown instanceof VirtualMachineError exhausted) {
            throw exhausted;
        }
    }

    /**
     * Stands in for {@link Long#valueOf(long)}, which shares one object for each number up to 127. That would hide an {@code ==}
     * on boxed ids, terms and indexes in all short trials. Markers such as 0 and -1 are still shared.
     */
    @SuppressWarnings({"removal", "deprecation", "BoxedPrimitiveConstructor"})
    public static Long box(long value) {
        return value > 0 ? new Long(value) : Long.valueOf(value);
    }

    /** The student's core compares two objects with {@code ==} or {@code !=}. */
    @SuppressWarnings("ReferenceEquality")
    public static void compared(@Nullable Object one, @Nullable Object other) {
        if (one != other && one instanceof Long && one.equals(other) && noteOnBoxes.isEmpty()) {
            noteOnBoxes = ". Your code compares two equal Long objects by identity" + placeOf(new Throwable(), 1)
                    + "; use equals, because real ids, terms and indexes are above 127";
        }
    }

    /** A sentence to append to a failure if this trial has compared boxed numbers by identity; otherwise empty. */
    static String noteOnBoxes() {
        return noteOnBoxes;
    }

    /** Stands in for {@link System#out} and {@link System#err}. Only the run that fails may print. */
    public static PrintStream out() {
        return take == null ? out : take.out();
    }

    /** A core has drawn an election deadline. Returns the one that it uses instead. */
    public static long drawn(long deadline) {
        return take == null ? deadline : take.drawn(deadline);
    }

    /** A server has been constructed. */
    public static void started(Raft raft) {
        linesInStep = 0;
        requireRole(raft);
        if (take != null) {
            take.started(raft);
        }
    }

    /** Stands in for {@link Raft#step}. */
    public static void step(Raft raft, long time, Input input, Effects effects) {
        watch(raft, time, input, effects, results -> raft.step(time, input, results));
    }

    /** Stands in for {@link Raft#replicate}. */
    public static void replicate(Raft raft, long time, Effects effects) {
        watch(raft, time, null, effects, results -> raft.replicate(time, results));
    }

    /** Stands in for {@link ModelServer#crash}. */
    public static void crash(ModelServer server) {
        server.crash();
        if (take != null) {
            take.stopped(server.id(), "crashes");
        }
    }

    /** Stands in for {@link ModelServer#slowDown}. */
    public static void slowDown(ModelServer server) {
        server.slowDown();
        happened(server.id(), "has a slow disk from now on");
    }

    /** Something happens at a server, outside of its core. */
    static void happened(long server, String what) {
        if (take != null) {
            take.happened(server, what);
        }
    }

    private static void watch(Raft raft, long time, @Nullable Input input, Effects effects, Consumer<Effects> step) {
        linesInStep = 0;
        if (--stepsLeft < 0) {
            throw new Crash("the servers never come to rest; look for a message that always causes another one");
        }
        if (linesLeft < 0) {
            throw new Crash("its steps take far too long; look for a loop that does much more than it must");
        }
        if (take == null) {
            guard(raft, step, effects);
        } else {
            take.step(raft, time, input, effects, results -> guard(raft, step, results));
        }
    }

    private static void guard(Raft raft, Consumer<Effects> step, Effects effects) {
        try {
            step.accept(effects);
        } catch (IllegalStateException failedCheck) {
            throw failedCheck;
        } catch (RuntimeException | Error thrown) {
            throw new Crash(describe(thrown));
        } finally {
            linesInStep = 0; // describing the server runs lines of the core, too
        }
        requireRole(raft);
        if (effects.messages().size() + effects.messagesWhenDurable().size() > MAX_MESSAGES) {
            throw new Crash("it sends more than " + MAX_MESSAGES + " messages at once");
        }
    }

    /** Throws if the core's role is null. Otherwise the next step would fail, in code that the student has not written. */
    private static void requireRole(Raft raft) {
        try {
            raft.leader();
        } catch (NullPointerException noRole) {
            throw new Crash("its role is null; a method of a role must return the next role, or this");
        }
    }

    /** An exception, and the lines of the core that led to it. */
    static String describe(Throwable thrown) {
        if (thrown instanceof ExceptionInInitializerError && thrown.getCause() != null) {
            return thrown.getCause() instanceof Crash known
                    ? String.valueOf(known.getMessage())
                    : describe(thrown.getCause());
        }
        String message = thrown.getMessage() == null ? "" : " (" + thrown.getMessage() + ")";
        return "it throws " + thrown.getClass().getSimpleName() + message + placeOf(thrown, 3);
    }

    private static String placeOf(Throwable thrown, int frames) {
        String lines = Arrays.stream(thrown.getStackTrace())
                .filter(frame -> frame.getClassName().startsWith(Raft.class.getPackageName())
                        || "Sessions.java".equals(frame.getFileName()))
                .limit(frames)
                .map(frame -> frame.getFileName() + ":" + frame.getLineNumber())
                .collect(Collectors.joining(", called from "));
        return lines.isEmpty() ? "" : " at " + lines;
    }
}
