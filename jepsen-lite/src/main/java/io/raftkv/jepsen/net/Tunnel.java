package io.raftkv.jepsen.net;

import io.raftkv.jepsen.os.Launch;
import io.raftkv.jepsen.os.LogFile;
import io.raftkv.jepsen.os.Poll;
import io.raftkv.jepsen.os.ServerLocation;
import io.raftkv.jepsen.os.TempDirectory;
import io.raftkv.jepsen.os.TestedProcess;
import io.raftkv.jepsen.process.HarnessException;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.net.URISyntaxException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Lets the tester's own threads reach servers in {@link Namespaces}, which no route leads to. Each connection to a port on
 * loopback continues through a socket file to a small JVM inside, and from there to the server.
 */
final class Tunnel {
    private static final int BUFFER_BYTES = 16 << 10;

    private final UnixDomainSocketAddress file;
    private final TempDirectory temp;
    private final Map<InetSocketAddress, InetSocketAddress> entrances = new ConcurrentHashMap<>();

    /** Starts the inner end where {@code place} puts it, and waits until it listens. Its files have the {@code name}. */
    Tunnel(String name, UnaryOperator<Launch> place, TempDirectory temp) {
        this.file = UnixDomainSocketAddress.of(temp.path().resolve(name));
        this.temp = temp;
        var command = javaCommand(Inside.class, List.of(file.getPath().toString()));
        Path log = temp.path().resolve(name + ".txt");
        var inside = TestedProcess.start(place.apply(Launch.of(command, Map.of())), log);
        if (!Poll.until(() -> Files.exists(file.getPath()) || !inside.isAlive()) || !inside.isAlive()) {
            throw new HarnessException("cannot open a tunnel into the namespaces: " + LogFile.lastLine(log));
        }
    }

    /** The command for a small JVM whose main class needs only the JDK. */
    static List<String> javaCommand(Class<?> main, List<String> arguments) {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        return Stream.concat(
                        Stream.of(
                                java,
                                "-XX:+UseSerialGC",
                                "-XX:TieredStopAtLevel=1",
                                "-XX:-UsePerfData",
                                "-Xmx128m",
                                "-cp",
                                classPath(),
                                main.getName()),
                        arguments.stream())
                .toList();
    }

    private static String classPath() {
        try {
            return Path.of(Tunnel.class
                            .getProtectionDomain()
                            .getCodeSource()
                            .getLocation()
                            .toURI())
                    .toString();
        } catch (URISyntaxException e) {
            throw new HarnessException("cannot find the tester's own classes: " + e.getMessage(), e);
        }
    }

    /** An address on loopback that leads to one inside. If nothing listens there, connections are closed at once. */
    InetSocketAddress to(InetSocketAddress target) {
        return entrances.computeIfAbsent(target, this::open);
    }

    private InetSocketAddress open(InetSocketAddress target) {
        try {
            var entrance = ServerSocketChannel.open().bind(new InetSocketAddress(ServerLocation.LOOPBACK, 0), 1_000);
            temp.atEnd(() -> Inside.close(entrance));
            var header = ByteBuffer.allocate(Inside.HEADER_BYTES)
                    .put(target.getAddress().getAddress())
                    .putInt(target.getPort())
                    .flip();
            Thread.ofVirtual()
                    .start(() -> Inside.forward(entrance, from -> {
                        var to = SocketChannel.open(file);
                        to.write(header.duplicate());
                        return to;
                    }));
            return (InetSocketAddress) entrance.getLocalAddress();
        } catch (IOException e) {
            throw new HarnessException("cannot listen on loopback: " + e.getMessage(), e);
        }
    }

    /** The inner end, which has only the JDK on its class path. A connection begins with an IPv4 address and a port. */
    static final class Inside {
        private static final int HEADER_BYTES = 8;

        private interface Onward {
            SocketChannel connect(SocketChannel from) throws IOException;
        }

        private Inside() {}

        /** Listens on the socket file that the argument names. */
        public static void main(String[] arguments) throws IOException {
            var listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
            forward(listener.bind(UnixDomainSocketAddress.of(arguments[0]), 1_000), from -> {
                var header = ByteBuffer.allocate(HEADER_BYTES);
                while (header.hasRemaining()) {
                    if (from.read(header) < 0) {
                        throw new EOFException();
                    }
                }
                var host = InetAddress.getByAddress(Arrays.copyOf(header.array(), 4));
                return SocketChannel.open(new InetSocketAddress(host, header.getInt(4)));
            });
        }

        private static void forward(ServerSocketChannel listener, Onward onward) {
            try {
                while (true) {
                    SocketChannel from = listener.accept();
                    Thread.ofVirtual().start(() -> connect(from, onward));
                }
            } catch (IOException closed) {
                // The run is over.
            }
        }

        private static void connect(SocketChannel from, Onward onward) {
            try (from;
                    SocketChannel to = onward.connect(from)) {
                Thread.ofVirtual().start(() -> copy(from, to));
                copy(to, from);
            } catch (IOException refused) {
                // The client sees its connection end.
            }
        }

        private static void copy(SocketChannel from, SocketChannel to) {
            try {
                if (to.supportedOptions().contains(StandardSocketOptions.TCP_NODELAY)) {
                    to.setOption(StandardSocketOptions.TCP_NODELAY, true);
                }
                for (var buffer = ByteBuffer.allocate(BUFFER_BYTES); from.read(buffer) >= 0; buffer.clear()) {
                    to.write(buffer.flip()); // a blocking channel writes everything
                }
                to.shutdownOutput();
            } catch (IOException broken) {
                close(to);
            }
        }

        private static void close(Closeable channel) {
            try {
                channel.close();
            } catch (IOException alreadyBroken) {
                // Nothing is left to release.
            }
        }
    }
}
