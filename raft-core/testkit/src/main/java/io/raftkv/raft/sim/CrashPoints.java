package io.raftkv.raft.sim;

import io.raftkv.raft.core.LogPosition;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Crashes copies of a disk after each of its operations, and restarts a server on them. Random faults seldom hit the
 * microseconds between two steps of a procedure, so this class tries all of them. A restart is such a procedure, too: the
 * power fails again after each of its operations. After each kind of recovery, the server also works on and crashes again,
 * because a file that a recovery leaves behind does no harm before.
 */
final class CrashPoints {

    /** Starts a server. */
    @FunctionalInterface
    interface Restart {

        /**
         * Starts a server on a disk, and checks what it has found.
         *
         * @return the end of its log, which it must find again
         * @throws AssertionError if it has lost something
         */
        LogPosition on(SimulatedDisk disk);
    }

    /** What a crash leaves of the data that was not fsynced. */
    private enum Crash {
        KILL("is killed"),
        LOSES_ALL("loses power, and with it all that was not fsynced,"),
        LOSES_SOME("loses power, and with it a part of what was not fsynced,");

        private final String text;

        Crash(String text) {
            this.text = text;
        }

        SimulatedDisk hit(SimulatedDisk disk) {
            return switch (this) {
                case KILL -> disk.afterKill();
                case LOSES_ALL -> disk.afterPowerLoss();
                case LOSES_SOME -> disk.afterRandomPowerLoss();
            };
        }
    }

    /** An operation and so many before it identify a step of a procedure, if the numbers in the paths are left out. */
    private static final int CONTEXT = 3;

    private static final Pattern NUMBER = Pattern.compile("[0-9a-f]{8,}|\\d+");

    private final Restart restart;
    private final Consumer<SimulatedDisk> workOn;
    private final RandomGenerator random;
    private final ArrayDeque<String> latest = new ArrayDeque<>();
    private final Set<List<String>> steps = new LinkedHashSet<>();

    /** A kind of recovery is identified by the files that it finds and by its operations, without their numbers. */
    private final Set<Set<String>> recoveries = new HashSet<>();

    private int restarts;
    private @Nullable String failure;

    /** {@code workOn} starts a server on a disk within its cluster, and throws an {@link AssertionError} if it loses data later. */
    CrashPoints(SimulatedDisk disk, Restart restart, Consumer<SimulatedDisk> workOn, RandomGenerator random) {
        this.workOn = workOn;
        this.restart = restart;
        this.random = random;
        disk.afterEachChange(operation -> crashAfter(operation, disk));
    }

    private void crashAfter(String operation, SimulatedDisk disk) {
        latest.addLast(withoutNumbers(operation));
        if (latest.size() > CONTEXT + 1) {
            latest.removeFirst();
        }
        if (!steps.add(List.copyOf(latest))) {
            // The same step can meet other data. What a power loss leaves for certain changes only with an fsync.
            if (operation.startsWith("fsync")) {
                var _ = restart(disk.afterPowerLoss(), storyOf(Crash.LOSES_ALL, operation));
            }
            return;
        }
        Crash followed = Crash.values()[random.nextInt(Crash.values().length)];
        for (Crash crash : Crash.values()) {
            recover(crash.hit(disk), crash, storyOf(crash, operation), crash == followed);
        }
    }

    private void recover(SimulatedDisk left, Crash crash, String story, boolean isInterrupted) {
        SimulatedDisk untouched = left.afterKill();
        var kind = new HashSet<String>();
        left.paths().forEach(path -> kind.add(withoutNumbers(path)));
        left.afterEachChange(next -> {
            kind.add(withoutNumbers(next));
            if (isInterrupted) {
                var _ = restart(
                        left.afterRandomPowerLoss(),
                        story + ", and loses power during its restart after '" + next + "'");
            }
        });
        LogPosition found = restart(left, story);
        if (crash == Crash.KILL && found != null) {
            requireDurable(found, left, story + ", restarts and then loses power");
        }
        if (failure == null && recoveries.add(kind)) {
            try {
                workOn.accept(untouched);
            } catch (AssertionError | RuntimeException harm) {
                failure = story + ", restarts and works on, " + harm.getMessage();
            }
        }
    }

    private static String withoutNumbers(String text) {
        return NUMBER.matcher(text).replaceAll("N");
    }

    private static String storyOf(Crash crash, String operation) {
        return "if a server " + crash.text + " after '" + operation + "'";
    }

    /** A killed process leaves data in the page cache. The next one relies on it, so it must make it durable. */
    private void requireDurable(LogPosition found, SimulatedDisk disk, String story) {
        LogPosition again = restart(disk.afterPowerLoss(), story);
        if (again != null && !again.equals(found)) {
            failure = story + ", its log ends at " + again + ", although it ended at " + found + " after the restart";
        }
    }

    private @Nullable LogPosition restart(SimulatedDisk disk, String story) {
        if (failure != null) {
            return null;
        }
        restarts++;
        try {
            return restart.on(disk);
        } catch (AssertionError lost) {
            failure = story + ", " + lost.getMessage();
        } catch (RuntimeException refused) {
            failure = story + ", it does not start: " + refused.getMessage();
        }
        return null;
    }

    /** The operations after which the server has crashed, each with those before it. */
    Set<List<String>> steps() {
        return Collections.unmodifiableSet(steps);
    }

    int restarts() {
        return restarts;
    }

    /** The first crash that the server does not survive, with what goes wrong; null if there is none. */
    @Nullable
    String failure() {
        return failure;
    }
}
