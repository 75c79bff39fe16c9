package io.raftkv.server.kv;

import static io.raftkv.server.mvcc.Requests.delete;
import static io.raftkv.server.mvcc.Requests.op;
import static io.raftkv.server.mvcc.Requests.txn;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkv.client.proto.etcdserverpb.LeaseGrantRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseGrantResponse;
import io.raftkv.server.SimulatedMember;
import io.raftkv.server.maintenance.StoreHashes;
import io.raftkv.server.mvcc.KvError;
import io.raftkv.server.mvcc.KvException;
import io.raftkv.server.mvcc.RequestChecker;
import io.raftkv.server.mvcc.Requests;
import io.raftkv.server.mvcc.TestStore;
import io.raftkv.server.proto.InternalRequest;
import io.raftkv.server.state.MvccStore;
import io.raftkv.server.store.OrderedStore;
import io.raftkv.server.store.memory.MemoryStore;
import io.raftkv.server.store.rocksdb.RocksStore;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LargeRequestsTest {
    /** The weights of a key of one byte. */
    private static final int PLAIN = 388;

    private static final int LEASED = 502;

    private static final LeaseGrantRequest GRANT =
            LeaseGrantRequest.newBuilder().setID(7).setTTL(60).build();

    private final SimulatedMember member = new SimulatedMember();

    private ReplicatedStore with(LargeRequests large) {
        for (String key : List.of("a", "b", "c", "d")) {
            member.await(member.replicated().put(Requests.put(key, "").build()));
        }
        return new ReplicatedStore(
                member.store(),
                new RequestChecker(128),
                Runnable::run,
                large,
                new Proposals(member.node(), 4_096, SpaceQuota.NONE, Long.MAX_VALUE),
                new LocalReads(member.node()));
    }

    /** Applies the puts of keys that begin with "s", without any limit. */
    private static MvccStore filled(OrderedStore files, int count, long lease, IntFunction<String> key)
            throws KvException {
        var store = new MvccStore(files);
        try (var batch = store.newBatch()) {
            batch.grant(GRANT, 1);
            for (int i = 0; i < count; i++) {
                batch.put(Requests.put("s" + key.apply(10_000 + i), "")
                        .setLease(lease)
                        .build());
            }
            batch.commit(1);
        }
        return store;
    }

    private static void assertVerdict(LargeRequests large, MvccStore store, long lease, boolean fits)
            throws KvException {
        var deletion = InternalRequest.newBuilder().setDeleteRange(delete("s", "t"));
        var put = InternalRequest.newBuilder().setPut(Requests.put("a", "").setLease(lease));
        for (var request : lease == 0 ? List.of(deletion.build()) : List.of(deletion.build(), put.build())) {
            assertThat(large.allowsUnread(request, store)
                            || large.refusal(request, store).isEmpty())
                    .as("accepts %s", request)
                    .isEqualTo(fits);
        }
    }

    /** A thousandth of the recommended memory, and of the keys that fit into it and that do not. */
    @ParameterizedTest
    @CsvSource({
        "20, 0, 1850, 1950",
        "20, 7, 1400, 1800",
        "128, 7, 655, 850",
        "130, 7, 655, 850",
        "200, 0, 655, 950",
        "1000, 0, 195, 240",
        "1000, 7, 130, 160",
        "20000, 0, 10, 13",
        "20000, 7, 7, 9"
    })
    void keysOfAnyLengthAreRefusedOnlyIfTheyWouldNotFit(int keyBytes, long lease, int fitting, int tooMany)
            throws KvException {
        var large = new LargeRequests(Runnable::run, LargeRequests.spareBytes(1_280 << 20, 512 << 20) / 1_000);
        IntFunction<String> key = number -> number + "x".repeat(keyBytes - 6);

        assertVerdict(large, filled(new MemoryStore(), fitting, lease, key), lease, true);
        assertVerdict(large, filled(new MemoryStore(), tooMany, lease, key), lease, false);
    }

    @ParameterizedTest
    @CsvSource({"512, 512, 170", "1280, 512, 832", "4096, 512, 3648", "4096, 2048, 2880"})
    void writeMayUseTheMemoryThatTheRestOfTheServerLeaves(long memory, long heap, long spare) {
        assertThat(LargeRequests.spareBytes(memory << 20, heap << 20) >> 20).isEqualTo(spare);
    }

    @Test
    void aDeletionThatWouldNotFitIntoMemoryIsRefusedAndDeletesNothing() {
        var store = with(new LargeRequests(Runnable::run, 3 * PLAIN));

        assertThat(member.refusal(store.deleteRange(delete("a", "z").build()))).isEqualTo(KvError.DELETION_TOO_LARGE);
        assertThat(member.refusal(store.txn(txn(op(delete("a", "c")), op(txn(op(delete("c", "z")))))
                        .build())))
                .isEqualTo(KvError.DELETION_TOO_LARGE);
        assertThat(member.await(store.deleteRange(delete("b", "z").build())).getDeleted())
                .isEqualTo(3);
    }

    @Test
    void txnCountsOnlyItsLargerBranchAndEachKeyOnce() {
        var store = with(new LargeRequests(Runnable::run, 3 * PLAIN));
        var request = txn(op(delete("a", "c")), op(delete("b", "d"))).addFailure(op(delete("b", "z")));

        assertThat(member.await(store.txn(request.build())).getSucceeded()).isTrue();
    }

    @Test
    void previousPairsNeedMemoryBesideTheDeletion() {
        var store = with(new LargeRequests(Runnable::run, 3 * PLAIN));

        assertThat(member.refusal(
                        store.deleteRange(delete("a", "d").setPrevKv(true).build())))
                .isEqualTo(KvError.DELETION_TOO_LARGE);
        assertThat(member.await(store.deleteRange(
                                delete("a", "b").setPrevKv(true).build()))
                        .getPrevKvsCount())
                .isEqualTo(1);
    }

    @Test
    void zerosInAKeyCountTwiceBecauseTheyAreEscaped() {
        var store = with(new LargeRequests(Runnable::run, 3_000));
        member.await(store.put(Requests.put("x" + "\0".repeat(500), "").build()));
        member.await(store.put(Requests.put("y" + "y".repeat(500), "").build()));

        assertThat(member.refusal(store.deleteRange(delete("x", "y").build()))).isEqualTo(KvError.DELETION_TOO_LARGE);
        assertThat(member.await(store.deleteRange(delete("y", "z").build())).getDeleted())
                .isEqualTo(1);
    }

    @Test
    void leaseGetsNoMoreKeysThanItsEndCanDelete() {
        var store = with(new LargeRequests(Runnable::run, 2 * LEASED));
        member.await(
                store.propose(InternalRequest.newBuilder().setGrantLease(GRANT).build(), LeaseGrantResponse.class));
        var more = Requests.put("b", "").setLease(7);
        var first = store.put(Requests.put("a", "").setLease(7).build());
        var second = store.put(Requests.put("x", "").setLease(7).build());

        assertThat(member.refusal(store.put(more.build())))
                .as("while the other puts are on their way")
                .isEqualTo(KvError.LEASE_TOO_LARGE);
        member.await(CompletableFuture.allOf(first, second));
        assertThat(member.refusal(store.txn(txn(op(more)).build()))).isEqualTo(KvError.LEASE_TOO_LARGE);

        member.await(store.put(Requests.put("a", "changed").setLease(7).build()));
        member.await(store.deleteRange(delete("a").build()));
        member.await(store.put(more.build()));
        assertThat(member.store().leases().weightOfKeys(7)).isEqualTo(2 * LEASED);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void longKeysNeedMemoryForAnIndexOnlyIfTheyDifferLate(boolean differLate, @TempDir Path directory)
            throws KvException {
        var large = new LargeRequests(Runnable::run, 8 * 100 * 10_000);
        String common = "x".repeat(10_000);
        try (var files = RocksStore.open(directory)) {
            var store = filled(files, 100, 7, number -> differLate ? common + number : number + common);
            files.flush();

            assertVerdict(large, store, 7, !differLate);
        }
    }

    @Test
    void smallTxnCannotCopyMoreValuesThanFitIntoMemory() {
        var store = with(new LargeRequests(Runnable::run, 5 * 1_000));
        for (String key : List.of("a", "b", "c")) {
            member.await(store.put(Requests.put(key, "v".repeat(1_000)).build()));
        }
        var copies = Stream.of("a", "b", "c")
                .map(key -> op(Requests.put(key, "").setIgnoreValue(true)))
                .toList();

        var all = txn(copies.get(0), op(txn(copies.get(1), copies.get(2))));
        assertThat(member.refusal(store.txn(all.build()))).isEqualTo(KvError.COPY_TOO_LARGE);
        assertThat(member.await(store.txn(txn(copies.get(0), copies.get(1)).build()))
                        .getResponsesCount())
                .isEqualTo(2);
    }

    @Test
    void hugeKeysAreRefusedWhileThoseInTheStoreTakeTooMuchMemory(@TempDir Path directory) throws KvException {
        var large = new LargeRequests(Runnable::run, 1_000_000);
        var huge = Requests.put("x".repeat(50_000), "");
        var put = InternalRequest.newBuilder().setPut(huge).build();
        var nested = InternalRequest.newBuilder().setTxn(txn(op(txn(op(huge))))).build();
        try (var files = RocksStore.open(directory)) {
            var test = new TestStore();
            test.store = new MvccStore(files);
            assertThat(large.refusal(put, test.store)).isEmpty();

            test.put(huge);
            files.flush();
            for (var request : List.of(put, nested)) {
                assertThat(large.allowsUnread(request, test.store)).isFalse();
                assertThat(large.refusal(request, test.store)).contains(KvError.TOO_MANY_HUGE_KEYS);
            }

            test.delete(delete("x", "y"));
            test.compact(test.put("a", "").getHeader().getRevision());
            test.finishCompaction();
            files.reclaim();
            assertThat(large.refusal(put, test.store)).isEmpty();
        }
    }

    @Test
    void readsOfFewKeysDoNotWaitForListingsAndHashes() {
        var store = with(new LargeRequests(neverEnding -> {}, Long.MAX_VALUE));
        for (int i = 0; i < 1_000; i++) {
            member.await(store.put(Requests.put("many" + i, "").build()));
        }
        TestStore.finish(member.store().compaction());
        var scans = List.of(
                store.range(Requests.everything().build()),
                store.txn(txn(op(Requests.everything())).build()),
                new StoreHashes(member.node(), store).hash(0));

        assertThat(member.await(store.range(Requests.get("a").build())).getCount())
                .isEqualTo(1);
        var few = Requests.get("a").setRangeEnd(ByteString.copyFromUtf8("c"));
        assertThat(member.await(store.txn(txn(op(few)).build())).getSucceeded()).isTrue();
        assertThat(scans).noneMatch(CompletableFuture::isDone);
    }
}
