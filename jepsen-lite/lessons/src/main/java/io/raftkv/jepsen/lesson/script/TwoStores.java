package io.raftkv.jepsen.lesson.script;

import io.raftkv.jepsen.checker.BankChecker;
import io.raftkv.jepsen.lesson.Client;
import io.raftkv.jepsen.lesson.Lesson;
import io.raftkv.jepsen.lesson.Reply;
import io.raftkv.jepsen.lesson.Scene;
import io.raftkv.jepsen.lesson.Stage;
import io.raftkv.jepsen.lesson.mistake.ExpiringPromise;
import io.raftkv.jepsen.lesson.transaction.Account;
import io.raftkv.jepsen.lesson.transaction.Coordinator;
import io.raftkv.jepsen.lesson.transaction.Participant;
import io.raftkv.jepsen.lesson.transaction.Saga;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/** A transfer between two stores, by two-phase commit and by a saga, with a coordinator that crashes. */
public final class TwoStores implements Lesson {

    private static final long TOTAL = 100;
    private static final long AMOUNT = 30;
    private static final String TRANSFER = "t1";
    private static final Duration OUTAGE = Duration.ofSeconds(4);

    /** Two accounts in two stores, the client that transfers money, and a client that reads both. */
    private record Bank(Scene scene, Account anna, Account ben, Client coordinator, Client clara) {

        static Bank open(Scene scene) {
            Client coordinator = scene.client("Coordinator");
            var anna = new Account(scene.store("Berlin"), "anna");
            var ben = new Account(scene.store("Paris"), "ben");
            Client clara = scene.client("Clara");
            scene.offstage(() -> {
                anna.open(clara, TOTAL);
                ben.open(clara, 0);
            });
            return new Bank(scene, anna, ben, coordinator, clara);
        }

        /** Records a transfer for the checker. */
        void transfer(BooleanSupplier transfer) {
            coordinator.operation(
                    "transfer", null, AMOUNT, () -> Reply.atOnce(transfer.getAsBoolean()), done -> AMOUNT);
        }

        /** Clara reads both balances. Returns their sum. */
        long total() {
            var balances = clara.operation(
                    "read",
                    null,
                    null,
                    () -> {
                        Map<String, Long> both = new TreeMap<>();
                        both.put("anna", anna.read(clara).get());
                        both.put("ben", ben.read(clara).get());
                        return Reply.atOnce(both);
                    },
                    both -> both);
            return balances.get().values().stream().mapToLong(Long::longValue).sum();
        }
    }

    @Override
    public About about() {
        return new About(
                "two-stores",
                "One transfer, two stores",
                "chapter 9",
                """
                Anna has an account with 100 in Berlin, and Ben has one with 0 in Paris. Anna sends 30 to Ben.

                Berlin and Paris are two stores, each with three servers, and neither fails in this lesson. Each store
                changes its own data atomically. But what ensures that either both stores change, or neither?
                """,
                """
                A participant of two-phase commit that has voted yes must wait for the decision. If the coordinator
                crashes, the accounts stay locked although both stores work. Databases therefore replicate the
                coordinator's log as well, so that another server can take over.

                A saga locks nothing. But other clients can see it half done, and each step needs another one that
                compensates for it.
                """,
                List.of(TwoStores.class, Coordinator.class, Participant.class, Saga.class, Account.class));
    }

    @Override
    public void play(Stage stage) {
        committed(stage.scene("Two-phase commit"));
        coordinatorCrashes(stage.scene("Two-phase commit with a coordinator that crashes"));
        sagaIsInterrupted(stage.scene("A saga with a coordinator that crashes"));
        sagaIsRefused(stage.scene("A saga whose second step is refused"));
        bug(stage.scene("Find the mistake"));
    }

    private static List<Participant> participants(Bank bank) {
        return List.of(new Participant(bank.anna, -AMOUNT), new Participant(bank.ben, AMOUNT));
    }

    private static void committed(Scene scene) {
        Bank bank = Bank.open(scene);
        scene.say("First both stores promise that they can commit. Then the coordinator tells them the decision.");
        bank.transfer(() -> new Coordinator(bank.coordinator).run(TRANSFER, participants(bank)));
        bank.total();
        scene.judge(new BankChecker(TOTAL), "transfer", "read");
    }

    private static void coordinatorCrashes(Scene scene) {
        Bank bank = Bank.open(scene);
        var coordinator = new Coordinator(bank.coordinator);
        scene.say("Both stores vote yes. The coordinator writes the decision to its own disk, and crashes.");
        bank.coordinator.crashAfter(2);
        untilCrash(() -> bank.transfer(() -> coordinator.run(TRANSFER, participants(bank))));
        var balance = scene.predict("Clara asks Paris for Ben's balance. What is the answer?", "0", "30", "no balance");
        Reply<Long> during = bank.ben.read(bank.clara);
        balance.turnsOut(
                during.isAnswered() ? String.valueOf(during.get()) : "no balance",
                "Paris has promised to commit, but does not know the decision. Both 0 and 30 could be wrong.");
        scene.pass(OUTAGE);
        scene.say("Seconds later, the account is still locked. Only the coordinator knows the decision.");
        bank.ben.read(bank.clara);
        bank.coordinator.restart();
        coordinator.finish(TRANSFER, participants(bank));
        bank.total();
    }

    private static void sagaIsInterrupted(Scene scene) {
        Bank bank = Bank.open(scene);
        var saga = new Saga(bank.coordinator);
        scene.say("A saga does the same transfer in two separate steps. The coordinator crashes after the first one.");
        bank.coordinator.crashAfter(1);
        untilCrash(() -> bank.transfer(() -> saga.transfer(TRANSFER, bank.anna, bank.ben, AMOUNT)));
        var total = scene.predict(
                "Clara reads both balances. How much do Anna and Ben have together?", "100", "70", "no balance");
        total.turnsOut(
                String.valueOf(bank.total()),
                "Nothing is locked, so Clara sees that 30 have left Berlin and have not arrived in Paris.");
        scene.pass(OUTAGE);
        bank.coordinator.restart();
        bank.transfer(() -> saga.transfer(TRANSFER, bank.anna, bank.ben, AMOUNT));
        scene.say("The coordinator runs the saga again from the beginning. Berlin does not repeat the first step.");
        bank.total();
        scene.judge(new BankChecker(TOTAL), "transfer", "read");
        scene.say(
                "The money has arrived. But sagas are not isolated, and the checker rejects what Clara saw in between.");
    }

    private static void sagaIsRefused(Scene scene) {
        Bank bank = Bank.open(scene);
        scene.say("Anna sends 30 to Eve, who has no account in Paris.");
        var nobody = new Account(bank.ben.server(), "eve");
        bank.transfer(() -> new Saga(bank.coordinator).transfer(TRANSFER, bank.anna, nobody, AMOUNT));
        bank.total();
        scene.say("The first step was committed and cannot be undone. A third step compensates for it.");
    }

    private static void bug(Scene scene) {
        Bank bank = Bank.open(scene);
        var coordinator = new Coordinator(bank.coordinator);
        List<Participant> participants =
                List.of(new ExpiringPromise(bank.anna, -AMOUNT), new ExpiringPromise(bank.ben, AMOUNT));
        scene.say("Two-phase commit with other participants. The coordinator crashes after telling Berlin to commit.");
        bank.coordinator.crashAfter(3);
        untilCrash(() -> bank.transfer(() -> coordinator.run(TRANSFER, participants)));
        scene.pass(OUTAGE);
        bank.coordinator.restart();
        bank.transfer(() -> {
            coordinator.finish(TRANSFER, participants);
            return true;
        });
        bank.total();
        scene.judge(new BankChecker(TOTAL), "transfer", "read");
        scene.findMistake(
                ExpiringPromise.class,
                "The promise has a lease of 2 s, so the store deletes it before the coordinator is back. A participant"
                        + " that has voted yes must keep its promise until it knows the decision.");
    }

    private static void untilCrash(Runnable action) {
        try {
            action.run();
        } catch (Client.Crashed expected) {
            return;
        }
        throw new IllegalStateException("the client did not crash");
    }
}
