package io.raftkv.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.client.proto.etcdserverpb.SnapshotResponse;
import io.raftkv.raft.storage.StorageException;
import io.raftkv.server.SimulatedMember;
import io.raftkv.server.api.flow.ResponseMemory;
import io.raftkv.server.backup.EtcdDatabase;
import io.raftkv.server.backup.WholeLog;
import io.raftkv.server.budget.MemoryBudget;
import io.raftkv.server.mvcc.KvException;
import io.raftkv.server.mvcc.Requests;
import io.raftkv.server.state.MvccStore;
import io.raftkv.server.store.OrderedStore;
import io.raftkv.server.store.memory.MemoryStore;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Fails each call to the storage in turn. A view, cursor, transaction or copy that stays open would pin disk space. */
class ReleasedResourcesTest {

    private interface Operation {
        void run(MvccStore store) throws Exception;
    }

    /** The method that returned each open resource. */
    private final Map<Object, String> open = new IdentityHashMap<>();

    private int callsUntilFailure;

    static Stream<Named<Operation>> operations() {
        var sorted = Requests.everything().setSortTarget(RangeRequest.SortTarget.VALUE);
        return Stream.of(
                Named.of("write", ReleasedResourcesTest::write),
                Named.of(
                        "get",
                        store -> store.range(Requests.get("b").setRevision(2).build())),
                Named.of("range", store -> store.range(Requests.everything().build())),
                Named.of("sorted range", store -> store.range(sorted.build())),
                Named.of("hash", store -> store.hash(0)),
                Named.of("members", MvccStore::memberAttributes),
                Named.of("retired members", MvccStore::retiredMembers),
                Named.of("compaction", ReleasedResourcesTest::compact),
                Named.of("snapshot", store -> store.snapshot(1).close()),
                Named.of("backup", store -> backUp(store, call -> {})),
                Named.of("backup for a slow client", store -> backUp(store, TestCall::readSlowly)),
                Named.of("cancelled backup", store -> backUp(store, TestCall::cancel)));
    }

    @ParameterizedTest
    @MethodSource("operations")
    void nothingStaysOpenWhicheverCallFails(Operation operation) throws Exception {
        for (int failing = 1; callsUntilFailure <= 0; failing++) {
            var store = new MvccStore((OrderedStore) track(OrderedStore.class, new MemoryStore()));
            store.separateValues();
            write(store);
            callsUntilFailure = failing;
            try {
                operation.run(store);
            } catch (StorageException e) {
                assertThat(e).hasMessageContaining("injected");
            }
            assertThat(open.values())
                    .as("open after call %d has failed", failing)
                    .isEmpty();
        }
    }

    private Object track(Class<?> type, Object target) {
        return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
            String name = method.getName();
            if (name.equals("close")) {
                open.remove(target);
            } else if (--callsUntilFailure == 0) {
                throw new StorageException("injected into " + name);
            }
            try {
                Object result = name.equals("temporaryStore") ? new MemoryStore() : method.invoke(target, arguments);
                if (result instanceof AutoCloseable && method.getReturnType().isInterface()) {
                    open.put(result, name);
                    return track(method.getReturnType(), result);
                }
                return result;
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        });
    }

    private static void write(MvccStore store) throws KvException {
        try (var batch = store.newBatch()) {
            batch.put(Requests.put("b", "large".repeat(1_000)).build());
            batch.put(Requests.put("a", "small").build());
            batch.txn(Requests.txn(Requests.op(Requests.everything()), Requests.op(Requests.delete("a", "b")))
                    .build());
            batch.commit(store.state().appliedIndex() + 1);
        }
    }

    private static void compact(MvccStore store) throws KvException {
        try (var batch = store.newBatch()) {
            batch.compact(Requests.compaction(store.state().revision()));
            batch.commit(store.state().appliedIndex() + 1);
        }
        while (store.compaction().step()) {}
    }

    /** Sends a copy of the store, as a member without a majority does, and waits until the sender's thread ends. */
    private static void backUp(MvccStore store, Consumer<TestCall<?>> client) throws InterruptedException {
        var call = new TestCall<SnapshotResponse>();
        var account = MemoryBudget.unlimited().open("client", Duration.ofDays(1), () -> {});
        var memory = new ResponseMemory(account.open(), 1, () -> {});
        var sender = new SnapshotSender(
                store, it -> new EtcdDatabase(it, 1, List.of(1L)), "", Duration.ZERO, new SimpleMeterRegistry());
        var thread = new CompletableFuture<Thread>();
        sender.send(call, memory, CompletableFuture.completedFuture(SnapshotSender.Currency.STALE), currency -> {
            thread.complete(Thread.currentThread());
            client.accept(call);
            return WholeLog.of(new SimulatedMember().node(), store);
        });
        thread.join().join();
        assertThat(call.end()).as("the end of the call").isNotNull();
        assertThat(sender.failed().sum()).isOne();
    }
}
