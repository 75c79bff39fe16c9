package io.raftkv.server.localcluster;

import io.raftkv.raft.internal.storage.FileTrouble;
import io.raftkv.server.config.StartRefusedException;
import io.raftkv.server.observe.Meters;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Starts servers as processes that keep running after this one has ended.
 *
 * @param script the path of {@code kv-server}
 * @param environment the variables that a server gets in addition to those of this process
 * @param listener learns of each process before the server runs in it. It must see to the server's end, which then runs in a session
 *     of its own: Linux divides the processors among sessions first, so on a busy machine the servers need not share one part
 */
record ServerLauncher(
        Path script,
        Function<LocalMember, Map<String, String>> environment,
        @Nullable StartListener listener) {

    /** Is called when a new child process exists. If it fails, or this process ends meanwhile, the child ends without effect. */
    interface StartListener {
        void childExists() throws IOException;
    }

    ServerLauncher(Path script, Function<LocalMember, Map<String, String>> environment) {
        this(script, environment, null);
    }

    /** The system property with the directory of {@code kv-server}. The script {@code cluster} sets it. */
    static final String BIN_PROPERTY = "raftkv.bin";

    /** If this directory exists, servers write their traces there. */
    static Path traces(Path clusterDir) {
        return clusterDir.resolve("traces");
    }

    static ServerLauncher fromSystemProperty() {
        var bin = System.getProperty(BIN_PROPERTY);
        if (bin == null) {
            throw new StartRefusedException(
                    "the system property " + BIN_PROPERTY + " is not set; use kv-server/bin/cluster");
        }
        return new ServerLauncher(Path.of(bin, "kv-server"), member -> Map.of());
    }

    ServerLauncher withListener(StartListener other) {
        return new ServerLauncher(script, environment, other);
    }

    /**
     * Starts a server and appends its output to its log file. The server ignores SIGHUP, so it keeps running when
     * the terminal is closed. The process id stays the same, because the shells and the script replace themselves with the
     * next program.
     *
     * @param moreFlags additional flags
     */
    LocalProcess start(LocalMember member, List<LocalMember> all, Path clusterDir, String... moreFlags) {
        String session = listener == null ? "" : "$(command -v setsid)";
        var command =
                new ArrayList<>(List.of("sh", "-c", "read -r line && exec " + session + " \"$0\" \"$@\" </dev/null"));
        command.add(script.toString());
        command.addAll(member.serverFlags(clusterDir, all));
        command.addAll(List.of(moreFlags));
        Path traces = traces(clusterDir);
        if (Files.isDirectory(traces)) {
            command.add("--trace-file=" + member.traceFile(traces));
        }
        try {
            var builder = inBackground(command, member.logFile(clusterDir)).redirectInput(ProcessBuilder.Redirect.PIPE);
            builder.environment().put(Meters.LOCAL_CLUSTER_VARIABLE, "yes");
            builder.environment().putAll(environment.apply(member));
            Process process = builder.start();
            var started = LocalProcess.of(process.toHandle());
            try (var permission = process.getOutputStream()) {
                if (listener != null) {
                    listener.childExists();
                }
                permission.write('\n');
            }
            return started;
        } catch (IOException e) {
            throw new StartRefusedException(
                    "cannot start " + member.name() + " with " + script + ": " + FileTrouble.reason(e), e);
        }
    }

    /** A process that outlives the terminal, and appends its output to a file. */
    static ProcessBuilder inBackground(List<String> command, Path log) {
        var builder = new ProcessBuilder("sh", "-c", "trap '' HUP && exec \"$0\" \"$@\""); // not every system has nohup
        builder.command().addAll(command);
        return builder.redirectInput(ProcessBuilder.Redirect.from(new File("/dev/null")))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    }
}
