package io.raftkv.server.localcluster;

import java.io.PrintStream;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Prints the status of a local cluster's servers. */
final class StatusTable {

    private static final String ROW = "%-5s %-8s %-8s %-17s %-9s %6s %10s %10s %10s %10s%n";

    private StatusTable() {}

    static void print(LocalClusterState state, Map<LocalMember, LocalStatus> statuses, PrintStream out) {
        out.printf(ROW, "NAME", "PROCESS", "PID", "ENDPOINT", "ROLE", "TERM", "APPLIED", "DB SIZE", "LAST", "COMMIT");
        for (var member : state.members()) {
            var status = statuses.get(member);
            out.printf(
                    ROW,
                    member.name(),
                    process(state, member),
                    state.process(member)
                            .map(process -> Long.toString(process.pid()))
                            .orElse("-"),
                    member.endpoint(),
                    role(status),
                    status == null ? "-" : Long.toString(status.term()),
                    status == null ? "-" : Long.toString(status.appliedIndex()),
                    status == null ? "-" : Long.toString(status.dbBytes()),
                    status == null ? "-" : Long.toString(status.lastIndex()),
                    status == null ? "-" : Long.toString(status.commitIndex()));
        }
    }

    private static String process(LocalClusterState state, LocalMember member) {
        var process = state.process(member);
        if (process.isEmpty()) {
            return "stopped";
        }
        if (!process.get().isAlive()) {
            return "dead";
        }
        return process.get().isPaused() ? "paused" : "running";
    }

    private static String role(@Nullable LocalStatus status) {
        if (status == null) {
            return "no answer";
        }
        if (status.isLeader()) {
            return "leader";
        }
        return status.hasLeader() ? "follower" : "no leader";
    }
}
