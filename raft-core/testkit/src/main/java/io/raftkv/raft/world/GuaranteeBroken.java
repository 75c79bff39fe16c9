package io.raftkv.raft.world;

/** Thrown when the servers of a {@link World} have broken a guarantee that a cluster must always keep. */
public final class GuaranteeBroken extends IllegalStateException {

    private static final long serialVersionUID = 1;

    private final String guarantee;
    private final String what;

    GuaranteeBroken(String guarantee, String what) {
        super(guarantee + " is broken: " + what);
        this.guarantee = guarantee;
        this.what = what;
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
