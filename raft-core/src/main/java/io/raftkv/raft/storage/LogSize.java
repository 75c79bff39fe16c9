package io.raftkv.raft.storage;

import io.raftkv.common.Internal;

/**
 * The size of the log on disk.
 *
 * @param segments number of files
 * @param bytes their total length, including space allocated in advance, but without files that only wait to be deleted
 */
@Internal
public record LogSize(int segments, long bytes) {}
