package io.raftkv.jepsen.system;

import static java.util.Objects.requireNonNull;

import io.raftkv.jepsen.os.ClockControl;
import io.raftkv.jepsen.os.Poll;
import io.raftkv.jepsen.os.ServerLocation;
import io.raftkv.jepsen.os.TestedProcess;
import io.raftkv.jepsen.os.TimedLog;
import io.raftkv.jepsen.process.HarnessException;
import io.raftkv.jepsen.real.ProcessTable;
import io.raftkv.jepsen.real.ServerProcesses;
import io.raftkv.jepsen.system.SystemDescription.Probe;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The servers of a described system: prepares, starts and stops them, and asks them whether they are ready and who leads. */
final class SystemServers implements ServerProcesses {
    private static final Duration READY_PATIENCE = Duration.ofSeconds(10);
    private static final Duration LEADER_PATIENCE = Duration.ofSeconds(3);

    /** The time in which readers get their last answers before a pause, and send their next requests before its end. */
    private static final Duration FOR_READERS = Duration.ofMillis(150);

    /** One start of a server. */
    private record Incarnation(List<Thread> readers, AtomicBoolean hasLoggedReady) {}

    private final SystemDescription system;
    private final SystemMachines machines;
    private final ClockControl clocks;
    private final boolean setsClocks;
    private final RandomGenerator random;
    private final Consumer<String> onLeaders;
    private final Map<Long, TimedLog> logs = new TreeMap<>();
    private final Map<Long, Incarnation> latest = new ConcurrentHashMap<>();
    private final ProcessTable table = new ProcessTable(this::crashOf);
    private long outages;
    private volatile long outage;

    /**
     * Starts nothing yet.
     *
     * @param setsClocks whether the servers get libfaketime's environment variables, which break some programs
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
            var exit = machines.run(command, server, isOnServer, Poll.LIMIT);
            exit.output().lines().forEach(line -> log(server.id()).add(field + ": " + line));
            if (exit.code() != 0) {
                throw new HarnessException(
                        system.file() + ": " + field + " for " + server.name() + " " + exit.describe());
            }
        }
    }

    @Override
    public synchronized void restart(long id) {
        if (table.isRunning(id)) {
            return;
        }
        outage = 0;
        ServerLocation server = place(id);
        Probe ready = system.ready();
        String awaited =
                ready == null ? "" : machines.placeholders(server, false).text(ready.text());
        var started = new Incarnation(new ArrayList<>(), new AtomicBoolean());
        latest.put(id, started);
        Map<String, String> environment = setsClocks ? clocks.environment(server) : Map.of();
        system.processes()
                .forEach((name, command) -> table.start(id, () -> {
                    TestedProcess process = machines.start(command, server, true, environment, true);

                    started.readers()
                            .add(log(id).follow(
                                            process.process().getInputStream(),
                                            name.isEmpty() ? "" : name + ": ",
                                            line -> started.hasLoggedReady()
                                                    .compareAndSet(false, line.contains(awaited))));
                    return process;
                }));
        clocks.started(server);
    }

    @Override
    public synchronized boolean kill(long id) {
        boolean wasRunning = table.kill(id);
        noteOutage();
        return wasRunning;
    }

    private void noteOutage() {
        if (outage == 0 && table.active().isEmpty()) {
            outage = ++outages;
        }
    }

    /** A number for the present period in which all servers are killed or paused; 0 if one runs. Any thread may ask. */
    long outage() {
        return outage;
    }

    @Override
    public synchronized boolean pause(long id) {
        boolean wasActive = table.pause(id, () -> {
            Poll.pause(FOR_READERS);
            machines.watchdog().update();
        });
        noteOutage();
        return wasActive;
    }

    @Override
    public synchronized void resume(long id) {
        table.resume(id, () -> {
            outage = 0;
            Poll.pause(FOR_READERS);
        });
    }

    @Override
    public ProcessTable table() {
        return table;
    }

    private Optional<String> crashOf(long id, int exitCode) {
        requireNonNull(latest.get(id)).readers().forEach(SystemServers::awaitLastLines);
        return Optional.of(place(id).name() + " ended by itself with exit status " + exitCode
                + (exitCode == 0 ? " (a server must stay in the foreground)" : "") + log(id).end(10));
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
        Incarnation server = latest.get(id);
        if (server == null || !table.isRunning(id)) {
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
        for (long id : table.active()) {
            asked.put(
                    id,
                    CompletableFuture.supplyAsync(
                            () -> denial("leader", leader, id, LEADER_PATIENCE),
                            Thread.ofPlatform().daemon()::start));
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

    /** The output of the file's {@code version}, or else of {@code --version} for the installed programs in {@code start}. */
    String version() {
        // A program of the user's own might ignore the flag, and start a server.
        Stream<List<String>> commands = !system.version().isEmpty()
                ? Stream.of(system.version())
                : system.processes().values().stream()
                        .map(List::getFirst)
                        .filter(program -> program.matches("[\\w.-]+|/(usr|opt)/.*"))
                        .distinct()
                        .map(program -> List.of(program, "--version"));
        return commands.map(command -> String.join(" ", command) + ":" + outputOf(command))
                .collect(Collectors.joining("\n"));
    }

    private String outputOf(List<String> command) {
        try {
            var exit = machines.run(command, place(1), false, READY_PATIENCE);
            return exit.code() == 0 ? exit.log().end(10) : " it failed; set version in the file of the system";
        } catch (HarnessException cannotStart) {
            return " " + cannotStart.getMessage();
        }
    }
}
