package io.raftkv.raft.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.raft.core.AppendEntries;
import io.raftkv.raft.sim.Parcel;
import io.raftkv.raft.transport.Freight;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Simulated work takes no time, so slow disks stand in for the queues of an overloaded host. Host 1 leads all groups. */
class ProposalBatchingTest {
    private static final int MANY = 10;
    private static final Duration SLOW_FORCE = Duration.ofMillis(30);
    private static final Duration BETWEEN_WRITES = Duration.ofMillis(20);

    private final Map<Long, List<CompletableFuture<Long>>> answers = new HashMap<>();
    private Hosts hosts;

    private void start(long seed, int groups) {
        hosts = new Hosts(seed, 3, groups);
        hosts.runFor(5);
        for (long group : hosts.groups) {
            hosts.await(hosts.node(group, hosts.leaderOf(group, 1)).transferLeadership(Hosts.serverOn(1)));
        }
        hosts.runFor(1);
    }

    private void overload() {
        hosts.processorLoad = 1;
        hosts.machines.ids().forEach(id -> hosts.machines.disk(id).slowDown(SLOW_FORCE));
    }

    /** Adds 1 in each group at regular times, at each host in turn, without waiting for the answers. */
    private void write(List<Long> groups, int times) {
        for (int i = 0; i < times; i++) {
            for (long group : groups) {
                var its = answers.computeIfAbsent(group, any -> new ArrayList<>());
                long host = its.size() % 3 + 1;
                its.add(
                        hosts.machines.isRunning(host)
                                ? hosts.add(group, host, 1)
                                : CompletableFuture.completedFuture(null));
            }
            hosts.simulation.runFor(BETWEEN_WRITES);
        }
    }

    private double entriesPerMessage() {
        write(hosts.groups, 100);
        var sizes = new IntSummaryStatistics();
        hosts.machines.network().observe((parcel, time) -> {
            if (parcel instanceof Parcel.OfFreight(Freight.OfMessage freight)
                    && freight.message() instanceof AppendEntries request
                    && !request.entries().isEmpty()) {
                sizes.accept(request.entries().size());
            }
        });
        write(hosts.groups, 50);
        return sizes.getAverage();
    }

    @Test
    void overloadedHostWithManyLeadersAppendsInBatchesAndAnswersEveryWrite() {
        start(1, MANY);
        overload();

        assertThat(entriesPerMessage()).isGreaterThan(3);

        hosts.runFor(1);
        answers.values().forEach(its -> assertThat(its).allMatch(answer -> answer.state() == Future.State.SUCCESS));
    }

    @Test
    void followersOfABatchingLeaderHearFromItThreeTimesPerElectionTimeoutAlsoWhenTheLoadEnds() {
        start(7, MANY);
        overload();
        write(hosts.groups, 100);
        var times = new ArrayList<Long>();
        hosts.machines.network().observe((parcel, time) -> {
            if (parcel instanceof Parcel.OfFreight(Freight.OfMessage freight)
                    && freight.group() == hosts.groups.getFirst()
                    && freight.to() == 2) {
                times.add(hosts.simulation.now());
            }
        });

        for (int pause = 0; pause < 600; pause += 100) {
            write(hosts.groups, 30);
            hosts.simulation.runFor(Duration.ofMillis(pause));
        }

        times.add(hosts.simulation.now());
        assertThat(IntStream.range(1, times.size()).mapToObj(i -> Duration.ofNanos(times.get(i) - times.get(i - 1))))
                .hasSizeGreaterThan(15)
                .allMatch(gap -> gap.toMillis() <= 334);
    }

    @Test
    void hostThatKeepsUpDelaysNoWrite() {
        start(2, MANY);
        hosts.processorLoad = 1;

        assertThat(entriesPerMessage()).isBetween(1.0, 1.1);
    }

    @Test
    void hostWithSlowDisksAndIdleProcessorsDelaysNoWrite() {
        start(5, MANY);
        overload();
        hosts.processorLoad = 0.5;

        assertThat(entriesPerMessage()).isBetween(1.0, 1.1);
    }

    /** The target is left out: it gives up its writes if the refusal does not arrive together with TimeoutNow. */
    @Test
    void transferOfTheLeadershipTakesHeldBackWritesToTheNextLeader() {
        start(6, MANY);
        overload();
        write(hosts.groups, 100);
        long group = hosts.groups.getFirst();
        var log = hosts.node(group, 1).raft().log();
        for (long before = log.lastIndex(); log.lastIndex() == before; ) {
            write(hosts.groups, 1);
        }
        hosts.simulation.runFor(SLOW_FORCE.multipliedBy(3));
        var heldBack = List.of(hosts.add(group, 1, 1), hosts.add(group, 3, 1));
        hosts.simulation.runFor(Duration.ofMillis(5));
        assertThat(log.commitIndex()).as("nothing was appended").isEqualTo(log.lastIndex());

        transferAll();

        assertThat(heldBack.stream().map(hosts::await)).doesNotContainNull();
        assertThat(hosts.leaderOf(group, 3)).isEqualTo(2);
    }

    private void transferAll() {
        for (long group : hosts.groups) {
            var unused = hosts.node(group, 1).transferLeadership(Hosts.serverOn(2));
        }
    }

    @Test
    void hostWithFewBusyLeadersDelaysNoWrite() {
        start(3, 3);
        overload();

        assertThat(entriesPerMessage()).isBetween(1.0, 1.1);
    }

    @Test
    void loneClientIsNotDelayedByTheBatchesOfOtherGroups() {
        start(4, MANY + 1);
        overload();
        long own = hosts.groups.getLast();
        var others = hosts.groups.subList(0, MANY);
        write(others, 100);

        for (int i = 0; i < 20; i++) {
            long before = hosts.node(own, 1).raft().log().lastIndex();
            var answer = hosts.add(own, 1, 1);
            hosts.simulation.runFor(Duration.ofMillis(1));
            assertThat(hosts.node(own, 1).raft().log().lastIndex()).isEqualTo(before + 1);
            while (!answer.isDone()) {
                write(others, 1);
            }
        }
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Long.getLong("raftkv.host.seeds", 3));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void heldBackWriteTakesEffectAtMostOnceIfItsLeaderIsLost(long seed) {
        start(seed, MANY);
        overload();
        write(hosts.groups, 100 + hosts.simulation.random("faults").nextInt(20));

        switch ((int) (seed % 3)) {
            case 0 -> hosts.machines.crash(1);
            case 1 -> hosts.machines.network().unplug(1);
            default -> transferAll();
        }
        write(hosts.groups, 30);
        hosts.runFor(15);

        answers.forEach((group, its) -> {
            var sums = its.stream()
                    .filter(CompletableFuture::isDone) // a crash leaves the others open
                    .map(hosts::await)
                    .filter(Objects::nonNull)
                    .toList();
            assertThat(sums).hasSizeGreaterThan(80).doesNotHaveDuplicates();
            assertThat(hosts.await(hosts.add(group, 2, 0))).isBetween((long) sums.size(), (long) its.size());
        });
    }
}
