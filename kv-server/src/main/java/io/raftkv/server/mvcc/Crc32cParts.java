package io.raftkv.server.mvcc;

import java.util.zip.CRC32C;

/**
 * The CRC-32C of a text whose parts were hashed separately. A CRC is the remainder of a polynomial over GF(2), so a part
 * that is followed by {@code n} more bytes counts multiplied by {@code x^(8n)}.
 */
final class Crc32cParts {
    /** The polynomial of CRC-32C. The highest bit is the coefficient of {@code x^0}, as in the checksum itself. */
    private static final int POLYNOMIAL = 0x82F63B78;

    private static final int ONE = 1 << 31;
    private static final int LOG_BITS_PER_BYTE = 3;

    /** {@code x^(2^i)}. */
    private static final int[] POWERS = powers();

    private int crc;

    /** What has been appended as bytes since the last checksum, and is not yet in {@link #crc}. */
    private final CRC32C tail = new CRC32C();

    private long tailBytes;

    /** Appends a part. */
    void add(byte[] part) {
        tail.update(part);
        tailBytes += part.length;
    }

    /** Appends a part of which only the checksum is known. */
    void add(int crcOfPart, long bytes) {
        crc = multiply(powerOfBytes(bytes), value()) ^ crcOfPart;
        tail.reset();
        tailBytes = 0;
    }

    /** The checksum of all parts. */
    int value() {
        return multiply(powerOfBytes(tailBytes), crc) ^ (int) tail.getValue();
    }

    /** {@code x^(8 * bytes)}. */
    private static int powerOfBytes(long bytes) {
        int power = ONE;
        int i = LOG_BITS_PER_BYTE;
        for (long rest = bytes; rest != 0; rest >>>= 1) {
            if ((rest & 1) != 0) {
                power = multiply(POWERS[i], power);
            }
            i++;
        }
        return power;
    }

    private static int[] powers() {
        var powers = new int[Long.SIZE + LOG_BITS_PER_BYTE];
        powers[0] = ONE >>> 1;
        for (int i = 1; i < powers.length; i++) {
            powers[i] = multiply(powers[i - 1], powers[i - 1]);
        }
        return powers;
    }

    private static int multiply(int one, int other) {
        int product = 0;
        int shifted = other;
        for (int rest = one; rest != 0; rest <<= 1) {
            // Masks instead of branches, which the processor cannot predict for the bits of a checksum.
            product ^= shifted & (rest >> 31);
            shifted = (shifted >>> 1) ^ (POLYNOMIAL & -(shifted & 1));
        }
        return product;
    }
}
