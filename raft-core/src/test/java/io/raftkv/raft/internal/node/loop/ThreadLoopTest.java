package io.raftkv.raft.internal.node.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.util.concurrent.DefaultEventExecutor;
import io.raftkv.raft.node.Loop;
import io.raftkv.raft.node.LoopBody;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Whose thread runs a loop's body, and when. */
@Timeout(600)
class ThreadLoopTest {

    private final BlockingQueue<Thread> turns = new LinkedBlockingQueue<>();

    @Test
    void aLoopThatSleepsRunsOnTheThreadThatTakesItsTurn() throws InterruptedException {
        var loop = started(now -> {
            turns.add(Thread.currentThread());
            return LoopBody.WHEN_WOKEN;
        });
        loop.takeTurn();
        assertThat(turns.take()).isSameAs(Thread.currentThread());
        loop.close();
    }

    @Test
    void aLoopThatIsWokenRunsOnItsOwnThread() throws InterruptedException {
        var loop = started(now -> {
            turns.add(Thread.currentThread());
            return LoopBody.WHEN_WOKEN;
        });
        loop.wake();
        assertThat(turns.take().getName()).isEqualTo("loop");
        loop.close();
    }

    @Test
    void aLoopWhoseBodyBreaksItsContractRunsAgain() throws InterruptedException {
        var fails = new AtomicBoolean();
        var loop = started(now -> {
            turns.add(Thread.currentThread());
            if (fails.getAndSet(false)) {
                throw new StackOverflowError("on purpose");
            }
            return LoopBody.WHEN_WOKEN;
        });
        fails.set(true);
        loop.wake();
        assertThat(turns.take().getName()).isEqualTo("loop");
        loop.wake();
        assertThat(turns.take().getName()).isEqualTo("loop");
        loop.close();
    }

    @Test
    void anEventLoopTakesOneTurnForAllThatItBrought() throws Exception {
        var loop = started(now -> {
            turns.add(Thread.currentThread());
            return LoopBody.WHEN_WOKEN;
        });
        var eventLoop = new DefaultEventExecutor();
        Thread eventThread = eventLoop
                .submit(() -> {
                    for (int i = 0; i < 100; i++) {
                        loop.takeTurnAfterwards();
                    }
                    assertThat(turns).isEmpty();
                    return Thread.currentThread();
                })
                .get();
        assertThat(turns.take()).isSameAs(eventThread);
        eventLoop.shutdownGracefully(0, 0, TimeUnit.SECONDS).await();
        assertThat(turns).isEmpty();
        loop.close();
    }

    @Test
    void nobodyWaitsForTheTurnOfAnEventLoopThatIsBusy() throws Exception {
        var loop = started(now -> {
            turns.add(Thread.currentThread());
            return LoopBody.WHEN_WOKEN;
        });
        var busy = new DefaultEventExecutor();
        var other = new DefaultEventExecutor();
        var otherHadItsTurn = new CountDownLatch(1);
        var promised = new CountDownLatch(1);
        busy.execute(() -> {
            loop.takeTurnAfterwards();
            promised.countDown();
            awaitUninterruptibly(otherHadItsTurn);
        });
        promised.await();
        other.execute(loop::takeTurnAfterwards);
        assertThat(turns.take().getName()).isEqualTo("loop");
        otherHadItsTurn.countDown();
        busy.shutdownGracefully(0, 0, TimeUnit.SECONDS).await();
        other.shutdownGracefully(0, 0, TimeUnit.SECONDS).await();
        loop.close();
    }

    private static void awaitUninterruptibly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void aThreadThatCannotTakeATurnAfterwardsWakesTheLoop() throws InterruptedException {
        var loop = started(now -> {
            turns.add(Thread.currentThread());
            return LoopBody.WHEN_WOKEN;
        });
        loop.takeTurnAfterwards();
        assertThat(turns.take().getName()).isEqualTo("loop");
        loop.close();
    }

    @Test
    void aTurnWithinATurnComesAfterIt() throws InterruptedException {
        var self = new AtomicReference<Loop>();
        List<String> order = Collections.synchronizedList(new ArrayList<>());
        var second = new CountDownLatch(1);
        var loop = started(now -> {
            if (self.get() != null && order.isEmpty()) {
                order.add("first begins");
                self.get().takeTurn();
                order.add("first ends");
            } else if (self.get() != null) {
                order.add("second");
                second.countDown();
            } else {
                turns.add(Thread.currentThread());
            }
            return LoopBody.WHEN_WOKEN;
        });
        self.set(loop);
        loop.takeTurn();
        assertThat(second.await(2, TimeUnit.MINUTES)).isTrue();
        assertThat(order).startsWith("first begins", "first ends", "second");
        loop.close();
    }

    @Test
    void aTurnThatAnotherThreadTookMaySetAnEarlierAlarm() throws InterruptedException {
        Thread here = Thread.currentThread();
        var loop = started(now -> {
            turns.add(Thread.currentThread());
            return Thread.currentThread() == here ? now + 1_000_000 : LoopBody.WHEN_WOKEN;
        });
        loop.takeTurn();
        assertThat(turns.take()).isSameAs(here);
        assertThat(turns.take().getName()).isEqualTo("loop");
        loop.close();
    }

    @Test
    void aTurnWithALaterDeadlineLetsTheThreadSleep() throws InterruptedException {
        long hour = 3_600_000_000_000L;
        var turnsTaken = new AtomicInteger();
        var looksAtTheClock = new LinkedBlockingQueue<Thread>();
        Thread here = Thread.currentThread();
        var loop = new ThreadLoop("loop", now -> now + (1 + turnsTaken.getAndIncrement() % 3) * hour, () -> {
            if (Thread.currentThread() != here) {
                looksAtTheClock.add(Thread.currentThread());
            }
            return System.nanoTime();
        });
        loop.start();
        Thread own = looksAtTheClock.take();
        awaitSleep(own);
        looksAtTheClock.clear();
        for (int i = 0; i < 3_000; i++) {
            loop.takeTurn();
        }
        awaitSleep(own);
        assertThat(looksAtTheClock).isEmpty();
        loop.close();
    }

    private static void awaitSleep(Thread thread) {
        while (thread.getState() != Thread.State.TIMED_WAITING) {
            Thread.onSpinWait();
        }
    }

    @Test
    void noWorkIsForgottenWhenManyThreadsBringSome() throws Exception {
        int perThread = 100_000;
        var work = new ConcurrentLinkedQueue<Integer>();
        var done = new AtomicInteger();
        var loop = started(now -> {
            while (work.poll() != null) {
                done.incrementAndGet();
            }
            return LoopBody.WHEN_WOKEN;
        });
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            boolean wakes = i == 0;
            threads.add(Thread.ofPlatform().start(() -> {
                for (int k = 0; k < perThread; k++) {
                    work.add(k);
                    if (wakes) {
                        loop.wake();
                    } else {
                        loop.takeTurn();
                    }
                }
            }));
        }
        for (Thread thread : threads) {
            thread.join();
        }
        while (done.get() < threads.size() * perThread) {
            Thread.onSpinWait();
        }
        loop.close();
    }

    @Test
    void aClosedLoopGivesNobodyATurn() {
        var loop = started(now -> {
            turns.add(Thread.currentThread());
            return LoopBody.WHEN_WOKEN;
        });
        loop.close();
        loop.takeTurn();
        loop.wake();
        assertThat(turns).isEmpty();
    }

    /** A loop that has had its first turn, and sleeps. */
    private ThreadLoop started(LoopBody body) {
        var own = new AtomicReference<Thread>();
        var loop = new ThreadLoop(
                "loop",
                now -> {
                    own.compareAndSet(null, Thread.currentThread());
                    return body.run(now);
                },
                System::nanoTime);
        loop.start();
        while (own.get() == null || own.get().getState() != Thread.State.WAITING) {
            Thread.onSpinWait();
        }
        turns.clear();
        return loop;
    }
}
