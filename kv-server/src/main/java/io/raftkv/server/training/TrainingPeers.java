package io.raftkv.server.training;

import io.raftkv.client.Get;
import io.raftkv.client.KvClient;
import io.raftkv.client.KvClientConfig;
import io.raftkv.client.MemberStatus;
import io.raftkv.raft.internal.transport.PeerSurvey;
import io.raftkv.server.config.LogOutput;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** The process that puts a server under load for a {@link TrainingRun}: the other servers of its cluster, and clients. */
final class TrainingPeers {

    private static final int CLIENTS = 48;

    /** A new leader refuses a transfer until it has heard from the target. */
    private static final Duration PAUSE = Duration.ofMillis(200);

    private TrainingPeers() {}

    /**
     * Starts the process. It ends with exit status 0 after the load, if the calls after it have succeeded, and at the latest with this
     * process.
     *
     * @param urls the peer URLs of all servers, and then their client URLs; the first server is not started
     */
    static Process start(Path directory, Duration load, List<String> urls) {
        var command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx512m",
                "-XX:TieredStopAtLevel=1", // leaves the processors to the server that is observed
                "-XX:+IgnoreUnrecognizedVMOptions",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-Draftkv.native-dir=" + System.getProperty("raftkv.native-dir", ""),
                "-D" + PeerSurvey.WAIT_PROPERTY + "=false",
                "-cp",
                System.getProperty("java.class.path"),
                TrainingPeers.class.getName(),
                directory.toString(),
                String.valueOf(load.toMillis())));
        command.addAll(urls);
        try {
            var process = new ProcessBuilder(command).redirectErrorStream(true).start();
            Thread.ofPlatform()
                    .daemon()
                    .start(() ->
                            process.inputReader(StandardCharsets.UTF_8).lines().forEach(System.err::println));
            return process;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start a second process of " + command.getFirst(), e);
        }
    }

    /** Runs this process; see {@link #start}. */
    public static void main(String[] arguments) throws InterruptedException {
        LogOutput.useServerConfiguration();
        ProcessHandle.current().parent().ifPresent(observed -> {
            var _ = observed.onExit().thenRun(() -> System.exit(1));
        });
        var directory = Path.of(arguments[0]);
        var load = Duration.ofMillis(Long.parseLong(arguments[1]));
        var urls = List.of(arguments).subList(2, arguments.length);
        int servers = urls.size() / 2;
        // At the same time, because a new server waits for a majority.
        var starts = IntStream.range(1, servers)
                .mapToObj(i -> CompletableFuture.runAsync(
                        () -> TrainingRun.start(directory, urls, i),
                        task -> Thread.ofPlatform().start(task)))
                .toList();
        starts.forEach(CompletableFuture::join);
        var clients = IntStream.range(0, CLIENTS)
                .mapToObj(i -> new KvClient(
                        KvClientConfig.of(urls.get(servers + i % servers).substring("http://".length()))))
                .toList();
        // An election would decide by chance whether the JVM gets to see a leader's code or a follower's.
        for (int leader : List.of(1, 0)) {
            if (!makeLeader(leader, clients.subList(0, servers))) {
                System.exit(1);
            }
            TrainingLoad.run(clients, "client/" + leader + "/", load.dividedBy(2));
        }
        System.exit(FirstCalls.make(clients.getFirst()) ? 0 : 1);
    }

    /**
     * Transfers the leadership, and returns whether that has succeeded.
     *
     * @param clients one for each server, in their order
     */
    private static boolean makeLeader(int server, List<KvClient> clients) throws InterruptedException {
        for (int attempt = 1; attempt <= FirstCalls.ATTEMPTS; attempt++) {
            try {
                long wanted = status(clients.get(server)).header().memberId();
                for (var client : clients) {
                    client.get(Get.of("any")); // waits until its server knows a leader
                    var status = status(client);
                    if (status.leader() == status.header().memberId()) {
                        client.moveLeader(client.endpoints().getFirst(), wanted);
                        return true;
                    }
                }
            } catch (RuntimeException failed) {
                System.err.println(
                        "a leadership transfer of the training run failed in attempt " + attempt + ": " + failed);
            }
            Thread.sleep(PAUSE);
        }
        return false;
    }

    private static MemberStatus status(KvClient client) {
        return client.status(client.endpoints().getFirst());
    }
}
