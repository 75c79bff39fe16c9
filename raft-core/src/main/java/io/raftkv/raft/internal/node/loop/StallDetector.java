package io.raftkv.raft.internal.node.loop;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the stack trace of a node's loop that is stalled: in a callback of a future, waiting for a future, or, after a much longer
 * time, in the state machine. One thread polls all nodes of the process. It counts its polls instead of measuring time, so
 * suspending the process causes no false report.
 */
final class StallDetector {
    /** The name is part of the log format. */
    private static final Logger LOG = LoggerFactory.getLogger("io.raftkv.raft.node.Stalls");

    /** The snapshot loop. It completes no futures of requests, so the state machine may wait for a future there. */
    private static final String SNAPSHOTS = "raft-snapshots";

    /** The loops that run the user's code. */
    private static final Set<String> WATCHED = Set.of("raft-consensus", "raft-applier", SNAPSHOTS);

    private static final Duration BETWEEN_LOOKS = Duration.ofSeconds(1);

    /** After how many polls a turn that is blocked in a future is reported. It has then lasted at least two seconds. */
    static final int LOOKS = 3;

    /** After how many polls (ten seconds) a turn that applies commands is reported. A large batch may well take two seconds. */
    static final int LOOKS_IN_APPLY = 11;

    /** After how many polls (one minute) any other turn is reported. Such a turn may be working on the whole state. */
    static final int LOOKS_IN_OTHER_WORK = 61;

    private static final String BLOCKED =
            "a node has stood still for two seconds, because code that runs on its loop blocks"
                    + " or is slow; use thenApplyAsync or RaftNode.completeOn, and never wait for the node in apply or query";

    private static final String SLOW_APPLY = "the state machine has been applying commands for ten seconds, and this"
            + " server's requests wait meanwhile; see in the stack what it waits for";

    private static final String SLOW_WORK = "a node has spent a minute on one step, which is normal only for the"
            + " snapshot of a large state; otherwise, see in the stack what it waits for";

    /** The detector for all loops of this process. */
    static final StallDetector ALL = new StallDetector(
            stalls -> Thread.ofPlatform().name("raft-stalls").daemon().start(stalls::run),
            stall -> LOG.warn(stall.getMessage(), stall));

    /** Not thrown: it carries the stack of another thread to the log. */
    static final class Stall extends Exception {
        private static final long serialVersionUID = 1;

        private Stall(String what, String loop, StackTraceElement[] stack) {
            super(what + " loop=" + loop);
            setStackTrace(stack);
        }
    }

    /** A turn of a loop, and how many polls have found it running. */
    private record Seen(long turn, int looks, boolean isReported) {}

    private final Consumer<StallDetector> starter;
    private final Consumer<Stall> report;

    /** Guarded by this object's lock, like the next field. */
    private final Map<SystemLoop, Seen> loops = new HashMap<>();

    private boolean isLooking;

    /** @param starter makes a thread call {@link #look} until it returns false */
    StallDetector(Consumer<StallDetector> starter, Consumer<Stall> report) {
        this.starter = starter;
        this.report = report;
    }

    /** Watches a loop until it is closed, if it is one that runs the user's code. */
    synchronized void watch(SystemLoop loop) {
        if (WATCHED.contains(kindOf(loop))) {
            loops.put(loop, new Seen(0, 0, false));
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
        if (runner == null || turn != before.turn()) {
            return new Seen(turn, runner == null ? 0 : 1, false);
        }
        int looks = before.looks() + 1;
        if (before.isReported() || looks < LOOKS) {
            return new Seen(turn, looks, before.isReported());
        }
        StackTraceElement[] stack = runner.getStackTrace();
        String what = describe(kindOf(loop), stack, looks);
        if (what != null) {
            report.accept(new Stall(what, loop.name, stack));
        }
        return new Seen(turn, looks, what != null);
    }

    private static String kindOf(SystemLoop loop) {
        return loop.name.substring(loop.name.lastIndexOf('/') + 1);
    }

    /** The warning for a turn with this stack; null while its duration may still be normal. */
    private static @Nullable String describe(String kind, StackTraceElement[] stack, int looks) {
        if (!kind.equals(SNAPSHOTS)
                && Stream.of(stack)
                        .anyMatch(call -> call.getClassName().startsWith(CompletableFuture.class.getName()))) {
            return BLOCKED;
        }
        if (looks >= LOOKS_IN_APPLY
                && Stream.of(stack).anyMatch(call -> call.getMethodName().equals("callStateMachine"))) {
            return SLOW_APPLY;
        }
        return looks >= LOOKS_IN_OTHER_WORK ? SLOW_WORK : null;
    }
}
