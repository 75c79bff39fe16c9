package io.raftkv.server.training;

import io.raftkv.common.FreePorts;
import io.raftkv.raft.internal.transport.PeerSurvey;
import io.raftkv.server.KvServer;
import io.raftkv.server.config.LogOutput;
import io.raftkv.server.config.MemberFlags;
import io.raftkv.server.config.ServerCommand;
import io.raftkv.server.config.StartRefusedException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;

/**
 * The run that the JVM observes to create its archive for later starts: one of three servers under load,
 * first as a follower and then as the leader, then its {@link FirstCalls}, and then a server with TLS. From the load, a
 * JVM 25 or later learns how a busy server uses its methods, so that it compiles them sooner and better when the next
 * servers start.
 *
 * <p>The other two servers and the clients run in a {@linkplain TrainingPeers second process}, because the JVM
 * would otherwise learn how all of them together use their methods, which makes slower code. TLS comes last for the
 * same reason.
 *
 * @param directory an existing directory for the data
 * @param load how long the server is under load, but at least until each kind of request has had its effect in its
 *     cluster. Lone requests can take as long again. If zero, there are no requests
 */
public record TrainingRun(Path directory, Duration load) {

    static final int SERVERS = 3;
    private static final Duration LIMIT = Duration.ofSeconds(60);

    /**
     * Runs a rehearsal and ends the JVM, after a minute at the latest: with exit status 0 if all went well, and else with 1.
     *
     * @param arguments an existing directory for the data, and the milliseconds of load
     */
    public static void main(String[] arguments) throws InterruptedException {
        LogOutput.useServerConfiguration();
        System.setProperty(PeerSurvey.WAIT_PROPERTY, "false"); // its ports are new
        var rehearsal = new TrainingRun(Path.of(arguments[0]), Duration.ofMillis(Long.parseLong(arguments[1])));
        var hasSucceeded = new AtomicBoolean();
        var thread = Thread.ofPlatform()
                .name("rehearsal")
                .start(() ->
                        hasSucceeded.set(rehearsal.run() || rehearsal.load().isZero()));
        if (!thread.join(LIMIT)) {
            System.err.println("the training run has not ended within " + LIMIT.toSeconds() + " s");
        }
        System.exit(hasSucceeded.get() ? 0 : 1);
    }

    /** Returns whether the load and the first calls have succeeded. */
    boolean run() {
        try {
            return !load.isZero() && runCluster();
        } finally {
            start(directory, "alone", "https://127.0.0.1:0", "https://127.0.0.1:0", "--auto-tls", "--peer-auto-tls")
                    .close();
        }
    }

    private boolean runCluster() {
        var urls = freeUrls(2 * SERVERS);
        var partners = TrainingPeers.start(directory, load, urls);
        try {
            var server = start(directory, urls, 0);
            try {
                return partners.waitFor() == 0;
            } finally {
                server.close();
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            return false;
        } finally {
            partners.destroyForcibly();
        }
    }

    /**
     * Starts one server of the cluster, and waits until it has joined the others.
     *
     * @param urls the peer URLs of all servers, and then their client URLs
     */
    static KvServer start(Path directory, List<String> urls, int number) {
        int servers = urls.size() / 2;
        var initialCluster =
                MemberFlags.initialCluster(IntStream.range(0, servers).boxed(), i -> "n" + i, urls::get);
        return start(directory, "n" + number, urls.get(servers + number), urls.get(number), initialCluster);
    }

    private static KvServer start(Path directory, String name, String clientUrl, String peerUrl, String... more) {
        var flags = MemberFlags.of(name, directory.resolve(name), clientUrl, peerUrl);
        flags.addAll(MemberFlags.advertising(clientUrl, peerUrl));
        flags.addAll(List.of(more));
        var out = new PrintWriter(System.out, true, StandardCharsets.UTF_8);
        return KvServer.start(ServerCommand.parse(flags, Map.of(), out).orElseThrow());
    }

    /** Ports that were free a moment ago. If another program takes one, there is no load this time. */
    private static List<String> freeUrls(int count) {
        try {
            return FreePorts.pick(count).stream()
                    .map(port -> "http://127.0.0.1:" + port)
                    .toList();
        } catch (UncheckedIOException e) {
            throw new StartRefusedException("no port is free: " + e.getMessage(), e);
        }
    }
}
