package io.raftkv.server.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkv.server.state.MvccStore;
import io.raftkv.server.state.StoreLimits;
import io.raftkv.server.store.memory.MemoryStore;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Generated writes, with the background work and the applier interrupting each other. */
class KeyCachesTest {
    private final MemoryStore memory = new MemoryStore();
    private final List<NavigableSet<String>> keysAt = new ArrayList<>(List.of(new TreeSet<>(), new TreeSet<>()));
    private SplittableRandom random;
    private MvccStore store;
    private boolean isInterruptible;

    static IntStream seeds() {
        return IntStream.range(0, 30);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void countsAndListsAreExactAtEveryRevisionAndNoExistingKeyIsTakenForNew(int seed) throws KvException {
        random = new SplittableRandom(seed);
        var limits = new StoreLimits(1 << random.nextInt(7), 0, 1L << random.nextInt(8, 20), 1 << 20, 0);
        var interrupted = InterceptedStore.before(memory, method -> {
            if (isInterruptible && random.nextInt(40) == 0) {
                isInterruptible = false;
                write(false);
            }
        });
        for (int step = 0; step < 300; step++) {
            if (step % 100 == 0) {
                store = new MvccStore(interrupted, limits);
            }
            write(true);
            isInterruptible = true;
            store.compaction().step();
            isInterruptible = false;
            count();
        }
        TestStore.finish(store.compaction());
        assertThat(store.keyCount()).isEqualTo(keysAt.getLast().size());
        assertThat(keysAt.getLast())
                .allMatch(key -> key.length() <= store.keys().maxKeyBytes());
    }

    private void write(boolean withBackground) throws KvException {
        int committed = keysAt.size();
        try (var batch = store.newBatch()) {
            for (int left = random.nextInt(6); left >= 0; left--) {
                var keys = new TreeSet<>(keysAt.getLast());
                int number = random.nextInt(400);
                if (random.nextInt(12) > 0) {
                    var put = batch.put(
                            Requests.put(key(number), "").setPrevKv(true).build());
                    assertThat(put.hasPrevKv()).isNotEqualTo(keys.add(key(number)));
                    keysAt.add(keys);
                } else {
                    String end = key(number + random.nextInt(40));
                    keys.subSet(key(number), end).clear();
                    if (batch.deleteRange(Requests.delete(key(number), end).build())
                                    .getDeleted()
                            > 0) {
                        keysAt.add(keys);
                    }
                }
                if (withBackground && random.nextInt(4) == 0) {
                    store.compaction().step();
                    count();
                }
            }
            if (random.nextInt(80) == 0) {
                keysAt.subList(committed, keysAt.size()).clear();
            } else {
                batch.commit(store.state().appliedIndex() + 1);
            }
        }
    }

    private void count() throws KvException {
        int revision = (int) Math.max(1, store.state().revision() - random.nextInt(1 << random.nextInt(9)));
        int first = random.nextInt(400);
        boolean hasEnd = random.nextBoolean();
        String end = hasEnd ? key(first + random.nextInt(400)) : "z";
        var request = Requests.range(key(first), hasEnd ? end : "\0")
                .setRevision(revision)
                .setLimit(1)
                .setCountOnly(random.nextBoolean());
        assertThat(store.range(request.build()).getCount())
                .isEqualTo(keysAt.get(revision).subSet(key(first), end).size());
        assertThat(store.range(request.setLimit(0).setCountOnly(false).build()).getKvsList())
                .map(pair -> pair.getKey().toStringUtf8())
                .isEqualTo(List.copyOf(keysAt.get(revision).subSet(key(first), end)));
        assertThat(store.range(request.setKey(ByteString.copyFromUtf8(key(0))).build())
                        .getKvsList())
                .as("a longer list, through the gaps that the first has found")
                .map(pair -> pair.getKey().toStringUtf8())
                .isEqualTo(List.copyOf(keysAt.get(revision).headSet(end)));
    }

    /** Some are too long to start a short range. */
    private static String key(int number) {
        return (1_000 + number) + (number % 100 < 20 ? "-".repeat(100) : "");
    }

    @Test
    void mostNewKeysAreNotSearchedFor() throws KvException {
        var counting = new CountingStore();
        store = new MvccStore(counting.store);
        TestStore.finish(store.compaction());
        counting.takeMoves();
        try (var batch = store.newBatch()) {
            for (int number = 0; number < 10_000; number++) {
                batch.put(Requests.put(key(number), "").build());
            }
        }
        assertThat(counting.takeMoves()).isLessThan(100);
    }

    @Test
    void keysThatWereCreatedLaterAreSteppedOverOnceAndThenSkipped() throws KvException {
        var seeks = new AtomicInteger();
        var moves = new AtomicInteger();
        store = new MvccStore(InterceptedStore.before(memory, method -> {
            seeks.addAndGet(method.equals("seek") ? 1 : 0);
            moves.addAndGet(method.equals("seek") || method.equals("next") ? 1 : 0);
        }));
        putAll(IntStream.range(0, 5).mapToObj(number -> key(number * 1_000) + "-early"));
        var early =
                Requests.range("1", "z").setRevision(store.state().revision()).build();
        putAll(IntStream.range(0, 5_000).mapToObj(KeyCachesTest::key));

        seeks.set(0);
        assertThat(store.range(early).getKvsCount()).isEqualTo(5);
        assertThat(seeks).hasValueLessThan(10);
        moves.set(0);
        assertThat(store.range(early).getKvsCount()).isEqualTo(5);
        assertThat(moves).hasValueLessThan(150);
    }

    private void putAll(Stream<String> keys) throws KvException {
        try (var batch = store.newBatch()) {
            for (String key : keys.toList()) {
                batch.put(Requests.put(key, "").build());
            }
            batch.commit(store.state().appliedIndex() + 1);
        }
    }

    @Test
    void countBeforeAMassDeletionDoesNotReadTheDeletedKeys() throws KvException {
        var counting = new CountingStore();
        store = new MvccStore(counting.store, StoreLimits.DEFAULTS.withCaches(0, 1 << 20));
        putAll(IntStream.range(0, 8_000).mapToObj(KeyCachesTest::key));
        var before =
                Requests.range("1", "z").setRevision(store.state().revision()).setLimit(1);
        TestStore.finish(store.compaction());
        try (var batch = store.newBatch()) {
            batch.deleteRange(Requests.delete("1", "8").build());
            batch.commit(store.state().appliedIndex() + 1);
        }
        TestStore.finish(store.compaction());
        counting.takeMoves();

        assertThat(store.range(before.build()).getCount()).isEqualTo(8_000);
        assertThat(counting.takeMoves()).isLessThan(1_500);
        assertThat(store.range(before.setKey(ByteString.copyFromUtf8(key(300))).build())
                        .getCount())
                .isEqualTo(7_700);
        assertThat(counting.takeMoves()).as("from within the deleted keys").isLessThan(3_000);
    }
}
