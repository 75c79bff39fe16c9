package io.raftkv.server.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.raft.core.Effects;
import io.raftkv.raft.core.EntryType;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.storage.Identity;
import io.raftkv.raft.storage.NioDisk;
import io.raftkv.raft.storage.RaftStorage;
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
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One survivor has a store with the first two entries of {@code a b c}, and has lost its log. The other has only a log. */
class RecoveryFromSurvivorsTest {
    private static final List<InitialMember> MEMBERS =
            InitialMember.parseList("n1=http://127.0.0.1:1,n2=http://127.0.0.1:2");

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({"abc, n2", "axy, n1", "a, n1"})
    void storeWithoutItsLogWinsUnlessALogContinuesIt(String log, String winner) throws Exception {
        try (var rocks = RocksStore.open(enrol(0).resolve("store"))) {
            new KvStateMachine(new MvccStore(rocks), new SplittableRandom(1)).apply(puts("ab"));
        }
        var identity = identityOf(1);
        try (var storage = RaftStorage.open(
                NioDisk.open(enrol(1).resolve("raft")),
                new Identity(identity.clusterId(), identity.memberId()),
                StorageOptions.DEFAULTS)) {
            storage.write(List.of(new Effects.Write.TermAndVote(1, 0), new Effects.Write.Append(puts(log))));
            storage.sync();
        }
        var report = new ArrayList<String>();

        new OfflineRecovery(List.of(directory.resolve("n1"), directory.resolve("n2")), report::add, progress -> {})
                .dryRun();

        assertThat(report).anyMatch(line -> line.startsWith("default: from " + directory.resolve(winner)));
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
