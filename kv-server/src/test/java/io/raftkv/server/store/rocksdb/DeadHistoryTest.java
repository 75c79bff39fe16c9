package io.raftkv.server.store.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.raftkv.client.proto.etcdserverpb.LeaseGrantRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseRevokeRequest;
import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.server.mvcc.KvException;
import io.raftkv.server.mvcc.Requests;
import io.raftkv.server.mvcc.StoredVersion;
import io.raftkv.server.mvcc.TestStore;
import io.raftkv.server.mvcc.VersionKey;
import io.raftkv.server.state.MvccStore;
import io.raftkv.server.store.Space;
import java.nio.file.Path;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.rocksdb.PerfContext;
import org.rocksdb.PerfLevel;
import org.rocksdb.RocksDBException;

/** The work of a read must not grow with the dead history. It is counted by RocksDB, as the entries that its iterators pass. */
@Tag("slow")
class DeadHistoryTest {
    private static final int SHORT = 2_000;
    private static final int LONG = 10 * SHORT;
    private static final int PER_BATCH = 100;

    /** Less than the short history, and more than a run of tombstones that is not worth a merge. */
    private static final long LITTLE_WORK = SHORT / 2;

    /** What happens below the prefix q/. */
    enum Shape {
        QUEUE,
        QUEUE_WITH_RANDOM_KEYS,
        STACK,
        HOT_KEY,
        RECREATED_KEY,
        THINNED_PREFIX,
        ENDED_LEASES
    }

    @TempDir
    Path directory;

    private final SplittableRandom random = new SplittableRandom(1);
    private SharedRocks shared;
    private RegionStore files;
    private MvccStore store;

    @AfterEach
    void close() {
        files.close();
        if (shared != null) {
            shared.close();
        }
    }

    static Stream<Arguments> histories() {
        return Stream.of(Shape.values())
                .flatMap(shape -> Stream.of(Arguments.of(shape, false), Arguments.of(shape, true)));
    }

    @ParameterizedTest
    @MethodSource("histories")
    void readsStayCheapAtTenTimesTheHistoryAfterARestartAndAfterACompaction(Shape shape, boolean isShared)
            throws KvException {
        open(isShared);
        write(shape, 0, SHORT);
        assertThat(workOfRepeatedReads()).isLessThan(LITTLE_WORK);
        write(shape, SHORT, LONG);
        assertThat(workOfRepeatedReads()).isLessThan(LITTLE_WORK);

        close();
        open(isShared);
        assertThat(workOfReads()).isLessThan(LITTLE_WORK);

        try (var batch = store.newBatch()) {
            batch.compact(Requests.compaction(
                    batch.put(Requests.put("z", "").build()).getHeader().getRevision()));
            batch.commit(store.state().appliedIndex() + 1);
        }
        while (store.compaction().step()) {
            assertThat(workOf(Requests.get("missing"))).isLessThan(PER_BATCH);
        }
        store = new MvccStore(files); // which knows no gaps
        await().atMost(Duration.ofMinutes(2)).until(() -> workOfReads() < LITTLE_WORK);
    }

    @Test
    void firstReadAfterALargeDeletionIsCheap() throws KvException {
        open(false);
        write(Shape.QUEUE, 0, LONG);

        assertThat(workOfReads()).isLessThan(LITTLE_WORK);
    }

    @Test
    void indexesOfLongKeysAreBuiltInPartsAndDoNotStayInMemory() throws RocksDBException {
        open(false);
        for (int revision = 1; revision <= 300; revision++) {
            try (var transaction = files.begin()) {
                var key = ByteString.copyFromUtf8("x".repeat(300_000));
                transaction.put(
                        Space.KEYS, VersionKey.of(key, revision, 0, VersionKey.Kind.DELETE), StoredVersion.TOMBSTONE);
                transaction.commit();
            }
        }
        files.reclaim();

        var database = files.live.peek().database();
        assertThat(database.db()
                        .getPropertiesOfAllTables(database.family(Space.KEYS))
                        .values())
                .isNotEmpty()
                .allSatisfy(table -> assertThat(table.getRawKeySize()).isLessThan(40 << 20));
        assertThat(database.db().getLongProperty("rocksdb.block-cache-pinned-usage"))
                .isLessThan(40 << 20);
    }

    @Test
    void tombstonesThatNoMergeIsPlannedForAreDroppedAtTheNextStart() throws KvException {
        open(false);
        try (var transaction = files.begin()) {
            for (int i = 0; i < 2 * SHORT; i++) {
                byte[] key = VersionKey.of(ByteString.copyFromUtf8(key(i)), 1, i, VersionKey.Kind.PUT);
                if (i % 2 == 0) {
                    transaction.delete(Space.KEYS, key);
                } else {
                    transaction.put(Space.KEYS, key, StoredVersion.encode(1, 1, 0, ByteString.EMPTY));
                }
            }
            transaction.commit();
        }
        workOf(Requests.everything());
        assertThat(counters().getInternalDeleteSkippedCount()).isEqualTo(SHORT);

        close();
        open(false);

        workOf(Requests.everything());
        assertThat(counters().getInternalDeleteSkippedCount()).isZero();
    }

    private void open(boolean isShared) {
        shared = isShared ? SharedRocks.open(directory) : null;
        files = (RegionStore) (isShared ? shared.store(1) : RocksStore.open(directory));
        store = new MvccStore(files);
        TestStore.finish(store.compaction());
    }

    private void write(Shape shape, int from, int to) throws KvException {
        for (int first = from; first < to; first += PER_BATCH) {
            try (var batch = store.newBatch()) {
                long lease = first + 1;
                batch.grant(
                        LeaseGrantRequest.newBuilder().setID(lease).setTTL(60).build(), 1);
                for (int i = first; i < first + PER_BATCH; i++) {
                    String key = key(
                            switch (shape) {
                                case QUEUE, THINNED_PREFIX, ENDED_LEASES -> i;
                                case QUEUE_WITH_RANDOM_KEYS -> random.nextInt(1_000_000);
                                case STACK -> LONG - i;
                                case HOT_KEY, RECREATED_KEY -> 0;
                            });
                    batch.put(Requests.put(key, "job")
                            .setLease(shape == Shape.ENDED_LEASES ? lease : 0)
                            .build());
                    boolean stays = shape == Shape.HOT_KEY
                            || shape == Shape.ENDED_LEASES
                            || (shape == Shape.THINNED_PREFIX && i % 1_000 == 0);
                    if (!stays) {
                        batch.deleteRange(Requests.delete(key).build());
                    }
                }
                batch.revoke(LeaseRevokeRequest.newBuilder().setID(lease).build());
                batch.commit(store.state().appliedIndex() + 1);
            }
        }
        TestStore.finish(store.compaction());
    }

    private static String key(int number) {
        return "q/" + (1_000_000 + number);
    }

    /** The first read may have to pass the latest deletions. */
    private long workOfRepeatedReads() throws KvException {
        workOfReads();
        return workOfReads();
    }

    private long workOfReads() throws KvException {
        var prefix = Requests.get("q/").setRangeEnd(ByteString.copyFromUtf8("q0"));
        return workOf(prefix)
                + workOf(prefix.clone().setLimit(1))
                + workOf(prefix.clone().setCountOnly(true))
                + workOf(Requests.get(key(0)))
                + workOf(Requests.get("missing"));
    }

    private long workOf(RangeRequest.Builder request) throws KvException {
        PerfContext counters = counters();
        counters.reset();
        store.range(request.build());
        return counters.getInternalKeySkippedCount()
                + counters.getInternalDeleteSkippedCount()
                + counters.getSeekChildSeekCount();
    }

    /** Those of the calling thread. */
    private PerfContext counters() {
        var db = files.live.peek().database().db();
        db.setPerfLevel(PerfLevel.ENABLE_COUNT);
        return db.getPerfContext();
    }
}
