package io.raftkv.raft.node;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the stack of a node's loop that stands still in an action that depends on a future, or while it waits for one.
 * One thread looks at all nodes of the process. It counts its own looks and not the time, so a process that was suspended
 * is not accused.
 */
final class Stalls {
    private static final Logger LOG = LoggerFactory.getLogger(Stalls.class);

    /** The loops that complete the futures of requests. */
    private static final Set<String> WATCHED = Set.of("raft-consensus", "raft-applier");

    private static final Duration BETWEEN_LOOKS = Duration.ofSeconds(1);

    /** A turn that this many looks have seen has lasted for two seconds at least. */
    static final int LOOKS = 3;

    /** For the loops of this process. */
    static final Stalls ALL = new Stalls(
            stalls -> Thread.ofPlatform().name("raft-stalls").daemon().start(stalls::run),
            stall -> LOG.warn(stall.getMessage(), stall));

    /** Not thrown: it carries the stack of another thread to the log. */
    static final class Stall extends Exception {
        private static final long serialVersionUID = 1;

        private Stall(String loop, StackTraceElement[] stack) {
            super("a node has stood still for two seconds, because code that runs on its loop blocks or is slow; use"
                    + " thenApplyAsync or RaftNode.completeOn, and never wait for the node in apply or query loop="
                    + loop);
            setStackTrace(stack);
        }
    }

    /** A turn, and how many looks have seen it. */
    private record Seen(long turn, int looks) {}

    private final Consumer<Stalls> starter;
    private final Consumer<Stall> report;

    /** Guarded by this object's lock, like the next field. */
    private final Map<SystemLoop, Seen> loops = new HashMap<>();

    private boolean isLooking;

    /** @param starter makes a thread call {@link #look} until it returns false */
    Stalls(Consumer<Stalls> starter, Consumer<Stall> report) {
        this.starter = starter;
        this.report = report;
    }

    /** Watches a loop until it is closed, if it is one that completes futures. */
    synchronized void watch(SystemLoop loop) {
        if (WATCHED.contains(loop.name.substring(loop.name.lastIndexOf('/') + 1))) {
            loops.put(loop, new Seen(0, 0));
            if (!isLooking) {
                isLooking = true;
                starter.accept(this);
            }
        }
    }

    private void run() {
        do {
            LockSupport.parkNanos(BETWEEN_LOOKS.toNanos());
        } while (look());
    }

    /** Reports each stall once. Returns whether any loop is left to watch. */
    synchronized boolean look() {
        loops.keySet().removeIf(loop -> loop.closed);
        loops.replaceAll(this::lookAt);
        isLooking = !loops.isEmpty();
        return isLooking;
    }

    private Seen lookAt(SystemLoop loop, Seen before) {
        Thread runner = loop.runner;
        long turn = loop.turns;
        var seen = new Seen(turn, runner == null ? 0 : turn == before.turn() ? before.looks() + 1 : 1);
        if (runner == null || seen.looks() != LOOKS) {
            return seen;
        }
        StackTraceElement[] stack = runner.getStackTrace();
        // Without a future, this is the state machine's own long work, such as the installation of a snapshot.
        if (Stream.of(stack).noneMatch(call -> call.getClassName().startsWith(CompletableFuture.class.getName()))) {
            return new Seen(turn, LOOKS - 1);
        }
        report.accept(new Stall(loop.name, stack));
        return seen;
    }
}
