package io.raftkv.jepsen.mutant;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/**
 * What a build is put to, but for the seed: a test of three servers.
 *
 * @param workload name of the workload
 * @param faults names of nemeses joined by {@code +}, or the file beside this class with the schedule of a directed test
 * @param nodes how many servers
 * @param seconds how long clients work and faults happen
 */
public record Trial(String workload, String faults, int nodes, int seconds) {

    private static final String SCHEDULE = ".txt";

    private static final String LENGTH = "raftkv.jepsen.trial-seconds";

    /** Whether the length of the runs was chosen, as {@code .ci/nightly} does. */
    static final boolean AT_NIGHT = System.getProperty(LENGTH) != null;

    /** Enough for most mistakes. */
    private static final int SECONDS = Integer.getInteger(LENGTH, 20);

    /** What {@code jepsen-lite run} does without any flag: another test for each seed. */
    static final Trial DRAWN = new Trial("drawn", "drawn", 0, 0);

    /** Three servers. */
    static Trial of(String workload, String faults) {
        return new Trial(workload, faults, 3, SECONDS);
    }

    public boolean isDrawn() {
        return equals(DRAWN);
    }

    /** The same with another number of servers. */
    Trial nodes(int other) {
        return new Trial(workload, faults, other, seconds);
    }

    /** The same with another length. */
    Trial seconds(int other) {
        return new Trial(workload, faults, nodes, other);
    }

    /** Whether the faults were written down for one kind of mistake, and not drawn. */
    public boolean isDirected() {
        return faults.endsWith(SCHEDULE);
    }

    /** The schedule of a directed test. */
    public String schedule() {
        try (var file = Objects.requireNonNull(Trial.class.getResourceAsStream(faults), faults)) {
            return new String(file.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
