package io.raftkv.raft.internal.storage;

import io.raftkv.raft.core.Invariants;
import io.raftkv.raft.snapshot.SnapshotManifest;
import io.raftkv.raft.snapshot.SnapshotReceiver;
import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.storage.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Writes the bytes of a snapshot into the files of a {@link SnapshotInbox}, one after the other. From time to time it
 * fsyncs the written data and records how much is durable. A later transfer can resume from there. It also means that the
 * disk, which the log needs too, never has to fsync the whole snapshot at once.
 */
final class InboxReceiver implements SnapshotReceiver {
    private static final long BYTES_BETWEEN_RECORDS = 16 << 20;

    private final Disk disk;
    private final String directory;
    private final String filesDirectory;
    private final SnapshotManifest manifest;
    private InboxProgressFile progress;
    private long offset;

    /** Number of the file for the next byte, the position in it, and the file itself while it is open. */
    private int number;

    private long position;
    private @Nullable DiskFile file;

    /** After a failure, nothing written since the last recorded progress can be trusted. */
    private boolean failed;

    /** Continues after the durable bytes of {@code progress}. */
    InboxReceiver(Disk disk, String directory, String filesDirectory, InboxProgressFile progress) {
        this.disk = disk;
        this.directory = directory;
        this.filesDirectory = filesDirectory;
        this.manifest = progress.manifest();
        this.progress = progress;
        this.offset = progress.durableBytes();
        this.position = offset;
        while (position > 0 && position >= bytesOf(number)) {
            position -= bytesOf(number);
            number++;
        }
    }

    /** Whether the files are at least as long as the progress file says. */
    boolean isIntact() throws IOException {
        for (int i = 0; i < number; i++) {
            if (bytesOf(i) > 0 && !hasBytes(pathOf(i), bytesOf(i))) {
                return false;
            }
        }
        return position == 0 || hasBytes(pathOf(number), position);
    }

    @Override
    public long offset() {
        return offset;
    }

    /** Leaves the position of {@code data} unchanged. */
    @Override
    public void write(ByteBuffer data) {
        Invariants.check(
                data.remaining() <= manifest.totalBytes() - offset,
                () -> data.remaining() + " bytes at " + offset + " are more than snapshot "
                        + Long.toHexString(manifest.id()) + " has, which is " + manifest.totalBytes());
        run(() -> append(data.duplicate()));
    }

    @Override
    public void complete() {
        Invariants.check(
                offset == manifest.totalBytes(),
                () -> "snapshot " + Long.toHexString(manifest.id()) + " is not complete: " + offset + " of "
                        + manifest.totalBytes() + " bytes are there");
        if (progress.stage() == InboxProgressFile.Stage.RECEIVING) {
            run(() -> {
                createFilesWithoutBytes();
                makeNote(InboxProgressFile.Stage.COMPLETE);
            });
        }
    }

    @Override
    public void close() {
        run(() -> {
            try {
                if (!failed && offset > progress.durableBytes()) {
                    makeNote(InboxProgressFile.Stage.RECEIVING);
                }
            } finally {
                closeFile();
            }
        });
    }

    private void append(ByteBuffer data) throws IOException {
        while (data.hasRemaining()) {
            createFilesWithoutBytes();
            var target = openFile();
            int length = (int) Math.min(data.remaining(), bytesOf(number) - position);
            target.write(new ByteBuffer[] {data.slice(data.position(), length)}, position);
            data.position(data.position() + length);
            position += length;
            offset += length;
            if (position == bytesOf(number)) {
                target.force();
                closeFile();
                number++;
                position = 0;
            }
        }
        if (offset - progress.durableBytes() >= BYTES_BETWEEN_RECORDS) {
            makeNote(InboxProgressFile.Stage.RECEIVING);
        }
    }

    /**
     * The progress file may only claim what is already durable: first the contents and the names, then the progress
     * file (known bug snapshot-not-forced). The last {@link Sector} of an incomplete file does not count, because the
     * following bytes will be written to it.
     */
    private void makeNote(InboxProgressFile.Stage stage) throws IOException {
        if (file != null) {
            file.force();
        }
        disk.forceDirectory(filesDirectory);
        progress = new InboxProgressFile(manifest, offset - position % Sector.BYTES, stage);
        progress.write(disk, directory);
    }

    private void createFilesWithoutBytes() throws IOException {
        while (number < manifest.files().size() && bytesOf(number) == 0) {
            createFile().close();
            number++;
        }
    }

    private DiskFile openFile() throws IOException {
        if (file == null) {
            file = position == 0 ? createFile() : reopenFile();
        }
        return file;
    }

    private DiskFile createFile() throws IOException {
        disk.delete(pathOf(number)); // left by an earlier transfer that ended before it was recorded
        return disk.create(pathOf(number));
    }

    private DiskFile reopenFile() throws IOException {
        var reopened = disk.open(pathOf(number));
        reopened.truncate(position);
        return reopened;
    }

    private void closeFile() throws IOException {
        if (file != null) {
            file.close();
            file = null;
        }
    }

    private boolean hasBytes(String path, long expected) throws IOException {
        if (!disk.exists(path)) {
            return false;
        }
        try (var found = disk.open(path)) {
            return found.size() >= expected;
        }
    }

    private long bytesOf(int fileNumber) {
        return manifest.files().get(fileNumber).bytes();
    }

    private String pathOf(int fileNumber) {
        return filesDirectory + "/" + manifest.files().get(fileNumber).name();
    }

    private interface Step {
        void run() throws IOException;
    }

    private void run(Step step) {
        boolean succeeded = false;
        try {
            step.run();
            succeeded = true;
        } catch (IOException e) {
            throw SnapshotInbox.failed(disk, e);
        } finally {
            failed = failed || !succeeded;
        }
    }
}
