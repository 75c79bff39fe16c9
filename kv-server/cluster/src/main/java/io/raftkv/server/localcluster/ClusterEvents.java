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
    private final Map<String, LogTail> logs = new LinkedHashMap<>();
    private final Map<LocalMember, LocalProcess> alive = new HashMap<>();

    /** The last process of each server, even if it has ended before it was first seen. */
    private final Map<LocalMember, LocalProcess> latest = new HashMap<>();

    private final @Nullable Supervisor supervisor;
    private volatile boolean logsShown;

    /** As of the last step. */
    private volatile LocalClusterState state;

    /** Must be created before the servers start, to see all their log lines. */
    ClusterEvents(ProcessCluster cluster, List<LocalMember> members, @Nullable Supervisor supervisor, PrintStream out) {
        this.supervisor = supervisor;
        this.cluster = cluster;
        this.out = out;
        this.state = LocalClusterState.stopped(members);
        members.forEach(member -> logs.put(member.name(), new LogTail(member.logFile(cluster.directory()))));
    }

    /** Records the running processes, to detect when one of them ends. */
    void begin() {
        state = cluster.state();
        state.members().forEach(member -> state.process(member).ifPresent(process -> alive.put(member, process)));
        latest.putAll(alive);
    }

    /**
     * Prints important log lines from now on. While a cluster starts, elections and unreachable peers are normal and
     * not worth printing.
     */
    void showLogs() {
        logsShown = true;
    }

    /** Waits briefly, and prints new events. */
    void step() throws InterruptedException {
        Thread.sleep(STEP_MILLIS);
        tellNewLines();
        var before = state.members();
        state = cluster.state();
        for (var member : before) {
            if (!state.members().contains(member)) {
                alive.remove(member);
                out.println(member.name() + " is removed from the cluster");
            }
        }
        for (var member : state.members()) {
            followLog(member);
            var watched = alive.get(member);
            if (watched != null && !watched.isAlive()) {
                alive.remove(member);
                tellNewLines();
                if (state.process(member).equals(Optional.of(watched))) {
                    explainEnd(member, watched);
                }
            }
            var current = state.process(member);
            if (current.isPresent() && !current.equals(Optional.ofNullable(latest.put(member, current.get())))) {
                alive.put(member, current.get());
                out.println(member.name() + (before.contains(member) ? " is running again" : " starts") + " (pid "
                        + current.get().pid() + ")");
            }
        }
    }

    private synchronized void followLog(LocalMember member) {
        logs.computeIfAbsent(member.name(), _ -> new LogTail(member.logFile(cluster.directory())));
    }

    private void explainEnd(LocalMember member, LocalProcess process) {
        if (supervisor != null && supervisor.explainsEndOf(member, process)) {
            return;
        }
        // Its own data may be an old copy, so only the others can tell whether it has been removed.
        boolean saysRemoved = lastLine(member).contains("was removed from the cluster");
        var list = logsShown || saysRemoved ? new Membership(cluster).refresh() : MemberList.UNKNOWN;
        if (!cluster.state().process(member).equals(Optional.of(process))) {
            return;
        }
        if (!saysRemoved) {
            out.println(member.name() + " died (pid " + process.pid() + "); its last line: "
                    + cluster.withLocalAdvice(member.name(), lastLine(member)));
        } else if (list.isConfirmed() && !list.lacks(member)) {
            out.println(member.name() + " died, because its data is that of a former member; repair it with: "
                    + cluster.command("rebuild " + member.name()));
        } else {
            out.println(member.name() + " has ended, because its member was removed from the cluster");
        }
    }

    /** The servers and their processes, as of the last step. It is still known if the cluster's file is not. */
    LocalClusterState state() {
        return state;
    }

    /** Whether the cluster was stopped on purpose. */
    boolean isStopped() {
        return cluster.state().processes().isEmpty();
    }

    /** Whether so many servers have died that the others cannot elect a leader. Asks them, because some may have been removed. */
    boolean lacksMajority() {
        if (alive.size() == state.members().size()) {
            return false;
        }
        var running = state.members().stream().filter(alive::containsKey).toList();
        var list = MemberList.ask(running, state.members());
        var voters =
                list.members().stream().filter(member -> !member.getLearner()).toList();
        long dead = state.members().stream()
                .filter(server -> !running.contains(server)
                        && list.find(server).filter(voters::contains).isPresent())
                .count();
        return running.isEmpty() || (dead > 0 && 2 * dead >= voters.size());
    }

    private synchronized String lastLine(LocalMember member) {
        return Objects.requireNonNull(logs.get(member.name())).lastLine();
    }

    /** Prints what the servers have logged so far. Unlike {@link #step}, any thread may call it. */
    synchronized void tellNewLines() {
        logs.forEach((name, log) -> log.newLines().stream()
                .filter(line -> logsShown && LogTail.isImportant(line))
                .filter(line -> supervisor == null || !TOLD_BETTER.matcher(line).find())
                .map(line -> cluster.withLocalAdvice(name, line))
                .forEach(line -> out.println(name + "| " + (supervisor == null ? line : supervisor.withNames(line)))));
    }
}
