package io.raftkv.raft.internal.storage;

import io.raftkv.raft.core.EntryType;
import io.raftkv.raft.core.LogEntry;

/** The layout of an encoded entry. The package description explains it. */
public final class Frame {
    static final int LENGTH_AT = 0;
    public static final int CRC_AT = 4;
    static final int DURABLE_INDEX_AT = 8;
    static final int TERM_AT = 16;
    static final int INDEX_AT = 24;
    static final int TYPE_AT = 32;
    static final int PROPOSER_AT = 33;
    static final int PROPOSAL_AT = 41;
    static final int PAYLOAD_AT = 49;

    /** The length of the header before the payload, rounded up. */
    static final int PADDED_HEADER = 56;

    /** Frames begin at multiples of this, so recovery can find the next frame after unreadable bytes. */
    static final int ALIGNMENT = 8;

    /** Protects recovery from reading gigabytes into memory because of a damaged length. */
    static final int MAX_PAYLOAD_BYTES = 64 << 20;

    private Frame() {}

    /** The distance from this entry's frame to the next one, in bytes. */
    static int sizeOf(LogEntry entry) {
        return padded(PAYLOAD_AT + entry.payload().remaining());
    }

    /** The length of a frame including its padding. */
    public static int padded(int length) {
        return (length + ALIGNMENT - 1) & -ALIGNMENT;
    }

    /** Whether a frame of this length is possible if {@code available} bytes are left. */
    public static boolean isPossible(int length, long available) {
        return length >= PAYLOAD_AT && length <= PAYLOAD_AT + MAX_PAYLOAD_BYTES && padded(length) <= available;
    }

    /** The code of a type on disk. Codes never change, even if the types are declared in another order. */
    public static byte codeOf(EntryType type) {
        return switch (type) {
            case NO_OP -> 1;
            case COMMAND -> 2;
            case CONFIGURATION -> 3;
        };
    }

    static boolean isTypeCode(byte code) {
        return code >= 1 && code <= 3;
    }

    public static EntryType typeOf(byte code) {
        return switch (code) {
            case 1 -> EntryType.NO_OP;
            case 2 -> EntryType.COMMAND;
            case 3 -> EntryType.CONFIGURATION;
            default -> throw new IllegalArgumentException("no entry type has the code " + code);
        };
    }
}
