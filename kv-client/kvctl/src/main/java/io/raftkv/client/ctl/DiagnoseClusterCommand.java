package io.raftkv.client.ctl;

import io.raftkv.client.Get;
import io.raftkv.client.KvException;
import io.raftkv.client.ctl.command.KvutlCommand;
import io.raftkv.client.ctl.command.Subcommand;
import io.raftkv.client.ctl.command.WriteOut;
import io.raftkv.client.ctl.diagnose.Survey;
import io.raftkv.client.internal.BackupCatalog;
import io.raftkv.client.internal.Finding;
import io.raftkv.client.internal.Problem;
import io.raftkv.client.internal.Report;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code kvctl diagnose}. */
@Command(
        name = "diagnose",
        description = "Says what is wrong with the cluster and what to do, the most urgent first, and exits with 0 if"
                + " nothing is. Asks the endpoints and all other members, and changes nothing. With --data-dir or"
                + " --log, examines only these files.")
final class DiagnoseClusterCommand extends Subcommand implements Callable<Integer> {

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            description = "text or json. Default: text, unless --write-out is json")
    private Report.@Nullable Output output;

    @Option(
            names = "--interval",
            paramLabel = "TIME",
            defaultValue = "2s",
            description = "How long to observe the cluster. Default: 2s")
    private Duration interval = Duration.ZERO;

    @Option(
            names = "--max-client-rate",
            paramLabel = "N",
            defaultValue = "1000",
            description = "Report a client that makes more than N requests a second, and most of all requests."
                    + " Default: 1000")
    private long maxClientRate;

    @Option(
            names = "--data-dir",
            paramLabel = "DIR",
            description = "The data directory of a server that is not running, or a copy. Repeat this to compare"
                    + " several, and to learn which is the best to recover from.")
    private List<String> directories = new ArrayList<>();

    @Option(
            names = "--log",
            paramLabel = "FILE",
            description = "The log of one server, - for standard input. May be repeated.")
    private List<String> logs = new ArrayList<>();

    @Override
    public Integer call() throws InterruptedException {
        var format =
                output != null ? output : kvctl().style() == WriteOut.JSON ? Report.Output.JSON : Report.Output.TEXT;
        if (!directories.isEmpty() || !logs.isEmpty()) {
            var arguments = new ArrayList<>(List.of("--output=" + format));
            directories.forEach(directory -> arguments.add("--data-dir=" + directory));
            logs.forEach(log -> arguments.add("--log=" + log));
            return KvutlCommand.run(List.of("diagnose"), arguments, spec.commandLine());
        }
        // The other keyspaces have no members of their own, and remedies for the cluster would harm them. Requests name
        // the first one, so that a port or a host name for another refuses them.
        var diagnosis = new Survey(endpoint -> kvctl().connectTo(BackupCatalog.FIRST, List.of(endpoint)), kvctl()::port)
                .run(kvctl().endpoints(), interval);
        var findings = new ArrayList<>(diagnosis.findings(maxClientRate));
        if (!List.of("", BackupCatalog.FIRST).contains(kvctl().keyspace())) {
            findings.add(readIn(kvctl().keyspace()));
        }
        return new Report(diagnosis.subject(), findings).print(format, kvctl().out());
    }

    private Finding readIn(String keyspace) {
        String outcome = "serves reads";
        try (var client = kvctl().connect(kvctl().endpoints())) {
            client.get(Get.of("health"));
        } catch (KvException e) {
            if (!isAboutUser(e)) {
                return new Finding(
                        Problem.NO_ANSWER,
                        "the keyspace " + keyspace + " does not serve this client: " + e.getMessage(),
                        "check its name and its condition with 'kvctl keyspace list'");
            }
            outcome = "has its own users, and could not be read: " + e.getMessage();
        }
        return new Finding(
                Problem.NOT_CHECKED,
                "the keyspace " + keyspace + " " + outcome + ". All other findings are about the whole cluster",
                "run their commands without --keyspace and RAFTKV_KEYSPACE, unless they name a keyspace");
    }

    /** etcd's code for a missing name or a wrong password is that of any invalid request. */
    private static boolean isAboutUser(KvException refusal) {
        return List.of("PERMISSION_DENIED", "UNAUTHENTICATED").contains(refusal.code())
                || Stream.of("user name is empty", "authentication failed")
                        .anyMatch(String.valueOf(refusal.getMessage())::contains);
    }
}
