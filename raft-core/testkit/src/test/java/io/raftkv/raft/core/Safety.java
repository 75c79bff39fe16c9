package io.raftkv.raft.core;

/** Tells the judge of the exercises which failures show that a core can break a guarantee. */
final class Safety {

    /**
     * Begins the description of such an assertion: {@code assertThat(...).as(UNSAFE)}. The assertion must hold for a core
     * that is only too cautious. So it says "is not the leader", and not "is still a candidate".
     */
    static final String UNSAFE = "unsafe";

    private Safety() {}
}
