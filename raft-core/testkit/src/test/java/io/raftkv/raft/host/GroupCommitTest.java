package io.raftkv.raft.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.raft.sim.Link;
import io.raftkv.raft.storage.Replica;
import io.raftkv.raft.storage.StorageException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("slow")
class GroupCommitTest {

    private static Hosts running(long seed, int groups) {
        var hosts = new Hosts(seed, 3, groups);
        hosts.runFor(5);
        return hosts;
    }

    private static List<String> journalOf(Hosts hosts, long host) {
        return hosts.machines.disk(host).paths().stream()
                .filter(path -> path.startsWith("host/journal/"))
                .toList();
    }

    @Test
    void writesOfManyGroupsShareAForce() {
        var hosts = running(1, 20);
        var perForce = Duration.ofMillis(20);
        hosts.machines.ids().forEach(id -> hosts.machines.disk(id).slowDown(perForce));
        long begin = hosts.simulation.now();

        var answers = hosts.groups.stream().map(group -> hosts.add(group, 1, 1)).toList();

        assertThat(answers.stream().map(hosts::await)).containsOnly(1L);
        assertThat(Duration.ofNanos(hosts.simulation.now() - begin)).isLessThan(perForce.multipliedBy(10));
    }

    @Test
    void journalDoesNotGrowWithTheLogsEvenIfAReplicaHasStopped() {
        var hosts = running(2, 2);
        hosts.await(hosts.add(3, 1, 1));
        hosts.node(3, 1).close();

        LongStream.range(0, 100).forEach(i -> hosts.await(hosts.add(2, 1, 1)));

        hosts.runFor(1);
        assertThat(journalOf(hosts, 1)).hasSizeLessThanOrEqualTo(2).noneMatch(path -> path.endsWith("01.journal"));
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Long.getLong("raftkv.host.seeds", 12));
    }

    /** Partitions leave entries that are truncated later, and lagging replicas that need snapshots. */
    @ParameterizedTest
    @MethodSource("seeds")
    void acknowledgedWritesSurvivePowerLossesOfAllHosts(long seed) {
        var hosts = running(seed, 3);
        var random = hosts.simulation.random("faults");
        var acknowledged = new HashMap<Long, Long>();
        for (int round = 0; round < 12; round++) {
            hosts.machines.network().heal();
            long victim = random.nextLong(1, 4);
            if (random.nextBoolean()) {
                hosts.machines
                        .network()
                        .cut(List.of(new Link(victim, victim % 3 + 1), new Link(victim, (victim + 1) % 3 + 1)));
            }
            var answers = new ArrayList<CompletableFuture<?>>();
            for (int writes = random.nextInt(150); writes > 0; writes--) {
                long group = hosts.groups.get(random.nextInt(3));
                answers.add(hosts.add(group, random.nextLong(1, 4), 1)
                        .thenAccept(sum -> acknowledged.merge(group, sum, Math::max)));
                hosts.simulation.runFor(Duration.ofMillis(random.nextInt(60)));
            }
            switch (random.nextInt(4)) {
                case 0 -> hosts.machines.ids().forEach(hosts.machines::crash);
                case 1 -> hosts.machines.crash(random.nextLong(1, 4));
                case 2 -> hosts.machines.kill(random.nextLong(1, 4));
                default -> {}
            }
            hosts.machines.ids().forEach(hosts::restart);
        }
        hosts.machines.network().heal();
        hosts.runFor(10);

        assertThat(acknowledged).hasSize(3);
        acknowledged.forEach((group, sum) -> {
            for (long host = 1; host <= 3; host++) {
                assertThat(hosts.await(hosts.add(group, host, 0))).isGreaterThanOrEqualTo(sum);
            }
        });
    }

    @Test
    void failedForceFailsTheHostAndAcknowledgesNothingMore() {
        var hosts = running(3, 1);
        hosts.machines.ids().forEach(id -> hosts.machines.disk(id).failNextForce());

        assertThat(hosts.await(hosts.add(2, 1, 1))).isNull();

        assertThat(hosts.host(1).failure()).isCompletedExceptionally();
    }

    @Test
    void hostRefusesAJournalThatIsDamagedBeforeItsLastRecord() {
        var hosts = running(4, 1);
        LongStream.range(0, 3).forEach(i -> hosts.await(hosts.add(2, 1, 1)));
        hosts.machines.kill(1);

        hosts.machines.disk(1).corrupt(journalOf(hosts, 1).getLast(), 4096 + 20);

        assertThatThrownBy(() -> hosts.restart(1))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining(".journal in data directory")
                .hasMessageContaining("is damaged at offset 4096");
    }

    @Test
    void hostRefusesToStartWithoutItsJournal() {
        var hosts = running(5, 1);
        hosts.machines.kill(1);

        journalOf(hosts, 1).forEach(hosts.machines.disk(1)::delete);

        assertThatThrownBy(() -> hosts.restart(1)).hasMessageContaining("has replicas but no journal");
    }

    @Test
    void deletedReplicaLeavesNoFileAndOnlyAStoppedOneCanBeDeleted() {
        var hosts = running(6, 1);
        var replica = new Replica(2, Hosts.serverOn(1));
        hosts.await(hosts.add(2, 1, 1));
        assertThatThrownBy(() -> hosts.host(1).delete(replica)).hasMessageContaining("while it runs");
        assertThatThrownBy(() -> hosts.host(1).environmentOf(replica)).hasMessageContaining("runs on this host");

        hosts.node(2, 1).close();
        hosts.host(1).delete(replica);

        assertThat(hosts.host(1).replicas()).isEmpty();
        assertThatThrownBy(() -> hosts.host(1).environmentOf(replica)).hasMessageContaining("was not created");
    }
}
