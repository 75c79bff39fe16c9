package io.raftkv.raft.service;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.raft.internal.storage.DiskFiles;
import io.raftkv.raft.node.InMemoryStateMachine;
import io.raftkv.raft.node.OnDiskState;
import io.raftkv.raft.node.StoredStateMachine;
import io.raftkv.raft.session.ClientSessions;
import io.raftkv.raft.session.Sum;
import io.raftkv.raft.sim.SimulatedDisk;
import io.raftkv.raft.sim.internal.FuzzTarget;
import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.storage.DiskInput;
import io.raftkv.raft.storage.StorageException;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The backup of a state with sessions, in memory or on disk, has arbitrary content with correct checksums. */
class DamagedBackupTest implements FuzzTarget {

    /** The last byte of the magic number, which is {@code B} for a state on disk. */
    private static final int KIND_AT = 7;

    private static final int STATE_AT = 32;
    private static final int ITEM_COUNT_AT = 24;

    @Test
    void backupIsRefusedOrLoadsAStateThatCanBeSavedAgain(@TempDir Path directory) throws Exception {
        tryOut(directory);
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 1 << 27})
    void lengthOfAResultIsNotTrusted(int length, @TempDir Path directory) throws Exception {
        byte[] backup = backupOf(new Sum(), directory);
        ByteBuffer.wrap(backup).putInt(backup.length - 2 * Long.BYTES - Integer.BYTES, length); // before result and sum

        assertThat(check(backup, directory)).isFalse();
    }

    @Test
    void negativeSizeOfAFileIsRefusedWithoutABufferForItsLowerHalf(@TempDir Path directory) throws Exception {
        byte[] backup = backupOf(new FileState(), directory);
        int sizeAt = STATE_AT + Integer.BYTES + ITEM_COUNT_AT + Integer.BYTES + Short.BYTES; // the first path is empty
        ByteBuffer.wrap(backup).putLong(sizeAt, Long.MIN_VALUE + (1 << 27));

        assertThat(check(backup, directory)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"../table", "db\0table"})
    void impossiblePathIsRefused(String path, @TempDir Path directory) throws Exception {
        String backup = new String(backupOf(new FileState(), directory), ISO_8859_1);

        assertThat(check(backup.replace("db/table", path).getBytes(ISO_8859_1), directory))
                .isFalse();
    }

    @Override
    public List<byte[]> seeds(Path directory) throws IOException {
        return List.of(backupOf(new Sum(), directory), backupOf(new FileState(), directory));
    }

    private static byte[] backupOf(InMemoryStateMachine.State<ByteBuffer> state, Path directory) throws IOException {
        var machine = machine(state, directory);
        for (byte kind = 0; kind < 2; kind++) { // registers session 1, and sends its first command
            var command =
                    ByteBuffer.allocate(49).put("raftkv-s".getBytes(UTF_8)).put(kind);
            command.putLong(1).putLong(7).putLong(1).putLong(0).putLong(5);
            machine.state().apply(command.flip());
        }
        Backup.write(directory.resolve("seed"), 1, () -> 1, machine, () -> {});
        machine.close();
        return Files.readAllBytes(directory.resolve("seed"));
    }

    private static StoredStateMachine<ByteBuffer> machine(
            InMemoryStateMachine.State<ByteBuffer> state, Path directory) {
        Disk disk = state.partOnDisk().isPresent() ? DiskFiles.at(directory) : new SimulatedDisk("new", new Random(1));
        return StoredStateMachine.of(disk, new ClientSessions(state));
    }

    @Override
    public boolean accepts(byte[] input, Path directory) throws IOException {
        byte[] backup = input.clone();
        boolean isOnDisk = backup.length > STATE_AT && backup[KIND_AT] == 'B';
        if (isOnDisk && !repairCheckpoint(backup).stream().allMatch(DamagedBackupTest::staysInTheTestDirectory)) {
            return false;
        }
        DiskInput.repairBlock(ByteBuffer.wrap(backup));
        Files.deleteIfExists(directory.resolve("backup"));
        var machine = machine(isOnDisk ? new FileState() : new Sum(), directory);
        try {
            Backup.load(Files.write(directory.resolve("backup"), backup), cluster -> {}, machine);
            machine.state().save(new DataOutputStream(OutputStream.nullOutputStream()));
            return true;
        } catch (StorageException refused) {
            assertThat(refused.getMessage()).containsAnyOf("backup", "checkpoint", "program is too old");
            return false;
        } finally {
            machine.close();
        }
    }

    /** If the library failed to refuse a path, the fuzzer must still not write to other directories of the machine. */
    private static boolean staysInTheTestDirectory(String path) {
        return !path.matches("(?s)([/\\\\]|.:).*") && path.indexOf("..") == path.lastIndexOf("..");
    }

    /** Sets the checksums of the files and of their list, as far as the list can be read. Returns the paths in it. */
    private static List<String> repairCheckpoint(byte[] backup) {
        var paths = new ArrayList<String>();
        var all = ByteBuffer.wrap(backup);
        var list = ByteBuffer.allocate(0);
        try {
            int listAt = STATE_AT + Integer.BYTES;
            list = all.slice(listAt, all.getInt(STATE_AT));
            var items = new DataInputStream(new ByteArrayInputStream(backup, listAt, list.limit()));
            items.skipNBytes(ITEM_COUNT_AT);
            int fileAt = listAt + list.limit();
            for (int left = items.readInt(); left > 0; left--) {
                paths.add(items.readUTF());
                int bytes = (int) items.readLong();
                list.putInt(list.limit() - items.available(), DiskInput.crc(all.slice(fileAt, bytes)));
                items.skipNBytes(Integer.BYTES + 1);
                fileAt += bytes;
            }
        } catch (IOException | IndexOutOfBoundsException malformed) {
            // The library must notice that, too.
        }
        DiskInput.repairBlock(list);
        return paths;
    }

    /** Accepts any files, so every refusal is the library's. */
    private static final class FileState implements OnDiskState<ByteBuffer> {
        @Override
        public ByteBuffer apply(ByteBuffer command) {
            return command;
        }

        @Override
        public void open(Path directory) {}

        @Override
        public void checkpoint(Path directory) throws IOException {
            Files.writeString(Files.createDirectories(directory.resolve("db")).resolve("table"), "rows");
        }

        @Override
        public void close() {}
    }
}
