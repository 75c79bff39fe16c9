package io.raftkv.raft.internal.storage;

/**
 * The size of the log on disk.
 *
 * @param segments number of files
 * @param bytes their total length, including space allocated in advance, but without files that only wait to be deleted
 */
public record LogSize(int segments, long bytes) {}
