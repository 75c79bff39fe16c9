package io.raftkv.server.backup.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkv.client.proto.authpb.Permission;
import io.raftkv.client.proto.authpb.Role;
import io.raftkv.client.proto.authpb.User;
import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.server.backup.TestSnapshots;
import io.raftkv.server.backup.restore.StoreRestore;
import io.raftkv.server.bbolt.BoltFile;
import io.raftkv.server.bbolt.BoltReader;
import io.raftkv.server.bbolt.DamagedFileException;
import io.raftkv.server.bbolt.Entries;
import io.raftkv.server.catalog.Catalog;
import io.raftkv.server.members.StoredIdentity;
import io.raftkv.server.mvcc.KvException;
import io.raftkv.server.mvcc.ResponseLimit;
import io.raftkv.server.permissions.Caller;
import io.raftkv.server.state.MvccStore;
import io.raftkv.server.store.memory.MemoryStore;
import io.raftkv.server.store.rocksdb.RocksStore;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RestoreTest {
    private static final int USAGE = 2;

    @TempDir
    Path directory;

    private final ByteArrayOutputStream errors = new ByteArrayOutputStream();
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();

    private int kvutl(Object... words) {
        errors.reset();
        output.reset();
        return Kvutl.run(
                Arrays.stream(words).map(Object::toString).toArray(String[]::new),
                new PrintStream(output, true, UTF_8),
                new PrintStream(errors, true, UTF_8));
    }

    /** The error, which must be a single line. */
    private String error() {
        assertThat(errors.toString(UTF_8).lines()).hasSize(1);
        return errors.toString(UTF_8).strip();
    }

    private Path restored() {
        return directory.resolve("data");
    }

    /** Everything that clients can find in a store. */
    private static List<Object> contents(MvccStore store) throws KvException {
        var contents = new ArrayList<Object>();
        long compacted = store.state().compactedRevision();
        for (long revision = compacted; revision <= store.state().revision(); revision++) {
            contents.add(store.hash(revision));
        }
        for (var lease : store.leases().all()) {
            contents.add(lease.id() + " " + lease.ttlSeconds());
            contents.addAll(store.leases().keysOf(lease.id(), Caller.MEMBER, ResponseLimit.UNLIMITED));
        }
        return contents;
    }

    @Test
    void versionIsThatOfTheServer() {
        assertThat(kvutl("--version")).isZero();
        assertThat(output.toString(UTF_8)).startsWith("raft-kv ").contains("\ncommit ");
    }

    @Test
    void aRestoredStoreHasTheSameRevisionsAndLeases() throws IOException, KvException {
        var store = TestSnapshots.store(200);
        var file = TestSnapshots.save(store, directory.resolve("file"));

        assertThat(kvutl("snapshot", "restore", file, "--data-dir", restored(), "--bump-revision=0"))
                .isZero();

        try (var rocks = RocksStore.open(restored().resolve("store"))) {
            var opened = new MvccStore(rocks);
            assertThat(contents(opened)).isEqualTo(contents(store));
            while (opened.compaction().step()) {}
            while (store.compaction().step()) {}
            assertThat(contents(opened)).isEqualTo(contents(store));
            assertThat(Files.readAllBytes(TestSnapshots.save(opened, directory.resolve("again"))).length)
                    .isEqualTo(Files.readAllBytes(file).length);
        }
    }

    @Test
    void secondRestoreOfABackupHasAHigherRevisionAndAnotherClusterId() throws IOException, KvException {
        var file = TestSnapshots.save(TestSnapshots.store(100), directory.resolve("file"));
        long seen = 1_000_000_000_000L;
        var clusters = new HashSet<Long>();
        for (var target : List.of(directory.resolve("first"), directory.resolve("second"))) {
            assertThat(kvutl("snapshot", "restore", file, "--data-dir", target)).isZero();
            clusters.add(StoredIdentity.of(target).clusterId());
            try (var rocks = RocksStore.open(target.resolve("store"))) {
                long revision = new MvccStore(rocks).state().revision();
                assertThat(revision).isStrictlyBetween(seen, 1L << 53);
                seen = revision + 100;
            }
        }
        assertThat(clusters).hasSize(2);
    }

    @Test
    void membersBelongToOneClusterExactlyIfTheirStoresAreEqual() throws IOException, KvException {
        var file = TestSnapshots.save(TestSnapshots.store(100), directory.resolve("file"));

        long plain = restoreMember(file, "a");

        assertThat(restoreMember(file, "b")).isEqualTo(plain);
        assertThat(restoreMember(file, "b", "--raise-revision", "--restore-time=" + Instant.now()))
                .isEqualTo(plain);
        for (String flag : List.of("--bump-revision=0", "--bump-revision=1", "--without-auth")) {
            assertThat(restoreMember(file, "b", flag)).as(flag).isNotEqualTo(plain);
        }
    }

    /** Returns the cluster id. */
    private long restoreMember(Path file, String name, String... flags) throws IOException {
        Path target = Files.createTempDirectory(directory, name);
        var words = new ArrayList<Object>(List.of("snapshot", "restore", file, "--data-dir", target, "--name", name));
        words.add("--initial-advertise-peer-urls=http://" + name + ":1");
        words.add("--initial-cluster=a=http://a:1,b=http://b:1");
        words.addAll(List.of(flags));
        assertThat(kvutl(words.toArray())).isZero();
        return StoredIdentity.of(target).clusterId();
    }

    @Test
    void noBumpLetsALaterRestoreTakeTheRevisionBack() throws IOException, KvException {
        var file = TestSnapshots.save(TestSnapshots.store(100), directory.resolve("file"));
        var revisions = new ArrayList<Long>();

        for (long bump : List.of(1_000_000_000L, 1L, 1_000_000_000L, 5L)) {
            Path target = Files.createTempDirectory(directory, "data");
            assertThat(kvutl(
                            "snapshot",
                            "restore",
                            file,
                            "--data-dir",
                            target,
                            "--bump-revision",
                            bump,
                            "--mark-compacted"))
                    .isZero();
            try (var rocks = RocksStore.open(target.resolve("store"))) {
                var store = new MvccStore(rocks);
                assertThat(store.state().compactedRevision())
                        .isEqualTo(store.state().revision());
                revisions.add(store.state().revision());
                TestSnapshots.save(store, revisions.size() == 2 ? file : directory.resolve("unused"));
            }
        }

        assertThat(revisions).isSorted().doesNotHaveDuplicates();
        assertThat(kvutl("snapshot", "restore", file, "--bump-revision=" + Long.MAX_VALUE))
                .isEqualTo(USAGE);
        assertThat(error()).contains("--bump-revision must be between");
    }

    @Test
    void aFileThatIsNoSoundSnapshotIsRefusedWithItsCauseAndLeavesNothing() throws IOException, KvException {
        var sound = TestSnapshots.save(TestSnapshots.store(100), directory.resolve("file"));
        byte[] bytes = Files.readAllBytes(sound);

        refused(directory.resolve("missing"), "cannot be read: no such file or directory");
        refused(directory, "is a directory");
        refused(with("log", "2026-12-21 INFO starting\n".getBytes(UTF_8)), "has no SHA-256 digest at its end");
        refused(with("cut", Arrays.copyOf(bytes, bytes.length / 2)), "has no SHA-256 digest at its end");
        byte[] changed = bytes.clone();
        changed[bytes.length / 2]++;
        refused(with("changed", changed), "does not match the SHA-256 digest");
        refused(with("empty", new byte[0]), "it is not a database of etcd", "--skip-hash-check");
        refused(TestSnapshots.save(BoltFile.of(new TreeMap<>()), directory.resolve("other")), "it has no bucket key");

        Files.createDirectories(restored().resolve("old"));
        assertThat(kvutl("snapshot", "restore", sound, "--data-dir", restored()))
                .isEqualTo(1);
        assertThat(error()).contains("is not empty");
    }

    private Path with(String name, byte[] content) throws IOException {
        return Files.write(directory.resolve(name), content);
    }

    private void refused(Path file, String cause, String... flags) {
        var words = new ArrayList<Object>(List.of("snapshot", "restore", file, "--data-dir", restored()));
        words.addAll(List.of(flags));
        assertThat(kvutl(words.toArray())).isEqualTo(1);
        assertThat(error()).contains(file.toString(), cause);
        assertThat(restored())
                .satisfiesAnyOf(
                        absent -> assertThat(absent).doesNotExist(),
                        empty -> assertThat(empty).isEmptyDirectory());
    }

    @Test
    void usersRolesAndTheNeedForThemAreRestoredUnlessTheOperatorDeclines() throws IOException, KvException {
        var permission = Permission.newBuilder().setKey(ByteString.copyFromUtf8("k"));
        var file = TestSnapshots.save(
                BoltFile.of(new TreeMap<>(Map.of(
                        "auth",
                        entries(new TreeMap<>(Map.of(
                                "authEnabled",
                                new byte[] {1},
                                "authRevision",
                                ByteBuffer.allocate(8).putLong(7).array()))),
                        "authRoles",
                        entry(
                                "reader",
                                Role.newBuilder()
                                        .addKeyPermission(permission)
                                        .build()
                                        .toByteArray()),
                        "authUsers",
                        entry(
                                "ann",
                                User.newBuilder().addRoles("reader").build().toByteArray()),
                        "key",
                        Entries.NONE))),
                directory.resolve("file"));

        assertThat(kvutl("snapshot", "restore", file, "--data-dir", restored())).isZero();
        try (var rocks = RocksStore.open(restored().resolve("store"))) {
            var auth = new MvccStore(rocks).auth();
            assertThat(auth.isEnabled()).isTrue();
            assertThat(auth.revision()).isEqualTo(7);
            assertThat(auth.users().get("ann").getUser().getRolesList()).containsExactly("reader");
            assertThat(auth.roles().get("reader").getKeyPermissionList()).containsExactly(permission.build());
            assertThat(auth.recognizes(Caller.of("ann", 6)))
                    .as("a token of the old cluster")
                    .isFalse();
        }

        var open = directory.resolve("open");
        assertThat(kvutl("snapshot", "restore", file, "--data-dir", open, "--without-auth"))
                .isZero();
        assertThat(output.toString(UTF_8)).contains("not restored: users (1) and roles (1)");
        try (var rocks = RocksStore.open(open.resolve("store"))) {
            assertThat(new MvccStore(rocks).auth().isEnabled()).isFalse();
        }
    }

    private static Entries entries(Map<String, byte[]> sorted) {
        return writer -> {
            for (var entry : sorted.entrySet()) {
                writer.add(entry.getKey().getBytes(UTF_8), entry.getValue().length, entry::getValue);
            }
        };
    }

    private static Entries entry(String key, byte[] value) {
        return writer -> writer.add(key.getBytes(UTF_8), value.length, () -> value);
    }

    /** Without the digest, which would refuse every one of them. */
    @Test
    void damagedSnapshotsAreRefusedOrReadWhateverTheirBytesAre() throws IOException, KvException {
        byte[] sound = Files.readAllBytes(TestSnapshots.save(TestSnapshots.store(40), directory.resolve("file")));
        var random = new Random(11);
        int refused = 0;
        for (int round = 0; round < 500; round++) {
            byte[] damaged = sound.clone();
            for (int i = 0; i <= random.nextInt(4); i++) {
                int page = random.nextInt(sound.length / BoltFile.PAGE_BYTES) * BoltFile.PAGE_BYTES;
                damaged[page + random.nextInt(random.nextBoolean() ? 64 : BoltFile.PAGE_BYTES)] =
                        (byte) random.nextInt();
            }
            try (var file = FileChannel.open(with("damaged", damaged))) {
                var store = new MemoryStore();
                new StoreRestore(StoreRestore.AuthPolicy.KEPT, StoreRestore.Raise.NOW, 1)
                        .fill(store, new BoltReader(file, damaged.length, 1 << 20), Catalog.EMPTY, true);
                assertThat(new MvccStore(store).state().revision()).isGreaterThan(1);
            } catch (DamagedFileException expected) {
                refused++;
            }
        }
        assertThat(refused).isGreaterThan(50);
    }

    @Test
    void statusShowsWhatAFileContains() throws IOException, KvException {
        var store = TestSnapshots.store(300);
        var file = TestSnapshots.save(store, directory.resolve("file"));
        long keys = store.range(RangeRequest.newBuilder()
                        .setKey(ByteString.copyFrom(new byte[1]))
                        .setRangeEnd(ByteString.copyFrom(new byte[1]))
                        .build())
                .getCount();

        assertThat(kvutl("snapshot", "status", file, "-w", "json")).isZero();

        assertThat(output.toString(UTF_8))
                .matches("\\{\"hash\":\\d+,\"revision\":" + store.state().revision() + ",\"totalKey\":" + keys
                        + ",\"totalSize\":" + (Files.size(file) - 32) + ",\"version\":\"\"}\\R");
    }
}
