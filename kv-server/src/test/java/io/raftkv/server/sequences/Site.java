package io.raftkv.server.sequences;

import io.grpc.StatusRuntimeException;
import io.raftkv.server.sequences.Histories.Creation;
import io.raftkv.server.sequences.Machine.Mode;
import io.raftkv.server.store.rocksdb.DirectoryTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/** Four machines, whose servers each have a client that writes all the time. Tells the {@link Histories} what happens to them. */
final class Site implements AutoCloseable {
    private static final Duration BETWEEN_WRITES = Duration.ofMillis(700);

    /** A command or a request, which may be refused. */
    interface Attempt {
        void run() throws Exception;
    }

    final List<Machine> machines;
    final Histories histories;
    final List<String> trace = new CopyOnWriteArrayList<>();
    final List<String> violations = new CopyOnWriteArrayList<>();

    private final Deployment deployment;
    private final Path directory;
    private final AtomicInteger counter = new AtomicInteger();
    private final Set<Thread> stopped = ConcurrentHashMap.newKeySet();

    /** @param network the first three bytes of loopback addresses that nothing else uses */
    Site(Deployment deployment, Path directory, String network) {
        this.deployment = deployment;
        this.directory = directory;
        this.machines = IntStream.rangeClosed(1, 4)
                .mapToObj(n -> new Machine(n, network + "." + n, directory.resolve("n" + n)))
                .toList();
        this.histories = new Histories(machines, trace::add, this::violate);
    }

    void violate(String rule) {
        trace.add("VIOLATION: " + rule);
        violations.add(rule);
    }

    Path newPath(String kind) {
        return directory.resolve(kind + "-" + counter.incrementAndGet());
    }

    /** Starts those that do not run, at the same time, and waits until they serve, are refused, or evidently wait for others. */
    void start(List<Machine> some) {
        var starting = some.stream()
                .filter(each -> each.process == null || !each.process.isAlive())
                .toList();
        for (Machine machine : starting) {
            trace.add("start: " + machine + " " + machine.mode + machine.listed + (machine.isForced ? " force" : "")
                    + (machine.rebuildOf == 0 ? "" : " rebuild") + (machine.abandoned.isEmpty() ? "" : " abandon"));
            if (machine.isBlank && machine.mode != Mode.JOIN && machine.mode != Mode.EXISTING) {
                machine.creations.add(
                        machine.mode == Mode.RECOVER
                                ? new Creation("recover call", machine.writesOfSurvivors, 0)
                                : new Creation("bootstrap", Set.of(), 0));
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
                () -> starting.stream().allMatch(each -> each.server != null || !each.process.isAlive()));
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
        var server = machine.server;
        while (!server.hasEnded() && !stopped.contains(Thread.currentThread())) {
            write(machine, server);
            VirtualTime.sleep(BETWEEN_WRITES);
        }
        if (server.hasEnded()) {
            trace.add("ended by itself: " + machine);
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
            violate("a watch from before the new cluster misses a write, and gets no error");
        }
    }

    /** Resumes a watch from the beginning of the machine's history. */
    void checkWatch(Machine machine) {
        var server = machine.server;
        var last = machine.lastAck;
        if (server != null
                && last != null
                && VirtualTime.await(Duration.ofSeconds(1), () -> !last.equals(machine.lastAck))) {
            var current = machine.lastAck;
            var first = histories.firstBefore(current);
            var due = new HashSet<>(current.writes());
            due.removeAll(first.writes());
            if (server.watch(first.revision() + 1)
                    .filter(seen -> !seen.containsAll(due))
                    .isPresent()) {
                violate("a resumed watch misses a write, and gets no error");
            }
        }
    }

    /** Returns whether it has succeeded. */
    boolean attempt(Machine machine, Attempt attempt) {
        try {
            attempt.run();
            return true;
        } catch (Exception refused) {
            machine.lastRefusal = refused.toString();
            trace.add("refused: " + machine + " " + refused);
            return false;
        }
    }

    void stop(List<Machine> some) {
        var running = some.stream().filter(each -> each.process != null).toList();
        for (Machine machine : running) {
            trace.add("stop: " + machine);
            stopped.add(machine.process);
            machine.process.interrupt();
        }
        if (!VirtualTime.await(
                Duration.ofMinutes(3), () -> running.stream().noneMatch(each -> each.process.isAlive()))) {
            violate("a server does not stop");
        }
        running.forEach(each -> each.process = null);
    }

    /** Stops the server, and takes its directory away. Returns where that is now. */
    Path wipe(Machine machine) {
        stop(List.of(machine));
        trace.add("wipe: " + machine);
        Path aside = newPath("former");
        if (Files.exists(machine.directory) && !machine.directory.toFile().renameTo(aside.toFile())) {
            throw new IllegalStateException("cannot move " + machine.directory);
        }
        machine.lastAck = null;
        machine.isBlank = true;
        machine.creations.clear();
        return aside;
    }

    @Override
    public void close() throws IOException {
        stop(machines);
        DirectoryTree.delete(directory);
    }
}
