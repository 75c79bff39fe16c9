package io.raftkv.jepsen.net;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;

/**
 * A program that makes bursts of requests in any plain protocol. A client waits for each answer, so it could not. This program
 * records what one client sends for one request, and repeats these bytes on many new connections at once. It runs beside the
 * clients, and has only the JDK on its class path.
 *
 * <p>Its arguments are the ports to record, for which it listens on loopback. It reads one command on each line, and answers each
 * with a number:
 *
 * <ul>
 *   <li>{@code record HOST} passes later connections on to that server;
 *   <li>{@code keep} keeps the bytes of the connection that has sent last, and answers their number;
 *   <li>{@code repeat COUNT HOST...} begins to send them so often to each server.
 * </ul>
 */
public final class Repeater {

    /** A server may drop a request whose connection has ended. */
    private static final int HOLD_MILLIS = 2_000;

    @SuppressWarnings("ArrayRecordComponent") // never compared, and this program has no library with a type for bytes
    private record Recorded(int port, byte[] bytes) {}

    private volatile String recordedHost = "";
    private volatile Recorded latest = new Recorded(0, new byte[0]);
    private Recorded kept = latest;

    private Repeater() {}

    /** The command that starts it. */
    public static List<String> command(List<Integer> ports) {
        return Tunnel.javaCommand(
                Repeater.class, ports.stream().map(String::valueOf).toList());
    }

    public static void main(String[] ports) throws IOException {
        var repeater = new Repeater();
        for (String port : ports) {
            var listener = new ServerSocket(Integer.parseInt(port), 50, InetAddress.getLoopbackAddress());
            Thread.ofVirtual().start(() -> repeater.listen(listener));
        }
        var commands = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String line = commands.readLine(); line != null; line = commands.readLine()) {
            System.out.println(repeater.perform(List.of(line.split(" "))));
        }
    }

    private int perform(List<String> words) {
        switch (words.getFirst()) {
            case "record" -> recordedHost = words.get(1);
            case "keep" -> kept = latest;
            default -> {
                Recorded request = kept;
                for (String host : words.subList(2, words.size())) {
                    Thread.ofVirtual().start(() -> {
                        for (int i = Integer.parseInt(words.get(1)); i > 0; i--) {
                            Thread.ofVirtual().start(() -> send(host, request));
                        }
                    });
                }
            }
        }
        return kept.bytes().length;
    }

    private static void send(String host, Recorded request) {
        try (var server = new Socket()) {
            server.connect(new InetSocketAddress(host, request.port()), HOLD_MILLIS);
            server.getOutputStream().write(request.bytes());
            Thread.sleep(HOLD_MILLIS);
        } catch (IOException | InterruptedException refused) {
            // A server that is down or overloaded gets fewer requests.
        }
    }

    private void listen(ServerSocket listener) {
        try {
            while (true) {
                Socket client = listener.accept();
                Thread.ofVirtual().start(() -> record(client));
            }
        } catch (IOException closed) {
            // The run is over.
        }
    }

    private void record(Socket client) {
        try (client;
                var server = new Socket(recordedHost, client.getLocalPort())) {
            OutputStream toClient = client.getOutputStream();
            Thread.ofVirtual().start(() -> {
                try (client) {
                    server.getInputStream().transferTo(toClient);
                } catch (IOException ended) {
                    // The client sees its connection end.
                }
            });
            var sent = new ByteArrayOutputStream();
            var buffer = new byte[16 << 10];
            for (int count = client.getInputStream().read(buffer);
                    count >= 0;
                    count = client.getInputStream().read(buffer)) {
                sent.write(buffer, 0, count);
                latest = new Recorded(client.getLocalPort(), sent.toByteArray());
                server.getOutputStream().write(buffer, 0, count);
            }
        } catch (IOException ended) {
            // The client sees its connection end.
        }
    }
}
