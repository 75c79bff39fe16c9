package io.raftkv.server.kubernetes;

import io.raftkv.raft.transport.PeerSecurity;
import io.raftkv.server.config.StartRefusedException;
import io.raftkv.server.config.Url;
import io.raftkv.server.members.PeerClient;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code kvutl statefulset ...}. */
@Command(name = "statefulset", description = "For the pods of a cluster in Kubernetes.")
public final class StatefulSetCommand implements Runnable {

    /** How long the cluster may take to copy replicas. Shorter than the grace period in the chart. */
    private static final Duration TIMEOUT_FOR_COPIES = Duration.ofMinutes(14);

    /** How long a pod that the set has given up tries to leave without progress. */
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** How long other pods try without progress. Most of them are only being restarted. */
    private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(10);

    /** On a busy machine, the first attempts can use up the timeout. */
    private static final int MIN_ATTEMPTS = 5;

    private static final Duration PAUSE = Duration.ofMillis(500);

    /** Tells how many pods a StatefulSet should have; 0 if it was deleted. */
    @FunctionalInterface
    public interface Scale {
        int replicas(String statefulSet) throws IOException;
    }

    private final Scale scale;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    /** The command, to be added to {@code kvutl}. */
    public StatefulSetCommand() {
        this(ApiServer.ofThisPod()::replicas);
    }

    /** The command with something else in place of the API server. */
    public StatefulSetCommand(Scale scale) {
        this.scale = scale;
    }

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "Missing required subcommand");
    }

    @Command(
            description =
                    "Asks Kubernetes how many pods the StatefulSet should have, and drains and removes the members of all"
                            + " higher pods. In a pod that stays, it then waits until that pod may be restarted. Does nothing if the set has no"
                            + " pods or was deleted.")
    int shrink(
            @Parameters(paramLabel = "NAME", description = "The StatefulSet, in the namespace of this pod.")
                    String statefulSet,
            @Option(
                            names = "--peer-domain",
                            required = true,
                            paramLabel = "URL",
                            description = "A peer URL without the name of the pod, such as http://peers.shop.svc:2380.")
                    String domain,
            @Option(
                            names = "--peer-tls-dir",
                            paramLabel = "DIR",
                            description = "For https: the directory with tls.crt, tls.key and ca.crt of the members.")
                    @Nullable
                    Path tls,
            @Option(
                            names = "--pod",
                            defaultValue = "${env:POD_NAME:-}",
                            paramLabel = "NAME",
                            description = "The name of this pod. Default: the variable POD_NAME")
                    String pod)
            throws InterruptedException {
        var url = Url.parse("--peer-domain", domain);
        if ((url.scheme() == Url.Scheme.HTTPS) != (tls != null)) {
            throw new StartRefusedException("--peer-tls-dir is required for https, and has no effect with http");
        }
        var security = tls == null
                ? new PeerSecurity.Plaintext()
                : new PeerSecurity.Tls(
                        tls.resolve("tls.crt"),
                        tls.resolve("tls.key"),
                        tls.resolve("ca.crt"),
                        PeerSecurity.ClientAuth.REQUIRED);
        var shrinking = new Shrinking(
                statefulSet, url, new PeerClient(security), spec.commandLine().getOut());
        return shrink(shrinking, shrinking.ordinal(pod).orElse(-1));
    }

    private int shrink(Shrinking shrinking, int ownOrdinal) throws InterruptedException {
        long begin = System.nanoTime();
        long since = begin;
        var timeout = SHORT_TIMEOUT;
        for (int attempts = 1; ; attempts++) {
            String trouble;
            try {
                // Asked before each removal, because the set may have grown again.
                int replicas = scale.replicas(shrinking.statefulSet());
                timeout = ownOrdinal >= replicas ? TIMEOUT : SHORT_TIMEOUT;
                var progress = shrinking.attempt(replicas);
                var obstacles = switch (progress) {
                    case DRAINING -> List.of("the replicas of a member are still being moved");
                    case DONE ->
                        ownOrdinal >= 0 && ownOrdinal < replicas
                                ? shrinking.obstaclesToRestart(ownOrdinal)
                                : List.<String>of();
                    case REMOVED_ONE, NO_MAJORITY -> List.<String>of();
                };
                if (!obstacles.isEmpty()) {
                    since = System.nanoTime();
                    if (since - begin > TIMEOUT_FOR_COPIES.toNanos()) {
                        spec.commandLine()
                                .getErr()
                                .println("kvutl statefulset shrink: " + String.join("; ", obstacles)
                                        + ". See kvctl keyspace status");
                        return ExitCode.SOFTWARE;
                    }
                    Thread.sleep(PAUSE.multipliedBy(4));
                    continue;
                }
                if (progress == Shrinking.Progress.DONE) {
                    return ExitCode.OK;
                }
                if (progress == Shrinking.Progress.REMOVED_ONE) {
                    since = System.nanoTime();
                    attempts = 0;
                    continue;
                }
                trouble = "none of the remaining pods belongs to a majority";
            } catch (NoSuchFileException missing) {
                trouble = missing.getFile() + " does not exist; run this command in a pod with a service account";
            } catch (IOException e) {
                trouble = "the API server of Kubernetes did not tell the size of the set: " + e.getMessage();
            } catch (PeerClient.NoAnswerException refused) {
                trouble = "the cluster did not remove a member: " + refused.getMessage();
            }
            if (attempts >= MIN_ATTEMPTS && System.nanoTime() - since > timeout.toNanos()) {
                spec.commandLine()
                        .getErr()
                        .println("kvutl statefulset shrink: " + trouble
                                + ". If the set has shrunk, check kvctl member list");
                return ExitCode.SOFTWARE;
            }
            Thread.sleep(PAUSE);
        }
    }
}
