package io.raftkv.jepsen.process;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of servers as processes.
 *
 * @param program the tested program
 * @param network how links are made faulty
 * @param clocks how clocks are set
 * @param logs directory that keeps the output of the servers after the run; null to discard it
 */
public record ProcessOptions(
        Program program,
        NetworkKind network,
        ClockKind clocks,
        @Nullable Path logs) {

    /** How links between servers are made faulty. */
    public enum NetworkKind {
        /** With a proxy on each link. */
        PROXY,
        /** With Linux packet filters, each server in its own network namespace. */
        NAMESPACES
    }

    /** How clocks are set. */
    public enum ClockKind {
        /** With a request to the server. */
        SERVER,
        /** With libfaketime, for the whole process. */
        FAKETIME
    }

    /** This project's server with proxies, which sets its own clock. */
    public static final ProcessOptions USUAL =
            new ProcessOptions(new Program.RaftKv(), NetworkKind.PROXY, ClockKind.SERVER, null);
}
