package io.raftkv.jepsen.os;

import io.raftkv.jepsen.process.HarnessException;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/** The files in the directory of a server: which of them it has changed, and damage to them while it is stopped. */
public final class StoredFiles {

    private static final int BUFFER = 64 << 10;

    /** Damage closer to the end than this may look like a torn write, which the server may rightly discard. */
    private static final double SAFELY_INSIDE = 0.75;

    private final Path directory;
    private final Map<Path, FileTime> initial;

    /** Notes the files that the directory has now. */
    public StoredFiles(Path directory) {
        this.directory = directory;
        this.initial = modificationTimes(directory);
    }

    Path directory() {
        return directory;
    }

    /** The files that are not empty, and were created or written since this object was, in the order of their paths. */
    public List<Path> changed() {
        Map<Path, FileTime> now = modificationTimes(directory);
        now.entrySet().removeAll(initial.entrySet());
        return now.keySet().stream().filter(file -> file.toFile().length() > 0).toList();
    }

    /** The last file whose path below the directory begins with {@code prefix}. */
    public Optional<Path> last(String prefix) {
        return modificationTimes(directory).keySet().stream()
                .filter(file -> directory.relativize(file).toString().startsWith(prefix))
                .max(Comparator.naturalOrder());
    }

    /** Follows no links, so that no file outside the directory is ever damaged. */
    private static Map<Path, FileTime> modificationTimes(Path directory) {
        var times = new TreeMap<Path, FileTime>();
        try {
            Files.walkFileTree(directory, new SimpleFileVisitor<>() {
                @Override
                public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                    if (attributes.isRegularFile()) {
                        times.put(file, attributes.lastModifiedTime());
                    }
                    return FileVisitResult.CONTINUE;
                }

                @Override
                public FileVisitResult visitFileFailed(Path file, IOException deletedMeanwhile) {
                    return FileVisitResult.CONTINUE;
                }
            });
        } catch (IOException e) {
            throw new HarnessException("cannot list the files in " + directory + ": " + e, e);
        }
        return times;
    }

    /** What can happen to a file. */
    public enum Damage {
        BIT_FLIP,
        TRUNCATION
    }

    /** Damages a file durably at a random offset, and returns that; empty if the file has only zeros. */
    public static OptionalLong damage(Path file, Damage damage, RandomGenerator random) {
        try (var opened = new RandomAccessFile(file.toFile(), "rw")) {
            long used = countData(file);
            if (used == 0) {
                return OptionalLong.empty();
            }
            long offset = offsetOfData(file, (long) (random.nextDouble() * SAFELY_INSIDE * used));
            if (damage == Damage.TRUNCATION) {
                opened.setLength(offset);
            } else {
                opened.seek(offset);
                int former = opened.read();
                opened.seek(offset);
                opened.write(former ^ 1 << random.nextInt(Byte.SIZE));
            }
            opened.getFD().sync();
            return OptionalLong.of(offset);
        } catch (IOException e) {
            throw new HarnessException("cannot damage " + file + ": " + e, e);
        }
    }

    /** Zeros do not count as data, because most are padding or were preallocated. */
    private static long countData(Path file) throws IOException {
        try (var bytes = Files.newInputStream(file)) {
            long count = 0;
            for (byte[] part = bytes.readNBytes(BUFFER); part.length > 0; part = bytes.readNBytes(BUFFER)) {
                for (byte each : part) {
                    count += each == 0 ? 0 : 1;
                }
            }
            return count;
        }
    }

    /** The offset of the byte of data that has so many before it. */
    private static long offsetOfData(Path file, long before) throws IOException {
        try (var bytes = new BufferedInputStream(Files.newInputStream(file), BUFFER)) {
            long offset = -1;
            for (long seen = 0; seen <= before; offset++) {
                seen += bytes.read() == 0 ? 0 : 1;
            }
            return offset;
        }
    }

    /** Whether a file has more than zeros. */
    public static boolean hasData(Path file) {
        try {
            return offsetOfData(file, 0) < Files.size(file);
        } catch (IOException unreadable) {
            return false;
        }
    }

    /** The kind of a file: its relative path, with {@code *} for each name that has a digit, as in {@code wal/*.log}. */
    public static String kindOf(Path relative) {
        return relative.toString().replaceAll("[^/.]*\\d[^/.]*", "*");
    }
}
