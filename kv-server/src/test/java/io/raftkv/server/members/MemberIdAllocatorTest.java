package io.raftkv.server.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.raft.core.MembershipChange;
import io.raftkv.server.SimulatedMember;
import io.raftkv.server.proto.NewcomerRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class MemberIdAllocatorTest {
    private static final String URL = "http://n2.invalid:2380";
    private static final NewcomerRequest NEWCOMER = NewcomerRequest.newBuilder()
            .setName("n2")
            .addPeerUrls(URL)
            .setClaim(7)
            .build();

    private final SimulatedMember member = new SimulatedMember();
    private final MemberIdAllocator enlistment = enlistment(member);
    private final long lost = addLearner(member, enlistment);

    @Test
    void aRepeatedRequestGetsTheSameReplacement() {
        long replacement = member.await(enlistment.replace(NEWCOMER, lost)).id();

        assertThat(replacement).isNotIn(0L, lost);
        assertThat(member.await(enlistment.replace(NEWCOMER, lost)).id()).isEqualTo(replacement);
    }

    @Test
    void aRequestThatWasOvertakenByItsRepetitionDoesNotReplaceTheReplacement() {
        // A twin of the cluster stays in the state in which the slow request was checked.
        var twin = new SimulatedMember();
        var earlier = enlistment(twin);
        assertThat(addLearner(twin, earlier)).isEqualTo(lost);
        long replacement = member.await(enlistment.replace(NEWCOMER, lost)).id();

        var slow = new MemberIdAllocator(earlier.directory(), enlistment.changes(), enlistment.store())
                .replace(NEWCOMER, lost);
        twin.letPass(Duration.ofSeconds(1));

        assertThatThrownBy(() -> member.await(slow)).hasCauseInstanceOf(MemberException.class);
        assertThat(member.await(enlistment.directory().latest()).with(ClusterMember.Role.LEARNER))
                .containsExactly(replacement);
    }

    private static MemberIdAllocator enlistment(SimulatedMember member) {
        var directory = new MemberDirectory(member.node(), member.replicated(), Map.of(), Pause::of);
        var changes = new MemberChanges(
                member.node(),
                directory,
                member.replicated(),
                new MemberIds(1, new Random(1)),
                1,
                MembershipChange.Safety.KEEP_LIVING_QUORUM);
        return new MemberIdAllocator(directory, changes, member.replicated());
    }

    private static long addLearner(SimulatedMember member, MemberIdAllocator enlistment) {
        member.letPass(Duration.ofSeconds(5));
        return member.await(enlistment.changes().add(List.of(URL), ClusterMember.Role.LEARNER))
                .member()
                .id();
    }
}
