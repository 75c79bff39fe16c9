package io.raftkv.server.store;

import org.jspecify.annotations.Nullable;

/** A cursor that is created on first use. A batch that only compares and puts recently used keys needs none. */
public final class LateCursor implements AutoCloseable {
    private final ReadView view;
    private final Space space;
    private @Nullable Cursor made;

    public LateCursor(ReadView view, Space space) {
        this.view = view;
        this.space = space;
    }

    /** Returns the cursor, at an arbitrary position. */
    public Cursor get() {
        var cursor = made;
        if (cursor == null) {
            cursor = view.cursor(space);
            made = cursor;
        }
        return cursor;
    }

    @Override
    public void close() {
        if (made != null) {
            made.close();
        }
    }
}
