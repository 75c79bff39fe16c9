package io.raftkv.interleaving;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jetbrains.kotlinx.lincheck.Actor;
import org.jetbrains.kotlinx.lincheck.execution.ExecutionScenario;
import org.jetbrains.lincheck.datastructures.ModelCheckingOptions;
import org.jetbrains.lincheck.datastructures.Validate;
import org.jetbrains.lincheck.datastructures.verifier.EpsilonVerifier;

/**
 * A few threads that Lincheck runs one at a time, and a check of their outcome. Lincheck tries the schedules with the fewest
 * preemptions first, always in the same order. An exception, a deadlock or a failed check is reported with its schedule.
 */
public final class Race {

    /** Multiplies the number of schedules of each test. */
    private static final int EFFORT = Integer.getInteger("raftkv.interleavings.effort", 1);

    private static final int DEFAULT_SCHEDULES = 600;

    /** More iterations of one loop count as a livelock. */
    private static final int MAX_ITERATIONS = 500;

    /** Lincheck detects deadlocks without a clock. This limit only ends a wait in a class that it does not control. */
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    /** Static, because Lincheck calls a constructor without arguments. */
    private static Consumer<Race> scenario;

    private final List<Runnable> threads = new ArrayList<>();
    private Runnable check = () -> {};
    private Throwable failure;

    /** Called by Lincheck before each schedule. */
    public Race() {
        scenario.accept(this);
    }

    /**
     * Tests a scenario, which must create new objects each time, and add the threads that use them. Create shared objects there and
     * not in a thread, or Lincheck may consider them thread-local and skip their fields.
     */
    public static void explore(Consumer<Race> setUp) {
        explore(DEFAULT_SCHEDULES, setUp);
    }

    /** The same with another number of schedules. One for each step of each thread covers all single preemptions. */
    public static void explore(int schedules, Consumer<Race> setUp) {
        SwitchPoints.install();
        scenario = setUp;
        var actors = IntStream.range(0, new Race().threads.size())
                .mapToObj(thread -> List.of(actor(thread)))
                .toList();
        var options = new ModelCheckingOptions()
                .iterations(0)
                .invocationsPerIteration(schedules * EFFORT)
                .invocationTimeout$lincheck(TIMEOUT.toMillis())
                .loopIterationsBeforeThreadSwitch(MAX_ITERATIONS / 10)
                .loopBound(MAX_ITERATIONS)
                .enableAwaitLoopsAnalysis(false)
                .verifier(EpsilonVerifier.class)
                .addCustomScenario(new ExecutionScenario(List.of(), actors, List.of(), null));
        SwitchPoints.guarantees().forEach(options::addGuarantee);
        options.check(Race.class);
    }

    private static Actor actor(int thread) {
        try {
            return new Actor(Race.class.getMethod("runThread", int.class), List.of(thread));
        } catch (NoSuchMethodException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Adds a thread that takes these steps in order. */
    public void thread(Runnable... steps) {
        threads.add(() -> List.of(steps).forEach(Runnable::run));
    }

    /** Sets the check that runs after all threads have ended. */
    public void atEnd(Runnable newCheck) {
        check = newCheck;
    }

    /** Called by Lincheck, which would take an exception for a valid result. */
    public void runThread(int thread) {
        try {
            threads.get(thread).run();
        } catch (RuntimeException | AssertionError | LinkageError e) {
            failure = e;
        }
    }

    /** Called by Lincheck after each schedule. */
    @Validate
    public void validate() throws Throwable {
        if (failure != null) {
            throw failure;
        }
        check.run();
    }
}
