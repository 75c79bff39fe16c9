package io.raftkv.jepsen.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.jepsen.checker.txn.ObservedTransaction;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.history.Operation;
import io.raftkv.jepsen.model.MvccModel;
import io.raftkv.jepsen.model.SetModel;
import io.raftkv.jepsen.model.UnsuitableEventException;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Compares verdicts on small random histories with those of {@link BruteForce} and {@link AllCommitOrders}, which try all orders. */
class AllOrdersTest {

    private static final long HISTORIES = Long.getLong("raftkv.jepsen.histories", 2_000);
    private static final long FIRST_SEED = Long.getLong("raftkv.jepsen.histories.seed", 1);

    /** A checker, or a part of one, and what the definition says. */
    private interface Comparison {
        void on(Random random, String seed) throws UnsuitableEventException;
    }

    @Test
    void appendCheckerFindsAViolationExactlyWhenNoOrderFits() throws UnsuitableEventException {
        compare((random, seed) -> {
            History history = RandomTransactions.of(random, 1 + random.nextInt(6));

            assertThat(new AppendChecker().check(history) instanceof Verdict.Invalid)
                    .as("%s: %s", seed, history)
                    .isNotEqualTo(BruteForce.isLinearizable(new ListsModel(), history));
        });
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "SEQUENTIAL")
    void transactionsOnRegistersAreGoodExactlyWhenAnOrderOfCommitsFits(ConsistencyModel model)
            throws UnsuitableEventException {
        compareTransactions(AppendChecker.ofRegisters(model), model, true);
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "SEQUENTIAL")
    void transactionsOnListsAreGoodExactlyWhenAnOrderOfCommitsFits(ConsistencyModel model)
            throws UnsuitableEventException {
        compareTransactions(new AppendChecker(model), model, false);
    }

    private static void compareTransactions(Checker checker, ConsistencyModel model, boolean isOfRegisters)
            throws UnsuitableEventException {
        compare((random, seed) -> {
            History history = SimulatedStore.faulty(random, isOfRegisters);
            boolean hasRead = false;
            for (Operation operation : history.operations()) {
                hasRead |= ObservedTransaction.of(operation, isOfRegisters).hasRead();
            }
            boolean isPossible = AllCommitOrders.isPossible(history, model, isOfRegisters);

            assertThat(checker.check(history).conclusion())
                    .as("%s: %s", seed, history)
                    .isEqualTo(!isPossible ? Conclusion.VIOLATION : hasRead ? Conclusion.GOOD : Conclusion.UNKNOWN);
        });
    }

    @Test
    void setsThatOnlyGrowAreJudgedWithoutASearchAsWithOne() throws UnsuitableEventException {
        var checker = new LinearizabilityChecker(new SetModel(), Limits.usual());
        compare((random, seed) -> {
            History history = RandomSets.of(random, 1 + random.nextInt(7));
            long failing = BruteForce.failingPrefix(new SetModel(), history);

            assertThat(new SetChecker().check(history) instanceof Verdict.Invalid)
                    .as("%s: %s", seed, history)
                    .isEqualTo(failing > 0);
            assertThat(
                            checker.judge(history) instanceof Linearizability.NotLinearizable violation
                                    ? violation.failingPrefix()
                                    : 0)
                    .as("%s: %s", seed, history)
                    .isEqualTo(failing);
        });
    }

    @Test
    void readOfAnOldRevisionIsComparedWithWhatWasThereThen() throws UnsuitableEventException {
        var checker = new LinearizabilityChecker(new MvccModel(), Limits.usual());
        compare((random, seed) -> {
            History history = RandomHistories.of("mvcc with range-at", random, 1 + random.nextInt(6));

            assertThat(checker.check(history) instanceof Verdict.Invalid)
                    .as("%s: %s", seed, history)
                    .isNotEqualTo(BruteForce.isLinearizable(new VersionsModel(), history));
        });
    }

    @Test
    void storeIsRebuiltWithoutASearchExactlyWhenAnOrderFits() throws UnsuitableEventException {
        compare((random, seed) -> {
            History history = RandomHistories.of("etcd", random, 1 + random.nextInt(7));

            assertThat(new StoreChecker().check(history) instanceof Verdict.Invalid)
                    .as("%s: %s", seed, history)
                    .isNotEqualTo(BruteForce.isLinearizable(new EtcdStoreModel(), history));
        });
    }

    private static void compare(Comparison comparison) throws UnsuitableEventException {
        for (long seed = FIRST_SEED; seed < FIRST_SEED + HISTORIES; seed++) {
            comparison.on(new Random(seed), "seed " + seed);
        }
    }
}
