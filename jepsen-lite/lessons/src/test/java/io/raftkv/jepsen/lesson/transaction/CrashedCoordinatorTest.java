package io.raftkv.jepsen.lesson.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.jepsen.lesson.Client;
import io.raftkv.jepsen.lesson.Lesson;
import io.raftkv.jepsen.lesson.Scene;
import io.raftkv.jepsen.lesson.Stage;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A transfer that is interrupted after each of its requests, and then continued. */
class CrashedCoordinatorTest {

    private static final int MOST_REQUESTS = 4;

    /** The transfer, and what a restarted client does about it. */
    private interface Transfer {
        void begin(Client client, Account from, Account to);

        void continueAfterCrash(Client client, Account from, Account to);
    }

    @Test
    void twoPhaseCommitChangesBothAccountsOrNoneWhereverItsCoordinatorCrashes() {
        for (int requests = 0; requests <= MOST_REQUESTS; requests++) {
            boolean isDecided = requests >= 2;
            assertThat(balances(requests, new TwoPhases()))
                    .as("crash after %d requests", requests)
                    .isEqualTo(isDecided ? List.of(70L, 30L) : List.of(100L, 0L));
        }
    }

    @Test
    void sagaIsCompletedWhereverItsClientCrashes() {
        for (int requests = 0; requests <= 2; requests++) {
            assertThat(balances(requests, new AsSaga()))
                    .as("crash after %d requests", requests)
                    .isEqualTo(List.of(70L, 30L));
        }
    }

    private static final class TwoPhases implements Transfer {
        private Coordinator coordinator;

        @Override
        public void begin(Client client, Account from, Account to) {
            coordinator = new Coordinator(client);
            coordinator.run("t1", participants(from, to));
        }

        @Override
        public void continueAfterCrash(Client client, Account from, Account to) {
            coordinator.finish("t1", participants(from, to));
        }

        private static List<Participant> participants(Account from, Account to) {
            return List.of(new Participant(from, -30), new Participant(to, 30));
        }
    }

    private static final class AsSaga implements Transfer {
        @Override
        public void begin(Client client, Account from, Account to) {
            new Saga(client).transfer("t1", from, to, 30);
        }

        @Override
        public void continueAfterCrash(Client client, Account from, Account to) {
            begin(client, from, to);
        }
    }

    /** The balances in the end, with 100 and 0 at the beginning. */
    private static List<Long> balances(int requests, Transfer transfer) {
        var balances = new ArrayList<Long>();
        Stage.play(new Lesson() {
            @Override
            public About about() {
                return new About("", "", "", "", "", List.of());
            }

            @Override
            public void play(Stage stage) {
                Scene scene = stage.scene("");
                var from = new Account(scene.store("Berlin"), "anna");
                var to = new Account(scene.store("Paris"), "ben");
                Client client = scene.client("client");
                from.open(client, 100);
                to.open(client, 0);
                client.crashAfter(requests);
                try {
                    transfer.begin(client, from, to);
                } catch (Client.Crashed expected) {
                    client.restart();
                    transfer.continueAfterCrash(client, from, to);
                }
                client.restart();
                balances.add(from.read(client).get());
                balances.add(to.read(client).get());
            }
        });
        return balances;
    }
}
