package io.raftkv.server.lock;

import static io.raftkv.server.lock.SimulatedLocks.LONG;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.server.mvcc.KvError;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests which client receives a lock, and when. */
class WaitersTest {
    private final SimulatedLocks locks = new SimulatedLocks();

    @Test
    void clientsReceiveTheLockInTheOrderOfTheirRequests() {
        var first = locks.ask("job", locks.grant(LONG));
        var second = locks.ask("job", locks.grant(LONG));
        var third = locks.ask("job", locks.grant(LONG));
        assertThat(first.outcome()).isCompleted();
        assertThat(second.outcome()).isNotDone();
        assertThat(third.outcome()).isNotDone();

        locks.await(locks.line().leave(first.outcome().join().place()));
        var won = locks.await(second.outcome());
        locks.settle();
        assertThat(third.outcome()).isNotDone();

        long left = locks.await(locks.line().leave(won.place()));
        assertThat(locks.await(third.outcome()).revision()).isGreaterThanOrEqualTo(left);
    }

    @Test
    void lockPassesToTheNextClientWhenTheLeaseOfItsHolderEnds() {
        var holder = locks.ask("job", locks.grant(10));
        var next = locks.ask("job", locks.grant(LONG));
        assertThat(holder.outcome()).isCompleted();
        locks.letPass(Duration.ofSeconds(5));
        assertThat(next.outcome()).isNotDone();

        var won = locks.await(next.outcome());
        assertThat(locks.keys("job")).containsExactly(won.place().key().toStringUtf8());
    }

    @Test
    void clientThatGivesUpLeavesTheLineWithoutPassingOnTheLock() {
        var holder = locks.ask("job", locks.grant(LONG));
        var impatient = locks.ask("job", locks.grant(LONG));
        var last = locks.ask("job", locks.grant(LONG));

        impatient.giveUp();
        locks.settle();
        assertThat(locks.keys("job")).hasSize(2);
        assertThat(last.outcome()).isNotDone();

        locks.await(locks.line().leave(holder.outcome().join().place()));
        locks.await(last.outcome());
    }

    @Test
    void clientWhoseLeaseEndsWhileItWaitsNeverGetsTheLock() {
        var holder = locks.ask("job", locks.grant(LONG));
        long lease = locks.grant(LONG);
        var waiting = locks.ask("job", lease);
        var last = locks.ask("job", locks.grant(LONG));

        locks.revoke(lease);
        locks.settle();
        assertThat(last.outcome()).isNotDone();

        locks.await(locks.line().leave(holder.outcome().join().place()));
        assertThat(locks.refusal(waiting.outcome())).isEqualTo(KvError.SESSION_EXPIRED);
        locks.await(last.outcome());
    }

    @Test
    void holderKeepsTheLockWhenItsCallEnds() {
        var holder = locks.ask("job", locks.grant(LONG));
        holder.giveUp();
        locks.settle();

        assertThat(locks.keys("job")).hasSize(1);
    }

    @Test
    void clientThatAsksAgainWithItsLeaseHasOnePlace() {
        long lease = locks.grant(LONG);
        var won = locks.await(locks.ask("job", lease).outcome());
        var again = locks.await(locks.ask("job", lease).outcome());

        assertThat(again.place()).isEqualTo(won.place());
        assertThat(locks.keys("job")).containsExactly("job/" + Long.toHexString(lease));
    }

    @Test
    void clientWithoutALeaseGetsOneThatEndsUnlessItIsRenewed() {
        var won = locks.await(locks.ask("job", 0).outcome());
        assertThat(won.lease()).isNotZero();
        locks.letPass(Duration.ofSeconds(50));
        assertThat(locks.keys("job")).hasSize(1);

        locks.letPass(Duration.ofSeconds(15));
        assertThat(locks.keys("job")).isEmpty();
    }

    @Test
    void clientWithAnUnknownLeaseIsRefused() {
        assertThat(locks.refusal(locks.ask("job", 99).outcome())).isEqualTo(KvError.LEASE_NOT_FOUND);
    }

    @Test
    void locksWithOtherNamesAreOtherLocks() {
        locks.await(locks.ask("job", locks.grant(LONG)).outcome());
        locks.await(locks.ask("job/2", locks.grant(LONG)).outcome());
        locks.await(locks.ask("jo", locks.grant(LONG)).outcome());
    }

    @Test
    void clientForWhomThereIsNoWatchLosesItsPlaceAndLearnsWhy() {
        for (int i = 0; i <= SimulatedLocks.MAX_WATCHES; i++) { // the first one has the lock and needs no watch
            locks.ask("job", locks.grant(LONG));
        }
        var last = locks.ask("job", locks.grant(LONG));

        assertThat(locks.refusal(last.outcome())).isEqualTo(KvError.TOO_MANY_WATCHES);
        locks.settle();
        assertThat(locks.keys("job")).hasSize(SimulatedLocks.MAX_WATCHES + 1);
    }
}
