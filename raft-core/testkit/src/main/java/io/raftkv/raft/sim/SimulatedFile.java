package io.raftkv.raft.sim;

import io.raftkv.raft.storage.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;

/** An open file of a {@link SimulatedDisk}. */
record SimulatedFile(SimulatedDisk disk, FileTable table, String path, StoredBytes content) implements DiskFile {

    @Override
    public long size() {
        return content.size();
    }

    @Override
    public int read(ByteBuffer target, long position) {
        return content.read(target, position);
    }

    @Override
    public void write(ByteBuffer[] sources, long position) throws IOException {
        int at = Math.toIntExact(position);
        for (ByteBuffer source : sources) {
            int length = source.remaining();
            long missing = bytesMissing(at + length);
            if (missing > 0) {
                writeSome(source, (int) Math.max(0, length - missing), at);
                throw disk.failed(path, "No space left on device");
            }
            content.write(source, at);
            at += length;
        }
        disk.written(content, Math.toIntExact(position), at);
        disk.changed("write", path);
    }

    /** How many bytes of disk space are missing to extend the file to {@code end}. */
    private long bytesMissing(int end) {
        return end <= content.size() ? 0 : Math.max(0, end - content.size() - disk.usableBytes());
    }

    private void writeSome(ByteBuffer source, int length, int position) {
        if (length > 0) {
            content.write(source.slice(source.position(), length), position);
        }
    }

    @Override
    public void truncate(long size) {
        content.truncate(Math.toIntExact(size));
        if (disk.isWithoutPower()) {
            content.failToForce();
        }
        disk.changed("truncate", path);
    }

    @Override
    public void force() throws IOException {
        boolean hasEffect;
        try {
            hasEffect = disk.forceHasEffect(path);
        } catch (IOException e) {
            content.failToForce();
            throw e;
        }
        if (hasEffect) {
            content.force();
            disk.changed("fsync", path);
        }
    }

    @Override
    public void close() {
        table.close(this);
    }
}
