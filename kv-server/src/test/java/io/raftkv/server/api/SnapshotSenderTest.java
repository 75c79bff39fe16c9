package io.raftkv.server.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.netty.channel.embedded.EmbeddedChannel;
import io.raftkv.client.proto.etcdserverpb.CompactionRequest;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.SnapshotResponse;
import io.raftkv.server.api.flow.ResponseMemory;
import io.raftkv.server.backup.EtcdDatabase;
import io.raftkv.server.bbolt.BoltReader;
import io.raftkv.server.budget.MemoryBudget;
import io.raftkv.server.mvcc.KvException;
import io.raftkv.server.state.MvccStore;
import io.raftkv.server.store.memory.MemoryStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotSenderTest {
    private static final int KEYS = 2_000;
    private static final int DIGEST_BYTES = 32;

    @TempDir
    Path directory;

    private final MvccStore store = new MvccStore(new MemoryStore());
    private final EmbeddedChannel time = new EmbeddedChannel();
    private final MemoryBudget budget = new MemoryBudget(30 << 20, time.eventLoop());
    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
    private final TestCall<SnapshotResponse> call = new TestCall<>();

    /** Kept, because the registry holds its counts only weakly. */
    private SnapshotSender sender;

    private void write(int keys) throws KvException {
        try (var batch = store.newBatch()) {
            for (int i = 0; i < keys; i++) {
                batch.put(PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("key-" + i))
                        .setValue(ByteString.copyFrom(new byte[100]))
                        .build());
            }
            batch.commit(store.state().appliedIndex() + 1);
        }
    }

    private void send(Duration maxPause) {
        sender = new SnapshotSender(
                store, frozen -> new EtcdDatabase(frozen, 1, List.of(1L)), "3.7.0", maxPause, registry);
        sender.send(
                call, memory(), CompletableFuture.completedFuture(SnapshotSender.Currency.CONFIRMED), currency -> null);
    }

    private ResponseMemory memory() {
        return new ResponseMemory(
                budget.open("client", Duration.ofDays(1), () -> {}).open(), 1, () -> {});
    }

    @Test
    void theFileHasOneStateThoughWritesAndACompactionContinue()
            throws KvException, IOException, NoSuchAlgorithmException {
        write(KEYS);
        call.readSlowly();
        send(Duration.ofMinutes(10));
        await().until(() -> call.responses().size() == 1);
        write(KEYS);
        try (var batch = store.newBatch()) {
            batch.compact(CompactionRequest.newBuilder().setRevision(2 * KEYS).build());
            batch.commit(store.state().appliedIndex() + 1);
        }
        while (store.compaction().step()) {}
        while (call.end() == null) {
            call.read();
            Thread.onSpinWait();
        }

        assertThat(call.end()).isEqualTo(Status.OK);
        assertThat(call.responses().getLast().getRemainingBytes()).isZero();
        byte[] file = ByteString.copyFrom(
                        call.responses().stream().map(SnapshotResponse::getBlob).toList())
                .toByteArray();
        byte[] database = Arrays.copyOf(file, file.length - DIGEST_BYTES);
        assertThat(call.responses().getFirst().getRemainingBytes()
                        + call.responses().getFirst().getBlob().size())
                .isEqualTo(database.length);
        assertThat(Arrays.copyOfRange(file, database.length, file.length))
                .isEqualTo(MessageDigest.getInstance("SHA-256").digest(database));
        assertThat(revisions(database))
                .hasSize(KEYS)
                .startsWith(2L)
                .endsWith((long) KEYS + 1)
                .isSorted();
        assertBackups(1, 0);
    }

    private void assertBackups(int sent, int failed) {
        await().untilAsserted(() -> assertThat(List.of(
                        registry.get("raftkv.backups.sent").functionCounter().count(),
                        registry.get("raftkv.backups.failed").functionCounter().count()))
                .containsExactly((double) sent, (double) failed));
    }

    private List<Long> revisions(byte[] database) throws IOException {
        try (var file = FileChannel.open(Files.write(directory.resolve("db"), database))) {
            var revisions = new ArrayList<Long>();
            new BoltReader(file, database.length, 1 << 20).forEach("key", (key, value) -> {
                revisions.add(ByteBuffer.wrap(key).getLong());
                assertThat(new String(value, UTF_8)).contains("key-");
            });
            return revisions;
        }
    }

    @Test
    void aClientThatStopsReadingIsDisconnectedAndTheStoreReleased() throws KvException {
        write(KEYS);
        call.readSlowly();
        send(Duration.ofMillis(50));

        await().until(() -> call.end() != null);
        assertThat(call.end().getCode()).isEqualTo(Status.Code.DEADLINE_EXCEEDED);
    }

    @Test
    void theStoreIsReleasedWhenTheClientDisconnects() throws KvException {
        write(KEYS);
        call.readSlowly();
        send(Duration.ofMinutes(10));
        await().until(() -> call.responses().size() == 1);
        assertThat(budget.usedBytes()).isPositive();

        call.cancel();
        await().until(() -> call.end() != null);
        assertThat(call.responses()).hasSize(1);
        assertBackups(0, 1);
    }

    @Test
    void snapshotWithoutMemoryWaitsAndIsThenRefused() throws KvException {
        write(KEYS);
        call.readSlowly();
        send(Duration.ofMinutes(10));
        await().until(() -> call.responses().size() == 1);

        var second = new TestCall<SnapshotResponse>();
        new SnapshotSender(store, frozen -> new EtcdDatabase(frozen, 1, List.of(1L)), "", Duration.ZERO, registry)
                .send(
                        second,
                        memory(),
                        CompletableFuture.completedFuture(SnapshotSender.Currency.CONFIRMED),
                        currency -> null);
        assertThat(second.end()).isNull();
        time.advanceTimeBy(1, TimeUnit.MINUTES);
        time.runPendingTasks();
        assertThat(second.end().getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
        call.cancel();
    }
}
