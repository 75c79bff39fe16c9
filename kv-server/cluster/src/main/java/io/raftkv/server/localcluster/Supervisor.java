package io.raftkv.server.localcluster;

import io.raftkv.raft.internal.storage.FileTrouble;
import io.raftkv.raft.internal.transport.PeerSurvey;
import io.raftkv.server.config.StartRefusedException;
import io.raftkv.server.localcluster.live.LiveTrace;
import io.raftkv.server.localcluster.live.PageServer;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes a local cluster one that can be cut and watched. It runs in the process that has started the servers, for as long
 * as they do: it carries their links, follows their traces, and serves the live page.
 */
final class Supervisor implements AutoCloseable {

    /** Low enough that a few seconds of puts cause a snapshot. */
    static final int SNAPSHOT_COUNT = 1000;

    static final int CATCHUP_ENTRIES = 100;

    /** The servers of a test end before the optimizing compiler would pay off. */
    private static final String SHORT_LIVED = "-XX:TieredStopAtLevel=1 -XX:-UseTransparentHugePages ";

    private static final int POLL_MILLIS = 20;
    private static final int PRESENT_MILLIS = 250;
    private static final int DEFAULT_ELECTION_MILLIS = 1000;
    private static final Duration CLIENT_TIMEOUT = Duration.ofSeconds(5);

    private volatile List<LocalMember> members;
    private final boolean startsInSlowMotion;
    private final SlowMotion slowMotion;
    private final PrintStream out;
    private final LocalNetwork network;
    private final LocalClients clients;
    private final ProcessCluster cluster;
    private final LiveTrace trace;
    private final LiveCommands commands;
    private final PageServer page;
    private final List<Path> files;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("traces").daemon().factory());

    /** Questions to the servers may take seconds, and must not hold the traces up. */
    private final ScheduledExecutorService surveys = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("members").daemon().factory());

    /** While a cluster starts, the terminal shows only its progress. */
    private volatile boolean isReady;

    /** Null unless the commands come from a test. */
    private volatile @Nullable Runnable beforeCommandOfTest;

    /**
     * Must be created before the servers start.
     *
     * @param plain the cluster, with servers as in production
     * @param html the explorer
     */
    Supervisor(
            ProcessCluster plain, List<LocalMember> members, boolean startsInSlowMotion, String html, PrintStream out)
            throws IOException {
        this.members = members;
        this.startsInSlowMotion = startsInSlowMotion;
        this.out = out;
        Path directory = plain.directory();
        Path kept = ServerLauncher.traces(directory);
        Path traces = Files.createDirectories(Files.isDirectory(kept) ? kept : directory.resolve("live"));
        Files.setPosixFilePermissions(
                traces, PosixFilePermissions.fromString("rwx------")); // they show keys and values
        var all = Stream.concat(members.stream(), LocalLayout.spare(members).stream())
                .sorted(Comparator.comparingInt(LocalMember::number))
                .toList();
        files = members.stream().map(member -> member.traceFile(traces)).toList();
        network = new LocalNetwork(members, all);
        slowMotion = new SlowMotion(() -> this.members, network);
        clients = new LocalClients(() -> slowMotion.stretch(CLIENT_TIMEOUT));
        cluster = plain.withEnvironment(member -> environment(member, member.traceFile(traces)));
        trace = new LiveTrace(
                all.stream().map(member -> member.traceFile(traces)).toList(),
                () -> slowMotion.stretch(electionTimeout()),
                System::nanoTime,
                this::tell);
        all.forEach(server -> trace.nameAddress(server.peerUrl(), server.name()));
        commands = new LiveCommands(cluster, all, network, slowMotion, clients, trace, out);
        page = new PageServer(html, trace, this::execute);
        new SupervisorFile(LocalProcess.of(ProcessHandle.current()), page.address()).write(directory);
        var _ = timer.scheduleWithFixedDelay(this::poll, 0, POLL_MILLIS, TimeUnit.MILLISECONDS);
        var _ = timer.scheduleWithFixedDelay(slowMotion::updateClocks, 0, PRESENT_MILLIS, TimeUnit.MILLISECONDS);
        var _ = timer.scheduleWithFixedDelay(this::showPresent, 0, PRESENT_MILLIS, TimeUnit.MILLISECONDS);
        var _ = surveys.scheduleWithFixedDelay(this::followMembers, 0, PRESENT_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Variables and not flags, so that the user's own variables can take precedence. */
    private Map<String, String> environment(LocalMember member, Path traceFile) {
        var variables = new HashMap<>(Map.of(
                "RAFTKV_SNAPSHOT_COUNT", Integer.toString(SNAPSHOT_COUNT),
                "RAFTKV_SNAPSHOT_CATCHUP_ENTRIES", Integer.toString(CATCHUP_ENTRIES)));
        variables.keySet().removeIf(name -> setting(name) != null);
        variables.put("RAFTKV_TRACE_FILE", traceFile.toString());
        variables.put("RAFTKV_ENABLE_FAULT_INJECTION", "true");
        variables.put(
                "RAFTKV_JAVA_OPTS",
                (beforeCommandOfTest == null ? "" : SHORT_LIVED)
                        + System.getenv().getOrDefault("RAFTKV_JAVA_OPTS", "") + " " + network.jvmFlag(member) + " -D"
                        + PeerSurvey.WAIT_PROPERTY + "=false"); // each server is told all members
        return variables;
    }

    private static @Nullable String setting(String variable) {
        return System.getenv().getOrDefault(variable, System.getenv(variable.replace("RAFTKV_", "ETCD_")));
    }

    private static Duration electionTimeout() {
        String own = setting("RAFTKV_ELECTION_TIMEOUT");
        return Duration.ofMillis(
                own != null && own.matches("\\d{1,9}") ? Long.parseLong(own) : DEFAULT_ELECTION_MILLIS);
    }

    /** The cluster, with servers that use this supervisor. */
    ProcessCluster cluster() {
        return cluster;
    }

    List<Path> traceFiles() {
        return files;
    }

    /** The address of the live page. */
    URI address() {
        return page.address();
    }

    /** All servers have started and there is a leader. */
    void ready() {
        isReady = true;
        if (startsInSlowMotion) {
            slowMotion.set(true);
        }
    }

    /** Must be called when the process of a server has ended. Returns whether a command has ended it. */
    boolean explainsEndOf(LocalMember member, LocalProcess process) {
        try {
            return commands.hasEnded(member, process);
        } catch (IOException e) {
            giveUp(e);
            return false;
        }
    }

    /** A line of a server's log, with names in place of ids. */
    String withNames(String line) {
        return trace.withNames(line);
    }

    private void tell(String sentence) {
        if (isReady) {
            out.println(sentence);
        }
    }

    /**
     * From now on, each command returns only when it has taken effect.
     *
     * @param beforeCommand prints the events that must stand before those of the command
     */
    void serveTest(Runnable beforeCommand) {
        beforeCommandOfTest = beforeCommand;
    }

    String execute(List<String> words) {
        Runnable before = beforeCommandOfTest;
        if (before != null) {
            before.run();
        }
        showPresent();
        String result = before == null ? commands.execute(words) : commands.executeAndWait(words);
        showPresent();
        return result;
    }

    private void poll() {
        try {
            trace.poll();
        } catch (IOException | RuntimeException e) {
            giveUp(e);
        }
    }

    private void giveUp(Exception e) {
        out.println("cannot follow the servers' traces, so no more steps are shown until the cluster is restarted: "
                + (e instanceof IOException trouble ? FileTrouble.reason(trouble) : e));
        timer.shutdown();
        trace.giveUp();
    }

    /** A server that is down when a client removes it cannot tell anybody. */
    private void followMembers() {
        try {
            var state = cluster.state();
            var listed = trace.members();
            if (isReady
                    && !listed.isEmpty()
                    && state.members().stream()
                            .anyMatch(server -> !state.isAlive(server) && !listed.contains(server.name()))) {
                var _ = new Membership(cluster).refresh();
            }
        } catch (StartRefusedException lostFile) {
            // The foreground says so, and ends this process.
        }
    }

    private synchronized void showPresent() {
        try {
            var state = cluster.state();
            if (!state.members().equals(members)) {
                var former = members;
                members = state.members();
                network.setMembers(members);
                for (var server : former) {
                    if (!members.contains(server)) {
                        commands.forget(server);
                    }
                }
            }
            trace.setPresent(new TreeMap<>(Map.of(
                    "paused",
                            members.stream()
                                    .filter(state::isPaused)
                                    .map(LocalMember::name)
                                    .toList(),
                    "clientTimeout", slowMotion.stretch(CLIENT_TIMEOUT).toSeconds(),
                    "isSlowMotion", slowMotion.isOn(),
                    "faults", commands.faults())));
        } catch (IOException e) {
            giveUp(e);
        } catch (StartRefusedException lostFile) {
            // The foreground says so, and ends this process.
        }
    }

    @Override
    public void close() throws IOException {
        timer.shutdown();
        surveys.shutdown();
        page.close();
        trace.close();
        clients.close();
        slowMotion.close();
        network.close();
    }
}
