package io.raftkv.client;

import io.raftkv.common.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;

/** A port in front of a server. It accepts each connection at once, but transfers nothing for a while. */
public final class SlowPort implements AutoCloseable {
    private final ServerSocket port;
    private final int server;
    private final Duration delay;

    /** Listens until it is closed. */
    public SlowPort(FakeServer server, Duration delay) throws IOException {
        this.port = new ServerSocket(FreePorts.pick(), 50, InetAddress.getLoopbackAddress());
        this.server = server.endpoint().port();
        this.delay = delay;
        Thread.ofVirtual().start(this::accept);
    }

    /** The address for clients. */
    public Endpoint endpoint() {
        return new Endpoint("127.0.0.1", port.getLocalPort());
    }

    private void accept() {
        while (!port.isClosed()) {
            try {
                var client = port.accept();
                Thread.ofVirtual().start(() -> connect(client));
            } catch (IOException e) {
                return;
            }
        }
    }

    private void connect(Socket client) {
        try (client;
                var target = new Socket(InetAddress.getLoopbackAddress(), server)) {
            Thread.sleep(delay);
            var answers = Thread.ofVirtual().start(() -> copy(target, client));
            copy(client, target);
            answers.join();
        } catch (IOException | InterruptedException e) {
            // The connection is closed, which the client notices.
        }
    }

    private static void copy(Socket from, Socket to) {
        try {
            from.getInputStream().transferTo(to.getOutputStream());
            to.shutdownOutput();
        } catch (IOException e) {
            // The other direction ends, too.
        }
    }

    @Override
    public void close() {
        try {
            port.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
