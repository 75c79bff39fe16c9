package io.raftkv.client.ctl.apply;

/**
 * One difference between a cluster and its declaration.
 *
 * @param text one line for the user, which also identifies the step; never contains a password
 * @param action removes the difference; fails like a request
 */
record PlannedChange(Kind kind, String text, Runnable action) {

    /** What a run does with a step. */
    enum Kind {
        /** Carries it out, and goes on with the plan. */
        CHANGE,
        /** Carries it out, and makes a new plan. */
        DECISIVE_CHANGE,
        /** Carries it out once and makes a new plan. Clients' writes may make it due again at any time. */
        MAINTENANCE,
        /** Waits until the difference goes away, and leaves the rest of the plan until then. */
        WAIT,
        /** Reports it, because no request can remove it. */
        BY_HAND
    }

    static PlannedChange change(String text, Runnable action) {
        return new PlannedChange(Kind.CHANGE, text, action);
    }

    static PlannedChange decisive(String text, Runnable action) {
        return new PlannedChange(Kind.DECISIVE_CHANGE, text, action);
    }

    static PlannedChange maintenance(String text, Runnable action) {
        return new PlannedChange(Kind.MAINTENANCE, text, action);
    }

    static PlannedChange waitFor(String text) {
        return new PlannedChange(Kind.WAIT, "wait for " + text, () -> {});
    }

    static PlannedChange byHand(String text) {
        return new PlannedChange(Kind.BY_HAND, "by hand: " + text, () -> {});
    }
}
