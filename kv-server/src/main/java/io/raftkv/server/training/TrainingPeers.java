package io.raftkv.server.training;

import com.google.protobuf.ByteString;
import io.raftkv.client.Compare;
import io.raftkv.client.Get;
import io.raftkv.client.KvClient;
import io.raftkv.client.KvClientConfig;
import io.raftkv.client.Put;
import io.raftkv.client.Txn;
import io.raftkv.client.Watch;
import io.raftkv.server.config.LogOutput;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;

/** The process that puts a server under load for a {@link TrainingRun}: the other servers of its cluster, and clients. */
final class TrainingPeers {

    private static final int CLIENTS = 48;
    private static final int REQUESTS_PER_CLIENT = 8;
    private static final int KEYS_PER_CLIENT = 100;
    private static final ByteString VALUE = ByteString.copyFrom(new byte[256]);

    private final long end;
    private final LongAdder answered = new LongAdder();
    private final CountDownLatch open = new CountDownLatch(CLIENTS * REQUESTS_PER_CLIENT);

    private TrainingPeers(Duration load) {
        this.end = System.nanoTime() + load.toNanos();
    }

    /**
     * Starts the process. It ends with exit status 0 after the load, if requests were answered, and at the latest with this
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
    public static void main(String[] arguments) {
        LogOutput.useServerConfiguration();
        ProcessHandle.current().parent().ifPresent(observed -> {
            var unused = observed.onExit().thenRun(() -> System.exit(1));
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
        System.exit(new TrainingPeers(load).serve(clients) && FirstCalls.make(clients.getFirst()) ? 0 : 1);
    }

    /** Returns whether requests were answered. */
    private boolean serve(List<KvClient> clients) {
        for (int i = 0; i < CLIENTS; i++) {
            var client = clients.get(i);
            var prefix = "client" + i + "/";
            client.watch(Watch.of(prefix + 0));
            for (int j = 0; j < REQUESTS_PER_CLIENT; j++) {
                request(client, prefix, j);
            }
        }
        try {
            open.await();
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
        return answered.sum() > 0;
    }

    /** One request after the other, whether they succeed or not. */
    private void request(KvClient client, String prefix, int number) {
        if (System.nanoTime() - end > 0 && answered.sum() > 0) {
            open.countDown();
            return;
        }
        var key = ByteString.copyFromUtf8(prefix + number % KEYS_PER_CLIENT);
        CompletionStage<?> response = switch (number % 10) {
            case 0, 1 -> client.getAsync(Get.of(key));
            case 2 -> client.getAsync(Get.of(key).consistency(Get.Consistency.SERIALIZABLE));
            case 3 -> client.txnAsync(Txn.when(Compare.exists(key)).then(Put.of(key, VALUE)));
            default -> client.putAsync(Put.of(key, VALUE));
        };
        response.whenComplete((result, failure) -> {
            if (failure == null) {
                answered.increment();
            }
            request(client, prefix, number + 1);
        });
    }
}
