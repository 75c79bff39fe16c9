package io.raftkv.jepsen.checker;

import static io.raftkv.jepsen.checker.Recorder.append;
import static io.raftkv.jepsen.checker.Recorder.read;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.model.UnsuitableEventException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** {@link AppendChecker} for the models that are weaker than strict serializability. */
class ConsistencyModelsTest {

    private static final List<String> KEYS = List.of("x", "y");

    /** A transaction that first reads some keys, and then appends its own number to some. */
    private record Txn(long number, Map<String, List<Long>> reads, List<String> appends) {
        List<List<Object>> steps() {
            var steps = new ArrayList<List<Object>>();
            reads.forEach((key, values) -> steps.add(read(key, values.toArray(Long[]::new))));
            appends.forEach(key -> steps.add(append(key, number)));
            return steps;
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"SNAPSHOT_ISOLATION", "REPEATABLE_READ", "SERIALIZABLE"})
    void verdictIsThatOfTryingAllOrdersAndSnapshots(ConsistencyModel model) throws UnsuitableEventException {
        int good = 0;
        for (long seed = 1; seed <= 4_000; seed++) {
            var lists = new TreeMap<String, List<Long>>();
            List<Txn> all = randomTransactions(new SplittableRandom(seed), lists);
            boolean isPossible = canCommit(new ArrayList<>(), all, lists, model);
            good += isPossible ? 1 : 0;

            var withFinalRead = new ArrayList<>(all);
            withFinalRead.add(new Txn(0, lists, List.of()));
            assertThat(check(withFinalRead, model).conclusion())
                    .as("seed %d: %s", seed, withFinalRead)
                    .isEqualTo(isPossible ? Conclusion.GOOD : Conclusion.VIOLATION);
        }
        assertThat(good).as("histories that keep the model").isBetween(800, 3_200);
    }

    /** Each list has its values in a random order, and each read returns a random beginning of it. */
    private static List<Txn> randomTransactions(SplittableRandom random, Map<String, List<Long>> lists) {
        var all = IntStream.rangeClosed(1, random.nextInt(2, 6))
                .mapToObj(number -> new Txn(
                        number,
                        new TreeMap<>(),
                        KEYS.stream().filter(key -> random.nextInt(3) == 0).toList()))
                .toList();
        for (String key : KEYS) {
            var list = new ArrayList<Long>();
            all.stream().filter(txn -> txn.appends().contains(key)).forEach(txn -> list.add(txn.number()));
            Collections.shuffle(list, random);
            lists.put(key, list);
            all.stream()
                    .filter(txn -> random.nextInt(3) > 0)
                    .forEach(txn -> txn.reads().put(key, list.subList(0, random.nextInt(list.size() + 1))));
        }
        return all;
    }

    /** Whether the other transactions can commit after these, in some order that gives the final lists. */
    private static boolean canCommit(
            List<Txn> committed, List<Txn> all, Map<String, List<Long>> lists, ConsistencyModel model) {
        if (committed.size() == all.size()) {
            return KEYS.stream().allMatch(key -> listAfter(committed, key).equals(lists.get(key)));
        }
        int oldest = model == ConsistencyModel.SNAPSHOT_ISOLATION ? 0 : committed.size();
        for (Txn next : all) {
            if (!committed.contains(next)
                    && IntStream.rangeClosed(oldest, committed.size())
                            .anyMatch(size -> fits(next, committed.subList(0, size), committed))) {
                var longer = new ArrayList<>(committed);
                longer.add(next);
                if (canCommit(longer, all, lists, model)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Whether a transaction reads this snapshot, and nobody has written its keys since. */
    private static boolean fits(Txn txn, List<Txn> snapshot, List<Txn> committed) {
        return txn.reads().entrySet().stream()
                        .allMatch(read -> read.getValue().equals(listAfter(snapshot, read.getKey())))
                && txn.appends().stream()
                        .allMatch(key -> listAfter(snapshot, key).equals(listAfter(committed, key)));
    }

    private static List<Long> listAfter(List<Txn> committed, String key) {
        return committed.stream()
                .filter(txn -> txn.appends().contains(key))
                .map(Txn::number)
                .toList();
    }

    private static Verdict check(List<Txn> all, ConsistencyModel model) throws UnsuitableEventException {
        var recorder = new Recorder();
        all.forEach(txn -> recorder.invoke(0, "txn", txn.steps()).event(0, EventType.OK, "txn", txn.steps()));
        return new AppendChecker(model).check(recorder.history());
    }

    @Test
    void longForkBreaksSnapshotIsolation() throws UnsuitableEventException {
        var fork = List.of(
                new Txn(1, Map.of(), List.of("x")),
                new Txn(2, Map.of(), List.of("y")),
                new Txn(3, Map.of("x", List.of(1L), "y", List.of()), List.of()),
                new Txn(4, Map.of("x", List.of(), "y", List.of(2L)), List.of()));

        assertThat(check(fork, ConsistencyModel.SNAPSHOT_ISOLATION).explanation())
                .startsWith("G-nonadjacent");
        assertThat(check(fork, ConsistencyModel.READ_COMMITTED)).isInstanceOf(Verdict.Valid.class);
    }

    @Test
    void lostUpdateBreaksSnapshotIsolationEvenIfNobodyReadsTheResult() throws UnsuitableEventException {
        var both = List.of(
                new Txn(1, Map.of("x", List.of()), List.of("x")), new Txn(2, Map.of("x", List.of()), List.of("x")));

        assertThat(check(both, ConsistencyModel.SNAPSHOT_ISOLATION).explanation())
                .contains("lost update");
    }

    @ParameterizedTest
    @CsvSource({
        "STRICT_SERIALIZABLE, STRICT_SERIALIZABLE",
        "STRICT_SERIALIZABLE, SERIALIZABLE",
        "STRICT_SERIALIZABLE, SNAPSHOT_ISOLATION",
        "SERIALIZABLE, SERIALIZABLE",
        "SNAPSHOT_ISOLATION, SNAPSHOT_ISOLATION",
        "SNAPSHOT_ISOLATION, READ_COMMITTED",
        "SNAPSHOT_ISOLATION, READ_UNCOMMITTED",
        "SEQUENTIAL, SEQUENTIAL"
    })
    void longHistoryOfACorrectStoreWithTimeoutsIsGood(ConsistencyModel kept, ConsistencyModel claimed)
            throws UnsuitableEventException {
        boolean isSequential = claimed == ConsistencyModel.SEQUENTIAL;
        int requests = Integer.getInteger("raftkv.jepsen.requests", 3_000);
        // The keys are those of the workloads lin-kv and txn-rw-register.
        var load = new SimulatedStore.Load(requests, 10, isSequential ? 3 : 5, isSequential ? 100 : 16, 10);
        Checker checker = isSequential ? new SequentialChecker() : AppendChecker.ofRegisters(claimed);

        assertThat(checker.check(SimulatedStore.correct(new Random(1), kept, true, load)))
                .isInstanceOf(Verdict.Valid.class);
        if (!isSequential) {
            assertThat(new AppendChecker(claimed).check(SimulatedStore.correct(new Random(1), kept, false, load)))
                    .isInstanceOf(Verdict.Valid.class);
        }
    }

    @Test
    void storeThatKeepsRealTimeIsGoodEvenIfItsClaimLeavesTooManyOrdersOpen() throws UnsuitableEventException {
        var crowd = new SimulatedStore.Load(3_000, 100, 20, 32, 10);
        var history = SimulatedStore.correct(new Random(3_002), ConsistencyModel.STRICT_SERIALIZABLE, true, crowd);

        assertThat(AppendChecker.ofRegisters(ConsistencyModel.SNAPSHOT_ISOLATION)
                        .check(history))
                .isInstanceOf(Verdict.Valid.class);
    }

    @Test
    void dirtyReadsMayLackAppendsButMustAgreeOnTheirOrder() throws UnsuitableEventException {
        var all = new ArrayList<>(List.of(
                new Txn(1, Map.of(), KEYS),
                new Txn(2, Map.of(), KEYS),
                new Txn(3, Map.of("x", List.of(1L), "y", List.of(2L)), List.of())));
        assertThat(check(all, ConsistencyModel.READ_UNCOMMITTED)).isInstanceOf(Verdict.Valid.class);

        all.add(new Txn(4, Map.of("x", List.of(1L, 2L)), List.of()));
        all.add(new Txn(5, Map.of("x", List.of(2L, 1L)), List.of()));
        assertThat(check(all, ConsistencyModel.READ_UNCOMMITTED).explanation()).startsWith("G0");
    }

    @Test
    void anomalyIsFoundAfterAnyAmountOfLegalWriteSkew() throws UnsuitableEventException {
        var all = new ArrayList<Txn>();
        for (int pair = 0; pair < Integer.getInteger("raftkv.jepsen.write-skews", 3_000); pair++) {
            String x = "x" + pair;
            String y = "y" + pair;
            all.add(new Txn(1, Map.of(x, List.of()), List.of(y)));
            all.add(new Txn(2, Map.of(y, List.of()), List.of(x)));
            all.add(new Txn(3, Map.of(x, List.of(2L), y, List.of(1L)), List.of()));
        }
        assertThat(check(all, ConsistencyModel.SNAPSHOT_ISOLATION)).isInstanceOf(Verdict.Valid.class);

        all.add(new Txn(1, Map.of(), KEYS));
        all.add(new Txn(2, Map.of("x", List.of(1L), "y", List.of()), List.of()));
        all.add(new Txn(3, Map.of("y", List.of(1L)), List.of()));
        assertThat(check(all, ConsistencyModel.SNAPSHOT_ISOLATION).explanation())
                .startsWith("G-single");
    }
}
