package io.raftkv.raft.internal.node.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.interleaving.ManualEventLoop;
import io.raftkv.interleaving.Race;
import io.raftkv.interleaving.Signal;
import io.raftkv.raft.node.Loop;
import io.raftkv.raft.node.LoopBody;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The real loops run all work that is queued before a wake-up, one turn at a time, and none after they are closed. */
@Tag("slow")
class LoopInterleavingTest {

    private static final class Body implements LoopBody {
        private final Queue<Runnable> work = new ConcurrentLinkedQueue<>();
        private final Queue<Runnable> atDeadline = new ConcurrentLinkedQueue<>();
        private final Queue<Runnable> forNextTurn = new ConcurrentLinkedQueue<>();
        private final AtomicInteger users = new AtomicInteger();
        private boolean hasOverlapped;

        @Override
        public long run(long now) {
            enter();
            for (var queue : List.of(forNextTurn, atDeadline, work)) {
                for (var item = queue.poll(); item != null; item = queue.poll()) {
                    item.run();
                }
            }
            users.decrementAndGet();
            return atDeadline.isEmpty() ? WHEN_WOKEN : now;
        }

        /** Also called after the loop was closed, so that any later turn counts as an overlap. */
        void enter() {
            if (users.incrementAndGet() > 1) {
                hasOverlapped = true;
            }
        }

        /** Queues work that needs a second turn, which only the deadline asks for. */
        Runnable addTimed(Runnable item) {
            return () -> work.add(() -> atDeadline.add(item));
        }

        Runnable add(Runnable item) {
            return () -> work.add(item);
        }

        void assertNoOverlap() {
            assertThat(hasOverlapped)
                    .as("a turn ran during another one, or after close()")
                    .isFalse();
        }

        void assertFinished() {
            assertNoOverlap();
            assertThat(work).as("work left when the loop sleeps").isEmpty();
            assertThat(forNextTurn).as("work left that a turn has queued").isEmpty();
            assertThat(atDeadline).as("work left after its deadline").isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "true, true"})
    void threadLoopRunsItsWorkAndEnds(boolean takesTurn, boolean isTimed) {
        Race.explore(race -> {
            var body = new Body();
            var done = new Signal();
            var loop = new ThreadLoop("worker", body, () -> 0);
            race.thread(
                    () -> {
                        try (loop) {
                            body.work.add(done::set);
                            loop.start();
                            done.await(); // so that one preemption is enough to meet the loop while it falls asleep
                            (isTimed ? body.addTimed(done::set) : body.add(done::set)).run();
                            Runnable call = takesTurn ? loop::takeTurn : loop::wake;
                            call.run();
                            done.await();
                        }
                    },
                    body::enter);
            race.atEnd(body::assertFinished);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void pooledLoopMissesNoWorkAndNoDeadline(boolean isTimed) {
        Race.explore(1_000, race -> {
            var body = new Body();
            var pool = new ManualEventLoop();
            var loop = pooled(body, pool);
            var add = isTimed ? body.addTimed(() -> {}) : body.add(() -> {});
            race.thread(add, loop::wake, pool::runDue);
            race.thread(add, loop::takeTurn, pool::runDue);
            race.atEnd(body::assertFinished);
        });
    }

    @Test
    void eventLoopsTakeTheTurnsThatTheyHavePostponed() {
        Race.explore(race -> {
            var body = new Body();
            var pool = new ManualEventLoop();
            var loop = pooled(body, pool);
            for (var network : List.of(new ManualEventLoop(), new ManualEventLoop())) {
                network.execute(body.add(() -> {
                    body.forNextTurn.add(() -> {}); // as a callback does that makes another request
                    loop.takeTurnAfterwards();
                }));
                network.execute(loop::takeTurnAfterwards);
                race.thread(network::runDue, pool::runDue);
            }
            race.atEnd(body::assertFinished);
        });
    }

    @Test
    void noTurnRunsAfterClose() {
        Race.explore(race -> {
            var body = new Body();
            var pool = new ManualEventLoop();
            var loop = pooled(body, pool);
            race.thread(body.addTimed(() -> {}), loop::takeTurn, pool::runDue);
            race.thread(loop::close, body::enter);
            race.atEnd(body::assertNoOverlap);
        });
    }

    private static Loop pooled(Body body, ManualEventLoop pool) {
        var loop = new PooledLoop("worker", body, () -> 0, pool, pool);
        loop.start();
        pool.runDue();
        return loop;
    }
}
