package io.raftkv.server.mvcc;

import static io.raftkv.server.mvcc.Requests.compaction;
import static io.raftkv.server.mvcc.Requests.delete;
import static io.raftkv.server.mvcc.Requests.everything;
import static io.raftkv.server.mvcc.Requests.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.raft.core.EntryType;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.snapshot.Snapshot;
import io.raftkv.server.proto.InternalRequest;
import io.raftkv.server.state.KvStateMachine;
import io.raftkv.server.state.MvccStore;
import io.raftkv.server.store.OrderedStore;
import io.raftkv.server.store.Space;
import io.raftkv.server.store.memory.MemoryStore;
import io.raftkv.server.store.rocksdb.CrashImage;
import io.raftkv.server.store.rocksdb.RocksStore;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Snapshots of a store on disk while it is written to, and the state of a member that installs them. */
@Tag("slow")
class RunningSnapshotTest {
    private static final int KEYS = 10_000;
    private static final int ENTRIES = 3 * KEYS;
    private static final int PART_BYTES = 64 << 10;

    @TempDir
    Path temporary;

    @Test
    void snapshotTakenWhileWritesGoOnIsExactlyTheStateOfItsIndex() throws Exception { // known bug applied-index-apart
        try (var disk = RocksStore.open(temporary.resolve("leader"));
                var threads = Executors.newFixedThreadPool(1)) {
            var leader = new KvStateMachine(new MvccStore(disk), new Random(1));
            var begun = new CountDownLatch(KEYS);
            var writing = threads.submit(() -> {
                for (long index = 1; index <= ENTRIES; index += 10) {
                    leader.apply(entries(index, index + 9));
                    for (int i = 0; i < 10; i++) {
                        begun.countDown();
                    }
                }
            });
            begun.await();
            List<Snapshot> snapshots = new ArrayList<>();
            while (!writing.isDone() && snapshots.size() < 5) {
                snapshots.add(leader.snapshot());
            }
            writing.get();
            for (Snapshot snapshot : snapshots) {
                isTheStateOfItsIndex(snapshot);
                snapshot.close();
            }
        }
    }

    private void isTheStateOfItsIndex(Snapshot snapshot) throws KvException {
        long index = snapshot.manifest().lastIncludedIndex();
        assertThat(index).isBetween((long) KEYS, (long) ENTRIES);
        try (var disk = RocksStore.open(
                temporary.resolve("follower" + snapshot.manifest().id()))) {
            var store = new MvccStore(disk);
            var follower = new KvStateMachine(store, new Random(1));
            follower.apply(entries(1, 10));
            Transfer.all(snapshot, disk, PART_BYTES);
            follower.install(index);
            assertThat(follower.appliedIndex()).isEqualTo(index);
            assertThat(follower.durableIndex()).isEqualTo(index);
            assertThat(store.hash(0)).isEqualTo(hashAfter(index));
            follower.apply(entries(index + 1, index + 100));
            assertThat(store.hash(0)).isEqualTo(hashAfter(index + 100));
        }
    }

    @Test
    void snapshotComesOverThoughTheReceiverCrashesAgainAndAgain() throws Exception {
        try (var disk = RocksStore.open(temporary.resolve("leader"))) {
            var leader = new KvStateMachine(new MvccStore(disk), new Random(1));
            leader.apply(entries(1, KEYS));
            try (var snapshot = leader.snapshot()) {
                int life = 0;
                Path home = temporary.resolve("follower" + life);
                var follower = RocksStore.open(home);
                long total = snapshot.manifest().totalBytes();
                while (offset(snapshot, follower) < total) {
                    assertThat(life).isLessThan(10);
                    Transfer.some(snapshot, follower, PART_BYTES, 5);
                    Path next = temporary.resolve("follower" + ++life);
                    CrashImage.copy(follower, home, next);
                    follower.close();
                    home = next;
                    follower = RocksStore.open(home);
                }
                Transfer.all(snapshot, follower, PART_BYTES);
                var store = new MvccStore(follower);
                store.install(KEYS);
                assertThat(store.hash(0)).isEqualTo(hashAfter(KEYS));
                follower.close();
            }
        }
    }

    @Test
    void compactionGoesOnWhereTheInstalledStoreSays() throws Exception {
        try (var leaderDisk = RocksStore.open(temporary.resolve("leader"));
                var followerDisk = RocksStore.open(temporary.resolve("follower"))) {
            var leaderStore = new MvccStore(leaderDisk);
            var leader = new KvStateMachine(leaderStore, new Random(1));
            var followerStore = new MvccStore(followerDisk);
            var follower = new KvStateMachine(followerStore, new Random(1));
            follower.apply(entries(1, 5_000));
            follower.apply(List.of(compact(5_001, 4_000)));
            assertThat(followerStore.compaction().step()).isTrue(); // compaction of the old store is half done

            leader.apply(entries(1, 5_000));
            leader.apply(List.of(compact(5_001, 4_000)));
            leader.apply(entries(5_002, ENTRIES));
            leader.apply(List.of(compact(ENTRIES + 1, leaderStore.state().revision() - 100)));
            leaderStore.compaction().step();
            var freed = followerStore.compaction().whenFreed(leaderStore.state().compactedRevision());
            try (var snapshot = leader.snapshot()) {
                Transfer.all(snapshot, followerDisk, PART_BYTES);
            }
            follower.install(ENTRIES + 1);

            assertThat(followerStore.state()).isEqualTo(leaderStore.state());
            assertThat(freed).isNotDone();
            TestStore.finish(followerStore.compaction());
            assertThat(freed).isCompleted();
            TestStore.finish(leaderStore.compaction());
            assertThat(followerStore.hash(0)).isEqualTo(leaderStore.hash(0));
            assertThat(followerStore.range(everything().build()))
                    .isEqualTo(leaderStore.range(everything().build()));
            assertThat(events(followerDisk)).isEqualTo(events(leaderDisk)).isBetween(100, 150);
        }
    }

    @Test
    void whatTheSenderHadNotFreedIsFreedThoughTheReceiverHadFreedIt() throws Exception {
        try (var leaderDisk = RocksStore.open(temporary.resolve("leader"));
                var followerDisk = RocksStore.open(temporary.resolve("follower"))) {
            var leader = new KvStateMachine(new MvccStore(leaderDisk), new Random(1));
            var followerStore = new MvccStore(followerDisk);
            var follower = new KvStateMachine(followerStore, new Random(1));
            for (var machine : List.of(leader, follower)) {
                machine.apply(entries(1, 5_000));
                machine.apply(List.of(compact(5_001, 4_000)));
            }
            TestStore.finish(followerStore.compaction());
            int kept = events(followerDisk);
            leader.apply(entries(5_002, 5_010));
            try (var snapshot = leader.snapshot()) {
                Transfer.all(snapshot, followerDisk, PART_BYTES);
            }
            follower.install(5_010);
            assertThat(events(followerDisk)).isGreaterThan(kept + 3_000);
            assertThat(followerStore.compaction().whenFreed(4_000)).isNotDone();
            TestStore.finish(followerStore.compaction());
            assertThat(events(followerDisk)).isBetween(kept, kept + 9);
        }
    }

    private static int events(OrderedStore disk) {
        int events = 0;
        try (var view = disk.view();
                var cursor = view.cursor(Space.REVISIONS)) {
            for (boolean found = cursor.seekToFirst(); found; found = cursor.next()) {
                events++;
            }
        }
        return events;
    }

    private static long offset(Snapshot snapshot, OrderedStore to) {
        try (var receiver = to.receive(snapshot.manifest())) {
            return receiver.offset();
        }
    }

    /** The hash after applying all entries up to an index one by one. */
    private static KvHash hashAfter(long index) throws KvException {
        var store = new MvccStore(new MemoryStore());
        new KvStateMachine(store, new Random(1)).apply(entries(1, index));
        return store.hash(0);
    }

    /** The entries of a log: puts to various keys, and some deletions. */
    private static List<LogEntry> entries(long from, long to) {
        var entries = new ArrayList<LogEntry>();
        for (long index = from; index <= to; index++) {
            String key = "key" + index * 7 % KEYS;
            entries.add(entry(
                    index,
                    index % 50 == 0
                            ? InternalRequest.newBuilder().setDeleteRange(delete(key))
                            : InternalRequest.newBuilder().setPut(put(key, "value " + index))));
        }
        return entries;
    }

    private static LogEntry compact(long index, long revision) {
        return entry(index, InternalRequest.newBuilder().setCompaction(compaction(revision)));
    }

    private static LogEntry entry(long index, InternalRequest.Builder request) {
        return new LogEntry(
                index,
                1,
                EntryType.COMMAND,
                0,
                0,
                request.build().toByteString().asReadOnlyByteBuffer());
    }
}
