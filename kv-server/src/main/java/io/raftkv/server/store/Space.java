package io.raftkv.server.store;

/** The separate key spaces of an {@link OrderedStore}. */
public enum Space {
    /** Metadata: {@code StoreState}, the progress of compaction, and records about members. */
    META,

    /** All versions of all keys: maps {@code VersionKey} to {@code StoredVersion}. */
    KEYS,

    /** All events in order: maps {@code Revision} to the written key in {@link #KEYS}. */
    REVISIONS
}
