package io.raftkv.client.ctl.apply;

import io.raftkv.client.Credentials;
import io.raftkv.client.Endpoint;
import io.raftkv.client.KvClient;
import io.raftkv.client.internal.ControlCharacters;
import io.raftkv.common.command.YamlFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code kvctl apply} and {@code kvctl diff}. A part of {@code kvctl}, not of the library's interface. */
@Command(
        name = "apply",
        description = {
            "Brings members, users, roles, history and alarms to the state that a YAML file declares.",
            "A section that the file leaves out stays as it is. Every other one is complete: what it lacks is removed."
        })
public final class ApplyCommand implements Callable<Integer> {

    /** Opens clients with the flags of the command line. */
    public interface Connector {
        /** Opens a client for {@code user}, or if that is null for the user of the command line. */
        KvClient connect(List<Endpoint> endpoints, @Nullable Credentials user);

        /** Runs a request that may take much longer than others. */
        default void onWholeStore(
                List<Endpoint> servers, @Nullable Credentials user, String activity, Consumer<KvClient> request) {
            try (var client = connect(servers, user)) {
                request.accept(client);
            }
        }

        /** The keyspace that these clients name; empty for none. */
        default String keyspace() {
            return "";
        }
    }

    private static final Duration PAUSE = Duration.ofMillis(500);
    private static final Duration MAX_DRAIN = Duration.ofMinutes(30);
    private static final Duration MAX_FIRST_ROUND = Duration.ofSeconds(10);
    private static final String NOT_DONE = "not as declared: ";

    private final Supplier<List<Endpoint>> endpoints;
    private final Connector connector;
    private final InputStream in;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = {"-f", "--file"},
            required = true,
            paramLabel = "FILE",
            description = "The declaration; - for standard input.")
    private Path file = Path.of("");

    @Option(names = "--dry-run", description = "Print the plan, and change nothing.")
    private boolean dryRun;

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            defaultValue = "2m",
            description =
                    "How long to wait in all, for the cluster and for new members to catch up. Default: 2m, and 30m for each drain")
    private Duration wait = Duration.ZERO;

    @Option(names = "--watch", description = "Keep running: read the file and correct the cluster again and again.")
    private boolean watch;

    @Option(
            names = "--interval",
            paramLabel = "TIME",
            defaultValue = "10s",
            description = "The time between two rounds of --watch. Default: 10s")
    private Duration interval = Duration.ZERO;

    /** Creates the command, which asks for the endpoints only when the command line has been parsed. */
    public ApplyCommand(Supplier<List<Endpoint>> endpoints, Connector connector, InputStream in) {
        this.endpoints = endpoints;
        this.connector = connector;
        this.in = in;
    }

    /** The command {@code diff}, which prints the plan of {@code apply}. */
    public static CommandLine diff(Supplier<List<Endpoint>> endpoints, Connector connector, InputStream in) {
        var diff = CommandSpec.forAnnotatedObject(new ApplyCommand(endpoints, connector, in))
                .name("diff");
        diff.usageMessage().description("Prints what 'apply' would do, and exits with 1 unless that is nothing.");
        Stream.of("--dry-run", "--wait", "--watch", "--interval")
                .map(diff::findOption)
                .forEach(diff::remove);
        return new CommandLine(diff);
    }

    @Override
    public Integer call() throws InterruptedException {
        boolean isDiff = spec.name().equals("diff");
        if (watch && (dryRun || isStandardInput())) {
            throw new ParameterException(spec.commandLine(), "--watch needs a file, and excludes --dry-run");
        }
        Declaration declared = read();
        var timeout = timeout(wait);
        boolean isLimited = !watch && spec.commandLine().getParseResult().hasMatchedOption("--wait");
        var draining = new ManagedCluster.Draining(
                () -> isLimited ? timeout : timeout(MAX_DRAIN), watch ? this::printWithTime : this::print);
        try (var cluster = new ManagedCluster(endpoints.get(), connector, draining)) {
            if (isDiff || dryRun) {
                var plan = cluster.plan(declared);
                plan.forEach(step -> print(step.text()));
                return isDiff && !plan.isEmpty() ? 1 : 0;
            }
            return watch ? watch(cluster, declared) : apply(cluster, declared, timeout);
        } catch (UnfitFileException unfit) {
            complain(String.valueOf(unfit.getMessage()));
            return 1;
        }
    }

    private int apply(ManagedCluster cluster, Declaration declared, Reconciler.WaitPolicy timeout)
            throws InterruptedException {
        var run = new Reconciler(() -> cluster.plan(declared), this::print);
        var left = run.run(timeout);
        left.forEach(line -> complain(NOT_DONE + line));
        if (left.isEmpty()) {
            int changes = run.changes();
            print(
                    changes == 0
                            ? "nothing to do"
                            : "as declared after " + changes + (changes == 1 ? " change" : " changes"));
        }
        return left.isEmpty() ? 0 : 1;
    }

    /** A file counts only if it is the same a round later, because half a file would delete the other half. */
    private int watch(ManagedCluster cluster, Declaration first) throws InterruptedException {
        Consumer<String> progress = this::printWithTime;
        Declaration before = first;
        List<String> reported = null;
        progress.accept("the file counts if it is still the same in the next round");
        Thread.sleep(Collections.min(List.of(interval, MAX_FIRST_ROUND)));
        while (true) {
            List<String> state;
            try {
                Declaration declared = read();
                state = declared.equals(before)
                        ? new Reconciler(() -> cluster.plan(declared), progress)
                                .run(() -> false).stream().map(NOT_DONE::concat).toList()
                        : List.of("the file has changed");
                before = declared;
            } catch (ParameterException unusable) {
                state = List.of(String.valueOf(unusable.getMessage()));
            }
            if (!state.equals(reported)) {
                (state.isEmpty() ? List.of("as declared") : state).forEach(progress);
                reported = state;
            }
            Thread.sleep(interval);
        }
    }

    private void printWithTime(String line) {
        print(Instant.now().truncatedTo(ChronoUnit.SECONDS) + " " + line);
    }

    private static Reconciler.WaitPolicy timeout(Duration limit) {
        long end = System.nanoTime() + limit.toNanos();
        return () -> {
            Thread.sleep(PAUSE);
            return System.nanoTime() - end < 0;
        };
    }

    private Declaration read() {
        try {
            return isStandardInput()
                    ? new DeclarationFile(Path.of("")).parse(YamlFile.text(in))
                    : DeclarationFile.read(file);
        } catch (IllegalArgumentException | IOException unusable) {
            String problem = String.valueOf(unusable.getMessage());
            throw new ParameterException(
                    spec.commandLine(),
                    ControlCharacters.escape(file + (problem.matches("(?s)(line|not) .*") ? ": " : " ") + problem),
                    unusable);
        }
    }

    private boolean isStandardInput() {
        return file.toString().equals("-");
    }

    private void print(String line) {
        spec.commandLine().getOut().println(ControlCharacters.escape(line));
    }

    private void complain(String line) {
        spec.commandLine().getErr().println("kvctl apply: " + ControlCharacters.escape(line));
    }
}
