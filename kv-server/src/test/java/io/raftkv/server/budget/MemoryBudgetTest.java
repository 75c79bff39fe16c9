package io.raftkv.server.budget;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.raftkv.server.api.route.Forwarder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The rules of the budget, in simulated time. */
class MemoryBudgetTest {

    private static final long MIB = 1 << 20;
    private static final long LIMIT = 192 * MIB;
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final EmbeddedChannel time = new EmbeddedChannel();
    private final MemoryBudget budget = new MemoryBudget(LIMIT, time.eventLoop());
    private final List<String> closed = new ArrayList<>();

    @BeforeEach
    void stopTheClock() {
        time.freezeTime();
    }

    private MemoryAccount connect(String name) {
        return budget.open(name, TIMEOUT, () -> closed.add(name));
    }

    private void pass(Duration duration) {
        for (long nanos = 0; nanos <= duration.toNanos(); nanos += MemoryBudget.TICK.toNanos()) {
            time.runPendingTasks();
            time.advanceTimeBy(MemoryBudget.TICK.toNanos(), TimeUnit.NANOSECONDS);
        }
    }

    /** Opens calls of one MiB as long as the account gets them. */
    private static List<Charge> fill(MemoryAccount account) {
        var charges = new ArrayList<Charge>();
        for (var charge = account.open(); charge.tryAcquire(MIB); charge = account.open()) {
            charges.add(charge);
        }
        return charges;
    }

    private Charge unread(String name, long bytes) {
        var charge = connect(name).open();
        assertThat(charge.tryAcquire(bytes)).isTrue();
        charge.setSending(true);
        return charge;
    }

    @Test
    void budgetFitsTheScarcestKindOfMemory() {
        assertThat(MemoryBudget.limitFor(512 * MIB, 512 * MIB, 8192 * MIB)).isEqualTo(LIMIT);
        assertThat(MemoryBudget.limitFor(2048 * MIB, 256 * MIB, 8192 * MIB)).isEqualTo(128 * MIB);
        assertThat(MemoryBudget.limitFor(2048 * MIB, 2048 * MIB, 1024 * MIB)).isEqualTo(256 * MIB);
    }

    @Test
    void greedyConnectionGetsASixthButASingleResponseMayBeLarger() {
        assertThat(fill(connect("greedy"))).hasSize(33).allSatisfy(Charge::close);

        assertThat(connect("backup").open().tryAcquire(budget.maxResponseBytes()))
                .isTrue();
    }

    @Test
    void noNumberOfGreedyConnectionsTakesTheReserve() {
        for (int i = 0; i < 20; i++) {
            fill(connect("greedy"));
        }
        assertThat(connect("ordinary").open().tryAcquire(LIMIT / 4)).isTrue();
        for (int i = 0; i < 500; i++) {
            fill(connect("greedy"));
        }

        assertThat(budget.usedBytes()).isEqualTo(LIMIT - LIMIT / 16);
        assertThat(connect("modest").open().tryAcquire(MemoryBudget.MODEST_BYTES))
                .isTrue();
    }

    @Test
    void callWaitsUntilMemoryIsReturnedAndSmallOnesPassLargeOnes() {
        var account = connect("greedy");
        var calls = fill(account);
        var large = account.open().acquire(170 * MIB, Charge.NO_TIMEOUT);
        var small = account.open().acquire(10_000, Charge.NO_TIMEOUT);
        try (var keepAlive = account.open()) {
            assertThat(keepAlive.tryAcquire(Charge.TINY_BYTES)).isTrue();
        }
        pass(Duration.ofMinutes(1));
        assertThat(List.of(large, small)).noneMatch(CompletableFuture::isDone);

        calls.getFirst().close();
        time.runPendingTasks();
        assertThat(small).isCompletedWithValue(true);
        assertThat(large).isNotDone();

        calls.forEach(Charge::close);
        time.runPendingTasks();
        assertThat(large).isCompletedWithValue(true);
        assertThat(closed).isEmpty();
    }

    @Test
    void callsThatHoldTheShareAndAllNeedMoreDoNotWaitForEachOther() {
        var account = connect("greedy");
        var calls = fill(account);
        var joiningMember = account.open().acquire(MIB, Charge.NO_TIMEOUT);

        var responses = calls.stream()
                .map(call -> call.acquire(4 * MIB, Charge.NO_TIMEOUT))
                .toList();
        time.runPendingTasks();
        assertThat(responses.getFirst()).isCompletedWithValue(true);
        assertThat(responses.getLast()).isNotDone();
        assertThat(joiningMember).isNotDone();

        for (int i = 0; i < calls.size(); i++) {
            assertThat(responses.get(i)).isCompletedWithValue(true);
            calls.get(i).close();
            time.runPendingTasks();
        }
        assertThat(joiningMember).isCompletedWithValue(true);
    }

    @Test
    void largeRequestThatWaitsForeverIsTakenBackWhenItsMemoryIsNeeded() {
        var campaign = connect("candidate").open();
        assertThat(campaign.tryAcquire(120 * MIB)).isTrue();
        campaign.stallAfter(Duration.ofSeconds(30));
        var _ = connect("ordinary").open().acquire(100 * MIB, Charge.NO_TIMEOUT);

        pass(Duration.ofSeconds(30));
        assertThat(closed).isEmpty();
        pass(TIMEOUT);
        assertThat(closed).containsExactly("candidate");
    }

    @Test
    void requestThatLacksRoomOnlyBecauseOfOthersCouldBeServedLater() {
        connect("greedy").open().queue(LIMIT / 2);
        var call = connect("client").open();

        assertThat(call.acquire(LIMIT / 2, Charge.NO_TIMEOUT)).isCompletedWithValue(false);
        assertThat(call.couldEverGet(LIMIT / 2)).isTrue();
        assertThat(call.couldEverGet(LIMIT)).isFalse();
    }

    @Test
    void waitEndsWithItsTimeoutOrItsCallAndAtOnceIfItIsHopeless() {
        connect("other").open().force(LIMIT);
        var cancelled = connect("client").open();
        var untilCancelled = cancelled.acquire(MIB, Charge.NO_TIMEOUT);
        var untilLate = connect("client").open().acquire(MIB, Duration.ofSeconds(1));

        assertThat(connect("client").open().acquire(LIMIT, Charge.NO_TIMEOUT)).isCompletedWithValue(false);
        cancelled.close();
        time.runPendingTasks();
        assertThat(untilCancelled).isCompletedWithValue(false);
        pass(Duration.ofSeconds(2));
        assertThat(untilLate).isCompletedWithValue(false);
        assertThat(budget.usedBytes()).isEqualTo(LIMIT);
    }

    @Test
    void clientThatDoesNotReadKeepsItsConnectionWhileNobodyNeedsTheMemory() {
        unread("suspended", 100 * MIB);

        pass(Duration.ofMinutes(5));

        assertThat(closed).isEmpty();
    }

    @Test
    void connectionThatHoldsMostForLongestIsClosedFirst() {
        unread("oldest but small", MIB);
        pass(Duration.ofSeconds(5));
        var victim = unread("large and old", 60 * MIB);
        pass(Duration.ofSeconds(20));
        unread("largest but recent", 80 * MIB);
        pass(TIMEOUT);

        var waiting = connect("ordinary").open().acquire(50 * MIB, Charge.NO_TIMEOUT);
        pass(MemoryBudget.TICK);
        assertThat(closed).containsExactly("large and old");

        victim.close();
        time.runPendingTasks();
        assertThat(waiting).isCompletedWithValue(true);
    }

    @Test
    void clientThatReadsIsNotClosedUnlessItNeglectsOneCallForLong() {
        var reading = unread("reading", 120 * MIB);
        var _ = connect("ordinary").open().acquire(100 * MIB, Charge.NO_TIMEOUT);

        for (int i = 0; i < 2 * MemoryAccount.TIMEOUT_FOR_ONE_CALL; i++) {
            reading.account().progress(MemoryAccount.PROGRESS_BYTES);
            pass(Duration.ofSeconds(1));
        }
        assertThat(closed).isEmpty();

        for (int i = 0; i < MemoryAccount.TIMEOUT_FOR_ONE_CALL; i++) {
            reading.account().progress(MemoryAccount.PROGRESS_BYTES);
            pass(Duration.ofSeconds(1));
        }
        assertThat(closed).containsExactly("reading");
    }

    @Test
    void connectionThatWaitsForItsOwnUnreadResponsesIsClosedAndNoBystander() {
        unread("bystander", MIB);
        var account = connect("suspended");
        fill(account).forEach(charge -> charge.setSending(true));

        var _ = account.open().acquire(MIB, Charge.NO_TIMEOUT);
        pass(TIMEOUT.multipliedBy(2));

        assertThat(closed).containsExactly("suspended");
    }

    @Test
    void clientIsNotClosedForADelayOfTheServersOwnThread() {
        var lateThread = new ArrayList<Runnable>();
        var call = budget.open("healthy", TIMEOUT, () -> closed.add("healthy"), lateThread::add)
                .open();
        assertThat(call.tryAcquire(120 * MIB)).isTrue();
        call.setSending(true);
        var _ = connect("other").open().acquire(100 * MIB, Charge.NO_TIMEOUT);
        pass(TIMEOUT.multipliedBy(2));

        call.setSending(false);
        lateThread.removeFirst().run();
        assertThat(closed).isEmpty();

        call.setSending(true);
        pass(TIMEOUT.multipliedBy(2));
        lateThread.removeFirst().run();
        assertThat(closed).containsExactly("healthy");
    }

    @Test
    void overdraftIsTakenBackWithoutPatience() {
        unread("flooding", MIB).force(2 * LIMIT);

        pass(MemoryBudget.TICK);

        assertThat(closed).containsExactly("flooding");
    }

    @Test
    void overdraftClosesNoSmallConnectionAndNoMoreThanItNeeds() {
        unread("ordinary", 3_000);
        unread("medium", MIB);
        unread("flooding", MIB).force(2 * LIMIT);

        pass(TIMEOUT.dividedBy(2));

        assertThat(closed).containsExactly("flooding");
    }

    @Test
    void bytesThatArriveWhenTheBudgetIsFullDoNotTakeTheReserve() {
        assertThat(connect("large").open().tryAcquire(LIMIT - LIMIT / 16)).isTrue();
        assertThat(connect("greedy").open().queue(LIMIT / 8)).isTrue();

        assertThat(connect("modest").open().tryAcquire(MemoryBudget.MODEST_BYTES))
                .isTrue();
        assertThat(connect("medium").open().tryAcquire(MIB)).isFalse();
    }

    @Test
    void queuedBytesLeaveRoomForGrantsAndForModestConnections() {
        queueGreedily();

        assertThat(budget.usedBytes()).isBetween(LIMIT / 3, LIMIT / 2);
        var modest = connect("modest").open();
        assertThat(modest.queue(2_000)).isTrue();
        assertThat(modest.tryAcquire(LIMIT / 3)).isTrue();
    }

    private void queueGreedily() {
        for (int i = 0; i < 50; i++) {
            var call = connect("greedy").open();
            while (call.queue(MIB)) {}
            call.queue(-MIB);
        }
    }

    /** A call that waits with the window of a distant machine. It ends if that is refused. */
    private static boolean waitsOverDistance(MemoryAccount account, long windowBytes) {
        var call = account.open();
        boolean fits = call.queue(windowBytes, windowBytes - Forwarder.WINDOW_BYTES);
        if (!fits) {
            call.close();
        }
        return fits;
    }

    @Test
    void connectionWithFewCallsStaysModestHoweverLargeTheirWindowsAre() {
        queueGreedily();
        var client = connect("client");

        assertThat(waitsOverDistance(client, 8 * MIB)).isTrue();
        assertThat(waitsOverDistance(client, 2 * MIB)).isTrue();
        assertThat(client.open().queue(2_000)).isTrue();
        assertThat(waitsOverDistance(client, 2 * MIB)).as("one call too many").isFalse();
    }

    @Test
    void largeWindowsLeaveRoomForTheOtherCallsOfModestConnections() {
        while (waitsOverDistance(connect("distant"), MIB)) {}

        assertThat(budget.usedBytes()).isEqualTo(LIMIT / 16 * 9);
        assertThat(connect("near").open().queue(Forwarder.WINDOW_BYTES)).isTrue();
    }

    @Test
    void largeWindowThatHasEndedExcusesNoOtherBytes() {
        queueGreedily();
        var client = connect("client");
        try (var call = client.open()) {
            call.queue(8 * MIB, 8 * MIB - Forwarder.WINDOW_BYTES);
        }

        assertThat(client.open().queue(8 * MIB)).isFalse();
    }

    @Test
    void windowsStaySmallForAMinuteAfterALongQueue() {
        var call = connect("client").open();
        call.queue(LIMIT / 4);
        assertThat(budget.allowsLargeWindows()).isTrue();
        call.queue(1);
        pass(MemoryBudget.LONG_QUEUE_REMEMBERED);
        assertThat(budget.allowsLargeWindows()).isFalse();

        call.close();
        pass(MemoryBudget.LONG_QUEUE_REMEMBERED.minusSeconds(1));
        assertThat(budget.allowsLargeWindows()).isFalse();
        pass(Duration.ofSeconds(1));
        assertThat(budget.allowsLargeWindows()).isTrue();
    }

    @Test
    void messagesOfPeersBorrowBeyondAFullBudgetAndLeaveTheReserve() {
        assertThat(connect("large").open().tryAcquire(LIMIT - LIMIT / 16)).isTrue();
        var own = connect("own").open().acquire(MIB, Charge.NO_TIMEOUT);
        var greedy = connect("greedy");
        var first = greedy.open();
        var loans = List.of(
                first.acquireForPeer(LIMIT / 32, Charge.NO_TIMEOUT),
                greedy.open().acquireForPeer(LIMIT / 32, Charge.NO_TIMEOUT),
                connect("other").open().acquireForPeer(LIMIT / 32, Charge.NO_TIMEOUT),
                connect("last").open().acquireForPeer(LIMIT / 32, Charge.NO_TIMEOUT));
        time.runPendingTasks();

        assertThat(loans).map(CompletableFuture::isDone).containsExactly(true, false, true, false);
        assertThat(budget.usedBytes()).isEqualTo(LIMIT);
        try (var modest = connect("modest").open()) {
            assertThat(modest.tryAcquire(MemoryBudget.MODEST_BYTES)).isTrue();
        }

        first.release(LIMIT / 32);
        time.runPendingTasks();
        assertThat(loans).map(CompletableFuture::isDone).containsExactly(true, false, true, true);
        assertThat(own).isNotDone();
    }

    @Test
    void messageOfAPeerBorrowsAlthoughAnEarlierCallOfItsConnectionWaits() {
        var large = connect("large").open();
        assertThat(large.tryAcquire(LIMIT - LIMIT / 16)).isTrue();
        var client = connect("client");
        var put = client.open().acquire(MIB, Charge.NO_TIMEOUT);
        var response = client.open().acquireForPeer(MIB, Charge.NO_TIMEOUT);
        var next = client.open().acquireForPeer(MIB, Charge.NO_TIMEOUT);
        time.runPendingTasks();
        assertThat(List.of(put, response, next)).map(CompletableFuture::isDone).containsExactly(false, true, false);

        large.close();
        time.runPendingTasks();
        assertThat(budget.usedBytes()).as("each call got its memory once").isEqualTo(3 * MIB);
    }

    @Test
    void messageThatIsTooLargeForALoanDoesNotKeepLaterOnesFromBorrowing() {
        var large = connect("large").open();
        assertThat(large.tryAcquire(LIMIT - LIMIT / 16)).isTrue();
        var other = connect("other").open();
        var earlier = other.acquireForPeer(LIMIT / 16, Charge.NO_TIMEOUT);
        var client = connect("client");
        var tooLarge = client.open().acquireForPeer(LIMIT / 16 + 1, Charge.NO_TIMEOUT);
        var later = client.open().acquireForPeer(MIB, Charge.NO_TIMEOUT);
        time.runPendingTasks();
        assertThat(List.of(earlier, tooLarge, later))
                .map(CompletableFuture::isDone)
                .containsExactly(true, false, false);

        other.close();
        time.runPendingTasks();

        assertThat(List.of(tooLarge, later)).map(CompletableFuture::isDone).containsExactly(false, true);
    }

    @Test
    void closedChargeTakesNothingMore() {
        var charge = unread("client", MIB);
        charge.close();

        charge.force(MIB);
        charge.release(MIB);
        charge.queue(MIB);

        assertThat(charge.tryAcquire(1)).isFalse();
        assertThat(budget.usedBytes()).isZero();
    }
}
