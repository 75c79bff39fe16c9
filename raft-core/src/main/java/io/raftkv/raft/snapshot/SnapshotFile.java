package io.raftkv.raft.snapshot;

import java.util.regex.Pattern;

/**
 * One file of a snapshot.
 *
 * @param name a plain file name of at most 128 characters: letters, digits, {@code .}, {@code _} and {@code -}, not
 *     beginning with a {@code .}. A name sent by a peer can therefore never lead out of the target directory (known bug
 *     snapshot-path-traversal)
 * @param bytes length of the file
 */
public record SnapshotFile(String name, long bytes) {

    private static final Pattern PLAIN_NAME = Pattern.compile("[A-Za-z0-9_-][A-Za-z0-9._-]{0,127}");

    /**
     * Checks both values.
     *
     * @throws IllegalArgumentException if the name is not plain or the length is negative
     */
    public SnapshotFile {
        if (!PLAIN_NAME.matcher(name).matches()) {
            throw new IllegalArgumentException("'" + name + "' is not a valid name for a snapshot file");
        }
        if (bytes < 0) {
            throw new IllegalArgumentException("snapshot file " + name + " cannot have " + bytes + " bytes");
        }
    }
}
