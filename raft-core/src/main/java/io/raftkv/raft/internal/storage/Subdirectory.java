package io.raftkv.raft.internal.storage;

import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.storage.DiskFile;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;

/** See {@link Disk#within}. */
public record Subdirectory(Disk parent, String name, Supplier<AutoCloseable> locking) implements Disk {

    @Override
    public List<String> list(String directory) throws IOException {
        return parent.list(resolve(directory));
    }

    @Override
    public void createDirectory(String directory) throws IOException {
        parent.createDirectory(resolve(directory));
    }

    @Override
    public boolean exists(String path) throws IOException {
        return parent.exists(resolve(path));
    }

    @Override
    public DiskFile create(String path) throws IOException {
        return parent.create(resolve(path));
    }

    @Override
    public DiskFile open(String path) throws IOException {
        return parent.open(resolve(path));
    }

    @Override
    public void rename(String from, String to) throws IOException {
        parent.rename(resolve(from), resolve(to));
    }

    @Override
    public void delete(String path) throws IOException {
        parent.delete(resolve(path));
    }

    @Override
    public void forceDirectory(String directory) throws IOException {
        parent.forceDirectory(resolve(directory));
    }

    @Override
    public AutoCloseable lock() {
        return locking.get();
    }

    @Override
    public long usableBytes() throws IOException {
        return parent.usableBytes();
    }

    @Override
    public long claimedBytes() throws IOException {
        return parent.claimedBytes();
    }

    @Override
    public String describe() {
        return parent.describe() + "/" + name;
    }

    /** Keeps every file inside the directory (known bug snapshot-path-traversal). */
    String resolve(String path) {
        if (("/" + path + "/").contains("/../")) {
            throw new IllegalArgumentException("path " + path + " is outside the data directory " + describe());
        }
        return path.isEmpty() ? name : name + "/" + path;
    }
}
