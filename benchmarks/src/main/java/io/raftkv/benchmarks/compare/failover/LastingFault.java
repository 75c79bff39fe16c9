package io.raftkv.benchmarks.compare.failover;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftkv.benchmarks.compare.kv.ComparedServers;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/** The faults of {@code failover --faults}. Disks are slowed down with strace, which works for servers in any language. */
enum LastingFault {
    TERM("the leader gets SIGTERM"),
    KILL("the leader is killed"),
    FREEZE("the leader is frozen"),
    LEADER_DISK("the leader's disk stalls"),
    FOLLOWER_DISK("a follower's disk stalls"),
    SLOW_DISKS("fsync takes 1.2 s everywhere"),
    SLOW_DISKS_KILL("fsync takes 0.6 s, and the leader is killed");

    /** Ends a fault. */
    interface Repair {
        void run() throws IOException, InterruptedException;
    }

    private static final Duration STALL = Duration.ofMinutes(1);

    private final String title;

    LastingFault(String title) {
        this.title = title;
    }

    String title() {
        return title;
    }

    /** Begins this fault at three servers, and adds the steps that end it to {@code repairs}. */
    void inject(ComparedServers servers, int leader, List<Repair> repairs) throws IOException, InterruptedException {
        long[] pids = {servers.pid(leader), servers.pid((leader + 1) % 3), servers.pid((leader + 2) % 3)};
        switch (this) {
            case TERM, KILL -> {
                signal(name(), pids[0]);
                repairs.add(() -> {
                    servers.kill(leader);
                    servers.start(leader);
                });
            }
            case FREEZE -> {
                signal("STOP", pids[0]);
                repairs.add(() -> signal("CONT", pids[0]));
            }
            case LEADER_DISK -> delayFsyncs(STALL, repairs, pids[0]);
            case FOLLOWER_DISK -> delayFsyncs(STALL, repairs, pids[1]);
            case SLOW_DISKS -> delayFsyncs(Duration.ofMillis(1_200), repairs, pids);
            case SLOW_DISKS_KILL -> {
                delayFsyncs(Duration.ofMillis(600), repairs, pids[1], pids[2]);
                KILL.inject(servers, leader, repairs);
            }
        }
    }

    private static void signal(String name, long pid) throws IOException, InterruptedException {
        if (new ProcessBuilder("sh", "-c", "kill -s " + name + " " + pid)
                        .start()
                        .waitFor()
                != 0) {
            throw new IOException("cannot send SIG" + name + " to the server with process id " + pid);
        }
    }

    private static void delayFsyncs(Duration delay, List<Repair> repairs, long... pids) throws IOException {
        for (long pid : pids) {
            var strace = new ProcessBuilder(
                            "strace",
                            "-f",
                            "--output=/dev/null",
                            "--trace=fsync,fdatasync",
                            "--inject=fsync,fdatasync:delay_enter=" + delay.toMillis() + "ms",
                            "--attach=" + pid)
                    .start();
            repairs.add(() -> strace.destroyForcibly().waitFor());
            String answer = String.valueOf(strace.errorReader(UTF_8).readLine());
            if (!answer.contains(" attached")) {
                throw new IOException(
                        "cannot slow down a disk; run as root, or set kernel.yama.ptrace_scope=0: " + answer);
            }
        }
    }

    /** The name for {@code --faults}. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
