package io.raftkv.server.audit;

import io.raftkv.raft.storage.NioDisk;
import io.raftkv.raft.storage.StorageOptions;
import io.raftkv.server.config.AuditSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.LongSupplier;

/**
 * Measures how much the audit log may write before it takes the reserve of the data directory's disk.
 *
 * <p>Two volumes of one pool, as with ZFS or Btrfs, are not recognized as one disk.
 */
public final class AuditSpace {
    private AuditSpace() {}

    /**
     * The free bytes above the reserve, which are negative within it; or {@link Long#MAX_VALUE} if the log is elsewhere. Each
     * answer asks the file system.
     */
    public static LongSupplier beside(Path dataDir, AuditSettings settings) {
        return () -> {
            Path data = existing(dataDir);
            try {
                return settings.isStandardOutput() || !device(data).equals(device(existing(settings.path())))
                        ? Long.MAX_VALUE
                        : NioDisk.usableBytes(data) - StorageOptions.DEFAULTS.reserveBytes();
            } catch (IOException unknown) { // better to try the write than to lose the line
                return Long.MAX_VALUE;
            }
        };
    }

    /** The file, or the nearest directory above it that exists. */
    private static Path existing(Path file) {
        Path path = file.toAbsolutePath();
        while (!Files.exists(path) && path.getParent() != null) {
            path = path.getParent();
        }
        return path;
    }

    private static Object device(Path path) throws IOException {
        return Files.getAttribute(path, "unix:dev");
    }
}
