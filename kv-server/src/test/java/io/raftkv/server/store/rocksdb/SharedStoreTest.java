package io.raftkv.server.store.rocksdb;

import io.raftkv.server.mvcc.OrderedStoreContract;
import io.raftkv.server.store.OrderedStore;
import io.raftkv.server.store.Space;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** A store in a shared database, between two neighbors that have the same keys as the tests use. */
@Execution(ExecutionMode.CONCURRENT) // the tests mostly wait for the disk
class SharedStoreTest extends OrderedStoreContract {
    @TempDir
    Path temporary;

    private final List<SharedRocks> databases = new ArrayList<>();
    private final Map<OrderedStore, Long> ids = new IdentityHashMap<>();
    private final Map<OrderedStore, Integer> homes = new IdentityHashMap<>();
    private long lastId;

    @Override
    protected OrderedStore create() {
        if (databases.isEmpty()) {
            databases.add(SharedRocks.open(directory(0)));
        }
        addNeighbor();
        var store = open(0, ++lastId);
        addNeighbor();
        return store;
    }

    @Override
    protected OrderedStore crashed(OrderedStore running) {
        int home = homes.get(running);
        Path copy = directory(databases.size());
        CrashImage.copy(databases.get(home).database(), directory(home), copy);
        running.close();
        databases.add(SharedRocks.open(copy));
        return open(databases.size() - 1, ids.get(running));
    }

    @AfterEach
    void closeDatabases() {
        databases.forEach(SharedRocks::close);
    }

    private OrderedStore open(int home, long id) {
        var store = databases.get(home).store(id);
        ids.put(store, id);
        homes.put(store, home);
        return store;
    }

    private void addNeighbor() {
        try (var neighbor = databases.getFirst().store(++lastId);
                var transaction = neighbor.begin()) {
            for (String key : List.of("", "a", "b", "old", "ÿ")) {
                transaction.put(Space.KEYS, bytes(key), bytes("neighbor"));
            }
            transaction.commit();
        }
    }

    private Path directory(int home) {
        return temporary.resolve("shared" + home);
    }
}
