package io.raftkv.jepsen.real;

import io.raftkv.common.ProgressDeadline;
import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.os.SharedMemory;
import io.raftkv.jepsen.os.TestedProcess;
import io.raftkv.jepsen.process.internal.ProcessTrial;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The processes of the servers of one run: which run, which are paused, and which have ended by themselves. Thread-safe. */
public final class ProcessTable implements AutoCloseable {

    /** Decides what it means that a server has ended although the tester did not kill it. */
    public interface ExitRule {
        /** Describes the crash; empty if the exit was expected. */
        Optional<String> crashOf(long id, int exitCode);
    }

    /** A server has ended by itself, at a value of {@link System#nanoTime}. */
    record Crash(long id, long nanos) {}

    /** A server that cannot start crashes at each attempt. */
    private static final int MAX_SHOWN = 3;

    private static final String CRASHED = "crashed";

    private final ExitRule exitRule;
    private final Map<Long, List<TestedProcess>> running = new ConcurrentSkipListMap<>();
    private final Set<Long> paused = ConcurrentHashMap.newKeySet();
    private final Set<Long> stopping = new HashSet<>();
    private final List<String> crashes = new ArrayList<>();
    private final Set<String> doubts = new LinkedHashSet<>();
    private final Set<String> allowedExits = new LinkedHashSet<>();
    private final Map<TestedProcess, Long> exitTimes = new ConcurrentHashMap<>();
    private Optional<Crash> firstCrash = Optional.empty();
    private final SharedMemory sharedMemory = new SharedMemory();
    private final Set<String> kinds = new HashSet<>();
    private boolean isClosed;

    public ProcessTable(ExitRule exitRule) {
        this.exitRule = exitRule;
    }

    /** Starts a process of a server, unless the table is closed. The processes of one server end together. */
    public synchronized void start(long id, Supplier<TestedProcess> launch) {
        if (!isClosed) {
            TestedProcess process = launch.get();
            var _ = process.process().onExit().thenRun(() -> exitTimes.put(process, System.nanoTime()));
            running.computeIfAbsent(id, none -> new CopyOnWriteArrayList<>()).add(process);
        }
    }

    /** Whether the processes of a server exist, even if they are paused. */
    public synchronized boolean isRunning(long id) {
        recordExits();
        return running.containsKey(id);
    }

    /** The servers that have been started, and are neither killed nor paused. */
    public List<Long> active() {
        return running.keySet().stream().filter(id -> !paused.contains(id)).toList();
    }

    /** Whether any server {@linkplain ProgressDeadline#isBusy is busy}. After a crash, that is no longer taken for progress. */
    public boolean isBusy() {
        return crashes().isEmpty()
                && running.values().stream().flatMap(List::stream).anyMatch(TestedProcess::isBusy);
    }

    /** The processes of a server; none if it does not run. */
    public List<TestedProcess> processesOf(long id) {
        return running.getOrDefault(id, List.of());
    }

    /** Returns the processes of a server, which may then end one by one. It counts as running until {@link #kill}. */
    public synchronized List<TestedProcess> beginStop(long id) {
        if (isRunning(id)) {
            stopping.add(id);
        }
        return processesOf(id);
    }

    /** Sends SIGKILL without waiting. {@link #kill} must follow. */
    synchronized void beginKill(long id) {
        beginStop(id).forEach(sharedMemory::note);
        processesOf(id).forEach(TestedProcess::sendKill);
    }

    /** Records a crash of a server that had been asked to stop. */
    public synchronized void addCrash(String text) {
        crashes.add(text);
        kinds.add(CRASHED);
    }

    /** Records an end that may or may not be a bug of the server, so that the run cannot be good. */
    public synchronized void addDoubt(String text) {
        doubts.add(text);
    }

    /** Records an exit that a fault has provoked and allows. */
    public synchronized void addAllowedExit(String text) {
        allowedExits.add(text);
    }

    /** Returns whether the server was running. */
    public synchronized boolean kill(long id) {
        boolean wasRunning = isRunning(id);
        stop(id);
        return wasRunning;
    }

    /** Returns whether the server was running, and not paused. If so, {@code beforeSignal} has run. */
    public synchronized boolean pause(long id, Runnable beforeSignal) {
        if (!isRunning(id) || !paused.add(id)) {
            return false;
        }
        beforeSignal.run();
        processesOf(id).forEach(TestedProcess::pause);
        return true;
    }

    /** Does nothing unless the server is paused. */
    public synchronized void resume(long id, Runnable beforeSignal) {
        if (paused.remove(id)) {
            beforeSignal.run();
            processesOf(id).forEach(TestedProcess::resume);
        }
    }

    /** Whether a server is paused or about to be, and not about to resume. Does not block. */
    public boolean isPaused(long id) {
        return paused.contains(id);
    }

    /** Describes each unexpected exit so far. */
    public synchronized List<String> crashes() {
        recordExits();
        return List.copyOf(crashes);
    }

    /** A violation if any server has crashed. */
    synchronized Verdict verdict() {
        if (!crashes().isEmpty()) {
            return new Verdict.Invalid(
                    crashes.stream().distinct().limit(MAX_SHOWN).collect(Collectors.joining("\n"))
                            + (crashes.size() > 1 ? "\n" + crashes.size() + " crashes in all" : ""),
                    kinds.contains(CRASHED) ? Set.of(CRASHED) : kinds,
                    List.of());
        } else if (!doubts.isEmpty()) {
            return new Verdict.Unknown(String.join("; ", doubts));
        }
        return new Verdict.Valid(
                allowedExits.isEmpty() ? "no server ended by itself" : String.join("; ", allowedExits));
    }

    synchronized Optional<Crash> firstCrash() {
        return firstCrash;
    }

    private void recordExits() {
        running.forEach((id, processes) -> processes.stream()
                .filter(process -> !process.isAlive() && !stopping.contains(id))
                .findFirst()
                .ifPresent(ended -> recordExit(id, ended)));
    }

    private void recordExit(long id, TestedProcess ended) {
        stop(id);
        exitRule.crashOf(id, ended.exitCode()).ifPresent(crash -> {
            crashes.add(crash);
            firstCrash =
                    firstCrash.or(() -> Optional.of(new Crash(id, exitTimes.getOrDefault(ended, System.nanoTime()))));
            kinds.add(ended.wasKilled() ? ProcessTrial.KILLED : CRASHED);
        });
    }

    private void stop(long id) {
        List<TestedProcess> processes = processesOf(id);
        running.remove(id);
        stopping.remove(id);
        paused.remove(id);
        processes.forEach(sharedMemory::note);
        processes.forEach(TestedProcess::kill);
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        running.keySet().forEach(this::stop);
        sharedMemory.remove();
    }
}
