package io.raftkv.server.keyspace;

import io.raftkv.raft.node.Environment;
import io.raftkv.raft.node.Host;
import io.raftkv.raft.node.Loop;
import io.raftkv.raft.node.LoopBody;
import io.raftkv.raft.node.Scheduler;
import io.raftkv.raft.node.StepObserver;
import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.transport.Transport;
import io.raftkv.server.config.KeyspaceInLog;
import java.time.Duration;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The environment of a replica, whose loops add the name of its keyspace to all that they log.
 *
 * @param headStart see {@link Environment#headStart}
 */
public record NamedEnvironment(Environment hosted, String keyspace, Duration headStart) implements Environment {
    @Override
    public long nanoTime() {
        return hosted.nanoTime();
    }

    @Override
    public RandomGenerator random() {
        return hosted.random();
    }

    @Override
    public Disk disk() {
        return hosted.disk();
    }

    @Override
    public Transport transport() {
        return hosted.transport();
    }

    @Override
    public StepObserver observer() {
        return hosted.observer();
    }

    @Override
    public @Nullable Host host() {
        return hosted.host();
    }

    @Override
    public Loop newLoop(String name, LoopBody body) {
        return hosted.newLoop(name, named(keyspace, body));
    }

    private static LoopBody named(String keyspace, LoopBody body) {
        return now -> {
            String outer = KeyspaceInLog.enter(keyspace);
            try {
                return body.run(now);
            } finally {
                KeyspaceInLog.enter(outer);
            }
        };
    }

    /** The same for loops that need no disk and no network. */
    public static Scheduler of(Scheduler scheduler, String keyspace) {
        return new Scheduler() {
            @Override
            public long nanoTime() {
                return scheduler.nanoTime();
            }

            @Override
            public RandomGenerator random() {
                return scheduler.random();
            }

            @Override
            public Loop newLoop(String name, LoopBody body) {
                return scheduler.newLoop(name, named(keyspace, body));
            }
        };
    }
}
