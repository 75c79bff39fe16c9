package io.raftkv.raft.internal.storage;

import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.storage.NioDisk;
import io.raftkv.raft.storage.StorageException;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * A state on disk at one log entry: a directory that never changes. Its files are numbered, so that a state may use any names and
 * subdirectories. File 0 is the part of the state that is in memory. The file {@code contents} is a {@link CheckedBlock}:
 *
 * <pre>
 * index u64 | count u32 | for each file: path (as writeUTF) | bytes u64 | crc32c u32 | immutable u8
 * </pre>
 *
 * @param disk the directory
 * @param index the last command that the state contains
 */
public record Checkpoint(Disk disk, long index, List<Item> items) {
    /** The name of the list of files. */
    public static final String CONTENTS = "contents";

    /** The name of the file with the part in memory. */
    public static final String MEMORY = "0";

    private static final FileFormat FORMAT = new FileFormat(0x7261_6674_6b76_2d6bL, 1); // "raftkv-k"

    /** The manifest of a snapshot must fit into one message. */
    private static final int MAX_FILES = 100_000;

    /**
     * One file.
     *
     * @param path within the state's directory, with {@code /}
     * @param isImmutable whether the state has made it as a hard link, and so never changes it
     */
    public record Item(String path, long bytes, int checksum, boolean isImmutable) {}

    /**
     * Moves the files that a state has written into a checkpoint. Nothing is fsynced.
     *
     * @param target has only the file {@link #MEMORY}
     * @param live the state's own directory
     * @param former an earlier checkpoint. Files that it shares are not read again
     */
    public static Checkpoint collect(Path written, Path target, long index, Path live, @Nullable Checkpoint former)
            throws IOException {
        Disk disk = DiskFiles.at(target);
        var formerNumbers = new HashMap<String, Integer>();
        for (int i = 0; former != null && i < former.items.size(); i++) {
            formerNumbers.put(former.items.get(i).path(), i);
        }
        var items = new ArrayList<>(List.of(measure(disk, 0, "", false)));
        for (Path file : filesBelow(written)) {
            String path = written.relativize(file).toString().replace(File.separatorChar, '/');
            Path moved = Files.move(file, target.resolve(nameOf(items.size())));
            Integer known = formerNumbers.get(path);
            items.add(
                    former != null && known != null && isSameFile(moved, DiskFiles.pathOf(former.disk, nameOf(known)))
                            ? former.unchanged(known, moved)
                            : measure(disk, items.size(), path, isSameFile(moved, live.resolve(path))));
        }
        DiskFiles.deleteTree(written);
        var checkpoint = new Checkpoint(disk, index, List.copyOf(items));
        Files.write(target.resolve(CONTENTS), checkpoint.contents());
        return checkpoint;
    }

    /** Reads a file of this checkpoint again only if it looks changed. */
    private Item unchanged(int number, Path file) throws IOException {
        Path contents = Objects.requireNonNull(DiskFiles.pathOf(disk, CONTENTS));
        if (Files.size(file) != items.get(number).bytes()
                || Files.getLastModifiedTime(file).compareTo(Files.getLastModifiedTime(contents)) > 0) {
            verify(number);
        }
        return items.get(number);
    }

    private static List<Path> filesBelow(Path directory) throws IOException {
        if (!Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
            throw new IOException("the state's checkpoint method has not created the directory " + directory);
        }
        try (var all = Files.walk(directory)) {
            var files = all.filter(file -> !Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS))
                    .sorted()
                    .toList();
            if (files.size() > MAX_FILES
                    || !files.stream().allMatch(file -> Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS))) {
                throw new IOException("a checkpoint may have at most " + MAX_FILES + " files, and no symbolic links");
            }
            return files;
        }
    }

    private static boolean isSameFile(Path one, @Nullable Path other) {
        try {
            return other != null && Files.isSameFile(one, other);
        } catch (IOException deletedMeanwhile) {
            return false;
        }
    }

    private static Item measure(Disk disk, int number, String path, boolean isImmutable) throws IOException {
        var crc = new CRC32C();
        try (var in = DiskFiles.read(disk, nameOf(number))) {
            long bytes = in.transferTo(new CheckedOutputStream(OutputStream.nullOutputStream(), crc));
            return new Item(path, bytes, (int) crc.getValue(), isImmutable);
        }
    }

    private byte[] contents() throws IOException {
        var bytes = new ByteArrayOutputStream();
        var out = new DataOutputStream(bytes);
        out.writeLong(index);
        out.writeInt(items.size());
        for (Item item : items) {
            out.writeUTF(item.path());
            out.writeLong(item.bytes());
            out.writeInt(item.checksum());
            out.writeBoolean(item.isImmutable());
        }
        var content = ByteBuffer.wrap(bytes.toByteArray());
        return ByteBuffer.allocate(CheckedBlock.CONTENT_AT + bytes.size())
                .put(CheckedBlock.headOf(FORMAT, content))
                .put(content)
                .array();
    }

    /**
     * Reads the list of files in a directory.
     *
     * @throws StorageException if it is damaged or has a later format
     */
    public static Checkpoint open(Disk disk) throws IOException {
        var file = new CheckedFile(disk, "", CONTENTS, FORMAT);
        InputStream content = file.exists() ? file.stream() : null;
        if (content == null) {
            throw StorageException.lostData(file.where() + " is missing or damaged");
        }
        try (var in = new DataInputStream(content)) {
            long index = in.readLong();
            var items = new ArrayList<Item>();
            for (int left = in.readInt(); left > 0; left--) {
                items.add(new Item(in.readUTF(), in.readLong(), in.readInt(), in.readBoolean()));
                if (items.getLast().bytes() < 0) {
                    throw StorageException.lostData(
                            file.where() + " is damaged: it gives a file of the checkpoint a negative size");
                }
            }
            return new Checkpoint(disk, index, List.copyOf(items));
        }
    }

    /**
     * Reads all files, and returns this checkpoint.
     *
     * @throws StorageException if one has changed
     */
    public Checkpoint verified() throws IOException {
        for (int i = 0; i < items.size(); i++) {
            verify(i);
        }
        return this;
    }

    private void verify(int number) throws IOException {
        Item item = items.get(number);
        if (!disk.exists(nameOf(number)) || !item.equals(measure(disk, number, item.path(), item.isImmutable()))) {
            throw StorageException.lostData("file " + number + " ('" + item.path() + "') of the checkpoint in "
                    + disk.describe() + " is missing or damaged"
                    + (item.isImmutable() ? ", or the state has changed it after making a hard link to it" : ""));
        }
    }

    /** The same checkpoint in an empty directory; durable on return. */
    public Checkpoint storeIn(Disk target) throws IOException {
        for (int i = 0; i < items.size(); i++) {
            DiskFiles.copyDurably(disk, nameOf(i), target, nameOf(i), /* mayLink= */ true);
        }
        DiskFiles.copyDurably(disk, CONTENTS, target, CONTENTS, /* mayLink= */ true);
        target.forceDirectory("");
        return new Checkpoint(target, index, items);
    }

    /** Puts the files into an empty directory as the state wrote them. It may change them there. */
    public void unpackTo(Path live) throws IOException {
        var target = new NioDisk(live); // refuses a path that leads out of it
        for (int i = 1; i < items.size(); i++) {
            Item item = items.get(i);
            try {
                Files.createDirectories(target.resolve(item.path() + "/.."));
            } catch (IllegalArgumentException e) {
                throw new IOException("file " + i + " of the checkpoint has an invalid path: " + e.getMessage(), e);
            }
            DiskFiles.copy(disk, nameOf(i), target, item.path(), item.isImmutable());
        }
    }

    /** Writes the length of {@code contents} (u32), that file, and the others in their order. */
    public void writeTo(OutputStream out) throws IOException {
        byte[] contents = contents();
        new DataOutputStream(out).writeInt(contents.length);
        out.write(contents);
        for (int i = 0; i < items.size(); i++) {
            try (var in = DiskFiles.read(disk, nameOf(i))) {
                in.transferTo(out);
            }
        }
    }

    /** Fills an empty directory with what {@link #writeTo} wrote. */
    public static Checkpoint readFrom(InputStream in, Disk target) throws IOException {
        DiskFiles.write(in, Integer.toUnsignedLong(new DataInputStream(in).readInt()), target, CONTENTS);
        var checkpoint = open(target);
        for (int i = 0; i < checkpoint.items.size(); i++) {
            DiskFiles.write(in, checkpoint.items.get(i).bytes(), target, nameOf(i));
        }
        return checkpoint.verified();
    }

    /** Differs for checkpoints with other bytes, so that a transfer never mixes two. */
    public long id() throws IOException {
        byte[] contents = contents();
        var crc = new CRC32();
        crc.update(contents);
        return crc.getValue() << Integer.SIZE
                | Integer.toUnsignedLong(CheckedBlock.storedChecksum(ByteBuffer.wrap(contents)));
    }

    /** The size of the files that are copies, and no links. */
    public long copiedBytes() {
        return items.stream()
                .filter(item -> !item.isImmutable())
                .mapToLong(Item::bytes)
                .sum();
    }

    /** The size of all files. */
    public long bytes() {
        return items.stream().mapToLong(Item::bytes).sum();
    }

    private static String nameOf(int number) {
        return Integer.toString(number);
    }
}
