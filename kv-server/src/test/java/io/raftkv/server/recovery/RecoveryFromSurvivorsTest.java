package io.raftkv.server.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import com.google.protobuf.ByteString;
import io.raftkv.client.proto.etcdserverpb.AlarmRequest;
import io.raftkv.client.proto.etcdserverpb.AlarmType;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.raft.core.Effects;
import io.raftkv.raft.core.EntryType;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.core.LogPosition;
import io.raftkv.raft.core.SnapshotMetadata;
import io.raftkv.raft.internal.storage.RaftStorage;
import io.raftkv.raft.storage.Identity;
import io.raftkv.raft.storage.NioDisk;
import io.raftkv.raft.storage.StorageOptions;
import io.raftkv.server.config.InitialMember;
import io.raftkv.server.members.Bootstrap;
import io.raftkv.server.members.ClusterIdentity;
import io.raftkv.server.proto.InternalRequest;
import io.raftkv.server.state.KvStateMachine;
import io.raftkv.server.state.MvccStore;
import io.raftkv.server.store.rocksdb.RocksStore;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Two survivors, whose logs and stores have the puts of some of the keys {@code a b c}. */
class RecoveryFromSurvivorsTest {
    private static final List<InitialMember> MEMBERS =
            InitialMember.parseList("n1=http://127.0.0.1:1,n2=http://127.0.0.1:2");

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({"abc, n2", "axy, n1", "a, n1"})
    void storeWithoutItsLogWinsUnlessALogContinuesIt(String log, String winner) {
        writeStore(0, puts("ab"));
        writeLog(1, puts(log), 0);

        assertThat(dryRun()).anyMatch(line -> line.startsWith("default: from " + directory.resolve(winner)));
    }

    /** The log of n1 begins after entry 2, and its store is lost. The store of n2 is empty. */
    @ParameterizedTest
    @CsvSource({
        "ab, 'up to entry 4', 4",
        "abc, 'up to entry 4', 4",
        "a, 'n1 has entries up to 4, which cannot be used', 1"
    })
    void logWithoutItsStoreContinuesAnotherReplicaUnlessThereIsAGap(String other, String said, long keys)
            throws Exception {
        writeLog(0, puts("abcd"), 2);
        writeLog(1, puts(other), 0);
        var report = new ArrayList<String>();
        var progress = new ArrayList<String>();

        new OfflineRecovery(both(), report::add, progress::add, (source, failed) -> {})
                .save(directory.resolve("backup"));

        assertThat(report).anyMatch(line -> line.contains(said));
        assertThat(progress).contains("default: saving revision " + (1 + keys));
    }

    @Test
    void logWithoutItsStoreIsNotUsedIfItLacksACommittedEntry() {
        var ofLaterTerm = new ArrayList<>(puts("ab"));
        ofLaterTerm.add(new LogEntry(
                3, 2, EntryType.COMMAND, 0, 0, ofLaterTerm.getFirst().payload()));
        writeLog(0, ofLaterTerm, 2);
        writeLog(1, puts("abc"), 0);
        writeStore(1, puts("abc"));

        assertThat(dryRun())
                .anyMatch(line -> line.contains("n1 has entries up to 3, which cannot be used"))
                .anyMatch(line -> line.contains("up to entry 3 of term 1"));
    }

    @Test
    void replicaWithTheAlarmCorruptIsUsedOnlyIfThereIsNoOther() {
        var alarm = AlarmRequest.newBuilder()
                .setAction(AlarmRequest.AlarmAction.ACTIVATE)
                .setAlarm(AlarmType.CORRUPT)
                .setMemberID(identityOf(0).memberId());
        var payload = InternalRequest.newBuilder().setAlarm(alarm).build().toByteString();
        var entries = new ArrayList<>(puts("a"));
        entries.add(new LogEntry(2, 1, EntryType.COMMAND, 0, 0, payload.asReadOnlyByteBuffer()));
        writeLog(0, entries, 0);
        writeStore(0, entries);

        assertThat(dryRun(both().subList(0, 1))).anyMatch(line -> line.contains("WARNING") && line.contains("CORRUPT"));

        writeLog(1, puts("a"), 0); // it lacks an entry, which the log of the corrupt replica supplies
        assertThat(dryRun())
                .anyMatch(line -> line.startsWith("default: from " + directory.resolve("n2") + ", up to entry 2"));
    }

    private List<Path> both() {
        return List.of(directory.resolve("n1"), directory.resolve("n2"));
    }

    private List<String> dryRun() {
        return dryRun(both());
    }

    private static List<String> dryRun(List<Path> survivors) {
        var report = new ArrayList<String>();
        assertThatCode(new OfflineRecovery(survivors, report::add, progress -> {}, (source, failed) -> {})::dryRun)
                .doesNotThrowAnyException();
        return report;
    }

    private void writeStore(int member, List<LogEntry> entries) {
        try (var rocks = RocksStore.open(enrol(member).resolve("store"))) {
            new KvStateMachine(new MvccStore(rocks), new SplittableRandom(1)).apply(entries);
        }
    }

    /** @param discarded how many entries a snapshot has replaced */
    private void writeLog(int member, List<LogEntry> entries, int discarded) {
        var disk = NioDisk.open(enrol(member).resolve("raft"));
        var identity =
                new Identity(identityOf(member).clusterId(), identityOf(member).memberId());
        if (discarded > 0) {
            var members = identityOf(member).firstConfiguration();
            RaftStorage.bootstrap(disk, identity, new SnapshotMetadata(new LogPosition(discarded, 1), members));
        }
        try (var storage = RaftStorage.open(disk, identity, StorageOptions.DEFAULTS)) {
            storage.write(List.of(
                    new Effects.Write.TermAndVote(2, 0),
                    new Effects.Write.Append(entries.subList(discarded, entries.size()))));
            storage.sync();
        }
    }

    private static ClusterIdentity identityOf(int member) {
        return ClusterIdentity.restored(MEMBERS.get(member), MEMBERS, "", "data");
    }

    private Path enrol(int member) {
        Path data = directory.resolve(MEMBERS.get(member).name());
        Bootstrap.markStarted(data, identityOf(member));
        return data;
    }

    private static List<LogEntry> puts(String keys) {
        return IntStream.range(0, keys.length())
                .mapToObj(i -> {
                    var put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(keys.substring(i, i + 1)));
                    var payload =
                            InternalRequest.newBuilder().setPut(put).build().toByteString();
                    return new LogEntry(i + 1, 1, EntryType.COMMAND, 0, 0, payload.asReadOnlyByteBuffer());
                })
                .toList();
    }
}
