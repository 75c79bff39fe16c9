package io.raftkv.raft.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.raft.core.AppendEntries;
import io.raftkv.raft.core.TimeoutNow;
import io.raftkv.raft.node.RaftNodeConfig;
import io.raftkv.raft.storage.StorageException;
import io.raftkv.raft.storage.StorageOptions;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** What a server with a full disk gives back by itself. */
@ExtendWith(SilentNodes.class)
class ShortenedLogTest {
    private static final long MIB = 1 << 20;
    private static final long RESERVE_BYTES = 64 * MIB;
    private static final long WRITE = 1;
    private static final long MAKES_ROOM = -1; // as Journal has it
    private static final int COMMANDS_PER_SEGMENT = 256;

    private final Simulation simulation = new Simulation(1);
    private final Map<Long, Journal> journals = new HashMap<>();
    private final SimulatedCluster<Long> cluster = new SimulatedCluster<>(
            simulation,
            3,
            new Trace(0),
            (id, disk) -> journals.compute(id, (same, former) -> new Journal()),
            config -> config.withStorage(new StorageOptions(MIB, 8192))
                    .withPersistEvery(new RaftNodeConfig.PersistEvery(1_000_000, 1L << 30)));

    @Test
    void commandsThatMayUseTheReserveDoNotUseItUpEvenIfLessThanASegmentOfItIsLeft() {
        leader();
        cluster.ids().forEach(id -> cluster.disk(id).leaveRoomFor(RESERVE_BYTES / 4 + MIB / 2));
        simulation.runFor(Duration.ofSeconds(10)); // each has handed the leadership over once

        propose(MAKES_ROOM, 2 * COMMANDS_PER_SEGMENT);
    }

    @Test
    void stateIsNotPersistedWhileThatWouldFreeNothing() {
        long leader = leader();
        propose(WRITE, 3);
        cluster.disk(leader).leaveRoomFor(RESERVE_BYTES / 2);

        simulation.runFor(Duration.ofMinutes(1));

        assertThat(journals.get(leader).durableIndex()).isZero();
    }

    @Test
    void fullLeaderKeepsTheLastEntriesForASlowFollower() {
        long leader = leader();
        long slow = leader % 3 + 1;
        propose(WRITE, COMMANDS_PER_SEGMENT + 10);
        long received = cluster.node(leader).raft().log().lastIndex();
        cluster.network()
                .hold(packet -> packet instanceof Packet.OfMessage(var message)
                        && (message instanceof TimeoutNow
                                || (packet.to() == slow
                                        && message instanceof AppendEntries append
                                        && !append.entries().isEmpty())));
        propose(WRITE, 2);
        cluster.disk(leader).leaveRoomFor(RESERVE_BYTES / 2);

        simulation.runUntil(() -> firstIndex(leader) > 2, Duration.ofSeconds(5));
        assertThat(firstIndex(leader)).isBetween(received - 5, received + 1);
    }

    @Test
    void declinedSnapshotIsGivenUpOnAFullDiskAndALaterOneIsSent() {
        long leader = leader();
        long behind = leader % 3 + 1;
        cluster.crash(behind);
        propose(WRITE, 50);
        new FaultInjector(simulation, cluster).inject(Fault.parse("snapshot-now all"));
        simulation.runFor(Duration.ofSeconds(5));
        cluster.restart(behind);
        journals.get(behind).beforeSnapshot = () -> {
            throw new StorageException.NoSpace("too large");
        };
        simulation.runFor(Duration.ofSeconds(3));
        assertThat(journals.get(leader).openSnapshots).isOne();
        cluster.network().hold(packet -> packet instanceof Packet.OfMessage(TimeoutNow any));

        cluster.disk(leader).leaveRoomFor(RESERVE_BYTES / 2);
        assertThat(simulation.runUntil(() -> journals.get(leader).openSnapshots == 0, Duration.ofSeconds(3)))
                .isTrue();

        journals.get(behind).beforeSnapshot = () -> {};
        simulation.runFor(Duration.ofMinutes(1));
        assertThat(journals.get(behind).commandIds()).hasSize(50);
    }

    private long firstIndex(long server) {
        return cluster.node(server).raft().log().firstIndex();
    }

    private long leader() {
        simulation.runUntil(() -> cluster.leaders().size() == 1, Duration.ofSeconds(20));
        return cluster.leaders().getFirst();
    }

    private void propose(long command, int count) {
        for (int i = 0; i < count; i++) {
            var answer =
                    cluster.node(leader()).propose(ByteBuffer.allocate(4000).putLong(0, command));
            simulation.runUntil(answer::isDone, Duration.ofSeconds(10));
            assertThat(answer).isCompleted();
            simulation.runFor(Duration.ofMillis(10));
        }
    }
}
