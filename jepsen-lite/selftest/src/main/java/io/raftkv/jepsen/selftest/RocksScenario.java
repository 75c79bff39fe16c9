package io.raftkv.jepsen.selftest;

import static io.raftkv.jepsen.sim.invariant.StoreContents.contents;
import static io.raftkv.jepsen.sim.invariant.StoreContents.requireSame;

import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.os.TempDirectory;
import io.raftkv.jepsen.process.HarnessException;
import io.raftkv.jepsen.sim.invariant.StoreContents;
import io.raftkv.raft.snapshot.Snapshot;
import io.raftkv.raft.snapshot.SnapshotManifest;
import io.raftkv.raft.snapshot.SnapshotReceiver;
import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.storage.NioDisk;
import io.raftkv.raft.storage.StorageException;
import io.raftkv.server.store.Cursor;
import io.raftkv.server.store.OrderedStore;
import io.raftkv.server.store.ReadView;
import io.raftkv.server.store.Space;
import io.raftkv.server.store.StoreTransaction;
import io.raftkv.server.store.memory.MemoryStore;
import io.raftkv.server.store.rocksdb.RocksStore;
import io.raftkv.server.store.rocksdb.SharedRocks;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Tests what the simulation replaces with a {@link MemoryStore}: the stores on RocksDB, with real files. Each must answer like
 * a memory store that gets the same writes. After each procedure, and after each rename within it, the power fails on a copy of
 * the files. The copy must open with a state that the store has had since it last promised durability. After each
 * kind of crash, the copy also works on and loses power again.
 */
final class RocksScenario {
    private static final byte[] ALPHABET = {0, 1, 'a', (byte) 0xff};
    private static final long FREE_BYTES = 1L << 30;
    private static final long ID = 7;
    private static final int ROUNDS = 2;

    /** Has the keys of {@link #ID}, and must not be affected by it. */
    private static final long NEIGHBOUR = 8;

    /** An open directory. {@code shared} is null if it has only this store. */
    private record Opened(OrderedStore store, @Nullable SharedRocks shared) implements AutoCloseable {
        static Opened of(boolean isShared, Path path, Disk disk) {
            SharedRocks shared = isShared ? SharedRocks.open(path, disk) : null;
            return new Opened(shared == null ? RocksStore.open(path, disk) : shared.store(ID), shared);
        }

        @Override
        public void close() {
            store.close();
            if (shared != null) {
                shared.close();
            }
        }
    }

    private final RandomGenerator random;
    private final Path directory;
    private final boolean isShared;
    private final WatchedDisk disk;

    /** The states that a crash may leave. The last one is the current one. */
    private final List<List<String>> possible = new ArrayList<>(List.of(List.of()));

    private OrderedStore model = new MemoryStore();

    /** A snapshot that a crash must not lose, unless it has been installed; null for none. */
    private @Nullable SnapshotManifest received;

    /** The kinds of crashes after which a copy has worked on; null in such a copy. */
    private final @Nullable Set<String> continued;

    private int crashes;

    private RocksScenario(RandomGenerator random, Path directory, boolean isShared, @Nullable Set<String> continued) {
        this.continued = continued;
        this.random = random;
        this.directory = directory;
        this.isShared = isShared;
        this.disk = new WatchedDisk(directory.resolve("store"), continued == null ? rename -> {} : this::losePower);
    }

    /** Carries out the scenario of a seed for both kinds of stores. */
    static Verdict run(long seed) {
        try (var temp = TempDirectory.open("jepsen-lite-rocks-")) {
            try {
                RocksStore.loadLibrary();
            } catch (StorageException impossible) {
                return new Verdict.Unknown(String.valueOf(impossible.getMessage()));
            }
            if (temp.path().toFile().getUsableSpace() < FREE_BYTES) {
                return new Verdict.Unknown("this check needs 1 GiB of free space for temporary files");
            }
            int crashes = 0;
            for (boolean isShared : List.of(false, true)) {
                var scenario = new RocksScenario(
                        new SplittableRandom(seed), temp.path().resolve("" + isShared), isShared, new HashSet<>());
                try {
                    scenario.goThroughAllProcedures();
                } catch (AssertionError | StorageException | IllegalStateException | IllegalArgumentException wrong) {
                    String store = isShared ? "the shared store of keyspaces: " : "the store: ";
                    return new Verdict.Invalid(store
                            + String.valueOf(wrong.getMessage())
                                    .replace(temp.path().toString(), ""));
                }
                crashes += scenario.crashes;
            }
            return new Verdict.Valid("RocksDB answered like a sorted map, also after " + crashes + " power losses");
        } catch (HarnessException | UncheckedIOException impossible) {
            return new Verdict.Unknown("this check needs a directory for temporary files: " + impossible.getMessage());
        }
    }

    private void goThroughAllProcedures() {
        try (Opened opened = Opened.of(isShared, directory.resolve("store"), disk)) {
            OrderedStore store = opened.store();
            OrderedStore neighbour = opened.shared() == null
                    ? new MemoryStore()
                    : opened.shared().store(NEIGHBOUR);
            var ofNeighbour = new MemoryStore();
            for (int round = 1; round <= ROUNDS; round++) {
                write(neighbour, ofNeighbour, state -> {});
                write(store, model, possible::add);
                store.flush();
                promised("a flush");
                for (int count = 0; count < 50; count++) {
                    Space space = anySpace();
                    byte[] key = bytes();
                    requireSame(
                            entry(space, key, store.getDurable(space, key)),
                            entry(space, key, model.get(space, key)),
                            "a value does not count as durable after a flush");
                }
                write(store, model, possible::add);
                install(store, round);
                requireSame(contents(neighbour), contents(ofNeighbour), "a snapshot has changed another store");
            }
            write(store, model, possible::add);
            var _ = store.reclaim();
            requireSame(contents(store), contents(model), "reclaiming space has changed the data");
            losePower("reclaiming space");
            neighbour.close();
            if (opened.shared() != null) {
                opened.shared().delete(NEIGHBOUR);
                requireSame(
                        contents(opened.shared().store(NEIGHBOUR)),
                        List.of(),
                        "a deleted store comes back with its data");
                requireSame(contents(store), contents(model), "the deletion of another store has changed the data");
            }
            write(store, model, possible::add);
        }
        promised("closing");
    }

    /** Receives a snapshot of another store in two sessions, and installs it while a view is open. */
    private void install(OrderedStore store, long index) {
        Path other = directory.resolve("sender" + index);
        var next = new MemoryStore();
        try (Opened sender = Opened.of(isShared, other, NioDisk.open(other))) {
            write(sender.store(), next, state -> {});
            try (Snapshot snapshot = sender.store().snapshot(random.nextLong(), view -> index)) {
                write(sender.store(), sender.store(), state -> {}); // must not get into the snapshot
                long size = snapshot.manifest().totalBytes();
                for (long end : List.of(random.nextLong(size), size)) {
                    try (SnapshotReceiver receiver = store.receive(snapshot.manifest())) {
                        var part = ByteBuffer.allocate((int) (end - receiver.offset()));
                        snapshot.read(receiver.offset(), part);
                        receiver.write(part.flip());
                        if (end == size) {
                            receiver.complete();
                        }
                    }
                }
                received = snapshot.manifest();
            }
        }
        possible.add(contents(next));
        try (ReadView old = store.view()) {
            store.install(
                    index,
                    view -> requireSame(
                            contents(view), contents(next), "a snapshot has other data than its sender had"));
            requireSame(contents(old), contents(model), "a snapshot has changed a view that was open");
            model = next;
            requireSame(contents(store), contents(model), "it has other data than the snapshot that it has installed");
            promised("the installation of a snapshot");
        }
        received = null;
    }

    /** Performs the same transactions on two stores, and passes on each state. With one store twice, it only writes. */
    private void write(OrderedStore store, OrderedStore twin, Consumer<List<String>> states) {
        for (int count = 0; count < 12; count++) {
            List<String> before = contents(store);
            try (ReadView old = store.view();
                    StoreTransaction tested = store.begin();
                    StoreTransaction right = twin.begin()) {
                for (int step = random.nextInt(1, 30); step > 0; step--) {
                    step(tested, right);
                }
                if (random.nextInt(6) > 0) {
                    tested.commit();
                    right.commit();
                }
                requireSame(contents(old), before, "a transaction has changed a view that was open");
            }
            try (ReadView tested = store.view();
                    ReadView right = twin.view()) {
                requireSame(contents(tested), contents(right), "it has other data than was committed");
                compareReads(tested, right);
                states.accept(contents(right));
            }
        }
    }

    private void step(StoreTransaction tested, StoreTransaction right) {
        Space space = anySpace();
        byte[] key = bytes();
        byte[] value = random.nextInt(10) == 0 ? Arrays.copyOf(bytes(), 1 << random.nextInt(8, 15)) : bytes();
        switch (random.nextInt(6)) {
            case 0 -> compareReads(tested, right);
            case 1, 2 -> List.of(tested, right).forEach(transaction -> transaction.delete(space, key));
            default -> List.of(tested, right).forEach(transaction -> transaction.put(space, key, value));
        }
    }

    private void compareReads(ReadView tested, ReadView right) {
        Space space = anySpace();
        byte[] key = bytes();
        requireSame(
                entry(space, key, tested.get(space, key)),
                entry(space, key, right.get(space, key)),
                "a read returns another value than was written");
        try (Cursor one = tested.cursor(space);
                Cursor other = right.cursor(space)) {
            boolean isOnEntry = false;
            for (int moves = 0; moves < 10; moves++) {
                byte[] target = bytes();
                byte[] end = moves % 3 == 0 ? null : key;
                Predicate<Cursor> move = switch (random.nextInt(isOnEntry ? 6 : 2)) {
                    case 0 -> cursor -> cursor.seek(target, end);
                    case 1 -> cursor -> cursor.seekBackward(target);
                    case 2, 3 -> Cursor::next;
                    default -> Cursor::previous;
                };
                isOnEntry = move.test(other);
                requireSame(
                        move.test(one) ? entry(space, one.key(), one.value()) : List.of(),
                        isOnEntry ? entry(space, other.key(), other.value()) : List.of(),
                        "a cursor moves to a wrong entry");
            }
        }
    }

    private void promised(String procedure) {
        possible.subList(0, possible.size() - 1).clear();
        losePower(procedure);
    }

    private void losePower(String after) {
        for (boolean losesNames : disk.hasNewNames() ? List.of(false, true) : List.of(false)) {
            var later = new RocksScenario(
                    new SplittableRandom(random.nextLong()), directory.resolve("copy" + crashes++), isShared, null);
            Path copy = later.directory.resolve("store");
            String crash = "if the power fails after " + after + ", ";
            try {
                TempDirectory.delete(copy);
                disk.copyAfterPowerLoss(copy, losesNames);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            try (Opened restarted = Opened.of(isShared, copy, later.disk)) {
                requireRecovered(restarted.store());
                if (continued != null && continued.add(after.replaceAll("\\d+", "") + losesNames)) {
                    crash += "and the store recovers and works on, ";
                    later.workOn(restarted.store());
                }
            } catch (AssertionError | StorageException wrong) {
                throw new AssertionError(crash + wrong.getMessage(), wrong);
            }
        }
    }

    private void requireRecovered(OrderedStore store) {
        if (!possible.contains(contents(store))) {
            requireSame(contents(store), possible.getFirst(), "it has neither its durable state nor a later one");
        }
        if (received != null && !contents(store).equals(possible.getLast())) {
            store.install(received.lastIncludedIndex(), view -> {});
            requireSame(contents(store), possible.getLast(), "it installs a damaged snapshot");
        }
    }

    /** Uses a store that has just recovered, so that a file which the recovery has left behind shows its effect. */
    private void workOn(OrderedStore store) {
        model = StoreContents.copyOf(store);
        write(store, model, possible::add);
        store.flush();
        promised("a flush");
        install(store, ROUNDS + 1);
        write(store, model, possible::add);
        var _ = store.reclaim();
        store.flush();
        promised("a snapshot, reclaiming space and a flush");
    }

    private Space anySpace() {
        return List.of(Space.values()).get(random.nextInt(Space.values().length));
    }

    /** Short, so that keys meet, and with the lowest and the highest byte. */
    private byte[] bytes() {
        byte[] bytes = new byte[random.nextInt(1, 4)];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = ALPHABET[random.nextInt(ALPHABET.length)];
        }
        return bytes;
    }

    private static List<String> entry(Space space, byte[] key, byte @Nullable [] value) {
        return value == null ? List.of() : List.of(StoreContents.entry(space, key, value));
    }
}
