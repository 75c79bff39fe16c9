package io.raftkv.server.store;

/**
 * Writes that take effect atomically. As a view, a transaction shows the state at its start or a later one, with its
 * own writes applied. Closing it without {@link #commit()} discards the writes.
 */
public interface StoreTransaction extends ReadView {

    /** Sets a key. */
    void put(Space space, byte[] key, byte[] value);

    /** Deletes a key, if it exists. */
    void delete(Space space, byte[] key);

    /** Makes all writes visible atomically. May be called once, and only {@link #close()} may follow. */
    void commit();
}
