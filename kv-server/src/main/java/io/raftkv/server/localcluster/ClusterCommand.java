package io.raftkv.server.localcluster;

import io.raftkv.client.ctl.BadUsage;
import io.raftkv.raft.storage.FileTrouble;
import io.raftkv.server.config.LogOutput;
import io.raftkv.server.config.StartRefusedException;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;

/** The command {@code cluster}, which runs a cluster on this machine and controls it from other terminals. */
@Command(
        name = "cluster",
        description =
                "Starts a cluster of servers on this machine and shows its events. Ctrl-C stops the servers and keeps"
                        + " their data. Use the subcommands from another terminal; N is a server's name or number, such as"
                        + " n2 or 2.",
        synopsisSubcommandLabel = "[status | stop | kill N | pause N | resume N | restart N | rebuild N]",
        sortOptions = false,
        usageHelpAutoWidth = true)
public final class ClusterCommand implements Callable<Integer> {

    private static final int OK = 0;
    private static final int REFUSED = 2;
    private static final int DEFAULT_SIZE = 3;

    private final PrintStream out = System.out;

    @Option(
            names = "--data-dir",
            paramLabel = "DIR",
            defaultValue = ProcessCluster.DEFAULT_DIRECTORY,
            scope = ScopeType.INHERIT,
            description = "The directory for data and logs. Default: ${DEFAULT-VALUE}")
    private Path dataDir = Path.of("");

    @Option(names = "--size", paramLabel = "N", description = "Number of servers. Default: " + DEFAULT_SIZE)
    private @Nullable Integer size;

    @Option(
            names = "--base-port",
            paramLabel = "PORT",
            description = "The first port; each server uses the next two ports. Default: 2379 and 2380, 22379 and "
                    + "22380, 32379 and 32380, as in etcd's example")
    private @Nullable Integer basePort;

    @Option(names = "--detach", description = "Exit when the cluster is ready, and leave it running.")
    private boolean detach;

    @Option(
            names = "--trace",
            description =
                    "Record each step of Raft in DIR/traces. Open these files with raft-core/bin/explorer to see what"
                            + " the servers did. Servers of this cluster write traces as long as the directory exists.")
    private boolean trace;

    @Option(
            names = "--in-process",
            description = "Run all servers in one JVM, for a debugger. Their clock stops while the debugger holds all"
                    + " threads.")
    private boolean inProcess;

    @SuppressWarnings("unused")
    @Option(names = "--help", usageHelp = true, scope = ScopeType.INHERIT, description = "Print this help.")
    private boolean help;

    private ClusterCommand() {}

    /** Runs the command line. Exits with 0, or with 2 and a one-line error message. */
    public static void main(String[] arguments) {
        LogOutput.useServerConfiguration();
        var commandLine = new CommandLine(new ClusterCommand())
                .setOverwrittenOptionsAllowed(true)
                .setParameterExceptionHandler((bad, given) -> refuse(BadUsage.explain(bad, "--help")))
                .setExecutionExceptionHandler((failure, command, result) -> {
                    if (failure instanceof StartRefusedException) {
                        return refuse(failure.getMessage());
                    }
                    throw failure;
                });
        System.exit(run(commandLine, arguments));
    }

    private static int run(CommandLine commandLine, String[] arguments) {
        try {
            BadUsage.requireUtf8(List.of(arguments));
        } catch (IllegalArgumentException notUtf8) {
            return refuse(notUtf8.getMessage());
        }
        return commandLine.execute(arguments);
    }

    @Override
    public Integer call() throws InterruptedException {
        var file = new ClusterFile(dataDir);
        var members = members(file);
        var foreground = new Foreground(members, out);
        if (inProcess) {
            return foreground.runInProcess(dataDir);
        }
        if (trace) {
            makeDirectoryForTraces();
        }
        return detach ? foreground.startOnly(cluster()) : foreground.run(cluster());
    }

    private void makeDirectoryForTraces() {
        Path traces = ServerLauncher.traces(dataDir);
        try {
            Files.createDirectories(traces);
        } catch (IOException e) {
            throw new StartRefusedException("--trace: cannot make " + traces + ": " + FileTrouble.reason(e), e);
        }
    }

    @Command(description = "Shows the process, role and progress of each server.")
    int status() {
        var state = cluster().state();
        var running = state.members().stream()
                .filter(member -> state.process(member)
                        .filter(process -> process.isAlive() && !process.isPaused())
                        .isPresent())
                .toList();
        StatusTable.print(state, running.isEmpty() ? Map.of() : ask(running), out);
        return OK;
    }

    private static Map<LocalMember, LocalStatus> ask(List<LocalMember> running) {
        try (var view = ClusterView.forOneQuestion(running)) {
            return view.ask();
        }
    }

    @Command(description = "Stops all servers and keeps their data.")
    int stop() {
        cluster().stop();
        out.println("stopped; the data is still in " + dataDir);
        return OK;
    }

    @Command(description = "Kills a server with SIGKILL, without a clean stop.")
    int kill(@Parameters(paramLabel = "N") String server) {
        cluster().kill(server);
        return OK;
    }

    @Command(description = "Freezes a server with SIGSTOP.")
    int pause(@Parameters(paramLabel = "N") String server) {
        cluster().pause(server);
        return OK;
    }

    @Command(description = "Resumes a frozen server.")
    int resume(@Parameters(paramLabel = "N") String server) {
        cluster().resume(server);
        return OK;
    }

    @Command(description = "Stops a server if it is running, and starts it again.")
    int restart(@Parameters(paramLabel = "N") String server) {
        cluster().restart(server);
        return OK;
    }

    @Command(description = "Replaces a server's member with a new one, which receives its data from the others.")
    int rebuild(@Parameters(paramLabel = "N") String server) {
        cluster().rebuild(server);
        return OK;
    }

    private ProcessCluster cluster() {
        return new ProcessCluster(new ClusterFile(dataDir), ServerLauncher.fromSystemProperty(), out);
    }

    /** Existing data determines the servers and their ports. Without data, the flags do. */
    private List<LocalMember> members(ClusterFile file) {
        int wantedSize = size == null ? DEFAULT_SIZE : size;
        var wanted = basePort == null ? LocalLayout.likeEtcd(wantedSize) : LocalLayout.from(basePort, wantedSize);
        var existing = file.read();
        if (existing.isEmpty()) {
            return wanted;
        }
        boolean chosen = size != null || basePort != null;
        var members = existing.get().members();
        if (chosen && !members.equals(wanted)) {
            throw new StartRefusedException("--data-dir " + dataDir + " contains a cluster of " + members.size()
                    + " servers with first port " + members.getFirst().clientPort()
                    + "; omit --size and --base-port to start it, or choose another --data-dir");
        }
        return members;
    }

    private static int refuse(@Nullable String message) {
        System.err.println("cluster: " + message);
        return REFUSED;
    }
}
