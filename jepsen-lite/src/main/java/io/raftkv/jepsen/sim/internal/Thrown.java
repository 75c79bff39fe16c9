package io.raftkv.jepsen.sim.internal;

import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.run.TestResult.Finding;
import io.raftkv.jepsen.run.internal.Accidents;
import io.raftkv.raft.sim.DurabilityCheck;
import io.raftkv.raft.storage.StorageException;
import io.raftkv.server.store.DamagedStoreException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Says what an exception that ends a simulated run reveals about the servers. */
public final class Thrown {

    /** Packages whose failures are not those of a server. */
    private static final List<String> OF_TESTER = List.of("io.raftkv.jepsen.", "io.raftkv.raft.sim.");

    /** Libraries throw on behalf of their callers. */
    private static final List<String> OF_LIBRARIES = List.of("java.", "jdk.", "com.google.");

    private Thrown() {}

    /** The finding about a broken guarantee, or about a server that has stopped by itself. */
    public static Finding finding(AssertionError broken) {
        if (broken instanceof DurabilityCheck.Broken) {
            return new Finding("durability", new Verdict.Invalid(String.valueOf(broken.getMessage())));
        }
        Throwable cause = broken.getCause();
        if (cause instanceof OwnServers.StateMachineException) {
            return new Finding("state machine", new Verdict.Invalid(String.valueOf(cause.getMessage())));
        }
        String text = broken.getMessage() + (cause == null ? "" : details(cause));
        return new Finding(
                cause == null ? Finding.GUARANTEES_OF_RAFT : Finding.SERVERS,
                new Verdict.Invalid(text, SimulatedRun.kindsOf(broken), List.of()));
    }

    /** The finding about the exception of a server. One of the tester is thrown again. */
    public static Finding finding(RuntimeException thrown) {
        if (thrown instanceof DamagedStoreException) {
            return new Finding(
                    "start", new Verdict.Invalid("a server does not start: " + thrown.getMessage() + details(thrown)));
        }
        if (isOfTester(thrown)) {
            throw thrown;
        }
        return new Finding(
                Finding.SERVERS,
                new Verdict.Invalid(
                        "a server threw " + thrown + " at " + originOf(thrown).orElseThrow() + blame(thrown),
                        Set.of(thrown.getClass().getSimpleName()),
                        List.of()));
    }

    /** Whether a request has failed by an accident in its server. */
    static boolean isBugOfServer(RuntimeException failure) {
        return Accidents.include(failure.getClass().getName()) && !isOfTester(failure);
    }

    /** Further lines of an explanation, with the class and the place of the innermost cause that has a place. */
    private static String details(Throwable thrown) {
        return causes(thrown)
                        .flatMap(cause -> originOf(cause).stream().map(origin -> "\n  " + cause + " at " + origin))
                        .reduce((outer, inner) -> inner)
                        .orElse("")
                + blame(thrown);
    }

    /**
     * A server blames its disk for data that it cannot read. Such a failure ends the run only if no fault has hit that
     * disk, so the server is wrong about the cause.
     */
    private static String blame(Throwable thrown) {
        return causes(thrown)
                        .anyMatch(cause -> cause instanceof StorageException || cause instanceof DamagedStoreException)
                ? "\n  no fault has damaged this disk, so the bug is in the code that writes or reads the data"
                : "";
    }

    /** An exception and its causes; none for null. */
    static Stream<Throwable> causes(@Nullable Throwable thrown) {
        return Stream.iterate(thrown, Objects::nonNull, Throwable::getCause);
    }

    private static boolean isOfTester(Throwable thrown) {
        return originOf(thrown).map(call -> isIn(OF_TESTER, call)).orElse(true);
    }

    private static Optional<StackTraceElement> originOf(Throwable thrown) {
        return Stream.of(thrown.getStackTrace())
                .filter(call -> !isIn(OF_LIBRARIES, call))
                .findFirst();
    }

    private static boolean isIn(List<String> packages, StackTraceElement call) {
        return packages.stream().anyMatch(call.getClassName()::startsWith);
    }
}
