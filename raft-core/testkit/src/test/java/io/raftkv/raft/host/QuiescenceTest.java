package io.raftkv.raft.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.MembershipChange;
import io.raftkv.raft.core.PeerProgress;
import io.raftkv.raft.sim.Link;
import io.raftkv.raft.sim.Packet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class QuiescenceTest {
    private static final long GROUP = 2;
    private static final List<Link> LINKS =
            List.of(new Link(1, 2), new Link(2, 1), new Link(1, 3), new Link(3, 1), new Link(2, 3), new Link(3, 2));

    private static Hosts quiesced(long seed, int machines, int groups) {
        var hosts = new Hosts(seed, machines, groups);
        hosts.runFor(8);
        assertQuiesces(hosts);
        return hosts;
    }

    private static void assertQuiesces(Hosts hosts) {
        long before = hosts.turns;
        hosts.runFor(5);
        assertThat(hosts.turns - before).as("turns of the replicas' loops").isZero();
    }

    private static long followerOf(Hosts hosts) {
        return hosts.leaderOf(GROUP, 1) % 3 + 1;
    }

    @Test
    void idleGroupsRunNoLoopAndKeepTheirLeadersWhenWorkArrives() {
        var hosts = quiesced(1, 3, 10);
        var terms =
                hosts.groups.stream().map(group -> hosts.node(group, 1).term()).toList();
        hosts.runFor(60);

        for (long group : hosts.groups) {
            var answers = LongStream.rangeClosed(1, 3)
                    .mapToObj(host -> hosts.add(group, host, 1))
                    .toList();
            assertThat(answers.stream().map(hosts::await)).containsExactlyInAnyOrder(1L, 2L, 3L);
        }

        hosts.runFor(3);
        assertQuiesces(hosts);
        assertThat(hosts.groups.stream().map(group -> hosts.node(group, 1).term()))
                .isEqualTo(terms);
    }

    @ParameterizedTest
    @ValueSource(ints = {30, 120, 175, 260})
    void hostsFallIntoStepAndSendAboutThreeHeartbeatsPerElectionTimeout(int lateMillis) {
        var hosts = quiesced(8, 3, 1);
        hosts.machines.kill(3);
        hosts.simulation.runFor(Duration.ofMillis(lateMillis));
        hosts.restart(3);
        hosts.runFor(5);

        var fromSecond = new TreeSet<Long>();
        var fromThird = new TreeSet<Long>();
        for (int look = 0; look < 200; look++) {
            hosts.simulation.runFor(Duration.ofMillis(10));
            fromSecond.add(hosts.lastHeard(1, 2));
            fromThird.add(hosts.lastHeard(1, 3));
        }

        assertThat(fromThird).hasSizeBetween(6, 8);
        long middle = fromThird.higher(fromThird.higher(fromThird.first()));
        assertThat(fromSecond)
                .anyMatch(
                        time -> Math.abs(time - middle) < Duration.ofMillis(10).toNanos());
    }

    @Test
    void heartbeatsOfAHostLeaveTogetherWithAMessageOfTheTransportsOwnGroup() {
        var hosts = quiesced(9, 3, 1);
        var ownMessages = new TreeSet<Long>();
        var heartbeats = new ArrayList<Long>();
        long leader = hosts.machines.leaders().getFirst();
        hosts.machines.network().observe((packet, time) -> {
            if (packet.from() == leader) {
                (packet instanceof Packet.OfRoutedMessage ? heartbeats : ownMessages).add(hosts.simulation.now());
            }
        });

        hosts.runFor(5);

        assertThat(heartbeats).isNotEmpty().allMatch(time -> {
            Long before = ownMessages.floor(time);
            return before != null && time - before < Duration.ofMillis(5).toNanos();
        });
    }

    @Test
    void groupWhoseLeaderCrashesElectsAnotherAsSoonAsWithoutQuiescenceAndQuiescesAgain() {
        var hosts = quiesced(2, 3, 1);
        long leader = hosts.leaderOf(GROUP, 1);
        long follower = followerOf(hosts);

        hosts.machines.crash(leader);
        hosts.simulation.runFor(Duration.ofMillis(2_200));

        assertThat(hosts.leaderOf(GROUP, follower)).isBetween(1L, 3L).isNotEqualTo(leader);
        hosts.runFor(3);
        assertQuiesces(hosts);
    }

    @Test
    void groupWakesWithAThirdOfItsElectionTimeoutLeftWhenAHostFallsSilent() {
        var hosts = quiesced(10, 3, 1);
        long leader = hosts.leaderOf(GROUP, 1);
        long follower = followerOf(hosts);
        hosts.machines.pause(leader);
        hosts.simulation.runFor(Duration.ofMillis(10));
        long before = hosts.turns;

        hosts.simulation.runUntil(() -> hosts.turns > before, Duration.ofSeconds(1));

        long silence = hosts.machines.environment(follower).nanoTime() - hosts.lastHeard(follower, leader);
        assertThat(Duration.ofNanos(silence)).isBetween(Duration.ofMillis(600), Duration.ofMillis(667));
    }

    @Test
    void followersNoticeThatTheirLeaderHasStoppedAlthoughItsHostGoesOn() {
        var hosts = quiesced(3, 3, 2);
        long leader = hosts.leaderOf(GROUP, 1);
        long follower = followerOf(hosts);

        hosts.node(GROUP, leader).close();
        hosts.runFor(4);

        assertThat(hosts.leaderOf(GROUP, follower)).isBetween(1L, 3L).isNotEqualTo(leader);
    }

    static IntStream setsOfLinks() {
        return IntStream.range(1, 1 << LINKS.size());
    }

    /** No request wakes the group here. */
    @ParameterizedTest
    @MethodSource("setsOfLinks")
    void quiescedGroupHasALeaderIfAndOnlyIfAMajorityIsConnected(int cutLinks) {
        var hosts = quiesced(cutLinks, 3, 1);
        var cut = new ArrayList<Link>();
        IntStream.range(0, LINKS.size()).filter(i -> (cutLinks >> i & 1) == 1).forEach(i -> cut.add(LINKS.get(i)));
        var connected = LINKS.stream()
                .filter(link -> !cut.contains(link) && !cut.contains(new Link(link.to(), link.from())))
                .map(Link::from)
                .toList();

        hosts.machines.network().cut(cut);
        hosts.runFor(10);

        var leaders = LongStream.rangeClosed(1, 3)
                .filter(host -> hosts.node(GROUP, host).raft().isLeader())
                .boxed()
                .toList();
        assertThat(leaders).hasSize(connected.isEmpty() ? 0 : 1).isSubsetOf(connected);
    }

    @Test
    void quiescedLeaderThatIsCutOffServesNoRead() {
        var hosts = quiesced(4, 3, 1);
        long leader = hosts.leaderOf(GROUP, 1);

        hosts.machines.network().unplug(leader);

        assertThat(hosts.await(hosts.node(GROUP, leader).read())).isNull();
    }

    @Test
    void followerThatReturnsCatchesUpWithAQuiescedGroup() {
        var hosts = quiesced(5, 3, 1);
        long follower = followerOf(hosts);
        long leader = hosts.leaderOf(GROUP, 1);
        hosts.machines.crash(follower);
        hosts.await(hosts.add(GROUP, leader, 1));
        hosts.runFor(3);
        assertQuiesces(hosts);

        hosts.restart(follower);
        hosts.runFor(3);

        assertThat(hosts.node(GROUP, follower).status().appliedIndex())
                .isEqualTo(hosts.node(GROUP, leader).status().appliedIndex());
        assertQuiesces(hosts);
    }

    @Test
    void learnerThatStartsLateOnAnEmptyHostReceivesTheLog() {
        var hosts = quiesced(6, 4, 1);
        var learner = new MembershipChange.Step.AddLearner(Hosts.serverOn(4), RaftHost.addressOf(4));
        assertThat(hosts.await(hosts.node(GROUP, 1).changeMembers(MembershipChange.of(learner))))
                .isNotNull();
        hosts.runFor(10);

        hosts.start(GROUP, 4, Configuration.NONE);
        hosts.runFor(3);

        assertThat(hosts.node(GROUP, 4).status().appliedIndex())
                .isEqualTo(hosts.node(GROUP, 1).status().appliedIndex());
        assertQuiesces(hosts);
    }

    /** A leader takes the heartbeat of an idle member for an acknowledgement of its whole log. */
    @Test
    void learnerIsNotIdleBeforeItHasAppliedTheLog() {
        var hosts = quiesced(6, 4, 1);
        long leader = hosts.leaderOf(GROUP, 1);
        var learner = new MembershipChange.Step.AddLearner(Hosts.serverOn(4), RaftHost.addressOf(4));
        hosts.await(hosts.node(GROUP, leader).changeMembers(MembershipChange.of(learner)));
        hosts.start(GROUP, 4, Configuration.NONE);
        hosts.runFor(3);
        long applied = hosts.node(GROUP, 4).status().appliedIndex();

        hosts.stalledHost = 4;
        for (int i = 0; i < 2; i++) {
            hosts.await(hosts.add(GROUP, leader, 1));
            hosts.runFor(5);
        }

        hosts.await(hosts.node(GROUP, leader).read());
        assertThat(hosts.node(GROUP, leader).raft().progress())
                .filteredOn(peer -> peer.server() == learner.server())
                .extracting(PeerProgress::matchIndex)
                .as("the first write was acknowledged before it was committed")
                .containsExactly(applied + 1);

        hosts.stalledHost = 0;
        hosts.runFor(3);
        assertQuiesces(hosts);
    }

    @Test
    void groupAcceptsWritesAgainWhenItsDiskHasRoom() {
        var hosts = quiesced(7, 3, 1);
        long follower = followerOf(hosts);
        hosts.machines.disk(follower).leaveRoomFor(8 << 20);
        hosts.await(hosts.add(GROUP, follower, 1));
        hosts.runFor(10);
        assertThat(hosts.await(hosts.add(GROUP, follower, 1))).isNull();

        hosts.machines.disk(follower).repair();
        hosts.runFor(3);

        assertThat(hosts.await(hosts.add(GROUP, follower, 1))).isNotNull();
    }
}
