package io.raftkv.jepsen.command;

import io.raftkv.common.FlagDuration;
import io.raftkv.jepsen.campaign.RunReport;
import io.raftkv.jepsen.checker.ConsistencyModel;
import io.raftkv.jepsen.run.Latency;
import io.raftkv.jepsen.run.NodeProgram;
import io.raftkv.jepsen.run.Topology;
import java.io.File;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The flags for a program that speaks Maelstrom's protocol, including those that Maelstrom's users know. */
final class NodeFlags {

    /** The flags that mean nothing without a program. */
    static final List<String> NEED_A_PROGRAM = List.of(
            "--in-memory",
            "--leader-only",
            "--first-node",
            "--latency",
            "--latency-dist",
            "--nemesis-interval",
            "--topology",
            "--consistency-models",
            "--availability",
            "--key-count",
            "--max-txn-length",
            "--max-writes-per-key",
            "--log-stderr",
            "--log-net-send");

    @Option(
            names = {"--node", "--bin"},
            paramLabel = "COMMAND",
            description = "test this program, which speaks Maelstrom's protocol, in place of raft-kv's servers")
    private @Nullable String command;

    @Parameters(paramLabel = "ARGUMENT", description = "further arguments for the program of --node")
    private List<String> arguments = List.of();

    @Option(names = "--in-memory", description = "the program keeps no files, so a search does not kill it")
    private boolean isInMemory;

    @Option(names = "--leader-only", description = "only the program's leader answers, so the other nodes need not")
    private boolean isLeaderOnly;

    @Option(
            names = "--first-node",
            paramLabel = "N",
            description =
                    "the program's nodes are named from n0 or from n1 (default: 1; with --bin 0, as in Maelstrom)")
    private @Nullable Integer firstNode;

    @Option(names = "--latency", paramLabel = "MS", description = "mean delay of the program's messages (default: 0)")
    private String latency = "0";

    @Option(
            names = "--latency-dist",
            paramLabel = "KIND",
            description = "constant, uniform or exponential (default: constant)")
    private String distribution = "constant";

    @Option(
            names = "--nemesis-interval",
            paramLabel = "SECONDS",
            description = "mean length of the program's faults, and of the time between them (default: about 3)")
    private double faultInterval;

    @Option(
            names = "--topology",
            paramLabel = "KIND",
            description = "for broadcast: grid, line, total, tree2, tree3 or tree4 (default: grid)")
    private String topology = "grid";

    @Option(
            names = "--consistency-models",
            split = ",",
            paramLabel = "MODEL",
            description = "for txn-*: strict-serializable (default), serializable, repeatable-read, snapshot-isolation,"
                    + " read-committed or read-uncommitted; for lin-kv: sequential")
    private List<String> models = List.of("strict-serializable");

    @Option(
            names = "--availability",
            paramLabel = "SHARE",
            description = "share of the program's operations that must succeed: total, or 0 to 1 (default: 0)")
    private String availability = "0";

    @Option(names = "--key-count", paramLabel = "N", description = "keys that the program's clients use at a time")
    private int keyCount;

    @Option(
            names = "--max-txn-length",
            paramLabel = "N",
            description = "for txn-*: steps in a transaction (default: 4)")
    private int maxTxnLength = NodeProgram.TXN_LENGTH;

    @Option(
            names = "--max-writes-per-key",
            paramLabel = "N",
            description = "operations after which the program's clients move on by one key")
    private int maxWritesPerKey;

    @Option(names = "--log-stderr", description = "print the program's standard error after each run")
    private boolean printsLogs;

    @Option(
            names = {"--log-net-send", "--log-net-recv"},
            description = "print the program's messages after each run")
    private boolean[] printsMessages = {};

    Set<RunReport.Echo> echo() {
        return Stream.of(RunReport.Echo.values())
                .filter(part -> part == RunReport.Echo.LOGS ? printsLogs : printsMessages.length > 0)
                .collect(Collectors.toSet());
    }

    /**
     * The program; null if there is none.
     *
     * @throws IllegalArgumentException if a flag is wrong; the message names it and its possible values
     */
    @Nullable
    NodeProgram program(List<String> commandLine, TestFlags test) {
        if (command == null) {
            if (!arguments.isEmpty()) {
                throw new IllegalArgumentException(
                        "unexpected argument '" + arguments.getFirst() + "'; only the program of --node takes any");
            }
            return null;
        }
        // The name of a file may contain blanks, and need not begin with a directory.
        var file = new File(command);
        var words = new ArrayList<>(
                file.isFile() ? List.of(command.contains("/") ? command : "./" + command) : NodeProgram.words(command));
        words.addAll(arguments);
        boolean isOfMaelstrom =
                commandLine.stream().anyMatch(word -> word.equals("--bin") || word.startsWith("--bin="));
        return new NodeProgram(
                words,
                isInMemory,
                isLeaderOnly,
                firstNode != null ? firstNode : test.firstNamedNode().orElse(isOfMaelstrom ? 0 : 1),
                new Latency(
                        meanLatency(latency),
                        NodeProgram.parse(Latency.Distribution.class, "--latency-dist", distribution)),
                Duration.ofMillis(Math.round(1e3 * faultInterval)),
                NodeProgram.parse(Topology.class, "--topology", topology),
                Collections.max(models.stream()
                        .map(model -> NodeProgram.parse(ConsistencyModel.class, "--consistency-models", model))
                        .toList()),
                share(),
                keyCount,
                maxTxnLength,
                maxWritesPerKey,
                test.rateShare());
    }

    /** A bare number is milliseconds, as in Maelstrom. */
    static Duration meanLatency(String text) {
        try {
            return FlagDuration.parse(text.matches("\\d+") ? text + "ms" : text).truncatedTo(ChronoUnit.MILLIS);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "--latency is '" + text + "', but must be milliseconds, such as 100, or a time such as 1.5s", e);
        }
    }

    private double share() {
        try {
            return availability.equals("total") ? 1 : Double.parseDouble(availability);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(
                    "--availability is '" + availability + "', but must be total, or 0 to 1", e);
        }
    }
}
