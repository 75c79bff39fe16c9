package io.raftkv.raft.node;

import io.raftkv.common.Internal;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.internal.node.VersionSwitch;
import java.util.HexFormat;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/** A state has thrown at a committed log entry, and its server has stopped. The cause is what it threw. */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden
public final class ApplyException extends IllegalStateException {
    private static final long serialVersionUID = 1;
    private static final Pattern ID = Pattern.compile("([1-9]\\d{0,17})-[0-9a-f]{8}");

    private final String entryId;

    /**
     * For the entry whose command has thrown.
     *
     * @hidden
     */
    @Internal
    public ApplyException(LogEntry entry, Throwable cause) {
        super(
                "the state threw " + cause + " at log entry " + idOf(entry)
                        + (VersionSwitch.in(entry.payload()).isPresent()
                                ? ", in its migration. If all servers stop there, see 'A failed migration'"
                                : ". If all servers stop there, see 'A poison command'")
                        + " in raft-core/docs/upgrade.md",
                cause);
        this.entryId = idOf(entry);
    }

    /** The index of the entry and its checksum, such as {@code 1042-9f3ab0c1}. So a mistyped id names no other entry. */
    public String entryId() {
        return entryId;
    }

    /** See {@link #entryId}. */
    public static String idOf(LogEntry entry) {
        var crc = new CRC32C();
        crc.update(entry.payload().duplicate());
        return entry.index() + "-" + HexFormat.of().toHexDigits((int) crc.getValue());
    }

    /**
     * The index within an {@link #entryId}.
     *
     * @throws IllegalArgumentException if the text is no such id
     */
    public static long indexIn(String entryId) {
        var parts = ID.matcher(entryId);
        if (!parts.matches()) {
            throw new IllegalArgumentException("'" + entryId
                    + "' is not the id of a log entry; copy it from the error, where it looks like 1042-9f3ab0c1");
        }
        return Long.parseLong(parts.group(1));
    }
}
