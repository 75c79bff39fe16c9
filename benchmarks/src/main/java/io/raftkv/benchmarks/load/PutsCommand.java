package io.raftkv.benchmarks.load;

import io.raftkv.client.Endpoint;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code benchmarks/bin/puts}: puts per second against a running cluster, for several numbers of clients. */
@Command(
        name = "puts",
        mixinStandardHelpOptions = true,
        description =
                "Measures puts to running servers with etcd's API, from clients that wait for each response. It overwrites the keys"
                        + " key-00000000, key-00000001 and so on, and leaves them there. It has no TLS and no users.")
public final class PutsCommand implements Callable<Integer> {

    @Option(
            names = "--endpoints",
            split = ",",
            description = "host:port of each server (default: the local cluster's three)")
    private List<String> endpoints = List.of("127.0.0.1:2379", "127.0.0.1:22379", "127.0.0.1:32379");

    @Option(names = "--clients", split = ",", description = "numbers of clients to measure (default: 1,64,256)")
    private List<Integer> clients = List.of(1, 64, 256);

    @Option(names = "--connections", description = "connections that the clients share (default: ${DEFAULT-VALUE})")
    private int connections = 16;

    @Option(names = "--keys", description = "number of keys (default: ${DEFAULT-VALUE})")
    private int keys = 100_000;

    @Option(names = "--value-bytes", description = "size of a value (default: ${DEFAULT-VALUE})")
    private int valueBytes = 256;

    @Option(names = "--warmup", description = "seconds before measuring (default: ${DEFAULT-VALUE})")
    private int warmupSeconds = 10;

    @Option(names = "--seconds", description = "seconds to measure (default: ${DEFAULT-VALUE})")
    private int seconds = 10;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    /** Runs the command and ends the process: 0 if everything was measured, 1 if puts failed, 2 for invalid usage. */
    public static void main(String[] args) {
        System.exit(commandLine().execute(args));
    }

    static CommandLine commandLine() {
        return new CommandLine(new PutsCommand()).setExecutionExceptionHandler((failure, command, parsed) -> {
            command.getErr().println("puts: " + failure.getMessage());
            return CommandLine.ExitCode.SOFTWARE;
        });
    }

    @Override
    public Integer call() throws InterruptedException {
        List<String> servers = checkedEndpoints();
        System.out.println("| clients | puts/s | p50 ms | p99 ms | max ms | errors |");
        System.out.println("|---|---|---|---|---|---|");
        try (var loop = new ClosedLoop(servers, connections, keys, valueBytes)) {
            for (int count : clients) {
                var result = loop.run(
                        LoadWorkload.PUT, count, Duration.ofSeconds(warmupSeconds), Duration.ofSeconds(seconds));
                System.out.println(String.format(
                        Locale.ROOT,
                        "| %d | %.0f | %.2f | %.2f | %.2f | %d |",
                        count,
                        result.operations() * 1e9 / result.nanos(),
                        result.p50() / 1e6,
                        result.p99() / 1e6,
                        result.max() / 1e6,
                        result.errors()));
                if (result.operations() == 0 && result.errors() == 0) {
                    throw new IllegalStateException(
                            "no put began and succeeded in the measured time; check that all servers answer");
                }
            }
            var failure = loop.lastFailure();
            failure.ifPresent(cause -> spec.commandLine()
                    .getErr()
                    .println("puts: the last put that failed: " + cause.getMessage()
                            + (cause.getCause() == null
                                    ? ""
                                    : ": " + cause.getCause().getMessage())));
            return failure.isEmpty() ? 0 : 1;
        }
    }

    /** Checks all options, and returns {@code host:port} of each server. */
    private List<String> checkedEndpoints() {
        if (Math.min(Math.min(connections, keys), Math.min(seconds, Collections.min(clients))) < 1
                || Math.min(valueBytes, warmupSeconds) < 0) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--clients, --connections, --keys and --seconds must be at least 1, and --value-bytes and --warmup at least 0");
        }
        if (endpoints.stream().anyMatch(endpoint -> endpoint.startsWith("https:"))) {
            throw new ParameterException(spec.commandLine(), "--endpoints: puts has no TLS; use a cluster without it");
        }
        try {
            return endpoints.stream()
                    .map(endpoint -> Endpoint.parse(endpoint).toString())
                    .toList();
        } catch (IllegalArgumentException wrong) {
            throw new ParameterException(spec.commandLine(), "--endpoints: " + wrong.getMessage(), wrong);
        }
    }
}
