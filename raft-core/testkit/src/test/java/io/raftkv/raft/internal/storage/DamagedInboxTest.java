package io.raftkv.raft.internal.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.raft.sim.internal.FuzzTarget;
import io.raftkv.raft.snapshot.SnapshotFile;
import io.raftkv.raft.snapshot.SnapshotManifest;
import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.storage.DiskInput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The progress file of a half-received snapshot has arbitrary content with a correct checksum. Then the snapshot is sent again. */
class DamagedInboxTest implements FuzzTarget {

    private static final String DIRECTORY = "inbox";
    private static final SnapshotManifest MANIFEST =
            new SnapshotManifest(5, 7, List.of(new SnapshotFile("a", 2), new SnapshotFile("b", 3)));

    @Test
    void snapshotArrivesWhateverTheProgressFileSays(@TempDir Path directory) throws Exception {
        tryOut(directory);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "unknown stage, 0, 3",
        "complete with bytes missing, 0, 2",
        "negative progress, 8, -1",
        "progress beyond the end, 8, 6",
        "index 0, 24, 0",
        "huge number of files, 32, 0x7fffffff00000000",
        "sizes whose sum overflows, 36, 0x7fffffffffffffff",
        "huge name, 44, 0x7fffffff00000000"
    })
    void impossibleValueIsRefused(String name, int offset, long value, @TempDir Path directory) throws Exception {
        byte[] input = seeds(directory).getFirst();
        ByteBuffer.wrap(input).putLong(offset, value);

        assertThat(check(input, directory)).isFalse();
    }

    @Override
    public List<byte[]> seeds(Path directory) throws IOException {
        try (var in = InboxProgressFile.file(withFirstFile(), DIRECTORY).stream()) {
            return List.of(in.readAllBytes());
        }
    }

    private static Disk withFirstFile() {
        var disk = DiskInput.emptyDisk();
        try (var receiver = new SnapshotInbox(disk, DIRECTORY).receive(MANIFEST)) {
            receiver.write(ByteBuffer.wrap(new byte[] {1, 2}));
        }
        return disk;
    }

    @Override
    public boolean accepts(byte[] input, Path directory) throws IOException {
        var disk = withFirstFile();
        InboxProgressFile.file(disk, DIRECTORY).write(ByteBuffer.wrap(input));
        boolean isAccepted = InboxProgressFile.read(disk, DIRECTORY) != null;
        var inbox = new SnapshotInbox(disk, DIRECTORY);
        inbox.discardUpTo(1);
        // The files of a complete snapshot may have been moved away to install it, so the inbox does not look for them.
        boolean wasComplete = MANIFEST.equals(inbox.completed());
        try (var receiver = inbox.receive(MANIFEST)) {
            receiver.write(ByteBuffer.wrap(new byte[] {1, 2, 3, 4, 5}).position(Math.toIntExact(receiver.offset())));
            receiver.complete();
        }
        assertThat(inbox.completed()).isEqualTo(MANIFEST);
        if (!wasComplete) {
            try (var a = DiskFiles.read(inbox.files(), "a");
                    var b = DiskFiles.read(inbox.files(), "b")) {
                assertThat(a.readAllBytes()).containsExactly(1, 2);
                assertThat(b.readAllBytes()).containsExactly(3, 4, 5);
            }
        }
        return isAccepted;
    }
}
