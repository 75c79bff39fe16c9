package io.raftkv.server.members;

import io.raftkv.raft.internal.storage.FileTrouble;
import io.raftkv.server.config.StartRefusedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;

/**
 * The file {@code claim} in the data directory of a server that asks the cluster which member it is. It contains a
 * random number. The cluster gives each id to only one server. If this server stops after the cluster has assigned its
 * id and before the server has stored it, the cluster recognizes the server by this number. The file is deleted when
 * the server has stored its id.
 */
final class ClaimFile {

    private static final String NAME = "claim";

    private final Path directory;
    private final Path file;

    /** The file in this data directory. */
    ClaimFile(Path directory) {
        this.directory = directory;
        this.file = directory.resolve(NAME);
    }

    /**
     * Returns the stored number, or creates a new one that survives a power failure.
     *
     * @return never 0
     * @throws StartRefusedException if the file cannot be read or written
     */
    long draw() {
        try {
            return Files.exists(file)
                    ? Long.parseUnsignedLong(Files.readString(file).strip(), 16)
                    : drawAnother();
        } catch (IOException e) {
            throw new StartRefusedException(
                    "file " + file + " cannot be read or written: " + FileTrouble.reason(e)
                            + "; fix that, or give this server another --data-dir",
                    e);
        } catch (NumberFormatException damaged) {
            throw new StartRefusedException(
                    "file " + file
                            + " is damaged; delete it. If the cluster then refuses this server, remove its member and"
                            + " add it again (kvctl member remove, kvctl member add)",
                    damaged);
        }
    }

    /** Whether the file exists and contains this number. */
    boolean has(long number) {
        return Files.exists(file) && draw() == number;
    }

    /** Deletes the file, after the server has stored its id. */
    void delete() {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            throw new StartRefusedException("file " + file + " cannot be deleted: " + FileTrouble.reason(e), e);
        }
    }

    private long drawAnother() throws IOException {
        var random = new SecureRandom();
        long number = random.nextLong();
        while (number == 0) {
            number = random.nextLong();
        }
        MemberFile.replace(directory, NAME, Long.toHexString(number) + "\n");
        return number;
    }
}
