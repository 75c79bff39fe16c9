package io.raftkv.server.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.raft.core.EntryType;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.server.backup.EtcdDatabase;
import io.raftkv.server.mvcc.KvException;
import io.raftkv.server.mvcc.NaiveModel;
import io.raftkv.server.mvcc.Requests;
import io.raftkv.server.mvcc.ResponseLimit;
import io.raftkv.server.mvcc.Steps;
import io.raftkv.server.mvcc.Steps.Step;
import io.raftkv.server.mvcc.StoreState;
import io.raftkv.server.mvcc.StoredLease;
import io.raftkv.server.mvcc.TestStore;
import io.raftkv.server.mvcc.Transfer;
import io.raftkv.server.permissions.Caller;
import io.raftkv.server.store.OrderedStore;
import io.raftkv.server.store.memory.MemoryStore;
import io.raftkv.server.store.rocksdb.CrashImage;
import io.raftkv.server.store.rocksdb.RocksStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

/** The store on disk, the store in memory and the naive model always give the same results. */
class MvccStorePropertyTest {

    @Property(tries = 60)
    void storesAnswerAsTheModelDoesThroughBatchesCompactionsAndCrashes(
            @ForAll("steps") List<Step> steps, @ForAll long seed) throws IOException {
        Path directory = Files.createTempDirectory("mvcc-property");
        try (var world = new World(directory, seed)) {
            steps.forEach(world::run);
            world.endBatch();
            world.compareEveryRevision();
        } finally {
            deleteAll(directory);
        }
    }

    @Provide
    Arbitrary<List<Step>> steps() {
        return Steps.any();
    }

    private static void deleteAll(Path directory) throws IOException {
        try (var files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    /** A log, and the three implementations that apply it. */
    private static final class World implements AutoCloseable {
        private final Path directory;
        private final List<LogEntry> log = new ArrayList<>();
        private final NaiveModel model = new NaiveModel();
        private final List<KvResult> expected = new ArrayList<>();
        private MemoryStore memory = new MemoryStore();
        private int life;
        private RocksStore disk;
        private MvccStore inMemory;
        private MvccStore onDisk;

        private final Random random;
        private final StoreLimits limits;

        /** The store on disk has small limits, and begins to separate its values at some time. The one in memory never does. */
        World(Path directory, long seed) {
            random = new Random(seed);
            limits = new StoreLimits(
                    1 + random.nextInt(3), random.nextInt(2_000), random.nextInt(8_000), 64, random.nextInt(2));
            this.directory = directory;
            disk = RocksStore.open(home());
            inMemory = new MvccStore(memory);
            onDisk = new MvccStore(disk, limits);
        }

        void run(Step step) {
            if (random.nextInt(15) == 0) {
                onDisk.separateValues();
            }
            if (random.nextInt(3) == 0) {
                onDisk.compaction().step();
            }
            switch (step) {
                case Steps.Write write -> {
                    log.add(new LogEntry(
                            log.size() + 1,
                            1,
                            EntryType.COMMAND,
                            0,
                            0,
                            write.request().toByteString().asReadOnlyByteBuffer()));
                    expected.add(model.apply(write.request()));
                }
                case Steps.EndBatch _ -> endBatch();
                case Steps.Read read -> {
                    endBatch();
                    compare(read.request());
                }
                case Steps.Flush _ -> {
                    endBatch();
                    disk.flush();
                    memory.flush();
                    assertThat(onDisk.durableIndex()).isEqualTo(log.size());
                    assertThat(inMemory.durableIndex()).isEqualTo(log.size());
                }
                case Steps.Free free -> {
                    endBatch();
                    (free.onDisk() ? onDisk : inMemory).compaction().step();
                }
                case Steps.Crash _ -> {
                    endBatch();
                    crash();
                }
                case Steps.Replace _ -> {
                    endBatch();
                    replace();
                }
            }
        }

        /** Applies the remaining entries to the stores, and compares the results of all entries so far. */
        void endBatch() {
            applyRest(inMemory);
            applyRest(onDisk);
            assertThat(onDisk.state())
                    .usingRecursiveComparison()
                    .ignoringFields("format")
                    .isEqualTo(inMemory.state());
            assertThat(onDisk.state().format()).isIn(model.format(), StoreState.Format.SEPARATE_VALUES);
            assertThat(inMemory.state())
                    .isEqualTo(new StoreState(model.revision(), model.compacted(), log.size(), model.format()));
            for (MvccStore store : List.of(inMemory, onDisk)) {
                assertThat(store.leases().all())
                        .extracting(StoredLease::id, StoredLease::renewedAt)
                        .isEqualTo(model.leases());
                for (StoredLease lease : store.leases().all()) {
                    assertThat(answer(() -> store.leases().keysOf(lease.id(), Caller.MEMBER, ResponseLimit.UNLIMITED)))
                            .isEqualTo(model.keysOf(lease.id()));
                }
            }
        }

        private void applyRest(MvccStore store) {
            var machine = new KvStateMachine(store, new Random(1));
            int applied = (int) machine.appliedIndex();
            if (applied < log.size()) {
                assertThat(machine.apply(log.subList(applied, log.size())))
                        .isEqualTo(expected.subList(applied, log.size()));
            }
        }

        private void crash() {
            long durable = onDisk.durableIndex();
            Path before = home();
            life++;
            CrashImage.copy(disk, before, home());
            disk.close();
            disk = RocksStore.open(home());
            onDisk = new MvccStore(disk, limits);
            assertThat(onDisk.state().appliedIndex()).isEqualTo(durable);
            memory.crash();
            inMemory = new MvccStore(memory);
            assertThat(inMemory.state().appliedIndex()).isLessThanOrEqualTo(durable); // a migration flushes
            endBatch();
        }

        private void replace() {
            if (log.isEmpty()) {
                return;
            }
            life++;
            var newDisk = RocksStore.open(home());
            onDisk = replaced(onDisk, newDisk);
            disk.close();
            disk = newDisk;
            var newMemory = new MemoryStore();
            inMemory = replaced(inMemory, newMemory);
            memory = newMemory;
            assertThat(inMemory.durableIndex()).isEqualTo(log.size());
            assertThat(onDisk.durableIndex()).isEqualTo(log.size());
        }

        private MvccStore replaced(MvccStore leader, OrderedStore to) {
            var follower = new MvccStore(to, limits);
            try (var snapshot = leader.snapshot(1)) {
                Transfer.all(snapshot, to, 1_000);
                follower.install(snapshot.manifest().lastIncludedIndex());
            }
            assertThat(follower.state()).isEqualTo(leader.state());
            return follower;
        }

        void compareEveryRevision() {
            for (long revision = 1; revision <= model.revision() + 1; revision++) {
                compare(Requests.everything().setRevision(revision).build());
            }
            assertThat(hash(onDisk)).isEqualTo(hash(inMemory));
            TestStore.finish(onDisk.compaction());
            assertThat(hash(onDisk)).isEqualTo(hash(inMemory));
            TestStore.finish(inMemory.compaction());
            assertThat(hash(onDisk)).isEqualTo(hash(inMemory));
            for (long revision = 1; revision <= model.revision(); revision++) {
                compare(Requests.everything().setRevision(revision).build());
            }
        }

        private void compare(RangeRequest request) {
            Object answer = answer(() -> model.range(request));
            assertThat(answer(() -> inMemory.range(request))).isEqualTo(answer);
            assertThat(answer(() -> onDisk.range(request))).isEqualTo(answer);
        }

        private static Object answer(Question question) {
            try {
                return question.answer();
            } catch (KvException e) {
                return e.error();
            }
        }

        private static Object hash(MvccStore store) {
            return answer(() -> {
                try (var frozen = store.freeze()) {
                    return List.of(store.hash(0), new EtcdDatabase(frozen, 0, List.of()).hash());
                }
            });
        }

        private Path home() {
            return directory.resolve("life" + life);
        }

        @Override
        public void close() {
            disk.close();
        }
    }

    @FunctionalInterface
    private interface Question {
        Object answer() throws KvException;
    }
}
