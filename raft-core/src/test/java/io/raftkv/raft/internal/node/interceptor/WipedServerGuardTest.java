package io.raftkv.raft.internal.node.interceptor;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.raft.core.AppendEntries;
import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.ConfigurationEntry;
import io.raftkv.raft.core.LogPosition;
import io.raftkv.raft.core.Message;
import io.raftkv.raft.core.PersistentState;
import io.raftkv.raft.core.Raft;
import io.raftkv.raft.core.RaftConfig;
import io.raftkv.raft.internal.node.status.Removals;
import io.raftkv.raft.internal.node.status.StatusPublisher;
import io.raftkv.raft.internal.storage.RaftStorage;
import io.raftkv.raft.snapshot.SnapshotPart;
import io.raftkv.raft.storage.Identity;
import io.raftkv.raft.storage.NioDisk;
import io.raftkv.raft.storage.StorageOptions;
import io.raftkv.raft.transport.LogRecorder;
import io.raftkv.raft.transport.Transport;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When server 1, which has no data, may take part in its cluster. */
class WipedServerGuardTest {

    @TempDir
    Path directory;

    private RaftStorage storage;
    private final List<Throwable> failures = new ArrayList<>();
    private boolean sendsNonces;
    private final List<Transport.Receiver> receivers = new ArrayList<>();
    private final List<Boolean> introducedAgainAsNew = new ArrayList<>();

    @BeforeEach
    void open() {
        storage = RaftStorage.open(NioDisk.open(directory), new Identity(7, 1), StorageOptions.DEFAULTS);
    }

    @AfterEach
    void close() {
        storage.close();
    }

    /** Of {@code voters}, some have an empty log, some have entries, and the others do not run. */
    @ParameterizedTest
    @CsvSource({
        // voters, empty logs, with entries, may take part
        "1, 0, 0, true",
        "2, 0, 0, false",
        "2, 1, 0, true",
        "2, 0, 1, true",
        "3, 0, 0, false",
        "3, 1, 0, true",
        "3, 0, 1, false",
        "3, 0, 2, true",
        "4, 1, 0, false",
        "4, 2, 0, true",
        "4, 0, 1, false",
        "4, 0, 2, true",
        "4, 1, 1, true",
        "5, 1, 0, false",
        "5, 2, 0, true",
        "5, 0, 2, false",
        "5, 1, 1, false",
        "5, 0, 3, true",
        "5, 1, 2, true"
    })
    void newServerWaitsForEnoughMembers(int voters, int empty, int withEntries, boolean expected) {
        var participation = participation(configuration(voters));
        participation.start(message -> {}, part -> {}, peer -> {});
        for (long peer = 2; peer <= voters; peer++) {
            if (peer < 2 + empty + withEntries) {
                participation.accepted(peer, peer < 2 + empty);
            } else {
                participation.unreachable(peer);
            }
        }
        assertThat(participation.hasBegun()).isEqualTo(expected);
        assertThat(participation.beginning().toCompletableFuture().isDone()).isEqualTo(expected);
    }

    @Test
    void membersThatMayStillAnswerAreWaitedFor() {
        var participation = participation(configuration(3));
        participation.start(message -> {}, part -> {}, peer -> {});
        participation.accepted(2, true);
        assertThat(participation.hasBegun()).isFalse();
        participation.refused(3);
        assertThat(participation.hasBegun()).isFalse();
        assertThat(failures)
                .singleElement()
                .satisfies(failure -> assertThat(failure).hasMessageContaining("as server 3 remembers"));
    }

    @Test
    void nobodyCanStopAServerThatTakesPart() {
        var participation = participation(configuration(3));
        participation.start(message -> {}, part -> {}, peer -> {});
        participation.accepted(2, true);
        participation.unreachable(3);
        participation.refused(3);
        assertThat(participation.hasBegun()).isTrue();
        assertThat(failures).isEmpty();
    }

    @Test
    void serverTellsTheOthersOnceItTakesPart() {
        var participation = participation(configuration(3));
        participation.start(message -> {}, part -> {}, peer -> {});
        participation.accepted(2, true);
        assertThat(introducedAgainAsNew).isEmpty();
        participation.accepted(3, true);
        assertThat(introducedAgainAsNew).containsExactly(false);
    }

    @Test
    void serverThatWasAddedWaitsUntilTheLeaderAcceptsIt() {
        var participation = participation(Configuration.NONE);
        participation.start(message -> {}, part -> {}, peer -> {});
        participation.accepted(5, false);
        assertThat(participation.hasBegun()).isFalse();
        receivers.getLast().receive(new AppendEntries(6, 1, 1, LogPosition.ORIGIN, List.of(), 0, 1));
        assertThat(participation.hasBegun()).isFalse();
        participation.accepted(6, false);
        assertThat(participation.hasBegun()).isTrue();
    }

    @Test
    void serverThatWaitsToBeAddedSaysSo() {
        var participation = participation(Configuration.NONE);
        participation.start(message -> {}, part -> {}, peer -> {});
        try (var log = new LogRecorder()) {
            participation.remind(Long.MAX_VALUE / 2);
            assertThat(log.lines("first start"))
                    .singleElement()
                    .satisfies(line -> assertThat(line).contains("add this server to the cluster"));
        }
    }

    @Test
    void serverThatHasTakenPartNeedsNobodyLater() {
        var first = participation(configuration(2));
        first.start(message -> {}, part -> {}, peer -> {});
        first.accepted(2, false);
        first.remember(2, () -> {});
        storage.close();
        open();
        var second = participation(configuration(2));
        assertThat(second.hasBegun()).isTrue();
        assertThat(second.isNew()).isFalse();
        assertThat(second.remembers(2)).isTrue();
    }

    @Test
    void serverThatWasRemovedIsForgottenWhenThatIsCommitted() {
        var participation = participation(configuration(3));
        participation.remember(3, () -> {});
        var without = new ConfigurationEntry(5, configuration(2));
        participation.observe(without, 4);
        assertThat(participation.remembers(3)).isTrue();
        participation.observe(without, 5);
        assertThat(participation.remembers(3)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"true, true, true", "true, false, false", "false, false, false"})
    void serverDrawsANonceOnlyIfNoVoterHasEntries(boolean secondIsEmpty, boolean thirdIsEmpty, boolean draws) {
        var participation = participation(configuration(3));
        participation.start(message -> {}, part -> {}, peer -> {});
        participation.accepted(2, secondIsEmpty);
        participation.accepted(3, thirdIsEmpty);

        assertThat(participation.hasBegun()).isTrue();
        assertThat(participation.nonces().containsKey(1L)).isEqualTo(draws);
    }

    @Test
    void serverKeepsTheFirstNoncesThatItHearsOnceItTakesPart() {
        var participation = participation(configuration(2));
        participation.start(message -> {}, part -> {}, peer -> {});
        participation.hearNonces(Map.of(2L, 19L));
        participation.accepted(2, false);

        participation.hearNonces(Map.of(2L, 20L));
        participation.hearNonces(Map.of(2L, 21L, 4L, 40L));
        participation.hearNonces(Map.of(2L, 20L, 3L, 30L));
        participation.remember(3, () -> {});
        participation.observe(new ConfigurationEntry(5, configuration(2)), 5);
        storage.close();
        open();

        assertThat(storage.participants().nonces()).isEqualTo(Map.of(2L, 20L, 3L, 30L));
    }

    @Test
    void peerCannotMakeAServerStoreAnyNumberOfNonces() {
        var participation = participation(configuration(1));
        participation.start(message -> {}, part -> {}, peer -> {});

        participation.hearNonces(LongStream.range(2, 10_000).boxed().collect(Collectors.toMap(id -> id, id -> id)));

        assertThat(participation.nonces()).hasSize(256).containsKey(1L);
    }

    @ParameterizedTest
    @CsvSource({"1, 1, 1", "3, 1, 0", "1, 2, 0"})
    void onlyALoneServerWhoseOwnNonceDiffersFailsAsADuplicate(int voters, long differing, int expectedFailures) {
        storage.participants().addSelf(Map.of(1L, 10L, 2L, 20L));

        participation(configuration(voters)).hearConflict(2, Map.of(differing, 99L));

        assertThat(failures).hasSize(expectedFailures);
    }

    @Test
    void hostedReplicaWithoutEntriesDrawsItsNonceBeforeItHearsAnyPeer() {
        storage.participants().add(1); // as if it was created with a state
        sendsNonces = true;

        assertThat(participation(configuration(3)).nonces()).containsOnlyKeys(1L);
    }

    private static Configuration configuration(int voters) {
        return Configuration.of(LongStream.rangeClosed(1, voters).boxed().toList());
    }

    private WipedServerGuard participation(Configuration configuration) {
        var raft = new Raft(RaftConfig.of(1, configuration), PersistentState.EMPTY, new SplittableRandom(1), 0);
        return new WipedServerGuard(
                new Introducing(),
                0,
                1,
                configuration,
                storage.participants(),
                new Removals(raft),
                () -> StatusPublisher.statusOf(raft, 0),
                change -> change.accept(storage.participants()),
                () -> {},
                failures::add);
    }

    private final class Introducing implements Transport {
        @Override
        public boolean sendsNonces() {
            return sendsNonces;
        }

        @Override
        public boolean introduces() {
            return true;
        }

        @Override
        public void start(Receiver receiver) {
            receivers.add(receiver);
        }

        @Override
        public void introduceAgain() {
            introducedAgainAsNew.add(!storage.participants().contains(1));
        }

        @Override
        public void setPeers(Map<Long, String> addresses) {}

        @Override
        public void send(Message message) {}

        @Override
        public void send(SnapshotPart part) {}

        @Override
        public void close() {}
    }
}
