package io.raftkv.server.localcluster;

import io.raftkv.common.ProgressDeadline;
import io.raftkv.server.config.StartRefusedException;
import io.raftkv.server.localcluster.live.ElectionProgress;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs a cluster from a terminal. */
final class Foreground {

    private static final int OK = 0;
    private static final int FAILED = 1;
    private static final int STEP_MILLIS = 100;

    /** Begins the last line of a start. */
    private static final String PAGE = "watch it at:  ";

    private final List<LocalMember> members;
    private final PrintStream out;

    /** Whether there is nothing for the shutdown hook to stop. */
    private volatile boolean ended;

    /** Whether the shutdown hook is running. */
    private volatile boolean stopping;

    Foreground(List<LocalMember> members, PrintStream out) {
        this.members = members;
        this.out = out;
    }

    /**
     * Starts the servers and prints events until they are stopped, by Ctrl-C or from another terminal.
     *
     * @param supervisor null for servers as in production
     * @return the exit code
     */
    int run(ProcessCluster cluster, @Nullable Supervisor supervisor) throws InterruptedException {
        try (var elections = new ElectionProgress(supervisor == null ? List.of() : supervisor.traceFiles())) {
            return run(cluster, supervisor, elections);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private int run(ProcessCluster cluster, @Nullable Supervisor supervisor, ElectionProgress elections)
            throws IOException, InterruptedException {
        if (supervisor != null) {
            out.println("live page:    " + supervisor.address());
        }
        var watch = new ClusterEvents(cluster, members, supervisor, out);
        cluster.start(members);
        watch.begin();
        stopAtExit(() -> stop(cluster, watch));
        var announcements = new Announcements(members, out, Announcements.WaitPolicy.ORDINARY);
        try (var view = new ClusterView(members)) {
            while (!watch.isStopped()) {
                if (!announcements.isComplete() && watch.lacksMajority()) {
                    ended = true;
                    return noMajority(cluster);
                }
                if (!announcements.isComplete()) {
                    announcements.update(view, watch.state());
                    if (announcements.isComplete()) {
                        watch.showLogs();
                        announcePage(cluster, supervisor);
                        elections.close(); // or the first trace files could never be freed
                    } else if (supervisor != null) {
                        announcements.explainDelay(elections::whyNoLeader);
                    }
                }
                watch.step();
            }
        } catch (StartRefusedException lostFile) {
            ended = true;
            cluster.stop(watch.state());
            throw new StartRefusedException(
                    "the servers were stopped, because their directory was deleted, moved or damaged while they ran: "
                            + lostFile.getMessage(),
                    lostFile);
        }
        if (!stopping) {
            out.println("stopped by another terminal");
            ended = true;
        }
        return OK;
    }

    private static void stop(ProcessCluster cluster, ClusterEvents watch) {
        try {
            cluster.stop();
        } catch (StartRefusedException lostFile) {
            cluster.stop(watch.state());
        }
    }

    private int noMajority(ProcessCluster cluster) {
        cluster.stop();
        out.println("too many servers have died to elect a leader, so the cluster was stopped; see their logs in "
                + cluster.directory()
                + ". To begin anew, delete that directory; to save data, see kv-server/docs/recovery.md");
        return FAILED;
    }

    private void announcePage(ProcessCluster cluster, @Nullable Supervisor supervisor) {
        if (supervisor != null) {
            supervisor.ready();
            out.println("cut it with:  " + cluster.command("isolate leader"));
            out.println(PAGE + supervisor.address());
        }
    }

    /**
     * Starts a supervised cluster in the background, shows its output until it is ready, and returns.
     *
     * @param command starts it in the foreground
     * @return the exit code
     */
    int startInBackground(ProcessCluster cluster, List<String> command) throws IOException, InterruptedException {
        Path log = cluster.directory().resolve("cluster.log");
        Files.deleteIfExists(log);
        Files.createFile(
                log,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"))); // it has the token
        var output = new LogTail(log);
        Process supervisor = ServerLauncher.inBackground(command, log).start();
        var deadline = new ProgressDeadline(ProgressDeadline.LIMIT, LocalProcess.of(supervisor.toHandle())::isBusy);
        while (!deadline.hasPassed()) {
            boolean hasEnded = supervisor.waitFor(STEP_MILLIS, TimeUnit.MILLISECONDS);
            for (String line : output.newLines()) {
                out.println(line);
                if (line.startsWith(PAGE)) {
                    out.println("its events go to " + log);
                    return keepsRunning(cluster);
                }
            }
            if (hasEnded) {
                return Math.max(FAILED, supervisor.exitValue());
            }
        }
        var list = askMembers(cluster);
        // The cluster's file may not list all of them yet.
        var processes = Stream.concat(Stream.of(supervisor.toHandle()), supervisor.descendants())
                .toList();
        processes.forEach(ProcessHandle::destroyForcibly);
        return notReady(cluster, list);
    }

    private int keepsRunning(ProcessCluster cluster) {
        out.println("the cluster keeps running; stop it with: " + cluster.command("stop"));
        return OK;
    }

    private int notReady(ProcessCluster cluster, MemberList list) {
        cluster.stop();
        var outside = list.outside(members).stream().map(MemberList::nameOf).toList();
        out.println("the cluster is not ready, and was stopped; see the logs in " + cluster.directory()
                + (outside.isEmpty()
                        ? ProgressDeadline.ADVICE
                        : "; its members " + outside + " are not started by this command, so start them first"));
        return FAILED;
    }

    private MemberList askMembers(ProcessCluster cluster) {
        return MemberList.ask(cluster.state().active(), members);
    }

    /**
     * Starts servers without a supervisor, and returns when they are ready.
     *
     * @return the exit code
     */
    int startOnly(ProcessCluster cluster) throws InterruptedException {
        var watch = new ClusterEvents(cluster, members, null, out);
        cluster.start(members);
        watch.begin();
        var announcements = new Announcements(members, out, Announcements.WaitPolicy.ORDINARY);
        var deadline = cluster.newDeadline();
        try (var view = new ClusterView(members)) {
            while (!announcements.isComplete()) {
                if (watch.lacksMajority()) {
                    return noMajority(cluster);
                } else if (deadline.hasPassed()) {
                    return notReady(cluster, askMembers(cluster));
                }
                watch.step();
                announcements.update(view, watch.state());
            }
        }
        return keepsRunning(cluster);
    }

    /**
     * Starts the servers in this JVM, which runs until it receives a signal.
     *
     * @param debugPort where this JVM listens for a debugger, if the servers must wait for one; otherwise null
     */
    int runInProcess(Path clusterDir, @Nullable Integer debugPort) throws InterruptedException {
        LocalLayout.requireFreePorts(members, clusterDir);
        var file = new ClusterFile(clusterDir);
        file.write(LocalClusterState.stopped(members));
        var cluster = InProcessCluster.start(members, clusterDir);
        file.write(LocalClusterState.inThisProcess(members));
        stopAtExit(() -> {
            cluster.close();
            file.write(LocalClusterState.stopped(members));
        });
        var announcements = new Announcements(members, out, Announcements.WaitPolicy.OF_A_DEBUGGER);
        try (var view = new ClusterView(members)) {
            while (!announcements.isComplete()) {
                announcements.update(view);
                Thread.sleep(STEP_MILLIS);
            }
            if (debugPort != null) {
                LocalMember leader = cluster.stopClockWhenIdle(view);
                out.println("the servers' clock stands still, and they wait for a debugger at " + LocalMember.HOST + ":"
                        + debugPort);
                out.println("attach it, set the breakpoints of raft-core/docs/debugging.md, and put at the leader, "
                        + leader.name() + ":");
                out.println("  " + ScriptPath.of("kv-client/bin/kvctl") + " --endpoints=" + leader.endpoint()
                        + " --command-timeout=24h put greeting hello");
            }
        }
        Thread.currentThread().join();
        return OK;
    }

    /**
     * After a signal, stops the servers and ends the JVM with exit status 0. Otherwise the JVM would exit with the
     * signal's code.
     */
    private void stopAtExit(Runnable stop) {
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> {
                            if (!ended) {
                                stopping = true;
                                out.println();
                                out.println("stopping");
                                stop.run();
                                out.println("stopped");
                                Runtime.getRuntime().halt(OK);
                            }
                        },
                        "stop"));
    }
}
