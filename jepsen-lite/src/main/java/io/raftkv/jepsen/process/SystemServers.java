package io.raftkv.jepsen.process;

import static java.util.Objects.requireNonNull;

import io.raftkv.jepsen.system.SystemDescription;
import io.raftkv.jepsen.system.SystemDescription.Probe;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The servers of a described system: prepares, starts and stops them, and asks them whether they are ready and who leads. */
final class SystemServers implements ServerProcesses, AutoCloseable {
    private static final Duration READY_PATIENCE = Duration.ofSeconds(10);
    private static final Duration LEADER_PATIENCE = Duration.ofSeconds(3);

    /** The time in which readers get their last answers before a pause, and send their next requests before its end. */
    private static final Duration FOR_READERS = Duration.ofMillis(150);

    /** One start of a server. */
    private record Incarnation(List<TestedProcess> processes, List<Thread> readers, AtomicBoolean hasLoggedReady) {}

    private final SystemDescription system;
    private final SystemMachines machines;
    private final ClockControl clocks;
    private final boolean setsClocks;
    private final RandomGenerator random;
    private final Consumer<String> onLeaders;
    private final Map<Long, TimedLog> logs = new TreeMap<>();
    private final Map<Long, Incarnation> running = new ConcurrentHashMap<>();
    private final Set<Long> paused = ConcurrentHashMap.newKeySet();
    private final List<String> unexpectedExits = new ArrayList<>();
    private boolean isClosed;
    private long outages;
    private volatile long outage;

    /**
     * Starts nothing yet.
     *
     * @param setsClocks whether the servers get the environment of {@code clocks}, which not every program bears
     * @param onLeaders receives the names of the leaders whenever a fault aims at them
     */
    SystemServers(
            SystemDescription system,
            SystemMachines machines,
            ClockControl clocks,
            boolean setsClocks,
            long seed,
            Consumer<String> onLeaders) {
        this.system = system;
        this.machines = machines;
        this.clocks = clocks;
        this.setsClocks = setsClocks;
        this.random = new SplittableRandom(seed);
        this.onLeaders = onLeaders;
        ids().forEach(id -> logs.put(id, new TimedLog()));
    }

    @Override
    public List<Long> ids() {
        return machines.places().stream().map(ServerLocation::id).toList();
    }

    @Override
    public ServerLocation place(long id) {
        return machines.places().get((int) id - 1);
    }

    TimedLog log(long id) {
        return requireNonNull(logs.get(id));
    }

    /** Writes the files of a server, and runs its set-up. */
    void prepare(long id) {
        ServerLocation server = place(id);
        try {
            Files.createDirectories(server.data());
            for (var file : system.files().entrySet()) {
                Files.writeString(
                        server.directory().resolve(file.getKey()),
                        machines.placeholders(server, true).file(file.getValue()));
            }
        } catch (IOException e) {
            throw new HarnessException("cannot write the files of " + server.name() + ": " + e, e);
        }
        require("setup", system.setup(), server, true);
    }

    void bootstrap() {
        require("bootstrap", system.bootstrap(), place(1), false);
    }

    private void require(String field, List<String> command, ServerLocation server, boolean isOnServer) {
        if (!command.isEmpty()) {
            var exit = machines.run(command, server, isOnServer, ProcessRecovery.LIMIT);
            exit.output().lines().forEach(line -> log(server.id()).add(field + ": " + line));
            if (exit.code() != 0) {
                throw new HarnessException(
                        system.file() + ": " + field + " for " + server.name() + " " + exit.describe());
            }
        }
    }

    @Override
    public synchronized void restart(long id) {
        recordExits();
        if (isClosed || running.containsKey(id)) {
            return;
        }
        outage = 0;
        ServerLocation server = place(id);
        Probe ready = system.ready();
        String awaited =
                ready == null ? "" : machines.placeholders(server, false).text(ready.text());
        var started = new Incarnation(new CopyOnWriteArrayList<>(), new ArrayList<>(), new AtomicBoolean());
        running.put(id, started);
        Map<String, String> environment = setsClocks ? clocks.environment(server) : Map.of();
        system.processes().forEach((name, command) -> {
            TestedProcess process = machines.start(command, server, true, environment, true);
            started.processes().add(process);
            started.readers()
                    .add(log(id).follow(
                                    process.process().getInputStream(),
                                    name.isEmpty() ? "" : name + ": ",
                                    line -> started.hasLoggedReady().compareAndSet(false, line.contains(awaited))));
        });
        clocks.started(server);
    }

    @Override
    public synchronized boolean kill(long id) {
        recordExits();
        boolean wasRunning = stop(id) != null;
        noteOutage();
        return wasRunning;
    }

    private void noteOutage() {
        if (outage == 0 && paused.containsAll(running.keySet())) {
            outage = ++outages;
        }
    }

    /** A number for the present period in which all servers are killed or paused; 0 if one runs. Any thread may ask. */
    long outage() {
        return outage;
    }

    private @Nullable Incarnation stop(long id) {
        paused.remove(id);
        Incarnation server = running.remove(id);
        if (server != null) {
            server.processes().forEach(TestedProcess::kill);
        }
        return server;
    }

    @Override
    public synchronized boolean pause(long id) {
        if (!running.containsKey(id) || !paused.add(id)) {
            return false;
        }
        ProcessRecovery.pause(FOR_READERS);
        machines.watchdog().update();
        processesOf(id).forEach(TestedProcess::pause);
        noteOutage();
        return true;
    }

    @Override
    public synchronized void resume(long id) {
        if (paused.remove(id)) {
            outage = 0;
            ProcessRecovery.pause(FOR_READERS);
            processesOf(id).forEach(TestedProcess::resume);
        }
    }

    /** Whether a server is paused or about to be, and not about to resume. Any thread may ask. */
    boolean staysPaused(long id) {
        return paused.contains(id);
    }

    @Override
    public List<TestedProcess> processesOf(long id) {
        Incarnation server = running.get(id);
        return server == null ? List.of() : server.processes();
    }

    /** Servers that have ended although nobody killed them, each with the end of its output. */
    synchronized List<String> unexpectedExits() {
        recordExits();
        return List.copyOf(unexpectedExits);
    }

    private void recordExits() {
        for (long id : List.copyOf(running.keySet())) {
            processesOf(id).stream()
                    .filter(process -> !process.isAlive())
                    .findFirst()
                    .ifPresent(ended -> {
                        requireNonNull(stop(id)).readers().forEach(SystemServers::awaitLastLines);
                        unexpectedExits.add(place(id).name() + " ended by itself with exit status " + ended.exitCode()
                                + (ended.exitCode() == 0 ? " (a server must stay in the foreground)" : "")
                                + log(id).end(10));
                    });
        }
    }

    private static void awaitLastLines(Thread reader) {
        try {
            reader.join(500);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Why a server is not ready; empty if it is, or if the description cannot tell. */
    String whyNotReady(long id) {
        machines.watchdog().update();
        Probe ready = system.ready();
        Incarnation server = running.get(id);
        if (server == null) {
            return place(id).name() + " does not run";
        } else if (ready == null) {
            return "";
        } else if (ready.command().isEmpty()) {
            return server.hasLoggedReady().get()
                    ? ""
                    : place(id).name() + " has not logged '" + ready.text() + "'" + log(id).end(10);
        }
        return denial("ready", ready, id, READY_PATIENCE);
    }

    /** Why no server leads; empty if one does, or if the description cannot tell. */
    String whyNoLeader() {
        Probe leader = system.leader();
        var denials =
                leader == null ? List.of("") : List.copyOf(askRunning(leader).values());
        return denials.contains("")
                ? ""
                : "no server leads; " + denials.stream().findFirst().orElse("none runs");
    }

    /** If the description cannot tell who leads, a fault that aims at the leader hits any server. */
    @Override
    public List<Long> leaders() {
        Probe leader = system.leader();
        List<Long> leaders = leader == null
                ? List.of(random.nextLong(ids().size()) + 1)
                : askRunning(leader).entrySet().stream()
                        .filter(denial -> denial.getValue().isEmpty())
                        .map(Map.Entry::getKey)
                        .toList();
        String names = leaders.stream().map(id -> place(id).name()).collect(Collectors.joining(", "));
        onLeaders.accept(leaders.isEmpty() ? "nobody" : names + (leader == null ? ", chosen at random" : ""));
        return leaders;
    }

    private Map<Long, String> askRunning(Probe leader) {
        var asked = new TreeMap<Long, CompletableFuture<String>>();
        for (long id : ids()) {
            if (running.containsKey(id) && !paused.contains(id)) {
                asked.put(
                        id,
                        CompletableFuture.supplyAsync(
                                () -> denial("leader", leader, id, LEADER_PATIENCE),
                                Thread.ofPlatform().daemon()::start));
            }
        }
        var denials = new TreeMap<Long, String>();
        asked.forEach((id, answer) -> denials.put(id, answer.join()));
        return denials;
    }

    /** Empty if the answer to a probe is yes. */
    private String denial(String field, Probe probe, long id, Duration patience) {
        var exit = machines.run(probe.command(), place(id), false, patience);
        String wanted = machines.placeholders(place(id), false).text(probe.text());
        if (exit.code() == 0 && exit.output().contains(wanted)) {
            return "";
        }
        return "the command of " + field + " for " + place(id).name()
                + (exit.code() == 0 ? " did not print '" + wanted.replace("\n", "\\n") + "'; it " : " ")
                + exit.describe();
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        ids().forEach(this::stop);
    }
}
