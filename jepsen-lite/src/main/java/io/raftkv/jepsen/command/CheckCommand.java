package io.raftkv.jepsen.command;

import io.raftkv.jepsen.checker.AppendChecker;
import io.raftkv.jepsen.checker.Checker;
import io.raftkv.jepsen.checker.ConsistencyModel;
import io.raftkv.jepsen.checker.Limits;
import io.raftkv.jepsen.checker.Linearizability;
import io.raftkv.jepsen.checker.LinearizabilityChecker;
import io.raftkv.jepsen.checker.SequentialChecker;
import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.history.Event;
import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.history.HistoryFile;
import io.raftkv.jepsen.history.HistoryFormat;
import io.raftkv.jepsen.history.IndependentKeys;
import io.raftkv.jepsen.history.Operation;
import io.raftkv.jepsen.model.Model;
import io.raftkv.jepsen.model.Models;
import io.raftkv.jepsen.model.UnsuitableEventException;
import io.raftkv.jepsen.run.NodeProgram;
import io.raftkv.jepsen.trace.RaftTrace;
import io.raftkv.raft.playback.ExplorerPage;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code jepsen-lite check}: prints one line for each file, even if another one cannot be read. */
@Command(
        name = "check",
        description = "Checks whether recorded histories are linearizable. Prints one line for each file:"
                + " its name, linearizable, not-linearizable or unknown, the number of operations, and the time in"
                + " milliseconds, separated by tabs. With --format raft-trace, checks the guarantees of Raft on the"
                + " recording of one cluster, which may be in several files.")
final class CheckCommand extends Subcommand {
    private static final String RAFT_TRACE = "raft-trace";
    private static final List<String> OF_TRANSACTIONS = List.of("list-append", "rw-register");

    /** Operations whose answers show nothing of the store. With the model mvcc, even a put answers with a revision. */
    private static final List<String> BLIND_WRITES = List.of("write", "put", "append", "add", "remove", "enqueue");

    /** Operations without which a store stays empty. */
    private static final List<String> STORING = List.of("write", "put", "append", "add", "enqueue", "cas");

    @Option(
            names = "--format",
            required = true,
            paramLabel = "FORMAT",
            description = "Format of the files: jepsen-log, edn, jsonl or raft-trace. They may be compressed by gzip.")
    private String format = "";

    @Option(
            names = "--model",
            paramLabel = "NAME",
            description = "Model of the store: register, cas-register, kv-append, mvcc, lock, queue or set; for Elle's"
                    + " transactions, list-append or rw-register. Required, except for raft-trace.")
    private @Nullable String model;

    @Option(
            names = "--consistency-models",
            paramLabel = "MODEL",
            description =
                    "For transactions: strict-serializable (default), serializable, repeatable-read, snapshot-isolation,"
                            + " read-committed or read-uncommitted. For registers: sequential.")
    private @Nullable String consistency;

    @Option(
            names = "--time-limit",
            paramLabel = "TIME",
            description = "Time for each file, such as 500ms, 30s or 5m. After it the verdict is unknown. Default: 1m")
    private @Nullable Duration timeLimit;

    @Option(
            names = "--max-memory",
            paramLabel = "SIZE",
            converter = SizeConverter.class,
            description = "Memory for the search, such as 512m or 4g. Beyond it the verdict is unknown."
                    + " Default: half of the JVM's memory")
    private @Nullable Long maxMemory;

    @Option(names = "--explain", description = "Explain on standard error why a history is not linearizable.")
    private boolean explain;

    @Parameters(arity = "1..*", paramLabel = "FILE", description = "Recorded histories, or the files of one recording.")
    private List<String> files = List.of();

    @Override
    public Integer call() {
        if (format.equals(RAFT_TRACE)) {
            return checkRaftTrace();
        }
        HistoryFormat knownFormat = HistoryFormat.named(format);
        if (knownFormat == null) {
            throw badUsage("there is no format \"" + format + "\", only " + HistoryFormat.names() + ", " + RAFT_TRACE);
        }
        if (model == null) {
            throw badUsage("--format " + format + " needs --model, one of " + models());
        }
        boolean isSequential = "sequential".equals(consistency)
                && List.of("register", "cas-register").contains(model);
        if (isSequential || OF_TRANSACTIONS.contains(model)) {
            for (String limit : List.of("--time-limit", "--max-memory")) {
                if (command().getParseResult().hasMatchedOption(limit)) {
                    throw badUsage(
                            limit + " does not apply to --model " + model + ", whose search has a limit of its own");
                }
            }
            Checker checker = isSequential ? new SequentialChecker() : transactionChecker();
            return files.stream()
                    .mapToInt(file -> checkForCycles(file, knownFormat, checker))
                    .max()
                    .orElseThrow();
        } else if (consistency != null) {
            throw badUsage("--consistency-models applies only to the models " + String.join(" and ", OF_TRANSACTIONS)
                    + ", and as sequential to registers");
        }
        Model<?> knownModel = Models.named(model);
        if (knownModel == null) {
            throw badUsage("there is no model \"" + model + "\", only " + models());
        }
        var checker = new LinearizabilityChecker(knownModel, limits());
        int worst = JepsenLite.GOOD;
        for (String file : files) {
            int code = check(file, knownFormat, checker);
            // An error outweighs a violation, because the unread file may hold more of them.
            worst = Math.max(worst, code);
        }
        return worst;
    }

    /** The names that {@code --model} accepts. */
    static String models() {
        return Models.names() + ", " + String.join(", ", OF_TRANSACTIONS);
    }

    private AppendChecker transactionChecker() {
        try {
            var promised = consistency == null
                    ? ConsistencyModel.STRICT_SERIALIZABLE
                    : NodeProgram.parse(ConsistencyModel.class, "--consistency-models", consistency);
            return "list-append".equals(model) ? new AppendChecker(promised) : AppendChecker.ofRegisters(promised);
        } catch (IllegalArgumentException wrong) {
            throw badUsage(String.valueOf(wrong.getMessage()));
        }
    }

    private int checkForCycles(String name, HistoryFormat knownFormat, Checker checker) {
        long begun = System.nanoTime();
        try {
            HistoryFile file = knownFormat.read(Path.of(name));
            Verdict verdict;
            try {
                verdict = checker.check(file.history());
            } catch (UnsuitableEventException e) {
                throw file.unsuitable(e.event(), e.expected());
            }
            out().println(name + "\t" + verdict.conclusion() + "\t"
                    + file.history().operations().size() + "\t"
                    + Duration.ofNanos(System.nanoTime() - begun).toMillis());
            if (verdict instanceof Verdict.Invalid ? explain : verdict instanceof Verdict.Unknown) {
                err().println(name + ": " + verdict.explanation());
            }
            return JepsenLite.exitCode(verdict.conclusion());
        } catch (IOException | InvalidPathException e) {
            err().println("jepsen-lite check: " + SavedRuns.reason(name, e));
            return JepsenLite.UNKNOWN;
        }
    }

    private int checkRaftTrace() {
        if (model != null || maxMemory != null) {
            throw badUsage((model != null ? "--model" : "--max-memory") + " does not apply to --format " + RAFT_TRACE);
        }
        long begun = System.nanoTime();
        files = files.stream().distinct().toList();
        String current = "";
        try {
            var trace = new RaftTrace();
            for (String file : files) {
                current = file;
                trace.read(Path.of(file));
            }
            Duration left = limits().time().minusNanos(System.nanoTime() - begun);
            return print(trace.check(left), Duration.ofNanos(System.nanoTime() - begun));
        } catch (IOException | InvalidPathException e) {
            err().println("jepsen-lite check: " + SavedRuns.reason(current, e));
        } catch (OutOfMemoryError e) {
            // Uncaught, it would end the JVM with the exit code of a violation.
            err().println(
                            "jepsen-lite check: the recording does not fit in memory; set RAFTKV_JAVA_OPTS=-Xmx4g or more");
        }
        return JepsenLite.UNKNOWN;
    }

    private int print(RaftTrace.Result result, Duration time) {
        out().println(String.join(" ", files) + "\t" + result.conclusion() + "\t" + result.steps() + "\t"
                + time.toMillis());
        result.violation().ifPresent(violation -> {
            out().println(violation.text());
            out().println(ExplorerPage.offer(violation.recording(), "Step through it"));
        });
        result.notes().forEach(err()::println);
        return JepsenLite.exitCode(result.conclusion());
    }

    private int check(String name, HistoryFormat knownFormat, LinearizabilityChecker checker) {
        long begun = System.nanoTime();
        try {
            HistoryFile file = read(name, knownFormat, checker);
            List<Operation> operations = file.history().operations();
            Linearizability verdict = operations.isEmpty()
                    ? new Linearizability.Unknown("the history has no operations")
                    : judge(file, checker);
            long millis = Duration.ofNanos(System.nanoTime() - begun).toMillis();
            out().println(name + "\t" + VerdictWords.verdict(verdict) + "\t" + operations.size() + "\t" + millis);
            if (verdict instanceof Linearizability.NotLinearizable
                    ? explain
                    : verdict instanceof Linearizability.Unknown) {
                err().println(name + ": " + VerdictWords.explanation(verdict));
            }
            if (operations.stream().noneMatch(operation -> operation.outcome() == EventType.OK)) {
                err().println(name + ": no operation in this history succeeded, so it proves nothing about the store");
                return JepsenLite.UNKNOWN;
            }
            String flaw =
                    verdict instanceof Linearizability.Linearizable ? whyItProvesNothing(operations, checker) : null;
            if (flaw != null) {
                err().println(name + ": " + flaw);
                return JepsenLite.UNKNOWN;
            }
            if (verdict instanceof Linearizability.NotLinearizable
                    && checker.model().isPartitionedByKey()
                    && writesOnlyPairs(operations)) {
                err().println(name
                        + ": this was checked as one object whose values are pairs. If they are [key value], invoke each"
                        + " read with [key nil]");
            }
            return VerdictWords.exitCode(verdict);
        } catch (IOException | InvalidPathException e) {
            err().println("jepsen-lite check: " + SavedRuns.reason(name, e));
            return JepsenLite.UNKNOWN;
        }
    }

    /** Why a linearizable history is no evidence for a correct store; null if it is. */
    private @Nullable String whyItProvesNothing(List<Operation> operations, LinearizabilityChecker checker) {
        boolean hasTransactions = "mvcc".equals(model); // their names do not tell whether they read or write
        if (!hasTransactions && hasLostAllReads(operations)) {
            return "no read in this history succeeded, so it proves nothing about the store";
        }
        if (!hasTransactions && hasLostAllWrites(operations)) {
            return "every write in this history failed, so it proves nothing about the store";
        }
        if (checker.model().isPartitionedByKey() && readsLackTheKey(operations)) {
            return "every write has a key, but some reads have none, so they prove nothing; give them their key";
        }
        return null;
    }

    /** Whether there are writes, and none can have taken effect. */
    private static boolean hasLostAllWrites(List<Operation> operations) {
        var writes = operations.stream()
                .filter(operation -> STORING.contains(operation.invocation().function()))
                .toList();
        return !writes.isEmpty() && writes.stream().allMatch(write -> write.outcome() == EventType.FAIL);
    }

    /** Whether there are reads, and none has succeeded. */
    private static boolean hasLostAllReads(List<Operation> operations) {
        var reads = operations.stream()
                .filter(operation ->
                        !BLIND_WRITES.contains(operation.invocation().function()))
                .toList();
        return !reads.isEmpty() && reads.stream().noneMatch(read -> read.outcome() == EventType.OK);
    }

    private static boolean readsLackTheKey(List<Operation> operations) {
        var keyless = operations.stream()
                .filter(operation -> operation.invocation().key() == null && operation.outcome() != EventType.FAIL)
                .toList();
        var writes = blindWrites(operations);
        return keyless.stream().anyMatch(operation -> operation.outcome() == EventType.OK)
                && keyless.stream()
                        .allMatch(operation -> List.of("read", "get")
                                .contains(operation.invocation().function()))
                && !writes.isEmpty()
                && writes.stream().allMatch(write -> write.key() != null);
    }

    private static boolean writesOnlyPairs(List<Operation> operations) {
        var writes = blindWrites(operations);
        return !writes.isEmpty()
                && writes.stream()
                        .allMatch(write ->
                                write.key() == null && write.value() instanceof List<?> pair && pair.size() == 2);
    }

    private static List<Event> blindWrites(List<Operation> operations) {
        return operations.stream()
                .map(Operation::invocation)
                .filter(event -> BLIND_WRITES.contains(event.function()))
                .toList();
    }

    private static HistoryFile read(String name, HistoryFormat format, LinearizabilityChecker checker)
            throws IOException {
        HistoryFile file = format.read(Path.of(name));
        return checker.model().isPartitionedByKey()
                ? new HistoryFile(file.name(), IndependentKeys.split(file.history()), file.lines())
                : file;
    }

    private static Linearizability judge(HistoryFile file, LinearizabilityChecker checker) throws IOException {
        try {
            return checker.judge(file.history());
        } catch (UnsuitableEventException e) {
            throw file.unsuitable(e.event(), e.expected());
        }
    }

    private Limits limits() {
        Limits limits = Limits.usual();
        if (timeLimit != null) {
            limits = limits.time(timeLimit);
        }
        return maxMemory == null ? limits : limits.maxBytes(maxMemory);
    }

    /** Reads {@code --max-memory}. */
    static final class SizeConverter implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            return Quantities.bytes(text);
        }
    }

    /** The words for verdicts in the output of {@code check}. */
    private static final class VerdictWords {

        private VerdictWords() {}

        static String verdict(Linearizability verdict) {
            return switch (verdict) {
                case Linearizability.Linearizable good -> "linearizable";
                case Linearizability.NotLinearizable violation -> "not-linearizable";
                case Linearizability.Unknown unknown -> "unknown";
            };
        }

        static String explanation(Linearizability verdict) {
            return switch (verdict) {
                case Linearizability.Linearizable good -> "linearizable";
                case Linearizability.NotLinearizable violation -> violation.explanation();
                case Linearizability.Unknown unknown -> "unknown: " + unknown.reason();
            };
        }

        static int exitCode(Linearizability verdict) {
            return switch (verdict) {
                case Linearizability.Linearizable good -> JepsenLite.GOOD;
                case Linearizability.NotLinearizable violation -> JepsenLite.VIOLATION;
                case Linearizability.Unknown unknown -> JepsenLite.UNKNOWN;
            };
        }
    }
}
