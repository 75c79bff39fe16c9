package io.raftkv.server;

import io.raftkv.client.Endpoint;
import io.raftkv.client.Get;
import io.raftkv.client.KvClient;
import io.raftkv.client.KvClientConfig;
import io.raftkv.server.api.port.ClientPorts;
import io.raftkv.server.config.ServerConfig;
import io.raftkv.server.config.Url;
import io.raftkv.server.lifecycle.Lifecycle;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Reads that a new server sends to its own client port while it has no clients. They prepare it for the first ones, because
 * the JVM loads classes and compiles methods only when they are used.
 *
 * <p>The reads are linearizable, so they also use the connections between the servers, and they change nothing. The start
 * script sets their number, {@value #PROPERTY}. Without it, or if the first client URL requires TLS, there are none.
 */
final class WarmUp implements AutoCloseable {

    private static final String PROPERTY = "raftkv.practice-reads";
    private static final int READS_AT_ONCE = 8;
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final Duration PAUSE = Duration.ofMillis(100);
    private static final Get NOTHING = Get.of("\0").content(Get.Content.COUNT);

    private final ClientPorts ports;
    private final Pause pause;
    private final KvClient client;

    /** Waits for a moment. */
    @FunctionalInterface
    interface Pause {
        void take() throws InterruptedException;
    }

    /**
     * For the first client URL, which must not require TLS.
     *
     * @param pause is repeated while other clients are connected
     */
    WarmUp(ServerConfig config, ClientPorts ports, Pause pause) {
        this.ports = ports;
        this.pause = pause;
        var self = new Endpoint(
                config.client().listen().getFirst().host(), ports.clientPorts().getFirst());
        this.client = new KvClient(KvClientConfig.of(List.of(self)));
    }

    /** Starts to read in the background, and adds what must be closed to {@code parts}. */
    static void begin(ServerConfig config, ClientPorts ports, Lifecycle parts) {
        int reads = Integer.getInteger(PROPERTY, 0);
        if (reads > 0 && config.client().listen().getFirst().scheme() == Url.Scheme.HTTP) {
            var practice = parts.add(new WarmUp(config, ports, () -> Thread.sleep(PAUSE)));
            Thread.ofPlatform().name("practice").daemon().start(() -> practice.read(reads));
        }
    }

    /**
     * Pauses while other clients are connected, such as a probe that waits for this server. Ends early after a minute,
     * or when a read fails, for example because users have to log in.
     */
    void read(int reads) {
        long end = System.nanoTime() + LIMIT.toNanos();
        try {
            for (int read = 0; read < reads && System.nanoTime() - end < 0; ) {
                if (ports.connections() > 1) {
                    pause.take();
                } else {
                    CompletableFuture.allOf(Stream.generate(() -> client.getAsync(NOTHING))
                                    .limit(READS_AT_ONCE)
                                    .toArray(CompletableFuture<?>[]::new))
                            .join();
                    read += READS_AT_ONCE;
                }
            }
        } catch (RuntimeException failed) {
            // Clients will be told why their requests fail.
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        } finally {
            close();
        }
    }

    @Override
    public void close() {
        client.close();
    }
}
