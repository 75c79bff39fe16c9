package io.raftkv.jepsen.sim.invariant;

import io.raftkv.server.store.Cursor;
import io.raftkv.server.store.OrderedStore;
import io.raftkv.server.store.ReadView;
import io.raftkv.server.store.Space;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/** The entries of a store as text, for comparisons and their explanations. */
public final class StoreContents {

    private StoreContents() {}

    public static List<String> contents(OrderedStore store) {
        try (ReadView view = store.view()) {
            return contents(view);
        }
    }

    /** All entries of a view in order, as text. */
    public static List<String> contents(ReadView view) {
        var entries = new ArrayList<String>();
        for (Space space : Space.values()) {
            try (Cursor cursor = view.cursor(space)) {
                for (boolean found = cursor.seek(new byte[0]); found; found = cursor.next()) {
                    entries.add(entry(space, cursor.key(), cursor.value()));
                }
            }
        }
        return entries;
    }

    public static String entry(Space space, byte[] key, byte[] value) {
        return space + " " + HexFormat.of().formatHex(key) + " (" + value.length + " bytes, hash "
                + Integer.toHexString(Arrays.hashCode(value)) + ")";
    }
}
