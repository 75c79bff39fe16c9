package io.raftkv.jepsen.checker.etcd;

import io.raftkv.jepsen.model.EtcdStore;
import java.util.BitSet;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What a store can have held at a revision, with its past.
 *
 * @param store at this revision
 * @param used the writes without a known revision that have taken effect so far
 * @param fitted the answers without a revision that fit the store of this or an earlier one; see {@link Unnumbered}
 * @param maker the request that made the revision; null for the first revision
 * @param before at the revision before; null for the first revision
 */
public record PossibleStore(
        EtcdStore store,
        BitSet used,
        BitSet fitted,
        @Nullable EtcdCall maker,
        @Nullable PossibleStore before) {

    public static final PossibleStore FIRST =
            new PossibleStore(EtcdStore.EMPTY, new BitSet(), new BitSet(), null, null);

    /** What can distinguish two of them from now on. */
    public record Future(EtcdStore store, BitSet used, BitSet fitted) {}

    public Future future() {
        return new Future(store, used, fitted);
    }

    /** The last request up to now that changed a key; null if none did. */
    public @Nullable EtcdCall lastChangeOf(String key) {
        PossibleStore now = this;
        for (PossibleStore earlier = before; earlier != null; earlier = earlier.before) {
            if (!Objects.equals(
                    now.store.pairs().get(key), earlier.store.pairs().get(key))) {
                return now.maker;
            }
            now = earlier;
        }
        return null;
    }
}
