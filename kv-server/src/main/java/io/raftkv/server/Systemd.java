package io.raftkv.server;

import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells systemd when this process is ready and when it stops and, if the unit has a watchdog, that it still works.
 * Does nothing if systemd did not ask for it with the variables {@code NOTIFY_SOCKET} and {@code WATCHDOG_USEC}.
 *
 * <p>Java has no datagram sockets for local addresses, but Netty does. The program {@code systemd-notify} would be
 * another process, from which systemd accepts messages only if the unit allows it.
 */
final class Systemd implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Systemd.class);

    /** A start can wait for other members, and would not be faster after a restart. */
    private static final String MORE_TIME = "EXTEND_TIMEOUT_USEC=30000000";

    private static final int MORE_TIME_EVERY_SECONDS = 10;
    private static final int RETRY_MILLIS = 100;

    /** The address as in the system call: abstract names begin with a zero byte. Null without systemd. */
    private final byte @Nullable [] address;

    private final long watchdogMicros;
    private final ScheduledExecutorService scheduler = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("systemd").daemon().factory());
    private volatile @Nullable ScheduledFuture<?> start;

    private Systemd(byte @Nullable [] address, long watchdogMicros) {
        this.address = address;
        this.watchdogMicros = watchdogMicros;
    }

    /** Reads what systemd asks for from the variables of this process. */
    static Systemd of(Map<String, String> environment) {
        var socket = environment.getOrDefault("NOTIFY_SOCKET", "");
        if (!socket.startsWith("/") && !socket.startsWith("@")) {
            if (!socket.isEmpty()) {
                LOG.warn("NOTIFY_SOCKET={} is not a local socket, so systemd will not hear from this server", socket);
            }
            return new Systemd(null, 0);
        }
        var address = socket.getBytes(StandardCharsets.UTF_8);
        if (address[0] == '@') {
            address[0] = 0;
        }
        return new Systemd(address, watchdogMicros(environment));
    }

    private static long watchdogMicros(Map<String, String> environment) {
        var process = environment.get("WATCHDOG_PID");
        if (process != null
                && !process.equals(Long.toString(ProcessHandle.current().pid()))) {
            return 0;
        }
        var interval = environment.getOrDefault("WATCHDOG_USEC", "0");
        try {
            return Long.parseLong(interval);
        } catch (NumberFormatException malformed) {
            LOG.warn("WATCHDOG_USEC={} is not a number, so there is no watchdog", interval);
            return 0;
        }
    }

    /** From now until {@link #serve}, the start may take longer than the unit allows. */
    void starting() {
        if (address != null) {
            start = scheduler.scheduleAtFixedRate(() -> send(MORE_TIME), 0, MORE_TIME_EVERY_SECONDS, TimeUnit.SECONDS);
        }
    }

    /**
     * Reports that clients are served as soon as a request succeeds, which requires a leader. A rolling restart can then
     * continue with the next server. From then on, the watchdog hears from this process while it answers requests.
     *
     * @param request sends a request; its future fails if there is no leader
     */
    void serve(Supplier<CompletableFuture<?>> request) {
        if (address == null) {
            return;
        }
        var _ = request.get().whenComplete((answer, failure) -> {
            if (failure == null) {
                ready(new LivenessCheck(request, System::nanoTime)::beats);
            } else {
                var _ = scheduler.schedule(() -> serve(request), RETRY_MILLIS, TimeUnit.MILLISECONDS);
            }
        });
    }

    private void ready(BooleanSupplier works) {
        if (start != null) {
            start.cancel(false);
        }
        send("READY=1");
        if (watchdogMicros > 0) {
            long interval = Math.max(watchdogMicros / 2, 1);
            var _ = scheduler.scheduleAtFixedRate(() -> feedWatchdog(works), 0, interval, TimeUnit.MICROSECONDS);
        }
    }

    /** Reports to the watchdog once, if this process works. */
    void feedWatchdog(BooleanSupplier works) {
        if (works.getAsBoolean()) {
            send("WATCHDOG=1");
        } else {
            LOG.error("server does not process requests any more, so the watchdog of systemd will restart it");
        }
    }

    /** Reports that this process is about to end. */
    void stopping() {
        send("STOPPING=1");
    }

    private synchronized void send(String state) {
        if (address == null) {
            return;
        }
        var message = state.getBytes(StandardCharsets.UTF_8);
        try {
            Epoll.ensureAvailability();
            var socket = Socket.newSocketDomainDgram();
            try {
                var buffer = ByteBuffer.allocateDirect(message.length).put(message);
                if (socket.sendToDomainSocket(buffer, 0, message.length, address) == 0) {
                    // systemd has many unread messages.
                    var _ = scheduler.schedule(() -> send(state), RETRY_MILLIS, TimeUnit.MILLISECONDS);
                }
            } finally {
                socket.close();
            }
        } catch (IOException | RuntimeException | UnsatisfiedLinkError failure) {
            LOG.warn(
                    "could not send {} to systemd, which may therefore restart this server cause={}",
                    state,
                    failure.toString());
        }
    }

    /** Sends no more regular messages. */
    @Override
    public void close() {
        scheduler.shutdownNow();
    }
}
