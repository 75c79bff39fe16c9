package io.raftkv.raft.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Slow disks stand in for the queues of an overloaded host. Host 1 leads all groups. */
class OverloadedHostTest {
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

    @Test
    void overloadedHostWithManyLeadersAnswersEveryWrite() {
        start(1, MANY);
        overload();
        write(hosts.groups, 150);
        hosts.runFor(1);

        answers.values().forEach(its -> assertThat(its).allMatch(answer -> answer.state() == Future.State.SUCCESS));
    }

    private void transferAll() {
        for (long group : hosts.groups) {
            var _ = hosts.node(group, 1).transferLeadership(Hosts.serverOn(2));
        }
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Long.getLong("raftkv.host.seeds", 3));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void writeTakesEffectAtMostOnceIfItsLeaderIsLost(long seed) {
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
