package io.raftkv.raft.world;

import io.raftkv.raft.core.LogPosition;

/** Thrown when the servers of a {@link World} have broken a guarantee that a cluster must always keep. */
public final class GuaranteeBroken extends IllegalStateException {

    private static final long serialVersionUID = 1;

    private final String guarantee;
    private final String what;

    private final transient LogPosition position;

    GuaranteeBroken(String guarantee, String what) {
        this(guarantee, what, LogPosition.ORIGIN);
    }

    GuaranteeBroken(String guarantee, String what, LogPosition position) {
        super(guarantee + " is broken: " + what);
        this.guarantee = guarantee;
        this.what = what;
        this.position = position;
    }

    /** The entry that a server lacks or has replaced; the origin if the violation is of another kind. */
    public LogPosition position() {
        return position;
    }

    /** What the servers did. */
    public String what() {
        return what;
    }

    /** The guarantee, by its name in the paper's Figure 3 where it has one. */
    public String guarantee() {
        return guarantee;
    }

    /** The guarantee that a failed action has broken. Servers also stop themselves when their own checks fail. */
    public static String nameOf(IllegalStateException failure) {
        return failure instanceof GuaranteeBroken broken ? broken.guarantee() : "A server's own check";
    }

    /** Does nothing when {@code holds}. */
    public static void unless(boolean holds, String guarantee, String what) {
        if (!holds) {
            throw new GuaranteeBroken(guarantee, what);
        }
    }
}
