package io.raftkv.server.localcluster;

import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Runs a cluster from a terminal. */
final class Foreground {

    private static final int OK = 0;
    private static final int FAILED = 1;
    private static final int STEP_MILLIS = 100;

    /** How long a detached cluster may take to become ready. */
    private static final Duration START_PATIENCE = Duration.ofSeconds(60);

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
     * @return the exit code
     */
    int run(ProcessCluster cluster) throws InterruptedException {
        var watch = new ClusterEvents(cluster, members, out);
        cluster.start(members);
        watch.begin();
        stopAtExit(cluster::stop);
        var announcements = new Announcements(members, out, Announcements.Patience.ORDINARY);
        try (var view = new ClusterView(members)) {
            while (!watch.isStopped()) {
                if (watch.isDead() && !announcements.isComplete()) {
                    out.println("all servers failed to start");
                    ended = true;
                    return FAILED;
                }
                announcements.update(view);
                if (announcements.isComplete()) {
                    watch.showLogs();
                }
                watch.step();
            }
        }
        if (!stopping) {
            out.println("stopped by another terminal");
            ended = true;
        }
        return OK;
    }

    /**
     * Starts the servers, and returns when they are ready.
     *
     * @return the exit code
     */
    int startOnly(ProcessCluster cluster) throws InterruptedException {
        var watch = new ClusterEvents(cluster, members, out);
        cluster.start(members);
        watch.begin();
        var announcements = new Announcements(members, out, Announcements.Patience.ORDINARY);
        long deadline = System.nanoTime() + START_PATIENCE.toNanos();
        try (var view = new ClusterView(members)) {
            while (!announcements.isComplete()) {
                if (watch.isDead() || System.nanoTime() > deadline) {
                    out.println("the cluster is not ready; see the logs, and run " + cluster.command("status"));
                    return FAILED;
                }
                announcements.update(view);
                watch.step();
            }
        }
        out.println("the cluster keeps running; stop it with: " + cluster.command("stop"));
        return OK;
    }

    /** Starts the servers in this JVM, which runs until it receives a signal. */
    int runInProcess(Path clusterDir) throws InterruptedException {
        LocalLayout.requireFreePorts(members, clusterDir);
        var file = new ClusterFile(clusterDir);
        file.write(LocalClusterState.stopped(members));
        var cluster = InProcessCluster.start(members, clusterDir);
        file.write(LocalClusterState.inThisProcess(members));
        stopAtExit(() -> {
            cluster.close();
            file.write(LocalClusterState.stopped(members));
        });
        var announcements = new Announcements(members, out, Announcements.Patience.OF_A_DEBUGGER);
        try (var view = new ClusterView(members)) {
            while (!announcements.isComplete()) {
                announcements.update(view);
                Thread.sleep(STEP_MILLIS);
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
