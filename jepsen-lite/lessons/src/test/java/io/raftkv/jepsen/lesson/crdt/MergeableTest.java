package io.raftkv.jepsen.lesson.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.TreeSet;
import java.util.function.BiFunction;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

/** Copies that have seen the same changes are equal, in whichever order and however often they were merged. */
class MergeableTest {

    private static final int REPLICAS = 3;

    /**
     * One step of a run: a replica changes its copy, or merges another one's.
     *
     * @param other the replica whose copy is merged; the replica itself if it makes a change
     */
    record Step(int replica, int other, boolean adds, String element) {}

    @Provide
    Arbitrary<List<Step>> runs() {
        var replica = Arbitraries.integers().between(0, REPLICAS - 1);
        return Combinators.combine(replica, replica, Arbitraries.of(true, false), Arbitraries.of("milk", "tea"))
                .as(Step::new)
                .list()
                .ofMaxSize(15);
    }

    @Property(tries = 300)
    void copiesOfACounterAgreeOnTheNumberOfIncrements(@ForAll("runs") List<Step> run) {
        List<GrowingCounter> copies =
                play(run, GrowingCounter.ZERO, (step, copy) -> copy.increment("R" + step.replica));
        long increments =
                run.stream().filter(step -> step.replica == step.other).count();
        assertMergingIsSafe(copies);
        assertThat(copies.get(0).merge(copies.get(1)).merge(copies.get(2)).value())
                .isEqualTo(increments);
    }

    @Property(tries = 300)
    void copiesOfASetAgree(@ForAll("runs") List<Step> run) {
        assertMergingIsSafe(play(run, ObservedRemoveSet.EMPTY, MergeableTest::change));
    }

    @Property(tries = 300)
    void setWithOneReplicaIsAnOrdinarySet(@ForAll("runs") List<Step> run) {
        var ordinary = new TreeSet<String>();
        var set = ObservedRemoveSet.EMPTY;
        for (Step step : run) {
            set = change(new Step(0, 0, step.adds, step.element), set);
            if (step.adds) {
                ordinary.add(step.element);
            } else {
                ordinary.remove(step.element);
            }
            assertThat(set.elements()).isEqualTo(ordinary);
        }
    }

    private static ObservedRemoveSet change(Step step, ObservedRemoveSet set) {
        return step.adds ? set.add("R" + step.replica, step.element) : set.remove(step.element);
    }

    /** The copies of all replicas after a run. */
    private static <T extends Mergeable<T>> List<T> play(List<Step> run, T begin, BiFunction<Step, T, T> change) {
        var copies = new ArrayList<T>(Collections.nCopies(REPLICAS, begin));
        for (Step step : run) {
            T copy = copies.get(step.replica);
            copies.set(
                    step.replica,
                    step.replica == step.other ? change.apply(step, copy) : copy.merge(copies.get(step.other)));
        }
        return copies;
    }

    private static <T extends Mergeable<T>> void assertMergingIsSafe(List<T> copies) {
        T one = copies.get(0);
        T two = copies.get(1);
        T three = copies.get(2);
        assertThat(new HashSet<>(List.of(
                        one.merge(two).merge(three),
                        one.merge(two.merge(three)),
                        three.merge(two).merge(one),
                        one.merge(two).merge(three).merge(two))))
                .hasSize(1);
    }
}
