package io.raftkv.server.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkv.client.proto.authpb.Permission;
import io.raftkv.client.proto.authpb.Role;
import io.raftkv.client.proto.authpb.User;
import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.raft.sim.internal.Damage;
import io.raftkv.raft.sim.internal.FuzzTarget;
import io.raftkv.server.backup.command.SnapshotStatus;
import io.raftkv.server.backup.restore.BackupException;
import io.raftkv.server.backup.restore.BackupFile;
import io.raftkv.server.backup.restore.StoreRestore;
import io.raftkv.server.bbolt.BoltFile;
import io.raftkv.server.bbolt.Entries;
import io.raftkv.server.state.MvccStore;
import io.raftkv.server.store.memory.MemoryStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** As a fuzz target, a sound bbolt file with arbitrary entries. Three parts of an input are a bucket, a key and a value. */
class DamagedSnapshotTest implements FuzzTarget {
    private static final int DIGEST_BYTES = 32;
    private static final int MAX_PARTS = 300;
    private static final int MAX_VALUE_BYTES = 1 << 20;
    private static final StoreRestore RESTORE =
            new StoreRestore(StoreRestore.AuthPolicy.KEPT, StoreRestore.Raise.NEVER, 0);

    @TempDir
    Path directory;

    /** Without the digest, which would reveal each change at once. */
    @Test
    void anyFileIsReadOrRefusedInOneLine() throws Exception {
        byte[] saved = Files.readAllBytes(TestSnapshots.save(TestSnapshots.store(60), directory.resolve("whole")));

        Damage.tryOut(Arrays.copyOf(saved, saved.length - DIGEST_BYTES), damaged -> {
            try {
                SnapshotStatus.of(Files.write(directory.resolve("damaged"), damaged));
            } catch (BackupException refused) {
                assertThat(refused.getMessage()).contains("damaged").doesNotContain("\n");
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    @Tag("slow")
    @Test
    void anyEntriesAreRefusedOrMakeAStoreThatWorks() throws Exception {
        tryOut(directory);
    }

    @Override
    public List<byte[]> seeds(Path scratch) throws Exception {
        var parts = new ArrayList<byte[]>();
        try (var file = BackupFile.open(TestSnapshots.save(TestSnapshots.store(4), scratch.resolve("seed")))) {
            var database = file.database();
            for (String bucket : database.buckets()) {
                database.forEach(bucket, (key, value) -> parts.addAll(List.of(bucket.getBytes(UTF_8), key, value)));
            }
        }
        var name = ByteString.copyFromUtf8("a");
        var user = User.newBuilder().setName(name).addRoles("a").build();
        var role = Role.newBuilder()
                .setName(name)
                .addKeyPermission(Permission.newBuilder().setKey(name))
                .build();
        parts.addAll(List.of(Buckets.AUTH_USERS.getBytes(UTF_8), name.toByteArray(), user.toByteArray()));
        parts.addAll(List.of(Buckets.AUTH_ROLES.getBytes(UTF_8), name.toByteArray(), role.toByteArray()));
        return List.of(FuzzTarget.join(parts));
    }

    @Override
    public boolean accepts(byte[] input, Path scratch) throws Exception {
        Path file = scratch.resolve("snapshot");
        Files.deleteIfExists(file);
        TestSnapshots.save(fileOf(FuzzTarget.split(input, MAX_PARTS)), file);
        var data = new MemoryStore();
        try {
            RESTORE.fill(data, file, MAX_VALUE_BYTES, users -> users);
        } catch (BackupException refused) {
            assertThat(refused.getMessage()).startsWith(file + " is damaged").doesNotContain("\n");
            return false;
        }
        var store = new MvccStore(data);
        var copy = new MemoryStore();
        Files.delete(file);
        RESTORE.fill(copy, TestSnapshots.save(store, file), MAX_VALUE_BYTES, users -> users);
        var everything = ByteString.copyFromUtf8("\0");
        var all = RangeRequest.newBuilder()
                .setKey(everything)
                .setRangeEnd(everything)
                .build();
        assertThat(new MvccStore(copy).range(all))
                .as("the keys after another restore")
                .isEqualTo(store.range(all));
        return true;
    }

    private static BoltFile fileOf(List<byte[]> parts) throws IOException {
        var contents = new TreeMap<String, Map<byte[], byte[]>>();
        for (int i = 0; i + 2 < parts.size(); i += 3) {
            String bucket = new String(parts.get(i), UTF_8).replaceAll("\\W", "");
            contents.computeIfAbsent(bucket, name -> new TreeMap<>(Arrays::compareUnsigned))
                    .put(parts.get(i + 1), parts.get(i + 2));
        }
        var buckets = new TreeMap<>(Map.of(Buckets.KEY, Entries.NONE));
        contents.forEach((bucket, entries) -> buckets.put(bucket, writer -> {
            for (var entry : entries.entrySet()) {
                writer.add(entry.getKey(), entry.getValue().length, entry::getValue);
            }
        }));
        return BoltFile.of(buckets);
    }
}
