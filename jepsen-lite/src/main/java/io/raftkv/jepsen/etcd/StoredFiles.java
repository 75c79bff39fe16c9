package io.raftkv.jepsen.etcd;

import io.raftkv.jepsen.process.HarnessException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The files of a stopped server.
 *
 * @param directory that contains them
 */
record StoredFiles(Path directory) {

    private static final int BUFFER = 64 << 10;

    /** Damage closer to the end than this may look like a torn write, which the server may rightly discard. */
    private static final double SAFELY_INSIDE = 0.75;

    /**
     * Flips one bit in the latest file whose path begins with {@code prefix}. Returns false if there is no such file
     * with data.
     *
     * @param prefix of the path below the directory
     */
    boolean flipBit(String prefix) {
        try (var files = Files.walk(directory)) {
            var newest = files.filter(Files::isRegularFile)
                    .filter(file -> directory.relativize(file).toString().startsWith(prefix))
                    .max(Comparator.naturalOrder());
            return newest.isPresent() && flipBitIn(newest.get());
        } catch (IOException e) {
            throw new HarnessException("cannot damage the files in " + directory + ": " + e, e);
        }
    }

    private static boolean flipBitIn(Path file) throws IOException {
        try (var opened = new RandomAccessFile(file.toFile(), "rw")) {
            long used = usedBytes(opened);
            if (used == 0) {
                return false;
            }
            long place = (long) (ThreadLocalRandom.current().nextDouble() * SAFELY_INSIDE * used);
            opened.seek(place);
            int former = opened.read();
            opened.seek(place);
            opened.write(former ^ 1 << ThreadLocalRandom.current().nextInt(Byte.SIZE));
            return true;
        }
    }

    /** The length without the preallocated zeros at the end. */
    private static long usedBytes(RandomAccessFile file) throws IOException {
        var buffer = new byte[BUFFER];
        for (long end = file.length(); end > 0; end -= BUFFER) {
            long begin = Math.max(0, end - BUFFER);
            int length = (int) (end - begin);
            file.seek(begin);
            file.readFully(buffer, 0, length);
            for (int i = length - 1; i >= 0; i--) {
                if (buffer[i] != 0) {
                    return begin + i + 1;
                }
            }
        }
        return 0;
    }
}
