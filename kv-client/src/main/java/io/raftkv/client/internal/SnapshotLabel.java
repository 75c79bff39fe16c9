package io.raftkv.client.internal;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Says which cluster a snapshot comes from. It is a line of text in an unused part of the file's first page, so the digest
 * covers it, and etcd ignores it. Snapshots of etcd, of earlier releases and of a recovery have none.
 *
 * @param clusterId that of the keyspace
 * @param appliedIndex the last log entry in the snapshot
 * @param nonces see {@link io.raftkv.client.Backups#nonces}
 */
public record SnapshotLabel(long clusterId, long appliedIndex, Map<Long, Long> nonces) {
    /** The position in the file. */
    public static final int OFFSET = 512;

    private static final int MAX_BYTES = 3584;
    private static final int MAX_NONCES = 100;
    private static final Pattern LINE =
            Pattern.compile("raft-kv snapshot cluster=(\\p{XDigit}{16}) index=(\\p{XDigit}{16})"
                    + " nonces=((?:\\p{XDigit}{16}:\\p{XDigit}{16},)*+)");
    private static final Pattern NONCE = Pattern.compile("(\\p{XDigit}+):(\\p{XDigit}+)");

    /** Copies the map. */
    public SnapshotLabel {
        nonces = Map.copyOf(nonces);
    }

    /** The label of a snapshot, or of the first keyspace in the directory of a backup. Does not check the digest. */
    public static Optional<SnapshotLabel> of(Path backup) throws IOException {
        Path file = Files.isDirectory(backup) ? backup.resolve(BackupCatalog.FIRST + ".db") : backup;
        if (!Files.isRegularFile(file) || Files.size(file) <= OFFSET) {
            return Optional.empty();
        }
        try (var input = Files.newInputStream(file)) {
            input.skipNBytes(OFFSET);
            var line = LINE.matcher(new String(input.readNBytes(MAX_BYTES), US_ASCII));
            if (!line.lookingAt()) {
                return Optional.empty();
            }
            var nonces = new HashMap<Long, Long>();
            NONCE.matcher(line.group(3))
                    .results()
                    .forEach(nonce -> nonces.put(number(nonce.group(1)), number(nonce.group(2))));
            return Optional.of(new SnapshotLabel(number(line.group(1)), number(line.group(2)), nonces));
        }
    }

    private static long number(String digits) {
        return HexFormat.fromHexDigitsToLong(digits);
    }

    /** The bytes at {@link #OFFSET}. They fit into a page of 4 KiB. */
    public byte[] encode() {
        var hex = HexFormat.of();
        var line = new StringBuilder("raft-kv snapshot cluster=" + hex.toHexDigits(clusterId) + " index="
                + hex.toHexDigits(appliedIndex) + " nonces=");
        for (var nonce :
                new TreeMap<>(nonces).entrySet().stream().limit(MAX_NONCES).toList()) {
            line.append(hex.toHexDigits(nonce.getKey()))
                    .append(':')
                    .append(hex.toHexDigits(nonce.getValue()))
                    .append(',');
        }
        return line.toString().getBytes(US_ASCII);
    }

    /** Whether the two come from different clusters, keyspaces or bootstraps. */
    public boolean differsFrom(SnapshotLabel other) {
        return clusterId != other.clusterId || Origin.conflict(nonces, other.nonces);
    }
}
