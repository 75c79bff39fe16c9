package io.raftkv.server.backup.command;

import io.raftkv.client.internal.ControlCharacters;
import io.raftkv.server.config.Url;
import io.raftkv.server.members.PeerClient;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code kvutl init}. */
@Command(
        name = "init",
        description =
                "Creates a new, empty cluster from servers that wait with --initial-cluster-state=join. All members of their"
                        + " --initial-cluster must run without data. Changes nothing if the cluster exists.")
final class InitCommand implements Callable<Integer> {
    private static final Duration PAUSE = Duration.ofMillis(500);

    private final PrintStream out;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(
            paramLabel = "PEER_URL",
            arity = "0..1",
            description = "The peer URL of one of the servers. Default: that in --config-file")
    private @Nullable String peerUrl;

    @Mixin
    private ConfigFileFlag server = new ConfigFileFlag();

    @Mixin
    private PeerTlsFlags tls = new PeerTlsFlags();

    @Option(
            names = "--timeout-seconds",
            paramLabel = "N",
            defaultValue = "120",
            description = "How long to wait for the servers. Default: ${DEFAULT-VALUE}")
    private int timeoutSeconds;

    InitCommand(PrintStream out) {
        this.out = out;
    }

    @Override
    public Integer call() throws InterruptedException {
        Url url = peerUrl != null
                ? Url.parse("PEER_URL", peerUrl)
                : server.config()
                        .map(config -> config.peer().advertise().getFirst())
                        .orElseThrow(
                                () -> new ParameterException(spec.commandLine(), "give a PEER_URL or --config-file"));
        PeerClient peers = tls.client(server);
        var errors = spec.commandLine().getErr();
        long deadline = System.nanoTime() + Duration.ofSeconds(timeoutSeconds).toNanos();
        boolean wasWaiting = false;
        String shown = "";
        do {
            var answer = peers.survey(List.of(url)).get(url);
            if (answer != null && !answer.getFounding()) {
                out.println("cluster " + Long.toHexString(answer.getClusterId())
                        + (wasWaiting ? " is running" : " exists already; nothing has changed"));
                return ExitCode.OK;
            }
            String reason;
            try {
                reason = peers.init(url);
                wasWaiting = true;
            } catch (PeerClient.NoAnswerException e) {
                // While the server creates the cluster, it reopens its port.
                reason = wasWaiting
                        ? ""
                        : "no server waits with --initial-cluster-state=join at the peer URL " + url + ": "
                                + e.getMessage();
            }
            if (!reason.isEmpty() && !reason.equals(shown)) {
                errors.println("waiting: " + ControlCharacters.escape(reason));
                shown = reason;
            }
            Thread.sleep(PAUSE);
        } while (System.nanoTime() - deadline < 0);
        errors.println("kvutl init: no cluster runs at " + url + " after " + timeoutSeconds
                + " s; see the servers' logs, and repeat this command");
        return ExitCode.SOFTWARE;
    }
}
