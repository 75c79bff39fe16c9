package io.raftkv.server.catalog;

/**
 * A replica of a keyspace in the catalog.
 *
 * @param server its id in the keyspace's group, which no other replica ever gets
 * @param machine the member id of its machine in the first keyspace
 * @param stage how far it has come; never goes back
 * @param trouble why it cannot run, see {@link Trouble}; empty if it can
 * @param whyLeaving why it is being removed; empty if it stays. It runs until its group has removed it
 * @param byHand whether an operator has chosen its machine
 */
public record Assignment(long server, long machine, Stage stage, String trouble, String whyLeaving, boolean byHand) {

    /** How far a replica has come. */
    public enum Stage {
        /** The replica has never run. Only now may its machine create an empty directory for it. */
        PLANNED,
        /** The replica's directory was created, and it may have run. */
        CREATED,
        /** The replica has started, and has a vote. */
        VOTER
    }

    static Assignment planned(long server, long machine, boolean byHand) {
        return new Assignment(server, machine, Stage.PLANNED, "", "", byHand);
    }

    /** Whether it cannot run: its data is missing or unusable, or its machine was removed. */
    public boolean isLost() {
        return !trouble.isEmpty();
    }

    /** Whether its machine may have entries of it. Those of a damaged replica can often still be read. */
    public boolean mayHaveData() {
        Trouble kind = Trouble.of(trouble);
        return stage != Stage.PLANNED && kind != Trouble.MISSING && kind != Trouble.NEVER_USED;
    }

    /** Whether it is being removed. */
    public boolean isLeaving() {
        return !whyLeaving.isEmpty();
    }

    Assignment at(Stage next) {
        return new Assignment(server, machine, next, trouble, whyLeaving, byHand);
    }

    Assignment withTrouble(String next) {
        return new Assignment(server, machine, stage, next, whyLeaving, byHand);
    }

    Assignment leaving(String reason) {
        return new Assignment(server, machine, stage, trouble, reason, byHand);
    }
}
