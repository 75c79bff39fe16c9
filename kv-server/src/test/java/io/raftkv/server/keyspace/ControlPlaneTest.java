package io.raftkv.server.keyspace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.client.proto.raftkv.AddKeyspaceRequest;
import io.raftkv.client.proto.raftkv.DrainMachineRequest;
import io.raftkv.client.proto.raftkv.KeyspaceStatus.Condition;
import io.raftkv.client.proto.raftkv.KeyspaceStatusRequest;
import io.raftkv.client.proto.raftkv.MoveKeyspaceRequest;
import io.raftkv.client.proto.raftkv.RemoveKeyspaceRequest;
import io.raftkv.client.proto.raftkv.SetKeyspaceRequest;
import io.raftkv.raft.core.MembershipChange;
import io.raftkv.server.catalog.Assignment;
import io.raftkv.server.catalog.Machine;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The control plane of simulated machines. */
class ControlPlaneTest {

    private static final int SEEDS = Integer.getInteger("raftkv.keyspaces.seeds", 2);

    private static MoveKeyspaceRequest move(String name, long from, long to) {
        return MoveKeyspaceRequest.newBuilder()
                .setName(name)
                .setFrom(from == 0 ? "" : "" + from)
                .setTo("" + to)
                .build();
    }

    private static SetKeyspaceRequest resize(String name, int replicas) {
        return SetKeyspaceRequest.newBuilder()
                .setName(name)
                .setReplicas(replicas)
                .build();
    }

    private static DrainMachineRequest.Builder drain(long machine) {
        return DrainMachineRequest.newBuilder().setMachine("" + machine);
    }

    @Test
    void clusterWithoutKeyspacesRecordsNothingAndRunsNoLoop() {
        var machines = new Machines(1, 3);
        machines.admin(admin -> admin.status(KeyspaceStatusRequest.getDefaultInstance()));
        var plan = machines.admin(admin -> admin.add(
                AddKeyspaceRequest.newBuilder().setName("a").setDryRun(true).build()));
        machines.turns = 0;

        machines.runFor(10);

        assertThat(plan.getSteps(1)).startsWith("a: place it on 1, 2, 3");
        assertThat(machines.catalog().isUsed()).isFalse();
        assertThat(machines.turns).isZero();
    }

    @Test
    void newKeyspaceServesWithoutWaitingForAnElectionTimeout() {
        var machines = new Machines(1, 4);
        for (int replicas : List.of(3, 1, 2, 4, 3)) {
            long start = machines.simulation.now();
            String name = "at-" + start;

            machines.add(name, replicas);

            assertThat(machines.write(name)).isEqualTo(1);
            assertThat(Duration.ofNanos(machines.simulation.now() - start)).isLessThan(Duration.ofMillis(400));
        }
    }

    @Test
    void onlyTheControllerOfAnIdleClusterLooksEverySecondHoweverManyKeyspacesItHas() {
        var machines = new Machines(1, 3);
        List.of("a", "b", "c", "d").forEach(name -> machines.add(name, 3));
        machines.runFor(15);
        long entries = machines.cluster.node(1).status().lastLogIndex();
        machines.turns = 0;

        machines.runFor(20);

        assertThat(machines.turns).isLessThanOrEqualTo(20 + 2 * 20 / 4 + 3 * 20 / 5);
        assertThat(machines.cluster.node(1).status().lastLogIndex()).isEqualTo(entries);
    }

    @Test
    void idleClusterNoticesWithinSecondsThatTheMachineOfItsControllerHasDied() {
        var machines = new Machines(1, 3);
        var names = List.of("a", "b", "c");
        names.forEach(name -> machines.add(name, 3));
        machines.runFor(15);
        long dead = machines.cluster.leaders().getFirst();

        machines.cluster.crash(dead);
        machines.runFor(9); // an election, the time of silence, and a look

        assertThat(machines.catalog().machine(dead).isUp()).isFalse();
        assertThat(names).noneMatch(name -> machines.leaderOf(name) == dead);
    }

    @Test
    void keyspaceGrowsAndShrinksWithItsData() {
        var machines = new Machines(1, 5);
        machines.add("a", 1);
        long writes = machines.write("a");

        for (int replicas : List.of(5, 2, 3, 1)) {
            machines.admin(admin -> admin.set(resize("a", replicas)));
            machines.until(() -> machines.isWhole("a")
                    && machines.cluster.ids().stream()
                                    .mapToInt(id -> machines.site(id).list().size())
                                    .sum()
                            == replicas);

            assertThat(machines.write("a")).isEqualTo(++writes);
        }
        assertThatThrownBy(() -> machines.admin(admin -> admin.set(resize("a", 6))))
                .hasMessageContaining("6 replicas need 6 machines");
    }

    @Test
    void shrinkingKeyspaceGivesUpItsSilentReplicasFirst() {
        var machines = new Machines(1, 5);
        machines.add("a", 5);
        machines.until(() -> machines.isWhole("a"));
        machines.write("a");
        machines.cluster.crash(4);
        machines.cluster.crash(5);
        machines.runFor(10);

        machines.admin(admin -> admin.set(resize("a", 1)));
        machines.until(() -> machines.isWhole("a"));

        assertThat(machines.write("a")).isEqualTo(2);
    }

    @Test
    void movedLeaderKeepsTheDataAndItsOldDirectoryIsDeleted() {
        for (int replicas : List.of(1, 3)) {
            var machines = new Machines(1, 4);
            machines.add("a", replicas);
            machines.write("a");
            long from = machines.leaderOf("a");
            long to = machines.machineWithout("a");

            machines.admin(admin -> admin.move(move("a", from, to)));
            machines.until(
                    () -> machines.isWhole("a") && machines.site(from).list().isEmpty());

            assertThat(machines.machinesOf("a")).contains(to).doesNotContain(from);
            assertThat(machines.write("a")).isEqualTo(2);
        }
    }

    @Test
    void moveToAMachineThatDiesIsGivenUpAndTheOldReplicaStays() {
        var machines = new Machines(1, 4);
        machines.add("a", 3);
        var before = machines.machinesOf("a");
        long to = machines.machineWithout("a");
        machines.site(to).failsToStart = true;

        machines.admin(admin -> admin.move(move("a", 0, to)));
        machines.cluster.crash(to);
        machines.until(() -> machines.isWhole("a"));

        assertThat(machines.machinesOf("a")).isEqualTo(before);
    }

    @Test
    void drainedMachineIsEmptiedAndFilledAgainWhenItIsUndrained() {
        var machines = new Machines(1, 4);
        var names = List.of("a", "b", "c", "d");
        names.forEach(name -> machines.add(name, 3));
        names.forEach(machines::write);

        var plan = machines.admin(admin -> admin.drain(drain(2).build()));
        machines.until(() -> machines.site(2).list().isEmpty() && names.stream().allMatch(machines::isWhole));
        machines.admin(admin -> admin.drain(drain(2).setUndo(true).build()));
        machines.until(
                () -> machines.site(2).list().size() == 3 && names.stream().allMatch(machines::isWhole));

        assertThat(plan.getStepsList())
                .filteredOn(step -> step.endsWith("because 2 is drained"))
                .hasSize(3);
        assertThat(names).allMatch(name -> machines.write(name) == 2);
    }

    @Test
    void leadersReturnToAMachineThatWasRestarted() {
        var machines = new Machines(1, 3);
        var names = List.of("a", "b", "c");
        names.forEach(name -> machines.add(name, 3));
        machines.cluster.crash(2);
        machines.until(() -> names.stream().noneMatch(name -> machines.leaderOf(name) == 2));

        machines.restart(2);

        machines.until(() -> names.stream().map(machines::leaderOf).distinct().count() == 3);
    }

    @Test
    void silentMachineIsReplacedInTimeAndDeletesItsReplicaWhenItReturns() {
        var machines = new Machines(1, 4);
        machines.add("a", 3);
        machines.write("a");
        long dead = machines.leaderOf("a");

        machines.cluster.crash(dead);
        machines.simulation.runFor(Machines.REPLACE_AFTER.minusSeconds(1));
        assertThat(machines.status("a").getCondition()).isEqualTo(Condition.DEGRADED);
        assertThat(machines.keyspace("a").isMoving()).isFalse();
        machines.until(() -> machines.isWhole("a"));
        machines.restart(dead);

        assertThat(machines.site(dead).list()).hasSize(1);
        machines.until(() -> machines.site(dead).list().isEmpty());
        assertThat(machines.write("a")).isEqualTo(2);
    }

    @Test
    void removedMachineIsReplacedAtOnce() {
        var machines = new Machines(1, 4);
        machines.add("a", 3);
        long removed = machines.machinesOf("a").stream()
                .filter(id -> !machines.cluster.leaders().contains(id))
                .findFirst()
                .orElseThrow();
        long start = machines.simulation.now();

        machines.await(machines.cluster
                .node(machines.machineWithout("a"))
                .changeMembers(MembershipChange.of(new MembershipChange.Step.Remove(removed))));
        machines.cluster.crash(removed);
        machines.until(() -> machines.isWhole("a"));

        assertThat(Duration.ofNanos(machines.simulation.now() - start)).isLessThan(Machines.REPLACE_AFTER);
        assertThat(machines.catalog().machines()).noneMatch(machine -> machine.id() == removed);
    }

    @Test
    void replicaThatHasLostItsDirectoryIsNotCreatedAgainEvenIfAnOldCatalogCallsItPlanned() {
        var machines = new Machines(1, 3);
        var site = machines.site(2);
        site.flushes = false;
        site.store.onCatalogChange(() -> site.store.catalog().keyspaces().stream()
                .map(keyspace -> keyspace.replicaOn(2))
                .filter(replica -> replica != null && replica.stage() == Assignment.Stage.PLANNED)
                .forEach(planned -> site.memory.flush()));
        machines.add("a", 3);
        machines.write("a");
        machines.until(() -> machines.isWhole("a"));
        long lost = machines.keyspace("a").replicaOn(2).server();

        machines.cluster.crash(2);
        site.loseDirectories();
        machines.cluster.network().unplug(2);
        machines.restart(2);
        machines.runFor(3);
        assertThat(site.store.catalog().named("a").replicaOn(2).stage()).isEqualTo(Assignment.Stage.PLANNED);
        assertThat(site.list()).isEmpty();
        machines.cluster.network().plugIn(2);
        machines.until(() -> machines.isWhole("a"));

        assertThat(machines.keyspace("a").replicaOn(2).server()).isGreaterThan(lost);
        assertThat(machines.write("a")).isEqualTo(2);
    }

    @Test
    void replicaThatHasLostAcknowledgedEntriesIsReplaced() {
        for (int seed = 1; seed <= 5; seed++) {
            var machines = new Machines(seed, 3);
            long lost = rollBackAFollower(machines, 3).server();

            machines.until(() -> machines.keyspace("a").replica(lost) == null && machines.isWhole("a"));

            assertThat(machines.write("a")).isEqualTo(3);
        }
    }

    @Test
    void shrinkingKeyspaceNeverWaitsForAReplicaThatHasLostEntries() {
        for (int seed = 1; seed <= 10; seed++) {
            var machines = new Machines(seed, 3);
            rollBackAFollower(machines, 3);

            machines.admin(admin -> admin.set(resize("a", 2)));

            machines.until(() -> machines.keyspace("a").wantedReplicas() == 2 && machines.isWhole("a"));
            assertThat(machines.write("a")).isEqualTo(3);
        }
    }

    @Test
    void replicaThatHasLostEntriesCatchesUpInANewTermIfTheMajorityNeedsIt() {
        var machines = new Machines(1, 3);
        long lost = rollBackAFollower(machines, 2).server();
        long term = machines.keyspace("a").term();

        machines.until(() -> machines.keyspace("a").term() > term && machines.isWhole("a"));

        assertThat(machines.keyspace("a").replica(lost).isLost()).isFalse();
        assertThat(machines.write("a")).isEqualTo(3);
    }

    @Test
    void machineThatHasLostEntriesOfTheFirstKeyspaceIsUpAsLongAsItAnswers() {
        var machines = new Machines(2, 3); // with some seeds, the entry survives the crash although it was not forced
        machines.add("a", 3);
        machines.runFor(10);
        long leader = machines.cluster.leaders().getFirst();
        long stale = leader % 3 + 1;
        machines.site(stale).flushes = false;
        machines.cluster.disk(stale).lieAboutForce();
        machines.admin(admin -> admin.set(SetKeyspaceRequest.newBuilder()
                .setName("a")
                .setQuotaBytes(1 << 30)
                .build()));
        machines.simulation.runFor(Duration.ofMillis(100));
        machines.cluster.crash(stale);
        machines.restart(stale);

        machines.runFor(30);
        assertThat(machines.cluster.node(leader).peersWithLostEntries()).containsExactly(stale);
        assertThat(machines.catalog().machine(stale).isUp()).isTrue();

        machines.cluster.crash(stale);
        machines.until(() -> !machines.catalog().machine(stale).isUp());
        assertThat(machines.catalog().machine(stale).health()).isEqualTo(Machine.Health.SILENT);
    }

    /** Adds the keyspace {@code a} with two writes. A follower loses the second, and no entry of the first keyspace. */
    private static Assignment rollBackAFollower(Machines machines, int replicas) {
        machines.add("a", replicas);
        machines.write("a");
        machines.until(() -> machines.isWhole("a"));
        machines.runFor(10);
        // The last one, because a keyspace that shrinks gives up the first.
        Assignment follower = machines.keyspace("a").replicas().reversed().stream()
                .filter(replica -> replica.machine() != machines.leaderOf("a"))
                .findFirst()
                .orElseThrow();
        machines.cluster.disk(follower.machine()).lieAboutForce();
        machines.write("a");
        machines.simulation.runFor(Duration.ofMillis(100));
        machines.cluster.crash(follower.machine());
        machines.cluster.disk(follower.machine()).repair();
        machines.restart(follower.machine());
        return follower;
    }

    @Test
    void replicaThatIsNewerThanAnOldCatalogIsNotDeleted() {
        var machines = new Machines(1, 3);
        machines.add("a", 3);
        machines.runFor(2);
        machines.site(2).flushes = false;
        machines.add("b", 3);
        machines.until(() -> machines.isWhole("b"));

        machines.cluster.crash(2);
        machines.cluster.network().unplug(2);
        machines.restart(2);
        machines.runFor(3);

        assertThat(machines.site(2).store.catalog().named("b")).isNull();
        assertThat(machines.site(2).list()).hasSize(2);
    }

    @Test
    void keyspaceStartsAfterACrashWithoutAMajorityOfTheFirstKeyspace() {
        var machines = new Machines(1, 3);
        machines.add("a", 1);
        machines.write("a");
        long home = machines.leaderOf("a");
        machines.runFor(2);

        machines.cluster.ids().forEach(machines.cluster::crash);
        machines.restart(home);
        machines.runFor(1);

        assertThat(machines.site(home).nodes).hasSize(1);
        var node = machines.site(home).nodes.values().iterator().next();
        assertThat(machines.await(node.propose(ByteBuffer.allocate(1)))).isEqualTo(2);
    }

    @Test
    void keyspaceThatHasLostItsMajorityIsReportedAndNeverCreatedAgain() {
        var machines = new Machines(1, 3);
        machines.add("a", 1);
        long home = machines.leaderOf("a");

        machines.cluster.crash(home);
        machines.site(home).loseDirectories();
        machines.restart(home);
        machines.runFor(30);

        assertThat(machines.status("a").getCondition()).isEqualTo(Condition.NO_MAJORITY);
        assertThat(machines.status("a").getNotes(0)).endsWith("is lost, because its data is missing");
        assertThat(machines.cluster.ids())
                .allMatch(id -> machines.site(id).list().isEmpty());
    }

    @Test
    void replicaThatFailsToStartIsReplacedWithoutHasteUntilItWorks() {
        var machines = new Machines(1, 3);
        machines.site(3).failsToStart = true;
        machines.add("a", 3);
        machines.runFor(25);
        assertThat(machines.write("a")).isEqualTo(1);
        assertThat(machines.site(3).creations).isBetween(2, 3);

        machines.site(3).failsToStart = false;

        machines.until(() -> machines.isWhole("a"));
    }

    @Test
    void keyspaceWhoseReplicasAllFailToStartForAWhileKeepsItsData() {
        var machines = new Machines(1, 3);
        machines.add("a", 3);
        machines.write("a");
        machines.until(() -> machines.isWhole("a"));
        for (long id : machines.cluster.ids()) {
            machines.cluster.crash(id);
            machines.site(id).failsToStart = true;
        }
        machines.cluster.ids().forEach(machines::restart);
        machines.until(() -> machines.keyspace("a") != null
                && machines.keyspace("a").replicas().stream()
                                .filter(Assignment::isLost)
                                .count()
                        == 3);

        machines.cluster.ids().forEach(id -> machines.site(id).failsToStart = false);
        machines.until(() -> machines.isWhole("a"));

        assertThat(machines.write("a")).isEqualTo(2);
    }

    @Test
    void keyspaceWithTheNameOfARemovedOneIsEmpty() {
        var machines = new Machines(1, 3);
        machines.add("a", 3);
        machines.write("a");
        machines.until(() -> machines.isWhole("a"));
        machines.cluster.crash(3);
        machines.runFor(8);

        machines.admin(admin ->
                admin.remove(RemoveKeyspaceRequest.newBuilder().setName("a").build()));
        machines.add("a", 3);
        machines.restart(3);
        machines.until(() -> machines.isWhole("a"));

        assertThat(machines.write("a")).isEqualTo(1);
        assertThat(machines.cluster.ids())
                .allMatch(id -> machines.site(id).list().size() == 1);
    }

    @Test
    void movesAndDrainsThatCrashesInterruptEndWithWholeKeyspacesAndNoLeftovers() {
        LongStream.rangeClosed(1, SEEDS).forEach(ControlPlaneTest::interruptMoves);
    }

    private static void interruptMoves(long seed) {
        var machines = new Machines(seed, 5);
        var random = machines.simulation.random("operator");
        var names = List.of("a", "b", "c");
        names.forEach(name -> machines.add(name, name.equals("a") ? 1 : 3));
        names.forEach(machines::write);
        for (int step = 0; step < 40; step++) {
            long id = 1 + random.nextInt(5);
            switch (random.nextInt(7)) {
                case 0, 1 -> machines.ask(admin -> admin.move(move(names.get(random.nextInt(3)), 0, id)));
                case 2 ->
                    machines.ask(admin ->
                            admin.drain(drain(id).setUndo(random.nextBoolean()).build()));
                case 3 -> {
                    machines.cluster.ids().forEach(machines::restart);
                    machines.cluster.crash(id);
                }
                case 4 -> machines.cluster.network().unplug(id);
                case 5 -> machines.ask(admin -> admin.set(resize("b", 1 + random.nextInt(5))));
                default -> machines.cluster.ids().forEach(machines.cluster.network()::plugIn);
            }
            machines.simulation.runFor(Duration.ofMillis(1L << random.nextInt(13)));
        }
        machines.cluster.ids().forEach(machines.cluster.network()::plugIn);
        machines.cluster.ids().forEach(machines::restart);
        machines.runFor(10);
        machines.cluster
                .ids()
                .forEach(id -> machines.admin(
                        admin -> admin.drain(drain(id).setUndo(true).build())));

        machines.until(() -> names.stream().allMatch(machines::isWhole)
                && machines.cluster.ids().stream()
                                .mapToInt(id -> machines.site(id).list().size())
                                .sum()
                        == 4 + machines.keyspace("b").wantedReplicas());
        assertThat(names).as("seed " + seed).allMatch(name -> machines.write(name) == 2);
    }

    @Test
    void keyspaceThatLosesOneOfTwoFoundersBeforeItsFirstElectionBeginsAgain() {
        var machines = new Machines(1, 3);
        LongStream.rangeClosed(1, 3).forEach(id -> machines.site(id).failsToStart = id != 1);
        machines.admin(admin -> admin.drain(drain(3).build()));
        machines.admin(admin -> admin.add(
                AddKeyspaceRequest.newBuilder().setName("a").setReplicas(2).build()));
        machines.until(() -> machines.keyspace("a").replicas().stream().anyMatch(Assignment::isLost));

        machines.cluster.crash(2);
        machines.site(3).failsToStart = false;
        machines.admin(admin -> admin.drain(drain(3).setUndo(true).build()));

        machines.until(() -> machines.isWhole("a"));
        assertThat(machines.machinesOf("a")).containsExactlyInAnyOrder(1L, 3L);
        assertThat(machines.write("a")).isEqualTo(1);
    }

    @Test
    void shrinkingGivesUpReplicasButNeverTheLastOne() {
        var machines = new Machines(1, 3);
        machines.add("a", 3);
        machines.write("a");

        LongStream.rangeClosed(1, 3)
                .forEach(id -> machines.admin(
                        admin -> admin.drain(drain(id).setShrink(true).build())));
        machines.runFor(60);

        assertThat(machines.machinesOf("a")).hasSize(1);
        assertThat(machines.write("a")).isEqualTo(2);
    }
}
