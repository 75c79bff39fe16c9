package io.raftkv.jepsen.sim.internal;

import static java.util.Objects.requireNonNull;

import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.determinism.Answers;
import io.raftkv.jepsen.determinism.AppliedCommands;
import io.raftkv.jepsen.determinism.Causes;
import io.raftkv.jepsen.determinism.Replay;
import io.raftkv.jepsen.determinism.SequentialState;
import io.raftkv.jepsen.determinism.Subject;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.run.internal.Accidents;
import io.raftkv.jepsen.run.internal.Recorder;
import io.raftkv.jepsen.workload.Attempt.Answer;
import io.raftkv.jepsen.workload.Command;
import io.raftkv.jepsen.workload.Generator;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.internal.session.Retries;
import io.raftkv.raft.node.RaftException;
import io.raftkv.raft.node.StateMachine;
import io.raftkv.raft.node.StoredStateMachine;
import io.raftkv.raft.session.Session;
import io.raftkv.raft.sim.DurabilityCheck;
import io.raftkv.raft.sim.Fault;
import io.raftkv.raft.sim.SimulatedCluster;
import io.raftkv.raft.sim.SimulatedDisk;
import io.raftkv.raft.sim.Simulation;
import io.raftkv.raft.sim.Trace;
import io.raftkv.raft.sim.internal.ObservedStateMachine;
import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.storage.StorageException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.function.IntSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Nodes with a user's own state machine. */
final class OwnServers<R> implements Servers<Command<R>> {
    private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(1);

    /** A client that retries loses one answer of this many, so that commands are repeated without faults, too. */
    private static final int ANSWERS_PER_LOSS = 20;

    /** Ends a server, and says that its state machine is to blame. */
    static final class StateMachineException extends RuntimeException {
        private static final long serialVersionUID = 1;

        private StateMachineException(String command, Throwable cause) {
            super(
                    command + " threw " + Causes.of(cause)
                            + "\n  every server stops at this command; let apply return a result that says what is wrong",
                    cause);
        }
    }

    private final Simulation simulation;
    private final Subject<R> subject;
    private final RandomGenerator random;
    private final Session.Clock clock = new SimulatedTime();
    private final AppliedCommands<R> commands;
    private final DurabilityCheck durability = new DurabilityCheck();
    private final Hooks<R> hooks;
    private final @Nullable SequentialState<R> ownModel;
    private @Nullable SimulatedHooks<R> runningHooks;

    /** The latest state machine of each server. */
    private final Map<Long, StateMachine<R>> machines = new HashMap<>();

    /** By the server that their clients have chosen. */
    private final Map<Long, Session> sessions = new HashMap<>();

    private final SimulatedCluster<R> cluster;

    OwnServers(
            Simulation simulation,
            int nodes,
            Subject<R> subject,
            Hooks<R> hooks,
            Generator<Command<R>> generator,
            Trace trace) {
        this.hooks = hooks;
        this.ownModel = generator instanceof SequentialState<R> model ? model : null;
        this.commands = ownModel == null ? new AppliedCommands<>() : ownModel.run();
        this.simulation = simulation;
        this.subject = subject;
        this.random = simulation.random("retries");
        this.cluster = new SimulatedCluster<>(simulation, nodes, trace, this::observed);
    }

    private StateMachine<R> observed(long server, Disk disk) {
        Subject.release(machines.get(server));
        StateMachine<R> checked = durability.start(server, (SimulatedDisk) disk, () -> {
            StateMachine<R> created = subject.stateMachines().of(server, disk);
            machines.put(server, created);
            return created;
        });
        StateMachine<R> machine = requireNonNull(machines.get(server));
        if (runningHooks != null) {
            simulation.schedule(0, () -> attachHooks(server, machine));
        }
        return new ObservedStateMachine<>(checked) {
            @Override
            protected void beforeApply(List<LogEntry> entries) {
                commands.applied(entries);
            }

            @Override
            public List<R> apply(List<LogEntry> entries, IntPredicate isAwaited) {
                try {
                    return super.apply(entries, isAwaited);
                } catch (StorageException ofDisk) {
                    throw ofDisk;
                } catch (RuntimeException | AssertionError | StackOverflowError e) {
                    boolean isKnown = machine instanceof StoredStateMachine || entries.size() == 1;
                    long before = machine instanceof StoredStateMachine
                            ? machine.appliedIndex()
                            : entries.getFirst().index() - 1;
                    throw new StateMachineException(
                            (isKnown ? "apply of " : "apply of the batch that begins with ")
                                    + commands.nameOfFirstAfter(before),
                            e);
                }
            }
        };
    }

    @Override
    public void startHooks(Recorder recorder, IntSupplier processes) {
        runningHooks = new SimulatedHooks<>(hooks, this, simulation, recorder, processes);
        machines.forEach(this::attachHooks);
    }

    private void attachHooks(long server, StateMachine<R> machine) {
        if (runningHooks != null && cluster.isRunning(server) && machine.equals(machines.get(server))) {
            runningHooks.attach(server, machine, clock);
        }
    }

    void sentByJob(Command<R> command) {
        commands.sent(ownModel == null ? command : ownModel.register(command));
    }

    @Override
    public Optional<Verdict> untestedJob() {
        return runningHooks == null ? Optional.empty() : runningHooks.untested();
    }

    @Override
    public void endJobs() {
        if (runningHooks != null) {
            runningHooks.endJobs();
        }
    }

    @Override
    public SimulatedCluster<R> cluster() {
        return cluster;
    }

    @Override
    public CompletableFuture<Answer> ask(long server, Command<R> command) {
        commands.sent(command);
        StateMachine<R> machine = requireNonNull(machines.get(server));
        if (command.isQuery()) {
            Object state = Answers.queryable(Subject.stateOf(machine));
            return Refusals.told(cluster.node(server).query(() -> answerTo(command, state)));
        }
        return Refusals.told(propose(server, machine, command.payload().duplicate()))
                .thenApply(result -> new Answer(Answers.of(command, result)));
    }

    private Answer answerTo(Command<R> query, Object state) {
        try {
            return new Answer(Answers.ofQuery(query, state));
        } catch (RuntimeException e) {
            if (!Accidents.include(e.getClass().getName())) {
                throw e; // of the user's own class, so a refusal and no accident
            }
            var bug = new IllegalStateException(
                    "the query '" + Answers.nameOf(query) + "' threw " + Causes.of(e)
                            + "\n  if that is no bug, return an answer that says what is wrong, or throw an exception of your own class",
                    e);
            simulation.schedule(0, () -> {
                throw bug; // ends the run, where it would otherwise be only an unknown outcome
            });
            throw bug;
        }
    }

    @SuppressWarnings("unchecked") // the results of ClientSessions are bytes
    private CompletableFuture<R> propose(long server, StateMachine<R> machine, ByteBuffer payload) {
        if (Subject.hasSessions(machine)) {
            Session session = sessions.computeIfAbsent(
                    server,
                    chosen -> new Session(
                            request -> (CompletableFuture<ByteBuffer>) attempt(request), RETRY_TIMEOUT, clock));
            return (CompletableFuture<R>) session.propose(payload);
        }
        return subject.isRetried()
                ? new Retries(clock, RETRY_TIMEOUT, Retries.AfterUnknown.REPEAT).run(() -> attempt(payload))
                : cluster.node(server).propose(payload);
    }

    /** Sends a command to any server. */
    private CompletableFuture<R> attempt(ByteBuffer payload) {
        long server = cluster.ids().get(random.nextInt(cluster.ids().size()));
        if (!cluster.isRunning(server)) {
            return CompletableFuture.failedFuture(new RaftException.NoLeader("S" + server + " is not running"));
        }
        var outcome = new CompletableFuture<R>();
        boolean isLost = random.nextInt(ANSWERS_PER_LOSS) == 0;
        Runnable loss =
                () -> outcome.completeExceptionally(new RaftException.OutcomeUnknown("no answer from S" + server));
        simulation.schedule(ATTEMPT_TIMEOUT.toNanos(), loss);
        var _ = cluster.node(server).propose(payload.duplicate()).whenComplete((result, failure) -> {
            if (isLost) {
                loss.run();
            } else if (failure == null) {
                outcome.complete(result);
            } else {
                outcome.completeExceptionally(failure);
            }
        });
        return outcome;
    }

    private final class SimulatedTime implements Session.Clock {
        @Override
        public long nanoTime() {
            return simulation.now();
        }

        @Override
        public void schedule(long delayNanos, Runnable action) {
            simulation.schedule(delayNanos, action);
        }

        @Override
        public long randomLong() {
            return random.nextLong();
        }
    }

    /** Only a read, because every command may change the state machine. */
    @Override
    public CompletableFuture<?> probe(long server) {
        return cluster.node(server).read();
    }

    /** Injects nothing, because faults of the service exist only for key-value servers. */
    @Override
    public BooleanSupplier inject(Fault.OfService fault) {
        return Boolean.FALSE::booleanValue;
    }

    @Override
    public void heal() {
        // No fault of the service can be in force.
    }

    @Override
    public String stateOf(long server) {
        return "up to entry " + cluster.node(server).status().appliedIndex();
    }

    @Override
    public History withKnownFailures(History history) {
        return commands.withKnownFailures(history);
    }

    @Override
    public Verdict compare(List<Long> members) {
        var ofMembers = new HashMap<>(machines);
        ofMembers.keySet().retainAll(members);
        return Replay.judge(subject, commands, ofMembers);
    }
}
