package io.raftkv.interleaving;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.raft.node.LoopBody;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Shows that the scheduler finds each kind of bug that the other tests rely on it to find. */
@Tag("slow")
class RaceTest {

    @Test
    void findsAWakeUpBeforeTheEnqueue() {
        assertFound("tasks left", race -> {
            var scheduler = new ManualScheduler();
            var tasks = new ConcurrentLinkedQueue<String>();
            var loop = scheduler.newLoop("worker", now -> {
                tasks.clear();
                return LoopBody.WHEN_WOKEN;
            });
            loop.start();
            race.thread(loop::wake, () -> tasks.add("task"), scheduler::runDue);
            race.thread(scheduler::runDue);
            race.atEnd(() -> assertThat(tasks).as("tasks left").isEmpty());
        });
    }

    @Test
    void findsAMissingUnparkDespiteATimeout() {
        assertFound("has hung", race -> {
            var isDone = new AtomicBoolean();
            race.thread(() -> isDone.set(true));
            race.thread(() -> {
                while (!isDone.get()) {
                    LockSupport.parkNanos(isDone, 1);
                }
            });
        });
    }

    @Test
    void findsADeadlock() {
        assertFound("has hung", race -> {
            var first = new ReentrantLock();
            var second = new ReentrantLock();
            race.thread(first::lock, second::lock, second::unlock, first::unlock);
            race.thread(second::lock, first::lock, first::unlock, second::unlock);
        });
    }

    @Test
    void findsAnExceptionInAThread() {
        assertFound("NoSuchElementException", race -> {
            var queue = new ConcurrentLinkedQueue<String>();
            race.thread(() -> queue.add("item"), () -> queue.remove());
            race.thread(() -> queue.poll());
        });
    }

    private static void assertFound(String report, Consumer<Race> scenario) {
        assertThatThrownBy(() -> Race.explore(scenario)).hasMessageContaining(report);
    }
}
