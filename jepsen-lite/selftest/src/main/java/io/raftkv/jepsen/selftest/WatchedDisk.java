package io.raftkv.jepsen.selftest;

import com.google.protobuf.ByteString;
import io.raftkv.jepsen.os.TempDirectory;
import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.storage.DiskFile;
import io.raftkv.raft.storage.NioDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A real directory that remembers what has not been fsynced, so that it can be copied as a power loss would leave it. What other
 * code writes to the directory, such as RocksDB, counts as durable. So do deletions.
 */
final class WatchedDisk implements Disk {
    /** A name whose directory has not been fsynced. {@code from} is its former name, and {@code replaced} its former content. */
    private record NewName(
            String path, @Nullable String from, @Nullable ByteString replaced) {}

    private final Path root;
    private final Disk real;
    private final Consumer<String> afterRename;
    private final Map<String, Long> durableSizes = new HashMap<>();
    private final List<NewName> newNames = new ArrayList<>();

    /** A rename is what makes each procedure take effect, so {@code afterRename} gets a description of each. */
    WatchedDisk(Path root, Consumer<String> afterRename) {
        this.root = root;
        this.real = NioDisk.open(root);
        this.afterRename = afterRename;
    }

    /** Whether a power loss could undo a creation or a rename. */
    boolean hasNewNames() {
        return !newNames.isEmpty();
    }

    /** Copies the directory without the data that was not fsynced, and perhaps without such names. */
    void copyAfterPowerLoss(Path copy, boolean losesNames) throws IOException {
        while (!copyAtOnce(copy)) {
            TempDirectory.delete(copy);
        }
        for (var file : durableSizes.entrySet()) {
            if (Files.exists(copy.resolve(file.getKey()))) {
                try (var channel = FileChannel.open(copy.resolve(file.getKey()), StandardOpenOption.WRITE)) {
                    channel.truncate(file.getValue());
                }
            }
        }
        for (NewName name : losesNames ? newNames.reversed() : List.<NewName>of()) {
            Path path = copy.resolve(name.path());
            if (name.from() != null && Files.exists(path)) {
                Files.move(path, copy.resolve(name.from()), StandardCopyOption.REPLACE_EXISTING);
            }
            TempDirectory.delete(path);
            if (name.replaced() != null) {
                Files.write(path, name.replaced().toByteArray());
            }
        }
    }

    /** Returns false if RocksDB has changed the directory meanwhile, because no crash leaves such a mixture. */
    private boolean copyAtOnce(Path copy) throws IOException {
        try {
            Map<Path, Long> before = sizes();
            for (Path path : before.keySet()) {
                Files.copy(path, copy.resolve(root.relativize(path)));
            }
            return before.equals(sizes());
        } catch (NoSuchFileException deleted) {
            return false;
        } catch (UncheckedIOException failed) {
            if (failed.getCause() instanceof NoSuchFileException) {
                return false;
            }
            throw failed;
        }
    }

    private Map<Path, Long> sizes() throws IOException {
        var sizes = new TreeMap<Path, Long>();
        try (var paths = Files.walk(root)) {
            for (Path path : paths.toList()) {
                sizes.put(path, Files.size(path));
            }
        }
        return sizes;
    }

    @Override
    public DiskFile create(String path) throws IOException {
        newNames.add(new NewName(path, null, null));
        return new WatchedFile(real.create(path));
    }

    @Override
    public DiskFile open(String path) throws IOException {
        return new WatchedFile(real.open(path));
    }

    @Override
    public void rename(String from, String to) throws IOException {
        newNames.add(
                new NewName(to, from, exists(to) ? ByteString.copyFrom(Files.readAllBytes(root.resolve(to))) : null));
        real.rename(from, to);
        durableSizes.remove(to);
        Optional.ofNullable(durableSizes.remove(from)).ifPresent(size -> durableSizes.put(to, size));
        afterRename.accept("rename " + from + " to " + to);
    }

    @Override
    public void delete(String path) throws IOException {
        real.delete(path);
        durableSizes.remove(path);
    }

    @Override
    public void forceDirectory(String directory) throws IOException {
        real.forceDirectory(directory);
        newNames.removeIf(
                name -> root.resolve(directory).equals(root.resolve(name.path()).getParent()));
    }

    @Override
    public List<String> list(String directory) throws IOException {
        return real.list(directory);
    }

    @Override
    public void createDirectory(String directory) throws IOException {
        real.createDirectory(directory);
    }

    @Override
    public boolean exists(String path) throws IOException {
        return real.exists(path);
    }

    @Override
    public AutoCloseable lock() throws IOException {
        return real.lock();
    }

    @Override
    public long usableBytes() throws IOException {
        return real.usableBytes();
    }

    @Override
    public String describe() {
        return real.describe();
    }

    private final class WatchedFile implements DiskFile {
        private final DiskFile file;

        WatchedFile(DiskFile file) {
            this.file = file;
        }

        @Override
        public void write(ByteBuffer[] sources, long position) throws IOException {
            durableSizes.putIfAbsent(path(), size());
            file.write(sources, position);
        }

        @Override
        public void force() throws IOException {
            file.force();
            durableSizes.remove(path());
        }

        @Override
        public String path() {
            return file.path();
        }

        @Override
        public long size() throws IOException {
            return file.size();
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            return file.read(target, position);
        }

        @Override
        public void truncate(long size) throws IOException {
            file.truncate(size);
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
