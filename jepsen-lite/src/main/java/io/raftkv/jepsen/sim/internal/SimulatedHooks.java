package io.raftkv.jepsen.sim.internal;

import io.raftkv.common.Payloads;
import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.determinism.Answers;
import io.raftkv.jepsen.determinism.Causes;
import io.raftkv.jepsen.run.internal.Accidents;
import io.raftkv.jepsen.run.internal.Recorder;
import io.raftkv.jepsen.workload.Attempt.Answer;
import io.raftkv.jepsen.workload.Command;
import io.raftkv.jepsen.workload.internal.NotDoneException;
import io.raftkv.raft.internal.node.status.Fence;
import io.raftkv.raft.internal.node.status.LeaderJob;
import io.raftkv.raft.node.RaftException;
import io.raftkv.raft.node.RaftListener;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.raft.node.StateMachine;
import io.raftkv.raft.node.StoredStateMachine;
import io.raftkv.raft.service.Leadership;
import io.raftkv.raft.service.RaftServer;
import io.raftkv.raft.session.ClientSessions;
import io.raftkv.raft.session.Session;
import io.raftkv.raft.sim.Simulation;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;

/** Runs the {@link Hooks} on simulated servers. The commands of jobs change the state, so they are a part of the history. */
final class SimulatedHooks<R> {
    /** A server that crashes or is resumed tells nobody, so a job that waits looks this often. */
    private static final long POLL_NANOS = 20_000_000;

    private static final long WAKE_UP_NANOS = 50_000;

    private final Hooks<R> hooks;
    private final OwnServers<R> servers;
    private final Simulation simulation;
    private final Recorder recorder;
    private final IntSupplier processes;
    private final List<Term> terms = new ArrayList<>();
    private final Map<Hooks.NamedJob<R>, Throwable> lastFailures = new LinkedHashMap<>();

    /** The jobs of which one run has returned, has had a command applied, or has slept twice. */
    private final Set<Hooks.NamedJob<R>> working = new HashSet<>();

    private boolean haveJobsEnded;

    /** @param processes gives an unused process number */
    SimulatedHooks(
            Hooks<R> hooks, OwnServers<R> servers, Simulation simulation, Recorder recorder, IntSupplier processes) {
        this.hooks = hooks;
        this.servers = servers;
        this.simulation = simulation;
        this.recorder = recorder;
        this.processes = processes;
    }

    /** Called when a server has started. */
    @SuppressWarnings("unchecked") // the results of ClientSessions are bytes
    void attach(long server, StateMachine<R> machine, Session.Clock clock) {
        RaftNode<R> node = servers.cluster().node(server);
        hooks.listeners().forEach(listeners -> node.addListener(failingTheTest(listeners.apply(server))));
        for (Hooks.NamedJob<R> job : hooks.jobs()) {
            if (!(machine instanceof StoredStateMachine<R> stored && stored.state() instanceof ClientSessions state)) {
                throw new IllegalArgumentException("a leader's job needs sessions; wrap the state in ClientSessions");
            }
            var ofBytes = (RaftNode<ByteBuffer>) node;
            var session = new Session(ofBytes::propose, Session.DEFAULT_TIMEOUT, clock);
            node.addListener(new RaftListener() {
                @Override
                public void becameLeader(long fencingToken) {
                    terms.add(new Term(job, ofBytes, state, session));
                    simulation.schedule(WAKE_UP_NANOS, terms.getLast()::poll);
                }
            });
        }
    }

    /** A node only logs what a listener throws, even a failed assertion. */
    private RaftListener failingTheTest(RaftListener listener) {
        if (listener instanceof LeaderJob) {
            throw new IllegalArgumentException(
                    "RaftListener.whileLeader runs in real time; pass the job to whileLeader(leader -> ...) instead of listener");
        }
        return (RaftListener) Proxy.newProxyInstance(
                RaftListener.class.getClassLoader(),
                new Class<?>[] {RaftListener.class},
                (proxy, method, arguments) -> {
                    try {
                        return method.invoke(listener, arguments);
                    } catch (InvocationTargetException e) {
                        fail("a listener", e);
                        return null;
                    }
                });
    }

    private void fail(String who, Throwable thrown) {
        simulation.schedule(0, () -> {
            throw new IllegalStateException(who + " threw " + Causes.of(thrown), thrown);
        });
    }

    /** Interrupts all jobs, and lets no further one run. */
    void endJobs() {
        haveJobsEnded = true;
        terms.forEach(Term::resumeIfDue);
    }

    /** Unknown if a job has only ever failed, because it was not tested then. */
    Optional<Verdict> untested() {
        return lastFailures.entrySet().stream()
                .filter(failure -> !working.contains(failure.getKey()))
                .findFirst()
                .map(failure -> new Verdict.Unknown(
                        "the leader's job never did its work, and last threw " + Causes.of(failure.getValue())));
    }

    /** One job in one term. */
    private final class Term implements Leadership {
        private final Fence fence = Fence.current();
        private final Hooks.NamedJob<R> job;
        private final RaftNode<ByteBuffer> node;
        private final ClientSessions state;
        private final Session session;
        private final long server;
        private final Coroutine coroutine;
        private CompletableFuture<?> awaited = CompletableFuture.completedFuture(true);
        private int process = processes.getAsInt();
        private int sleepsOfRun;

        Term(Hooks.NamedJob<R> job, RaftNode<ByteBuffer> node, ClientSessions state, Session session) {
            this.job = job;
            this.node = node;
            this.state = state;
            this.session = session;
            this.server = node.status().self();
            var random = simulation.random("job " + process);
            this.coroutine = new Coroutine(() -> fence.run(
                    () -> LeaderJob.repeat(term -> runOnce(), fence.term(), this::isOver, this::sleep, random)));
        }

        private void runOnce() throws Exception {
            try {
                sleepsOfRun = 0;
                job.job().run(this);
                working.add(job);
            } catch (Exception | AssertionError e) {
                if (!isOver() && !(e instanceof RaftException)) {
                    lastFailures.put(job, e);
                    if (e instanceof AssertionError
                            || (e instanceof RuntimeException
                                    && Accidents.include(e.getClass().getName()))) {
                        fail("the leader's job", e);
                    }
                }
                throw e;
            }
        }

        private boolean isGone() {
            return haveJobsEnded
                    || !servers.cluster().isRunning(server)
                    || !servers.cluster().node(server).equals(node);
        }

        private boolean isOver() {
            return coroutine.hasEnded() || isGone() || fence.isOver();
        }

        void poll() {
            resumeIfDue();
            if (!coroutine.hasEnded()) {
                simulation.schedule(POLL_NANOS, this::poll);
            }
        }

        void resumeIfDue() {
            if (!coroutine.hasEnded()
                    && (isGone() || (!servers.cluster().isPaused(server) && (awaited.isDone() || isOver())))) {
                coroutine.resume();
            }
        }

        private void requireLeading() throws InterruptedException {
            if (!coroutine.isCurrent()) {
                throw new IllegalStateException("in a simulation, only the job's own thread may use its leadership");
            }
            if (isOver()) {
                throw new InterruptedException("S" + server + " no longer leads in term " + fence.term());
            }
        }

        private <T> T await(CompletableFuture<T> answer) throws InterruptedException {
            awaited = answer;
            var _ = answer.whenComplete((result, failure) -> simulation.schedule(WAKE_UP_NANOS, this::resumeIfDue));
            coroutine.suspend();
            requireLeading();
            if (answer.isCompletedExceptionally() && answer.exceptionNow() instanceof RuntimeException cause) {
                throw cause;
            }
            return answer.join();
        }

        @Override
        public RaftServer server() {
            throw new UnsupportedOperationException(
                    "a simulation has no RaftServer; use leader.propose and leader.query");
        }

        @Override
        public long fencingToken() {
            return fence.term();
        }

        @Override
        @SuppressWarnings("unchecked") // as above
        public ByteBuffer propose(ByteBuffer bytes) throws InterruptedException {
            requireLeading();
            Command<R> command = job.names().apply(Payloads.copyOf(bytes));
            servers.sentByJob(command);
            recorder.invoked(process, command);
            try {
                ByteBuffer result = await(session.propose(bytes));
                recorder.completed(process, command, new Answer(Answers.of(command, (R) result)), null);
                working.add(job);
                return result;
            } catch (InterruptedException | RuntimeException e) {
                boolean isRefused = e instanceof RaftException && !(e instanceof RaftException.OutcomeUnknown);
                recorder.completed(
                        process, command, null, isRefused ? new NotDoneException(String.valueOf(e.getMessage())) : e);
                process = processes.getAsInt();
                throw e;
            }
        }

        @Override
        public ByteBuffer query(ByteBuffer question) throws InterruptedException {
            requireLeading();
            ByteBuffer own = Payloads.copyOf(question);
            return await(node.query(() -> state.query(own)));
        }

        @Override
        public void sleep(Duration time) throws InterruptedException {
            requireLeading();
            var passed = new CompletableFuture<Boolean>();
            simulation.schedule(
                    Math.min(TimeUnit.NANOSECONDS.convert(time), Long.MAX_VALUE / 2), () -> passed.complete(true));
            var _ = await(passed);
            if (++sleepsOfRun > 1) {
                working.add(job);
            }
        }
    }
}
