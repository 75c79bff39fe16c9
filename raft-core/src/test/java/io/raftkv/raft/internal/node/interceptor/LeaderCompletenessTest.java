package io.raftkv.raft.internal.node.interceptor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.raft.core.AppendEntries;
import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.EntryType;
import io.raftkv.raft.core.ForwardedRead;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.core.LogPosition;
import io.raftkv.raft.core.Message;
import io.raftkv.raft.core.PersistentState;
import io.raftkv.raft.core.Raft;
import io.raftkv.raft.core.RaftConfig;
import io.raftkv.raft.core.SnapshotMetadata;
import io.raftkv.raft.internal.storage.CommitHint;
import io.raftkv.raft.storage.NioDisk;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Server 1 has restarted in term 3 with entries 1 to 4 of term 2 and 5 to 9 of term 3. It had recorded that 7 is committed. */
class LeaderCompletenessTest {
    private static final long PROPOSAL = 77;

    @TempDir
    Path directory;

    private final List<Message> sent = new ArrayList<>();

    private LeaderCompleteness guard(long knownInTerm) {
        var state = new PersistentState(
                3, 0, SnapshotMetadata.NONE, List.of(new LogPosition(1, 2), new LogPosition(5, 3)), 9, List.of(), 0);
        var raft = new Raft(RaftConfig.of(1, Configuration.of(1L, 2L, 3L)), state, new SplittableRandom(1), 0);
        return new LeaderCompleteness(
                raft,
                new SplittableRandom(2),
                NioDisk.open(directory),
                new CommitHint(new LogPosition(7, 3), PROPOSAL, knownInTerm),
                sent::add,
                hint -> {});
    }

    private static AppendEntries append(long term, long index, long proposal) {
        var entry = new LogEntry(index, term, EntryType.COMMAND, 2, proposal, ByteBuffer.allocate(0));
        return new AppendEntries(2, 1, term, new LogPosition(index - 1, 3), List.of(entry), 5, 0);
    }

    @Test
    void onlyUncommittedEntriesMayBeReplaced() {
        guard(3).check(append(4, 8, 1));
        assertThat(directory).isEmptyDirectory();

        assertThatThrownBy(() -> guard(3).check(append(4, 7, 1))).hasMessageContaining("the leader lacks");
        assertThat(directory.resolve("LOST_WRITES")).exists();
    }

    @Test
    void hintOfATermThatWasNotDurableIsNoEvidence() {
        assertThatCode(() -> guard(5).check(append(4, 7, 1))).doesNotThrowAnyException();
    }

    @Test
    void secondLeaderOfATermIsRecognizedByItsEntry() {
        guard(3).check(append(3, 7, PROPOSAL));

        assertThatThrownBy(() -> guard(3).check(append(3, 7, 1))).hasMessageContaining("the leader lacks");
    }

    @Test
    void lowCommitIndexCountsOnlyIfAFreshReadConfirmsIt() {
        var guard = guard(3);
        for (int i = 0; i < 10; i++) {
            guard.check(append(3, 6, 1));
        }
        var read = (ForwardedRead) sent.getFirst();
        guard.check(read.granted(7, 3));
        guard.check(new ForwardedRead(1, 2, 3, read.readId() - 1).granted(6, 3));

        assertThatThrownBy(() -> guard.check(read.granted(6, 3))).hasMessageContaining("the leader lacks");
    }
}
