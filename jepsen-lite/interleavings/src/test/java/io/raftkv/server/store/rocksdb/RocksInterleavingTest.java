package io.raftkv.server.store.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.interleaving.Race;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class RocksInterleavingTest {

    @Test
    void nativeMemoryIsFreedOnceAfterItsLastUse() {
        Race.explore(race -> {
            var users = new UseCount();
            var frees = new AtomicInteger();
            Runnable exit = () -> frees.addAndGet(users.exit() ? 1 : 0);
            Runnable use = () -> {
                if (users.enter()) {
                    assertThat(frees.get()).as("frees before a use").isZero();
                    exit.run();
                }
            };
            race.thread(use);
            race.thread(use, exit);
            race.atEnd(() -> assertThat(frees).hasValue(1));
        });
    }

    @Test
    void writerWaitsForAFlushThatBeganAfterItsWrite() {
        Race.explore(race -> {
            var written = new AtomicInteger();
            var flushed = new AtomicInteger();
            var flushes = new GroupFlush(() -> flushed.set(written.get()));
            Runnable write = () -> {
                int own = written.incrementAndGet();
                flushes.await(flushes.afterWrite());
                assertThat(flushed.get()).as("flushed writes").isGreaterThanOrEqualTo(own);
            };
            List.of(write, write, write).forEach(race::thread);
        });
    }
}
