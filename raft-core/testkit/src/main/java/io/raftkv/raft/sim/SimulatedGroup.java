package io.raftkv.raft.sim;

import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.raftkv.common.Internal;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.core.Raft;
import io.raftkv.raft.node.Environment;
import io.raftkv.raft.node.Host;
import io.raftkv.raft.node.Loop;
import io.raftkv.raft.node.LoopBody;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.raft.node.RaftNodeConfig;
import io.raftkv.raft.node.StateMachine;
import io.raftkv.raft.sim.internal.Guarantees;
import io.raftkv.raft.sim.internal.ObservedStateMachine;
import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.transport.Transport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One of the further groups on the machines of a {@link SimulatedCluster}. It starts the group's nodes, and checks
 * their {@link Guarantees} after each of their events.
 *
 * @hidden
 */
@Internal
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden
public final class SimulatedGroup {

    private final Supplier<String> name;
    private final Consumer<Raft> observer;
    private final Guarantees guarantees = new Guarantees();

    /**
     * A group without nodes.
     *
     * @param name begins the message of a broken guarantee
     * @param observer receives the core of a node after each of its events
     */
    public SimulatedGroup(Supplier<String> name, Consumer<Raft> observer) {
        this.name = name;
        this.observer = observer;
    }

    /** Like {@link RaftNode#start}, in the environment that a {@code RaftHost} has provided. */
    public <R> RaftNode<R> start(RaftNodeConfig config, Environment hosted, StateMachine<R> stateMachine) {
        long server = config.raft().self();
        guarantees.restarted(server);
        var environment = new Watched(hosted);
        var applied = new ArrayList<LogEntry>();
        RaftNode<R> node = RaftNode.start(
                config, environment, ObservedStateMachine.of(stateMachine, applied::add), new CompositeMeterRegistry());
        environment.afterEach = () -> check(node.raft(), applied);
        return node;
    }

    private void check(Raft raft, List<LogEntry> applied) {
        try {
            guarantees.check(raft);
            applied.forEach(entry -> guarantees.applied(raft.self(), entry));
            applied.clear();
        } catch (Guarantees.Broken broken) {
            throw broken.in(name.get());
        }
        observer.accept(raft);
    }

    /** Runs an action after each turn of its loops. */
    private static final class Watched implements Environment {

        private final Environment real;
        private Runnable afterEach = () -> {};

        Watched(Environment real) {
            this.real = real;
        }

        @Override
        public long nanoTime() {
            return real.nanoTime();
        }

        @Override
        public Duration headStart() {
            return real.headStart();
        }

        @Override
        public RandomGenerator random() {
            return real.random();
        }

        @Override
        public Disk disk() {
            return real.disk();
        }

        @Override
        public Transport transport() {
            return real.transport();
        }

        @Override
        public @Nullable Host host() {
            return real.host();
        }

        @Override
        public Loop newLoop(String name, LoopBody body) {
            return real.newLoop(name, now -> {
                long next = body.run(now);
                afterEach.run();
                return next;
            });
        }
    }
}
