package io.raftkv.server.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.raft.internal.node.LeaderTransfer;
import io.raftkv.server.SimulatedMember;
import io.raftkv.server.proto.InternalRequest;
import io.raftkv.server.proto.RetireMember;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;

class RetirementWatchTest {
    private final SimulatedMember member = new SimulatedMember();
    private final LongSupplier clock = member.environment()::nanoTime;
    private final RetirementWatch watch = new RetirementWatch(
            member.node(), member.store(), new LeaderTransfer(member.node(), clock, Duration.ofSeconds(1)), clock);

    @Test
    void memberRetiresWhenItsRemovalIsAnnouncedAndReturnsIfNoneFollows() {
        watch.start();
        retire(2);
        assertThat(watch.isRetiring()).isFalse();

        retire(1);
        assertThat(watch.isRetiring()).isTrue();

        member.letPass(Duration.ofSeconds(6));
        assertThat(watch.isRetiring()).isFalse();
    }

    @Test
    void announcementFromBeforeTheStartIsIgnored() {
        retire(1);
        watch.start();
        retire(2);
        assertThat(watch.isRetiring()).isFalse();
    }

    private void retire(long id) {
        var request = InternalRequest.newBuilder()
                .setRetireMember(RetireMember.newBuilder().setId(id));
        member.await(member.replicated().propose(request.build(), RetireMember.class));
    }
}
