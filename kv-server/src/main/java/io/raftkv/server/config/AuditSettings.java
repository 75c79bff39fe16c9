package io.raftkv.server.config;

import io.raftkv.server.mvcc.Interval;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/**
 * Where the audit log is written, and which calls it records.
 *
 * @param path the file, or {@code -} for standard output
 * @param maxBytes the size at which the file is rotated
 * @param maxBackups how many rotated files are kept; at least 1
 * @param methods names of methods, such as {@code Put}, and {@link #CHANGES} or {@link #ALL}
 * @param keys a call with keys is recorded only if it concerns one of these; empty for all keys
 */
public record AuditSettings(Path path, long maxBytes, int maxBackups, Set<String> methods, List<Interval> keys) {

    /** Stands for all calls that change something, and for logins and snapshots. */
    public static final String CHANGES = "changes";

    /** Stands for all methods. */
    public static final String ALL = "all";

    /** Copies the collections. */
    public AuditSettings {
        methods = Set.copyOf(methods);
        keys = List.copyOf(keys);
    }

    /** Whether the lines go to standard output, and not to a file. */
    public boolean isStandardOutput() {
        return path.toString().equals("-");
    }
}
