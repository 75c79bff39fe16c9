package io.raftkv.server.localcluster;

import java.io.PrintStream;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Prints the events of a running cluster: important lines of the servers' logs, servers that die, and servers restarted
 * from another terminal.
 */
final class ClusterEvents {

    private static final int STEP_MILLIS = 200;

    /** Log lines about things that a supervisor has caused, or tells in its own words. */
    private static final Pattern TOLD_BETTER = Pattern.compile(
            "^\\S+ \\w+ +(Leadership|KvServer .*FAULT INJECTION|ClockPage|ClockComparison|PeerLink - (lost connection|cannot reach))");

    private final ProcessCluster cluster;
    private final PrintStream out;
    private final Map<LocalMember, LogTail> logs = new LinkedHashMap<>();
    private final Map<LocalMember, LocalProcess> alive = new HashMap<>();

    private final @Nullable Supervisor supervisor;
    private boolean logsShown;

    /** Must be created before the servers start, to see all their log lines. */
    ClusterEvents(ProcessCluster cluster, List<LocalMember> members, @Nullable Supervisor supervisor, PrintStream out) {
        this.supervisor = supervisor;
        this.cluster = cluster;
        this.out = out;
        members.forEach(member -> logs.put(member, new LogTail(member.logFile(cluster.directory()))));
    }

    /** Records the running processes, to detect when one of them ends. */
    void begin() {
        var state = cluster.state();
        state.members().forEach(member -> state.process(member).ifPresent(process -> alive.put(member, process)));
    }

    /**
     * Prints important log lines from now on. While a cluster starts, elections and unreachable peers are normal and
     * not worth printing.
     */
    synchronized void showLogs() {
        logsShown = true;
    }

    /** Waits briefly, and prints new events. */
    void step() throws InterruptedException {
        Thread.sleep(STEP_MILLIS);
        tellNewLines();
        var state = cluster.state();
        for (var member : state.members()) {
            var watched = alive.get(member);
            if (watched != null && !watched.isAlive()) {
                alive.remove(member);
                tellNewLines();
                if (state.process(member).equals(Optional.of(watched))
                        && (supervisor == null || !supervisor.explainsEndOf(member))
                        // explainsEndOf waits for a restart in progress, so the file may have changed.
                        && cluster.state().process(member).equals(Optional.of(watched))) {
                    out.println(
                            member.name() + " died (pid " + watched.pid() + "); its last line: " + lastLine(member));
                }
            }
            var current = state.process(member);
            if (current.isPresent() && current.get().isAlive() && !current.get().equals(alive.get(member))) {
                alive.put(member, current.get());
                out.println(member.name() + " is running again (pid "
                        + current.get().pid() + ")");
            }
        }
    }

    /** Whether the cluster was stopped on purpose. */
    boolean isStopped() {
        return cluster.state().processes().isEmpty();
    }

    /** Whether no server is running. */
    boolean isDead() {
        return alive.isEmpty();
    }

    private synchronized String lastLine(LocalMember member) {
        return Objects.requireNonNull(logs.get(member)).lastLine();
    }

    /** Prints what the servers have logged so far. Unlike {@link #step}, any thread may call it. */
    synchronized void tellNewLines() {
        logs.forEach((member, log) -> log.newLines().stream()
                .filter(line -> logsShown && LogTail.isImportant(line))
                .filter(line -> supervisor == null || !TOLD_BETTER.matcher(line).find())
                .forEach(line ->
                        out.println(member.name() + "| " + (supervisor == null ? line : supervisor.withNames(line)))));
    }
}
