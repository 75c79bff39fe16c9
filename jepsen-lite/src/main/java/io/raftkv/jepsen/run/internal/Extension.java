package io.raftkv.jepsen.run.internal;

import io.raftkv.jepsen.run.Plan;
import io.raftkv.jepsen.run.TestResult.Finding;
import io.raftkv.jepsen.run.TestSpec;
import io.raftkv.jepsen.run.World;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/** Optional checks of one particular server. This project's are in the module {@code selftest}; the tester works without them. */
public interface Extension {
    /** A point of a run at which checks can be added. Each kind of world defines its own, with access to its servers. */
    interface Stage {}

    /** Which runs of a search have a check without being asked. */
    enum Occasion {
        NONE,
        SOME_SIMULATIONS,
        /** Only runs with real processes can have it. */
        PROCESSES
    }

    /** A check that {@code --checks} selects by its name, and whose result is the named finding. */
    record Check(String name, String finding, String description, Occasion occasion) {}

    /** Runs sequences, which inject their own faults and check their own steps, one at a time. */
    interface SequenceRunner extends AutoCloseable {
        /** Returns why sequences are impossible on this machine; empty if they are possible. */
        String prepare();

        World open(Plan plan, Consumer<String> progress);

        @Override
        void close();
    }

    /** The extension on the class path, or else one that adds nothing. */
    static Extension installed() {
        final class Loaded {
            static final Extension INSTANCE = ServiceLoader.load(Extension.class, Extension.class.getClassLoader())
                    .findFirst()
                    .orElseGet(() -> new Extension() {});
        }
        return Loaded.INSTANCE;
    }

    default List<Check> checks() {
        return List.of();
    }

    /** Throws {@link IllegalArgumentException} if there is no such check. */
    default Check check(String name) {
        throw new IllegalArgumentException("--checks " + name + ": this build of the tester has no self-tests");
    }

    /** Runs the checks that are due at a stage. */
    default List<Finding> runChecks(Stage stage) {
        return List.of();
    }

    /** The descriptions of the kinds of sequences, by their names. */
    default Map<String, String> sequences() {
        return Map.of();
    }

    /** The kinds that take turns in a search. */
    default List<String> sequencesOfSearch() {
        return List.of();
    }

    /** The test of each turn, from 0. Throws {@link IllegalArgumentException} if a kind is unknown. */
    default LongFunction<TestSpec> sequencesInTurn(List<String> kinds, long firstSeed) {
        throw new IllegalArgumentException("--sequence: this build of the tester has no self-tests");
    }

    /** Empty if there are no sequences. The caller must close it. */
    default Optional<SequenceRunner> newSequenceRunner() {
        return Optional.empty();
    }
}
