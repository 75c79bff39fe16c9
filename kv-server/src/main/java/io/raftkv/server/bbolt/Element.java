package io.raftkv.server.bbolt;

import org.jspecify.annotations.Nullable;

/**
 * An element of a page that is about to be written.
 *
 * @param flags of a leaf element
 * @param child the page of a branch element, 0 in a leaf
 * @param valueBytes the size of the value
 * @param value the value; null in a branch and during the first pass
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record Element(byte[] key, int flags, long child, int valueBytes, byte @Nullable [] value) {

    static Element branch(byte[] firstKey, long child) {
        return new Element(firstKey, 0, child, 0, null);
    }

    /** The bytes that this element needs in its page. */
    long sizeInBytes() {
        return (long) BoltFormat.ELEMENT_BYTES + key.length + valueBytes;
    }
}
