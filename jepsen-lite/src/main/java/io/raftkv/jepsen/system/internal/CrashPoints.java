package io.raftkv.jepsen.system.internal;

import io.raftkv.jepsen.os.Poll;
import io.raftkv.jepsen.os.Shell;
import io.raftkv.jepsen.os.TestedProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Kills a server between two steps that belong together: at an fsync or a rename, or at a line of its log. For one thread. */
record CrashPoints(SystemServers servers, SystemMachines machines, RandomGenerator random) {

    /** Renames are rare, and a traced server is slow. */
    private static final Duration LONGEST_WAIT = Duration.ofSeconds(3);

    private static final String SYNCS = "fsync,fdatasync";

    /** With a question mark, strace passes over a call that the processor lacks. */
    private static final String RENAMES = "?rename,?renameat,renameat2";

    /** Waits for a random point, and kills a server that is reserved for it. Says where; empty if the point never came. */
    Optional<String> crash(long id) {
        int kind = Shell.knows("strace") ? random.nextInt(4) : 0;
        Optional<String> point = kind == 0
                ? atLine(id)
                : kind == 1 ? atCall(id, RENAMES, 1, "rename") : atCall(id, SYNCS, random.nextInt(1, 9), "fsync");
        servers.kill(id);
        return point;
    }

    private Optional<String> atLine(long id) {
        var line = new AtomicReference<String>();
        List<TestedProcess> processes = servers.table().processesOf(id);
        servers.log(id).atNextLine(text -> {
            line.set(text);
            processes.forEach(TestedProcess::sendKill);
        });
        Poll.until(LONGEST_WAIT, () -> line.get() != null);
        servers.log(id).atNextLine(text -> {});
        return Optional.ofNullable(line.get()).map(text -> "the line " + ClientProgram.shown(text));
    }

    /** Each thread has its own count. */
    private Optional<String> atCall(long id, String calls, int number, String name) {
        var command = new ArrayList<>(List.of(
                "strace",
                "-f",
                "-qq",
                "-o",
                "/dev/null",
                "-e",
                "trace=" + calls,
                "-e",
                "inject=" + calls + ":signal=KILL:when=" + number));
        servers.table().processesOf(id).stream()
                .map(server -> server.process().toHandle())
                .flatMap(server -> Stream.concat(Stream.of(server), server.descendants()))
                .forEach(server -> command.addAll(List.of("-p", Long.toString(server.pid()))));
        TestedProcess tracer = machines.startTool(command);
        try {
            Poll.until(LONGEST_WAIT, () -> !servers.table().isRunning(id) || !tracer.isAlive());
            return Poll.until(Duration.ofMillis(200), () -> !servers.table().isRunning(id))
                    ? Optional.of(name + " number " + number)
                    : Optional.empty();
        } finally {
            tracer.kill();
        }
    }
}
