package io.raftkv.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** What a process tells systemd. The tests listen in its place. */
@EnabledOnOs(OS.LINUX)
class SystemdTest {

    private static final CompletableFuture<?> ANSWERED = CompletableFuture.completedFuture(null);
    private static final CompletableFuture<?> REFUSED = CompletableFuture.failedFuture(new IOException("no leader"));

    private static final String THIS_PROCESS =
            Long.toString(ProcessHandle.current().pid());

    @TempDir
    Path directory;

    @Test
    void systemdHearsWhenTheServerIsReadyAndWhenItStops() throws Exception {
        var path = directory.resolve("notify").toString();
        try (var listener = new Listener(path);
                var systemd = Systemd.of(Map.of("NOTIFY_SOCKET", path))) {
            systemd.serve(() -> ANSWERED);
            systemd.stopping();

            assertThat(listener.receive()).isEqualTo("READY=1");
            assertThat(listener.receive()).isEqualTo("STOPPING=1");
        }
    }

    @Test
    void serverIsReadyOnlyWhenItHasALeader() throws Exception {
        var path = directory.resolve("notify").toString();
        var answers = new ArrayDeque<>(List.of(REFUSED, REFUSED, ANSWERED));
        try (var listener = new Listener(path);
                var systemd = Systemd.of(Map.of("NOTIFY_SOCKET", path))) {
            systemd.serve(answers::remove);

            assertThat(listener.receive()).isEqualTo("READY=1");
            assertThat(answers).isEmpty();
        }
    }

    @Test
    void startThatWaitsForOthersGetsMoreTime() throws Exception {
        var name = UUID.randomUUID().toString();
        try (var listener = new Listener("\0" + name);
                var systemd = Systemd.of(Map.of("NOTIFY_SOCKET", "@" + name))) {
            systemd.starting();

            assertThat(listener.receive()).isEqualTo("EXTEND_TIMEOUT_USEC=30000000");
        }
    }

    @Test
    void watchdogHearsOnlyFromAServerThatWorks() throws Exception {
        var path = directory.resolve("notify").toString();
        var environment = Map.of("NOTIFY_SOCKET", path, "WATCHDOG_USEC", "20000", "WATCHDOG_PID", THIS_PROCESS);
        try (var listener = new Listener(path);
                var systemd = Systemd.of(environment)) {
            systemd.feedWatchdog(() -> false);
            systemd.serve(() -> ANSWERED);

            assertThat(listener.receive()).isEqualTo("READY=1");
            assertThat(listener.receive()).isEqualTo("WATCHDOG=1");
            assertThat(listener.receive()).isEqualTo("WATCHDOG=1");
        }
    }

    @Test
    void watchdogOfAnotherProcessHearsNothing() throws Exception {
        var path = directory.resolve("notify").toString();
        var environment = Map.of("NOTIFY_SOCKET", path, "WATCHDOG_USEC", "1", "WATCHDOG_PID", "1");
        try (var listener = new Listener(path);
                var systemd = Systemd.of(environment)) {
            systemd.serve(() -> ANSWERED);
            systemd.stopping();

            assertThat(listener.receive()).isEqualTo("READY=1");
            assertThat(listener.receive()).isEqualTo("STOPPING=1");
        }
    }

    @Test
    void serverWorksUntilARequestHasNoOutcomeForMinutes() {
        var now = new AtomicLong();
        var pulse = new LivenessCheck(() -> now.get() == 0 ? REFUSED : new CompletableFuture<>(), now::get);

        assertThat(pulse.beats()).isTrue();
        now.addAndGet(TimeUnit.HOURS.toNanos(1));
        assertThat(pulse.beats()).isTrue();
        now.addAndGet(TimeUnit.MINUTES.toNanos(2));
        assertThat(pulse.beats()).isTrue();
        now.addAndGet(TimeUnit.MINUTES.toNanos(2));
        assertThat(pulse.beats()).isFalse();
    }

    /** A socket like that of systemd. */
    private static final class Listener implements AutoCloseable {
        private final Socket socket;

        Listener(String path) throws IOException {
            Epoll.ensureAvailability();
            socket = Socket.newSocketDomainDgram();
            socket.bind(new DomainSocketAddress(path));
        }

        /** Waits for the next message. */
        String receive() throws IOException {
            var buffer = ByteBuffer.allocateDirect(100);
            var sender = socket.recvFromDomainSocket(buffer, 0, buffer.capacity());
            while (sender == null) {
                Thread.onSpinWait();
                sender = socket.recvFromDomainSocket(buffer, 0, buffer.capacity());
            }
            var message = new byte[sender.receivedAmount()];
            buffer.get(message);
            return new String(message, StandardCharsets.UTF_8);
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }
}
