package io.raftkv.raft.scenario.script;

import io.raftkv.raft.scenario.Lesson;
import io.raftkv.raft.scenario.Request;
import io.raftkv.raft.scenario.Scenario;
import io.raftkv.raft.scenario.Stage;

/** Why a lock needs its revision as a token. */
public final class LostLeaseHolderFencingToken implements Scenario {

    @Override
    public Lesson lesson() {
        return new Lesson("lost-lease-holder-fencing-token", "Lost lease holder, fencing token", "-", """
                Client A takes a lock in order to write to a printer that only one client may use at a time. The lock is
                bound to a lease, so a client that does not renew the lease loses the lock. A is paused for a while, as
                can happen to any process. Its lease expires, and B takes the lock.

                Then A resumes where it stopped. The servers have made no mistake: the log clearly says who holds the
                lock.

                Predict: what prevents A from using the printer? What could refuse it?
                """, """
                Nothing prevented A from using it. When A checked, it did hold the lock. No lock service can stop a
                client between the check and the action, however short the time. The simple printer printed a line of A
                between those of B.

                The careful printer required the revision at which the lock was taken. Revisions grow with every write,
                so B's is higher than A's. A printer that has seen B's revision refuses A's from then on. Such a
                revision is a fencing token, and the protected resource must check it. Without this check, a lock only
                makes conflicts rare.
                """);
    }

    /** Prints everything. */
    private static final class SimplePrinter {
        private final StringBuilder paper = new StringBuilder();

        void print(String line) {
            paper.append(line).append(' ');
        }
    }

    /** Prints only for the latest lock holder that it knows of. */
    private static final class CarefulPrinter {
        private final StringBuilder paper = new StringBuilder();
        private long highestToken;

        boolean print(String line, long token) {
            if (token < highestToken) {
                return false;
            }
            highestToken = token;
            paper.append(line).append(' ');
            return true;
        }
    }

    @Override
    public void play(Stage stage) {
        stage.beginWithLeader("S1 leads.");
        stage.say("A takes the lock.");
        Request lockOfA = stage.write(1, "lock?=A");
        stage.say("A is paused. Its lease expires, and the servers delete the lock. B takes it.");
        stage.write(1, "lock-");
        Request lockOfB = stage.write(2, "lock?=B");
        stage.expect("B holds the lock", stage.server(1).value("lock").equals("B"));
        long tokenOfA = token(lockOfA);
        long tokenOfB = token(lockOfB);
        stage.expect(
                "the revision of B's lock, " + tokenOfB + ", is higher than that of A's, " + tokenOfA,
                () -> tokenOfB > tokenOfA);

        stage.say("B prints, A resumes and prints as well, and B prints again. First on a simple printer.");
        var simple = new SimplePrinter();
        simple.print("B1");
        simple.print("A1");
        simple.print("B2");
        stage.expect(
                "it prints " + simple.paper.toString().strip(),
                () -> simple.paper.toString().equals("B1 A1 B2 "));

        stage.say("Then on one that checks the revision of the lock.");
        var careful = new CarefulPrinter();
        stage.expect("it accepts B1 with " + tokenOfB, () -> careful.print("B1", tokenOfB));
        stage.expect("it refuses A1 with " + tokenOfA, () -> !careful.print("A1", tokenOfA));
        stage.expect("it accepts B2 with " + tokenOfB, () -> careful.print("B2", tokenOfB));
        stage.expect(
                "it prints " + careful.paper.toString().strip(),
                () -> careful.paper.toString().equals("B1 B2 "));
    }

    /** The revision at which a lock was taken, which is at the end of the answer. */
    private static long token(Request lock) {
        String told = lock.told();
        return Long.parseLong(told.substring(told.lastIndexOf(' ') + 1));
    }
}
