package io.raftkv.jepsen.sequence.bootstrap;

import static java.util.Objects.requireNonNull;

import io.grpc.StatusRuntimeException;
import io.raftkv.jepsen.sequence.ScenarioFailure;
import io.raftkv.jepsen.sequence.SequenceRun;
import io.raftkv.jepsen.sequence.VirtualTime;
import io.raftkv.jepsen.sequence.bootstrap.Histories.Creation;
import io.raftkv.jepsen.sequence.bootstrap.Machine.Mode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/** Four machines, whose servers each have a client that writes all the time. Tells the {@link Histories} what happens to them. */
final class Site implements AutoCloseable {
    private static final Duration BETWEEN_WRITES = Duration.ofMillis(700);

    final List<Machine> machines;
    final Histories histories;

    private final SequenceRun run;
    private final Deployment deployment;
    private final AtomicInteger counter = new AtomicInteger();
    private final Set<Thread> stopped = ConcurrentHashMap.newKeySet();

    Site(SequenceRun run, Deployment deployment) {
        this.run = run;
        this.deployment = deployment;
        this.machines =
                IntStream.rangeClosed(1, 4).mapToObj(n -> new Machine(n, run)).toList();
        this.histories = new Histories(machines, run::note);
    }

    /** Starts those that do not run, at the same time, and waits until they serve, are refused, or evidently wait for others. */
    void start(List<Machine> some) {
        var starting = some.stream().filter(each -> !each.isAlive()).toList();
        for (Machine machine : starting) {
            run.note("start: " + machine + " " + machine.mode + machine.listed + (machine.isForced ? " force" : "")
                    + (machine.rebuildOf == 0 ? "" : " rebuild") + (machine.abandoned.isEmpty() ? "" : " abandon"));
            if (machine.isBlank && machine.mode != Mode.JOIN && machine.mode != Mode.EXISTING) {
                machine.creations.add(new Creation("bootstrap", Set.of(), 0));
            }
            machine.creations.forEach(each -> noteFirstAttempt(machine, each));
            if (machine.lastAck != null && mayBecomeNewMember(machine)) {
                machine.lastAck = null;
            }
        }
        for (Machine machine : starting) {
            machine.lastRefusal = "";
            machine.process =
                    Thread.ofPlatform().daemon().name(machine.toString()).start(() -> run(machine));
        }
        VirtualTime.await(
                Duration.ofSeconds(4),
                () -> starting.stream().allMatch(each -> each.server != null || !each.isAlive()));
    }

    /** It then moves its data aside, and says so. */
    private boolean mayBecomeNewMember(Machine machine) {
        return (machine.rebuildOf != 0 || machine.mode == Mode.AUTO)
                && machines.stream().anyMatch(each -> each.process != null);
    }

    /** A step may have acted at its first attempt, even if no client has seen that yet. */
    void noteFirstAttempt(Machine creator, Creation creation) {
        if (!creation.wasAttempted) {
            creation.wasAttempted = true;
            noteReachable(creator, creation);
        }
    }

    void noteReachable(Machine creator, Creation creation) {
        for (Machine other : machines) {
            var ack = other.lastAck;
            if (other.server != null
                    && ack != null
                    && !creator.abandoned.contains(ack.clusterId())
                    && (creator.listed.contains(other) || membersAt(other).containsKey(creator.host))) {
                creation.reachable.put(other, ack.writes());
            }
        }
    }

    /** None if the server does not answer. */
    Map<String, Long> membersAt(Machine machine) {
        var server = machine.server;
        try {
            return server == null ? Map.of() : server.members();
        } catch (StatusRuntimeException noAnswer) {
            return Map.of();
        }
    }

    private void run(Machine machine) {
        if (!attempt(machine, () -> machine.server = deployment.start(machine))) {
            return;
        }
        var server = machine.running();
        while (!server.hasEnded() && !stopped.contains(Thread.currentThread())) {
            write(machine, server);
            VirtualTime.sleep(BETWEEN_WRITES);
        }
        if (server.hasEnded()) {
            run.note("ended by itself: " + machine);
        }
        machine.server = null;
        machines.forEach(each -> each.creations.forEach(creation -> creation.reachable.remove(machine)));
        Thread.interrupted();
        server.stop();
    }

    private void write(Machine machine, Deployment.Server server) {
        int value = counter.incrementAndGet();
        long sentAt = System.nanoTime();
        Deployment.Ack ack;
        Map<String, Long> members;
        try {
            ack = server.write(value);
            members = server.members();
        } catch (Exception outcomeUnknown) {
            return;
        }
        long resumeFrom = histories.add(machine, value, sentAt, ack, members);
        if (resumeFrom > 0
                && server.watch(resumeFrom)
                        .filter(seen -> !seen.contains(value))
                        .isPresent()) {
            throw ScenarioFailure.mismatch(
                    "a watch at " + machine + " from revision " + resumeFrom + " of the former cluster",
                    "neither",
                    "write " + value + " or an error");
        }
    }

    /** Resumes a watch from the beginning of the machine's history. */
    void checkWatch(Machine machine) {
        var server = machine.server;
        var last = machine.lastAck;
        if (server != null
                && last != null
                && VirtualTime.await(Duration.ofSeconds(1), () -> !last.equals(machine.lastAck))) {
            var current = requireNonNull(machine.lastAck);
            var first = histories.firstBefore(current);
            var due = new HashSet<>(current.writes());
            due.removeAll(first.writes());
            server.watch(first.revision() + 1)
                    .filter(seen -> !seen.containsAll(due))
                    .ifPresent(seen -> {
                        throw ScenarioFailure.mismatch(
                                "the writes in a watch at " + machine + " after revision " + first.revision(),
                                seen,
                                "at least " + due + ", or an error");
                    });
        }
    }

    /** Returns whether it has succeeded. */
    boolean attempt(Machine machine, SequenceRun.Step attempt) {
        try {
            attempt.run();
            return true;
        } catch (Exception refused) {
            machine.lastRefusal = refused.toString();
            run.note("refused: " + machine + " " + refused);
            return false;
        }
    }

    void stop(List<Machine> some) {
        var running = some.stream().filter(each -> each.process != null).toList();
        for (Machine machine : running) {
            run.note("stop: " + machine);
            Thread process = requireNonNull(machine.process);
            stopped.add(process);
            process.interrupt();
        }
        if (!VirtualTime.await(Duration.ofMinutes(3), () -> running.stream().noneMatch(Machine::isAlive))) {
            throw ScenarioFailure.late("after 3 minutes, one of " + running + " has not stopped");
        }
        running.forEach(each -> each.process = null);
    }

    /** Stops the server, and takes its directory away. Returns where that is now. */
    Path wipe(Machine machine) {
        stop(List.of(machine));
        run.note("wipe: " + machine);
        Path aside = run.newPath("former");
        if (Files.exists(machine.directory) && !machine.directory.toFile().renameTo(aside.toFile())) {
            throw new IllegalStateException("cannot move " + machine.directory);
        }
        machine.lastAck = null;
        machine.isBlank = true;
        machine.creations.clear();
        return aside;
    }

    @Override
    public void close() {
        stop(machines);
    }
}
