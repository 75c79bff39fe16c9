package io.raftkv.server.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.raft.node.RaftNode;
import io.raftkv.raft.storage.StorageException;
import io.raftkv.server.SimulatedMember;
import io.raftkv.server.mvcc.Requests;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FreeSpaceWatchTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    @ParameterizedTest
    @ValueSource(strings = {"", "a", "b", "c", "ab", "ac", "bc", "abc"})
    void exactlyTheKeyspacesThatLackSpacePersistTheirState(String full) {
        var names = List.of("a", "b", "c");
        var members = new ArrayList<SimulatedMember>();
        var nodes = new ArrayList<RaftNode<?>>();
        var watch = new FreeSpaceWatch(() -> {}, nodes); // before the keyspaces, as on a server
        for (var name : names) {
            var member = new SimulatedMember();
            member.await(member.replicated().put(Requests.put(name, "value").build()));
            if (full.contains(name)) {
                member.disk().leaveRoomFor(0);
            }
            member.letPass(SECOND.multipliedBy(3));
            assertThat(member.store().durableIndex()).isZero();
            members.add(member);
            nodes.add(member.node());
        }

        watch.run(0);
        members.forEach(member -> member.letPass(SECOND));

        assertThat(members)
                .map(member -> member.store().durableIndex() > 0)
                .isEqualTo(names.stream().map(full::contains).toList());
    }

    @Test
    void aStoreThatFailsIsAskedAgainASecondLater() {
        var attempts = new AtomicInteger();
        Runnable failing = () -> {
            throw new StorageException("attempt " + attempts.incrementAndGet());
        };
        var watch = new FreeSpaceWatch(failing, List.of());

        assertThat(watch.run(watch.run(0))).isEqualTo(2 * SECOND.toNanos());
        assertThat(attempts).hasValue(2);
    }
}
