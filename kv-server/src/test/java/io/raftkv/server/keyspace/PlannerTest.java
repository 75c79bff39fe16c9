package io.raftkv.server.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.server.catalog.Assignment;
import io.raftkv.server.catalog.Catalog;
import io.raftkv.server.catalog.Changes;
import io.raftkv.server.catalog.Keyspace;
import io.raftkv.server.catalog.Machine.Health;
import io.raftkv.server.proto.CatalogChange;
import io.raftkv.server.proto.CatalogChange.Report.Event;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

class PlannerTest {

    @Test
    void newReplicasGoToTheMachinesWithTheMostRoom() {
        var cluster =
                new Cluster().machine("", 100).machine("", 500).machine("", 900).machine("", 300);

        assertThat(cluster.add("a", 2).machinesOf("a")).containsExactlyInAnyOrder(2L, 3L);
    }

    @Test
    void ofMachinesWithAboutAsMuchRoomTheOneWithTheFewestReplicasIsChosen() {
        var cluster =
                new Cluster().machine("", 1000).machine("", 900).add("a", 1).add("b", 1);

        assertThat(cluster.machinesOf("a")).containsExactly(1L);
        assertThat(cluster.machinesOf("b")).containsExactly(2L);
    }

    @Test
    void failureDomainGetsOnlyOneReplicaEvenIfItHasTheMostRoom() {
        var cluster = new Cluster()
                .machine("east", 900)
                .machine("east", 900)
                .machine("west", 100)
                .add("a", 3);

        assertThat(cluster.machinesOf("a")).containsExactlyInAnyOrder(1L, 3L);
        assertThat(cluster.notes())
                .singleElement()
                .asString()
                .startsWith("a: should add a replica, because it has only 2 of 3, but no other machine can take it");
    }

    @Test
    void keyspaceThatHasAMajorityOnlyWithALeavingReplicaIsToldTheWayOut() {
        var cluster = new Cluster().machine("", 1).machine("", 1).machine("", 1).add("a", 3);
        long group = cluster.catalog.named("a").group();
        cluster.apply(Changes.configure(group, 2, null, null));
        cluster.plan().steps().forEach(cluster::apply);
        assertThat(cluster.notes()).noneMatch(note -> note.contains("restore a FILE --replace a"));

        cluster.apply(Changes.lost(
                group, cluster.catalog.named("a").staying().getFirst().server(), "it is gone"));

        assertThat(cluster.notes()).anyMatch(note -> note.contains("restore a FILE --replace a"));
    }

    @Test
    void replicaMovesWhenItsMachineJoinsTheFailureDomainOfAnother() {
        var cluster =
                new Cluster().machine("east", 1).machine("west", 1).add("a", 2).machine("north", 1);

        cluster.apply(Changes.describe(2, "east", 1));

        assertThat(cluster.notes())
                .containsExactly("a: move the replica on n2 to n3, because two replicas are in failure domain east");
    }

    @Test
    void newMachineGetsItsShareOfReplicasAndLeadersWithTheFewestMoves() {
        var cluster = Cluster.of(3).keyspaces(8).machine("", 1);

        cluster.settle();

        assertThat(cluster.names.keySet())
                .allMatch(id ->
                        cluster.layout().replicasOn(id) == 6 && cluster.layout().leadersOn(id) == 2);
        assertThat(cluster.moves).isEqualTo(6);
    }

    @Test
    void keyspaceThatHasJustChangedIsNotBalanced() {
        var cluster = Cluster.of(3).keyspaces(8).machine("", 1);

        assertThat(Planner.plan(cluster.layout(), group -> false, Planner.COPIES_AT_ONCE)
                        .steps())
                .isEmpty();
    }

    @Test
    void moveOfAnOperatorIsNotUndone() {
        var cluster = Cluster.of(2).add("a", 1).add("b", 1);
        Keyspace b = cluster.catalog.named("b");
        cluster.apply(Changes.moveByHand(b.group(), b.replicas().getFirst().server(), 1));

        cluster.settle();

        assertThat(cluster.machinesOf("b")).containsExactly(1L);
    }

    @Test
    void onlyAFewKeyspacesMoveAtATimeAndADrainLeavesRoomForRepairs() {
        var cluster = Cluster.of(5).keyspaces(20);
        cluster.apply(Changes.drain(1));
        cluster.plan().steps().forEach(cluster::apply);
        assertThat(cluster.catalog.keyspaces()).filteredOn(Keyspace::isMoving).hasSize(2);
        assertThat(cluster.notes()).anyMatch(note -> note.contains("after the moves of other keyspaces"));

        cluster.apply(Changes.judge(2, Health.GONE));
        cluster.plan().steps().forEach(cluster::apply);

        assertThat(cluster.layout().copies()).isEqualTo(4);
    }

    @Test
    void keyspaceWithoutAMajorityIsOnlyReported() {
        var cluster = Cluster.of(3).add("a", 3).machine("", 1).machine("", 1);
        cluster.apply(Changes.judge(1, Health.GONE));
        cluster.apply(Changes.judge(2, Health.GONE));

        assertThat(cluster.plan().steps()).isEmpty();
        assertThat(cluster.notes())
                .containsExactly(
                        "a: has no majority; bring its machines back. If they are lost for good, use kvctl keyspace recover or restore");
    }

    @Test
    void machinesThatHaveNotReportedYetAreNotCalledMissing() {
        var cluster = new Cluster();
        cluster.names.putAll(Map.of(1L, "n1", 2L, "n2", 3L, "n3"));
        cluster.apply(Changes.add("a", 3, 0));
        assertThat(cluster.notes()).containsExactly("a: waits for n1, n2, n3 to report their free space");

        cluster.apply(Changes.describe(1, "", 1));
        cluster.apply(Changes.describe(2, "", 1));
        cluster.settle();
        assertThat(cluster.notes()).containsExactly("a: waits for n3 to report its free space");

        cluster.apply(Changes.judge(3, Health.SILENT));
        assertThat(cluster.notes()).singleElement().asString().contains("no other machine can take it");
    }

    @Test
    void keyspaceThatWasPlacedOnADeadMachineIsPlacedAgain() {
        var cluster = Cluster.of(3);
        cluster.apply(Changes.judge(3, Health.SILENT));
        cluster.apply(Changes.add("a", 3, 0));
        cluster.plan().steps().forEach(cluster::apply);
        cluster.apply(Changes.judge(2, Health.SILENT));
        assertThat(cluster.notes()).singleElement().asString().startsWith("a: cannot start: it needs 2 running");

        cluster.apply(Changes.judge(3, Health.UP));
        cluster.settle();

        assertThat(cluster.machinesOf("a")).containsExactlyInAnyOrder(1L, 3L);
        assertThat(cluster.catalog.named("a").term()).isPositive();
    }

    @Property(tries = 60)
    void afterAnyEventsThePlansEndWithReplicasApartAndDrainedMachinesEmptyIfThereIsAPlace(@ForAll long seed) {
        var random = new SplittableRandom(seed);
        var cluster = Cluster.of(3);
        for (int step = 0; step < 30; step++) {
            long machine = List.copyOf(cluster.names.keySet()).get(random.nextInt(cluster.names.size()));
            switch (random.nextInt(8)) {
                case 0 -> cluster.machine("zone" + random.nextInt(5), 1 + random.nextInt(3));
                case 1 -> cluster.apply(random.nextBoolean() ? Changes.drain(machine) : Changes.undrain(machine));
                case 2 -> cluster.apply(Changes.judge(machine, Health.values()[random.nextInt(3)]));
                case 3 -> cluster.names.remove(cluster.names.size() > 3 ? machine : 0);
                case 4 -> cluster.plan().steps().forEach(cluster::apply);
                case 5 -> cluster.settle();
                default -> cluster.apply(Changes.add("k" + step, 1 + random.nextInt(3), 0));
            }
        }
        cluster.names.keySet().forEach(id -> cluster.apply(Changes.judge(id, Health.UP)));
        cluster.machine("", 1).machine("", 1).machine("", 1).settle();

        Layout layout = cluster.layout();
        assertThat(cluster.catalog.keyspaces()).filteredOn(layout::hasMajority).allSatisfy(keyspace -> {
            var machines = keyspace.replicas().stream().map(layout::machineOf).toList();
            assertThat(machines)
                    .hasSize(keyspace.wantedReplicas())
                    .allMatch(one -> layout.isMember(one.id()) && !one.draining())
                    .allMatch(one -> machines.stream().filter(one::failsWith).count() == 1);
        });
    }

    /** A catalog whose machines carry out every plan at once. */
    private static final class Cluster {
        final SortedMap<Long, String> names = new TreeMap<>();
        Catalog catalog = Catalog.EMPTY;
        long lastMachine;
        int moves;

        static Cluster of(int machines) {
            var cluster = new Cluster();
            for (int i = 0; i < machines; i++) {
                cluster.machine("", 1);
            }
            return cluster;
        }

        Cluster machine(String domain, long capacity) {
            lastMachine++;
            names.put(lastMachine, "n" + lastMachine);
            apply(Changes.describe(lastMachine, domain, capacity));
            return this;
        }

        Cluster add(String name, int replicas) {
            apply(Changes.add(name, replicas, 0));
            settle();
            return this;
        }

        Cluster keyspaces(int count) {
            for (int i = 0; i < count; i++) {
                add("k" + i, 3);
            }
            return this;
        }

        void apply(CatalogChange change) {
            moves += change.hasMove() ? 1 : 0;
            catalog = catalog.after(change);
        }

        void settle() {
            for (int round = 0; round < 100; round++) {
                Catalog before = catalog;
                plan().steps().forEach(this::apply);
                catalog.keyspaces().stream().filter(layout()::hasMajority).forEach(this::carryOut);
                if (catalog.equals(before)) {
                    return;
                }
            }
            throw new AssertionError("the plans never end: " + notes());
        }

        private void carryOut(Keyspace keyspace) {
            long group = keyspace.group();
            var working = keyspace.staying().stream().filter(layout()::works).toList();
            for (Assignment replica : working) {
                apply(Changes.report(group, replica.server(), Event.CREATED));
                apply(Changes.report(group, replica.server(), Event.VOTES));
            }
            keyspace.replicas().stream()
                    .filter(replica -> replica.isLost() || working.size() >= keyspace.wantedReplicas())
                    .forEach(replica -> apply(Changes.report(group, replica.server(), Event.LEFT)));
            if (keyspace.preferred() != 0) {
                apply(Changes.leads(group, keyspace.preferred(), keyspace.term() + 1));
            } else if (catalog.keyspace(group).leader() == 0 && !working.isEmpty()) {
                apply(Changes.leads(group, working.getLast().server(), keyspace.term() + 1));
            }
        }

        Layout layout() {
            return new Layout(catalog, names);
        }

        PlacementPlan plan() {
            return Planner.plan(layout(), group -> true, Planner.COPIES_AT_ONCE);
        }

        List<String> notes() {
            return plan().notes().stream().map(PlacementPlan.Note::toString).toList();
        }

        List<Long> machinesOf(String name) {
            return catalog.named(name).replicas().stream()
                    .map(Assignment::machine)
                    .toList();
        }
    }
}
