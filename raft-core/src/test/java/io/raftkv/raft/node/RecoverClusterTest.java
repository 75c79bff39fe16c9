package io.raftkv.raft.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.Effects;
import io.raftkv.raft.core.EntryType;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.core.LogPosition;
import io.raftkv.raft.internal.storage.Participants;
import io.raftkv.raft.internal.storage.RaftStorage;
import io.raftkv.raft.storage.Identity;
import io.raftkv.raft.storage.NioDisk;
import io.raftkv.raft.storage.StorageOptions;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecoverClusterTest {
    private static final Configuration ALONE = Configuration.of(new TreeMap<>(Map.of(7L, "new")));

    @TempDir
    Path directory;

    private final List<Survivor> survivors = new ArrayList<>();

    /** The commands so far, of one byte each. */
    private static final class Text implements InMemoryStateMachine.State<String> {
        private String text = "";

        @Override
        public String apply(ByteBuffer command) {
            text += (char) command.get();
            return text;
        }

        @Override
        public void save(DataOutput out) throws IOException {
            out.writeUTF(text);
        }

        @Override
        public void load(DataInput in) throws IOException {
            text = in.readUTF();
        }
    }

    @AfterEach
    void close() {
        survivors.forEach(Survivor::close);
    }

    @Test
    void restoreOfDataAheadOfTheClockIsOvertakenByALaterRestoreOfOlderData() {
        long now = 6_000_000_000_000L;
        long anHourLater = now + 360_000_000;
        var ahead = new LogPosition(now + 500, now + 5);

        LogPosition first = RecoverCluster.above(ahead, now);
        LogPosition second = RecoverCluster.above(new LogPosition(9, 2), anHourLater);

        assertThat(first.term()).isStrictlyBetween(ahead.term() + 1_000_000, second.term());
        assertThat(first.index()).isStrictlyBetween(ahead.index() + 1_000_000, second.index());
    }

    @Test
    void entriesThatWereNeverAppliedAreRecovered() {
        survive(0, "a1", "b1", "c2");

        assertThat(recover()).isEqualTo("abc");
    }

    @Test
    void laterTermWinsOverLongerLog() {
        survive(1, "a1", "b1", "c1");
        survive(0, "a1", "x2");

        assertThat(recover()).isEqualTo("ax");
    }

    @Test
    void entryThatIsKnownToBeCommittedWinsOverLaterTerm() {
        survive(2, "a1", "b2");
        survive(1, "a1", "x3");

        assertThat(recover()).isEqualTo("ab");
    }

    @Test
    void emptyLogGivesAnEmptyCluster() {
        survive(0);

        assertThat(recover()).isEmpty();
    }

    @Test
    void usedDirectoryIsNotOverwritten() {
        survive(0, "a1");
        recover();

        assertThatThrownBy(this::recover).hasMessageContaining("is not empty");
    }

    @Test
    void survivorsOfTwoBootstrapsAreRefused() {
        survive(Map.of(1L, 10L), 0, "a1");
        survive(Map.of(1L, 11L), 0, "x1", "y1");

        assertThatThrownBy(this::recover).hasMessageContaining("two bootstraps");
    }

    @Test
    void recoveredClusterCanBeToldFromALaterBootstrap() throws IOException {
        survive(0, "a1", "b1");
        recover();

        assertThat(Participants.noncesOn(NioDisk.open(directory.resolve("new")), new Identity(2, 7)))
                .containsKey(Participants.INITIAL_VOTERS);
    }

    private void survive(int applied, String... log) {
        survive(Map.of(), applied, log);
    }

    /** Each entry is a command and its term. */
    private void survive(Map<Long, Long> nonces, int applied, String... log) {
        var identity = new Identity(1, survivors.size() + 1);
        var disk = NioDisk.open(directory.resolve("s" + identity.serverId()));
        var entries = IntStream.range(0, log.length)
                .mapToObj(i -> new LogEntry(
                        i + 1, log[i].charAt(1) - '0', EntryType.COMMAND, 0, 0, ByteBuffer.wrap(new byte[] {
                            (byte) log[i].charAt(0)
                        })))
                .toList();
        try (var storage = RaftStorage.open(disk, identity, StorageOptions.DEFAULTS)) {
            storage.write(List.of(new Effects.Write.TermAndVote(9, 0), new Effects.Write.Append(entries)));
            storage.sync();
            storage.participants().addNonces(nonces);
        }
        var stateMachine = new InMemoryStateMachine<>(disk, new Text());
        stateMachine.apply(entries.subList(0, applied));
        survivors.add(Survivor.open(disk, identity, stateMachine));
    }

    private String recover() {
        var disk = NioDisk.open(directory.resolve("new"));
        var server =
                new RecoverCluster.NewServer(disk, new Identity(2, 7), new InMemoryStateMachine<>(disk, new Text()));
        RecoverCluster.run(survivors, ALONE, List.of(server));

        var state = new Text();
        long applied = new InMemoryStateMachine<>(disk, state).appliedIndex();
        try (var storage = RaftStorage.open(disk, server.identity(), StorageOptions.DEFAULTS)) {
            assertThat(storage.recovered(applied).lastLogIndex()).isEqualTo(applied);
        }
        return state.text;
    }
}
