package io.raftkv.raft.internal.storage;

/**
 * A type of file.
 *
 * @param magic the first bytes of such a file
 * @param version the format version that this release writes; it can also read all earlier ones
 */
public record FileFormat(long magic, int version) {}
