package io.raftkv.server.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.raft.node.Loop;
import io.raftkv.server.ManualEnvironment;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

/** What keyspaces share, without one of them taking it all. */
class SharesTest {

    @Test
    void taskDoesNotWaitBehindTheQueueOfAnotherKeyspace() {
        var pool = new ArrayDeque<Runnable>();
        var done = new ArrayList<String>();
        var busy = new ThreadShare(pool::add, 1, 2);
        for (int i = 0; i < 3; i++) {
            busy.execute(() -> done.add("busy"));
        }
        assertThatThrownBy(() -> busy.execute(() -> {})).isInstanceOf(RejectedExecutionException.class);
        new ThreadShare(pool::add, 1, 2).execute(() -> done.add("quiet"));

        while (!pool.isEmpty()) {
            pool.remove().run();
        }

        assertThat(done).containsExactly("busy", "quiet", "busy", "busy");
    }

    @Test
    void choresThatBeganAtDifferentTimesRunTogether() {
        var environment = new ManualEnvironment();
        var chores = new SharedScheduler(environment);
        var turns = new ArrayList<Long>();
        var loops = new ArrayList<Loop>();
        for (int i = 0; i < 2; i++) {
            loops.add(chores.newLoop("check", now -> {
                turns.add(Duration.ofNanos(now).toMillis());
                return now + Duration.ofSeconds(1).toNanos();
            }));
            loops.getLast().start();
            environment.run();
            environment.letPass(Duration.ofMillis(100));
        }

        environment.letPass(Duration.ofMillis(800));
        loops.getFirst().close();
        environment.letPass(Duration.ofSeconds(1));

        assertThat(turns).containsExactly(0L, 100L, 1000L, 1000L, 2000L);
    }
}
