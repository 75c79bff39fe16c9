package io.raftkv.raft.scenario.check;

import static java.util.stream.Collectors.joining;

import io.raftkv.raft.core.Invariants;
import io.raftkv.raft.core.Raft;
import io.raftkv.raft.core.RaftConfig.Elections;
import io.raftkv.raft.world.DeltaDebugging;
import io.raftkv.raft.world.GuaranteeBroken;
import io.raftkv.raft.world.Move;
import io.raftkv.raft.world.Run;
import io.raftkv.raft.world.Script;
import io.raftkv.raft.world.ScriptedRun;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Plays scripts on the core of this program. A core fails only if it breaks a guarantee, stops, or serves no client although all its
 * servers run and are connected. The same core always gets the same verdict.
 */
public final class CoreCheck {

    /** The number of random runs in a usual check. */
    public static final int RUNS = 20_000;

    /** The most random runs in one check. */
    public static final int MAX_RUNS = 10_000_000;

    private static final int RUNS_PER_BATCH = 100;

    /** A batch needs a fraction of a second. */
    private static final Duration LIMIT_OF_BATCH = Duration.ofMinutes(2);

    /**
     * How a core fails.
     *
     * @param script as short as possible
     * @param thrown what its last move throws
     */
    public record Failure(Script script, Throwable thrown) {}

    /** A core that never serves a read or changes its members breaks no guarantee. */
    private static final List<String> DUTIES = List.of(
            "elect 1; sync 1; read 1; run 5000; expect reads 1",
            "elect 1; write 1; sync 1; read 2; run 5000; expect reads 1",
            "elect 1; write 1; sync 1; add 1 4; run 20000; expect voters 1 1 2 3 4",
            "elect 1; write 1; sync 1; remove 1 3; run 20000; expect voters 1 1 2",
            "servers 5; elect 1; write 1; sync 1; read 1; run 5000; expect reads 1");

    private CoreCheck() {}

    /**
     * Plays the known hard cases, and then random runs on all processors. Returns the first failure.
     *
     * @param seed chooses the random runs; those of different seeds do not overlap
     * @param progress is told how many random runs have passed
     * @throws TimeoutException if a step of the core does not end. The message says where it is
     */
    public static Optional<Failure> firstFailure(long seed, int runs, IntConsumer progress)
            throws InterruptedException, TimeoutException {
        var threads = new CopyOnWriteArrayList<Thread>();
        // Not closed, because that would wait for a step that never ends.
        ExecutorService workers =
                Executors.newFixedThreadPool(Runtime.getRuntime().availableProcessors(), task -> {
                    threads.add(Thread.ofPlatform().daemon().name("check").unstarted(task));
                    return threads.getLast();
                });
        try {
            var batches = new ArrayList<Future<Optional<Failure>>>();
            batches.add(workers.submit(CoreCheck::ofKnownCases));
            for (int first = 0; first < runs; first += RUNS_PER_BATCH) {
                IntStream seeds = IntStream.range(first, Math.min(first + RUNS_PER_BATCH, runs));
                batches.add(workers.submit(() -> seeds.mapToObj(run -> ofSeed((seed - 1) * MAX_RUNS + run))
                        .flatMap(Optional::stream)
                        .findFirst()));
            }
            for (int done = 0; done < batches.size(); done++) {
                Optional<Failure> failure = batches.get(done).get(LIMIT_OF_BATCH.toSeconds(), TimeUnit.SECONDS);
                if (failure.isPresent()) {
                    batches.forEach(batch -> batch.cancel(false));
                    return Optional.of(workers.submit(() -> shortened(failure.get()))
                            .get(LIMIT_OF_BATCH.toSeconds(), TimeUnit.SECONDS));
                }
                progress.accept(Math.min(done * RUNS_PER_BATCH, runs));
            }
            return Optional.empty();
        } catch (TimeoutException endless) {
            throw new TimeoutException("a run has not ended after " + LIMIT_OF_BATCH.toSeconds()
                    + " s; look for an endless loop"
                    + placeInCore(threads.stream().flatMap(thread -> Stream.of(thread.getStackTrace()))));
        } catch (ExecutionException bug) {
            throw new IllegalStateException("the check itself has failed", bug);
        } finally {
            workers.shutdownNow();
        }
    }

    /** Words such as " at Log.java:12" for the innermost frame of the core; empty if there is none. */
    public static String placeInCore(Stream<StackTraceElement> frames) {
        return frames.filter(frame -> frame.getClassName().startsWith(Raft.class.getPackageName() + ".")
                        && !frame.getClassName().equals(Invariants.class.getName()))
                .findFirst()
                .map(frame -> " at " + frame.getFileName() + ":" + frame.getLineNumber())
                .orElse("");
    }

    private static Optional<Failure> ofKnownCases() {
        return Stream.concat(FaultScripts.FOR_WRONG_ANSWERS.stream(), DUTIES.stream())
                .map(Script::parse)
                .flatMap(script -> Stream.of(Elections.values())
                        .map(elections -> new Script(script.size(), elections, script.moves())))
                .flatMap(script -> failureOf(script).stream())
                .findFirst();
    }

    private static Optional<Failure> ofSeed(long seed) {
        var random = new RandomScript(seed);
        var moves = new ArrayList<Move>();
        try {
            Run run = runOf(random.cluster());
            var scripted = new ScriptedRun(run);
            random.draw(run, move -> {
                moves.add(move);
                scripted.playIfPossible(move);
            });
            return Optional.empty();
        } catch (RuntimeException | Error thrown) {
            return Optional.of(new Failure(random.cluster().with(moves), thrown));
        }
    }

    private static Optional<Failure> failureOf(Script script) {
        try {
            script.moves().forEach(new ScriptedRun(runOf(script))::playIfPossible);
            return Optional.empty();
        } catch (RuntimeException | Error thrown) {
            return Optional.of(new Failure(script, thrown));
        }
    }

    private static Run runOf(Script script) {
        return new Run(script.size(), script.elections(), _ -> {});
    }

    private static Failure shortened(Failure failure) {
        Script script = failure.script();
        if (script.moves().stream().anyMatch(move -> move.verb() == Move.Verb.EXPECT)) {
            return failure; // its expectation needs all moves
        }
        String kind = kindOf(failure.thrown());
        // Without its restart, a crash would be a fair reason for an outage.
        Predicate<List<Move>> isFair = moves -> !(failure.thrown() instanceof AssertionError) || endsWithAllUp(moves);
        List<Move> moves = DeltaDebugging.minimize(
                script.moves(),
                fewer -> failureOf(script.with(fewer))
                                .filter(other -> kindOf(other.thrown()).equals(kind))
                                .isPresent()
                        && isFair.test(fewer));
        return failureOf(script.with(moves.isEmpty() ? List.of(Move.parse(0, "show")) : moves))
                .orElse(failure);
    }

    private static boolean endsWithAllUp(List<Move> moves) {
        var down = new HashSet<String>();
        for (Move move : moves) {
            switch (move.verb()) {
                case CRASH -> down.addAll(move.arguments());
                case RESTART -> down.removeAll(move.arguments());
                default -> {}
            }
        }
        return down.isEmpty();
    }

    private static String kindOf(Throwable thrown) {
        return thrown instanceof GuaranteeBroken broken
                ? broken.guarantee()
                : thrown.getClass().getName();
    }

    /** How many of so many servers the core needs in its first election, and for its first commit, in words. */
    public static String quorums(int size) {
        return "of " + size + " servers, " + fewest(size, "elect 1 %s", Raft::isLeader) + " elect a leader and "
                + fewest(size, "elect 1; write 1; sync 1 %s", raft -> raft.log().commitIndex() > 0)
                + " commit an entry";
    }

    private static String fewest(int size, String moves, Predicate<Raft> hasSucceeded) {
        for (int count = 1; count <= size; count++) {
            String group =
                    IntStream.rangeClosed(1, count).mapToObj(String::valueOf).collect(joining(" "));
            var script = Script.parse("servers " + size + "; " + moves.formatted(group));
            Run run = runOf(script);
            script.moves().forEach(new ScriptedRun(run)::playIfPossible);
            if (hasSucceeded.test(run.world().server(1).raft())) {
                return String.valueOf(count);
            }
        }
        return "an unknown number";
    }
}
