package io.raftkv.jepsen.command;

import io.raftkv.client.Endpoint;
import io.raftkv.jepsen.process.ProcessOptions;
import io.raftkv.jepsen.process.ProcessOptions.ClockKind;
import io.raftkv.jepsen.process.ProcessOptions.NetworkKind;
import io.raftkv.jepsen.process.Program;
import io.raftkv.jepsen.run.NodeProgram;
import io.raftkv.jepsen.run.TestSpec;
import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The flags that configure servers as processes. */
final class ProcessFlags {

    @Option(
            names = "--target",
            defaultValue = "raftkv",
            paramLabel = "PROGRAM",
            description =
                    "with --world process: tested server: raftkv, etcd, or the command that starts a server with etcd's flags and API (default: ${DEFAULT-VALUE})")
    private String target = "";

    @Option(
            names = "--command",
            paramLabel = "COMMAND",
            description = "command that starts a server of --target etcd; etcd's flags are added to it (default: etcd)")
    private @Nullable String command;

    @Option(
            names = "--endpoints",
            split = ",",
            paramLabel = "HOST:PORT",
            description =
                    "with --target etcd: running servers of a new, empty cluster. Clients use them, and the tester"
                            + " changes nothing else")
    private List<String> endpoints = List.of();

    @Option(
            names = "--network",
            defaultValue = "proxy",
            paramLabel = "KIND",
            description = "with --world process: how links are cut, proxy (one on each link) or namespaces (of Linux)"
                    + " (default: ${DEFAULT-VALUE}; with --system namespaces where they are possible)")
    private String network = "";

    @Option(
            names = "--clocks",
            defaultValue = "server",
            paramLabel = "KIND",
            description = "with --world process: how clocks are set, server (with a request to it) or faketime (with"
                    + " libfaketime) (default: ${DEFAULT-VALUE})")
    private String clocks = "";

    /**
     * The options that the flags describe.
     *
     * @param logs directory that keeps the output of the servers; null to discard it
     * @throws IllegalArgumentException if a flag is wrong; the message names it and its possible values
     */
    ProcessOptions options(@Nullable Path logs) {
        return new ProcessOptions(program(), networkKind(), clockKind(), logs);
    }

    /** The number of servers that are already running; 0 if the tester starts them. */
    int howManyRun() {
        return endpoints.size();
    }

    /** The flags as they must be given to repeat the run, each after a space. */
    String text() {
        var text = new StringBuilder();
        if (!target.equals("raftkv")) {
            text.append(" --target ").append(TestSpec.quoted(target));
        }
        if (command != null) {
            text.append(" --command ").append(TestSpec.quoted(command));
        }
        if (!endpoints.isEmpty()) {
            text.append(" --endpoints ").append(String.join(",", endpoints));
        }
        if (!network.equals("proxy")) {
            text.append(" --network ").append(network);
        }
        if (!clocks.equals("server")) {
            text.append(" --clocks ").append(clocks);
        }
        return text.toString();
    }

    private Program program() {
        return switch (target) {
            case "raftkv" -> {
                if (command != null || !endpoints.isEmpty()) {
                    throw new IllegalArgumentException("--command and --endpoints need --target etcd");
                }
                yield new Program.RaftKv();
            }
            case "etcd" -> endpoints.isEmpty() ? started() : running();
            default -> other();
        };
    }

    private Program other() {
        if (command != null || !endpoints.isEmpty()) {
            throw new IllegalArgumentException("--command and --endpoints need --target etcd");
        }
        List<String> words = NodeProgram.words(target);
        if (words.isEmpty() || !exists(words.getFirst())) {
            throw new IllegalArgumentException("there is no target '" + target
                    + "', only raftkv, etcd, or a command that starts a server with etcd's API");
        }
        return new Program.Foreign(words);
    }

    private static boolean exists(String program) {
        return program.contains("/")
                ? new File(program).canExecute()
                : Stream.of(System.getenv().getOrDefault("PATH", "").split(":", -1))
                        .anyMatch(directory -> new File(directory, program).canExecute());
    }

    private Program started() {
        return new Program.Foreign(command == null ? List.of("etcd") : NodeProgram.words(command));
    }

    private Program running() {
        if (command != null) {
            throw new IllegalArgumentException(
                    "--endpoints and --command exclude each other: servers either run already or are started");
        }
        return new Program.Running(endpoints.stream().map(Endpoint::parse).toList());
    }

    NetworkKind networkKind() {
        return switch (network) {
            case "proxy" -> NetworkKind.PROXY;
            case "namespaces" -> NetworkKind.NAMESPACES;
            default ->
                throw new IllegalArgumentException("there is no network '" + network + "', only proxy, namespaces");
        };
    }

    private ClockKind clockKind() {
        return switch (clocks) {
            case "server" -> ClockKind.SERVER;
            case "faketime" -> ClockKind.FAKETIME;
            default ->
                throw new IllegalArgumentException("there are no clocks '" + clocks + "', only server, faketime");
        };
    }
}
