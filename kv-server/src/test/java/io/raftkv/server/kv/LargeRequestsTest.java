package io.raftkv.server.kv;

import static io.raftkv.server.mvcc.Requests.delete;
import static io.raftkv.server.mvcc.Requests.op;
import static io.raftkv.server.mvcc.Requests.txn;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkv.client.proto.etcdserverpb.LeaseGrantRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseGrantResponse;
import io.raftkv.server.SimulatedMember;
import io.raftkv.server.mvcc.KvError;
import io.raftkv.server.mvcc.KvException;
import io.raftkv.server.mvcc.RequestChecker;
import io.raftkv.server.mvcc.Requests;
import io.raftkv.server.mvcc.TestStore;
import io.raftkv.server.proto.InternalRequest;
import io.raftkv.server.state.MvccStore;
import io.raftkv.server.store.rocksdb.RocksStore;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LargeRequestsTest {
    private final SimulatedMember member = new SimulatedMember();

    private ReplicatedStore with(LargeRequests large) {
        for (String key : List.of("a", "b", "c", "d")) {
            member.await(member.replicated().put(Requests.put(key, "").build()));
        }
        return new ReplicatedStore(
                member.node(),
                member.store(),
                new RequestChecker(128),
                4_096,
                Runnable::run,
                large,
                SpaceQuota.NONE,
                Long.MAX_VALUE);
    }

    @Test
    void aDeletionThatWouldNotFitIntoMemoryIsRefusedAndDeletesNothing() {
        var store = with(new LargeRequests(Runnable::run, 3));

        assertThat(member.refusal(store.deleteRange(delete("a", "z").build()))).isEqualTo(KvError.DELETION_TOO_LARGE);
        assertThat(member.refusal(store.txn(txn(op(delete("a", "c")), op(txn(op(delete("c", "z")))))
                        .build())))
                .isEqualTo(KvError.DELETION_TOO_LARGE);
        assertThat(member.await(store.deleteRange(delete("b", "z").build())).getDeleted())
                .isEqualTo(3);
    }

    @Test
    void longKeysCountAsSeveralInADeletion() {
        var store = with(new LargeRequests(Runnable::run, 10));
        for (String letter : List.of("x", "y")) {
            member.await(store.put(Requests.put(letter.repeat(6 * 64), "").build()));
        }

        assertThat(member.refusal(store.deleteRange(delete("x", "z").build()))).isEqualTo(KvError.DELETION_TOO_LARGE);
        assertThat(member.await(store.deleteRange(delete("a", "y").build())).getDeleted())
                .isEqualTo(5);
    }

    @Test
    void leaseGetsNoMoreKeysThanItsEndCanDelete() {
        var store = with(new LargeRequests(Runnable::run, 4));
        var grant = InternalRequest.newBuilder()
                .setGrantLease(LeaseGrantRequest.newBuilder().setID(7).setTTL(60));
        member.await(store.propose(grant.build(), LeaseGrantResponse.class));
        member.await(store.put(Requests.put("a", "").setLease(7).build()));
        member.await(store.put(Requests.put("x".repeat(3 * 64), "").setLease(7).build()));
        var more = Requests.put("b", "").setLease(7);

        assertThat(member.refusal(store.put(more.build()))).isEqualTo(KvError.LEASE_TOO_LARGE);
        assertThat(member.refusal(store.txn(txn(op(more)).build()))).isEqualTo(KvError.LEASE_TOO_LARGE);

        member.await(store.put(Requests.put("a", "changed").setLease(7).build()));
        member.await(store.deleteRange(delete("a").build()));
        member.await(store.put(more.build()));
        assertThat(member.store().leases().weightOfKeys(7)).isEqualTo(4);
    }

    @Test
    void smallTxnCannotCopyMoreValuesThanFitIntoMemory() {
        var store = with(new LargeRequests(Runnable::run, 20));
        for (String key : List.of("a", "b", "c")) {
            member.await(store.put(Requests.put(key, "v".repeat(10 * 64)).build()));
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
        var large = new LargeRequests(Runnable::run, 1_000);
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
                store.hash(0));

        assertThat(member.await(store.range(Requests.get("a").build())).getCount())
                .isEqualTo(1);
        var few = Requests.get("a").setRangeEnd(ByteString.copyFromUtf8("c"));
        assertThat(member.await(store.txn(txn(op(few)).build())).getSucceeded()).isTrue();
        assertThat(scans).noneMatch(CompletableFuture::isDone);
    }
}
