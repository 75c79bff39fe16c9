package io.raftkv.server.localcluster;

import io.raftkv.common.ProgressDeadline;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Prints the progress of a starting cluster: each server when it is ready, the leader, and example commands. Called
 * repeatedly until the cluster is ready.
 */
final class Announcements {

    /** How long the suggested commands wait for a server, as flags that each begin with a space. */
    enum WaitPolicy {
        /** The default timeouts of the commands. */
        ORDINARY("", ""),
        /**
         * For servers in a debugger. The clocks of clients keep running at a breakpoint: the time for the command runs out,
         * and {@code etcdctl} drops a connection whose probes are not answered.
         */
        OF_A_DEBUGGER(" --command-timeout=1h", " --keepalive-timeout=1h");

        private final String flags;
        private final String etcdctlFlags;

        WaitPolicy(String flags, String moreOfEtcdctl) {
            this.flags = flags;
            this.etcdctlFlags = flags + moreOfEtcdctl;
        }
    }

    /** How long a start may show no progress before the reason is printed. */
    private static final Duration SILENCE = Duration.ofSeconds(6);

    private static final Duration FOR_STRAGGLERS = ProgressDeadline.scale(Duration.ofSeconds(15));

    private List<LocalMember> members;
    private final PrintStream out;
    private final WaitPolicy timeout;
    private final long startNanos = System.nanoTime();
    private final Set<LocalMember> ready = new HashSet<>();
    private @Nullable ProgressDeadline forStragglers;
    private boolean complete;
    private Set<LocalMember> answering = Set.of();
    private long progressNanos = startNanos;
    private String lastReason = "";

    Announcements(List<LocalMember> members, PrintStream out, WaitPolicy timeout) {
        this.members = members;
        this.out = out;
        this.timeout = timeout;
    }

    /** Prints what has changed since the last call. */
    void update(ClusterView view) {
        update(view, LocalClusterState.inThisProcess(members));
    }

    /** The same for servers that have processes of their own, and may have ended. */
    void update(ClusterView view, LocalClusterState state) {
        if (complete) {
            return;
        }
        members = state.members();
        var statuses = view.ask();
        answering = statuses.keySet();
        for (var member : statuses.keySet()) {
            if (ready.add(member)) {
                progressNanos = System.nanoTime();
                out.printf(Locale.ROOT, "%s ready after %s: %s%n", member.name(), elapsed(), member.clientUrl());
            }
        }
        var leader = ClusterView.leader(statuses);
        var starting = members.stream()
                .filter(member -> !ready.contains(member) && state.isAlive(member))
                .toList();
        if (leader.isPresent() && (starting.isEmpty() || hasWaitedFor(starting, state))) {
            complete = true;
            out.printf(
                    Locale.ROOT,
                    "%s leads (term %d); the cluster took %s%n",
                    leader.get().getKey().name(),
                    leader.get().getValue().term(),
                    elapsed());
            members.stream()
                    .filter(member -> !ready.contains(member) || !state.isAlive(member))
                    .forEach(member -> out.println("the cluster runs without " + member.name() + ", which "
                            + (state.isAlive(member) ? "does not answer yet" : "has died")));
            printWhatToTry();
        }
    }

    /** A majority is a running cluster, so the others are awaited only while they work. */
    private boolean hasWaitedFor(List<LocalMember> starting, LocalClusterState state) {
        if (forStragglers == null) {
            forStragglers = new ProgressDeadline(
                    FOR_STRAGGLERS,
                    () -> starting.stream()
                            .flatMap(member -> state.process(member).stream())
                            .anyMatch(LocalProcess::isBusy));
        }
        return forStragglers.hasPassed();
    }

    /** If the start has stalled, prints the reason, unless that is the same as last time. */
    void explainDelay(Supplier<String> whyNoLeader) {
        if (System.nanoTime() - progressNanos < SILENCE.toNanos()) {
            return;
        }
        progressNanos = System.nanoTime();
        var silent = members.stream()
                .filter(member -> !answering.contains(member))
                .map(LocalMember::name)
                .toList();
        String reason = silent.isEmpty()
                ? "no leader yet: " + whyNoLeader.get()
                : "not ready yet: no answer from " + String.join(", ", silent);
        if (!reason.equals(lastReason)) {
            lastReason = reason;
            out.println(reason);
        }
    }

    /** Whether there is a leader and no server is still awaited, and this was printed. */
    boolean isComplete() {
        return complete;
    }

    private void printWhatToTry() {
        var endpoints = members.stream().map(LocalMember::endpoint).collect(Collectors.joining(","));
        out.println();
        out.println("endpoints: " + endpoints);
        out.println("try:");
        var client = isOnPath("etcdctl")
                ? "  ETCDCTL_API=3 etcdctl --endpoints=" + endpoints + timeout.etcdctlFlags
                : "  " + ScriptPath.of("kv-client/bin/kvctl") + " --endpoints=" + endpoints + timeout.flags;
        out.println(client + " put greeting hello");
        out.println(client + " get greeting");
        out.println();
    }

    private String elapsed() {
        return String.format(
                Locale.ROOT,
                "%.1f s",
                Duration.ofNanos(System.nanoTime() - startNanos).toMillis() / 1000.0);
    }

    private static boolean isOnPath(String program) {
        var path = System.getenv("PATH");
        return path != null
                && Arrays.stream(path.split(":"))
                        .anyMatch(directory -> Files.isExecutable(Path.of(directory, program)));
    }
}
