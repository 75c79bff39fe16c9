package io.raftkv.server.bbolt;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** The constants of the format, see the package description. */
final class BoltFormat {
    static final int MAGIC = 0xED0CDAED;
    static final int VERSION = 2;

    static final int BRANCH = 1;
    static final int LEAF = 2;
    static final int META = 4;
    static final int FREE_LIST = 16;

    static final int HEADER_BYTES = 16;
    static final int ELEMENT_BYTES = 16;
    static final int BUCKET_BYTES = 16;
    static final int META_BYTES = 64;

    /** The flag of a leaf element whose value is a bucket. */
    static final int IS_BUCKET = 1;

    private static final long FNV_OFFSET = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;

    private BoltFormat() {}

    /** Bytes in which numbers are read and written as in the file. */
    static ByteBuffer wrap(byte[] bytes) {
        return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    /** The checksum of a meta: FNV-1a over everything before its last field. */
    static long checksum(ByteBuffer page) {
        long hash = FNV_OFFSET;
        for (int i = HEADER_BYTES; i < HEADER_BYTES + META_BYTES - Long.BYTES; i++) {
            hash = (hash ^ (page.get(i) & 0xff)) * FNV_PRIME;
        }
        return hash;
    }
}
