package io.raftkv.server.tls;

import io.raftkv.client.Get;
import io.raftkv.client.KvClient;
import io.raftkv.client.KvClientConfig;
import io.raftkv.client.TlsConfig;
import io.raftkv.raft.internal.transport.PeerChannels;
import io.raftkv.server.KvServer;
import io.raftkv.server.config.ServerCommand;
import io.raftkv.server.config.ServerConfig;
import io.raftkv.server.config.StartRefusedException;
import io.raftkv.server.config.Url;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.lang.ProcessBuilder.Redirect;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** The programs whose verdicts are wanted. Both servers get the same flags. */
interface Store {

    /** A program that was started. */
    record Running(BooleanSupplier hasEnded, Runnable stop) implements AutoCloseable {
        static final Running REFUSED = new Running(() -> true, () -> {});

        @Override
        public void close() {
            stop.run();
        }
    }

    /** Starts a cluster of one member; empty if it refuses to start. */
    Optional<Running> serve(List<String> flags) throws IOException;

    /** Lets a new member connect to the others in its {@code --initial-cluster}. */
    Running callPeers(List<String> flags) throws IOException;

    /** Lets the client read a key. */
    Running runClient(Url server, TlsConfig tls) throws IOException;

    boolean peersUseHttp2();

    /** This store, in this process. */
    record RaftKv() implements Store {
        @Override
        public Optional<Running> serve(List<String> flags) {
            try {
                return Optional.of(new Running(() -> false, KvServer.start(config(flags))::close));
            } catch (StartRefusedException refused) {
                return Optional.empty();
            }
        }

        @Override
        public Running callPeers(List<String> flags) {
            try {
                var config = config(flags);
                var other = config.cluster().members().getLast().peerUrl();
                var channel = new PeerChannels(config.peerSecurity(), config.peerTls(), 1)
                        .open(InetSocketAddress.createUnresolved(other.host(), other.port()));
                channel.getState(true);
                return new Running(() -> false, channel::shutdownNow);
            } catch (StartRefusedException | IllegalArgumentException refused) {
                return Running.REFUSED;
            }
        }

        @Override
        public Running runClient(Url server, TlsConfig tls) {
            var timeout = Duration.ofMinutes(5);
            try {
                var client = new KvClient(KvClientConfig.of(server.toString())
                        .tls(tls)
                        .dialTimeout(timeout)
                        .requestTimeout(timeout));
                var read =
                        CompletableFuture.runAsync(() -> client.get(Get.of("key")), task -> new Thread(task).start());
                return new Running(read::isDone, client::close);
            } catch (IllegalArgumentException refused) {
                return Running.REFUSED;
            }
        }

        @Override
        public boolean peersUseHttp2() {
            return true;
        }

        private static ServerConfig config(List<String> flags) {
            return ServerCommand.parse(flags, Map.of(), new PrintWriter(Writer.nullWriter()))
                    .orElseThrow();
        }
    }

    /** The programs {@code etcd} and {@code etcdctl} in a directory. */
    record Etcd(Path directory) implements Store {
        @Override
        public Optional<Running> serve(List<String> flags) throws IOException {
            var etcd = program("etcd", flags, "--enable-grpc-gateway=false", "--unsafe-no-fsync")
                    .start();
            var log = etcd.errorReader();
            for (var line = log.readLine(); line != null; line = log.readLine()) {
                if (line.contains("serving client traffic")) {
                    return Optional.of(running(etcd));
                }
            }
            return Optional.empty();
        }

        @Override
        public Running callPeers(List<String> flags) throws IOException {
            return running(
                    program("etcd", flags).redirectError(Redirect.DISCARD).start());
        }

        @Override
        public Running runClient(Url server, TlsConfig tls) throws IOException {
            var arguments = new ArrayList<>(
                    List.of("get", "key", "--endpoints=" + server, "--dial-timeout=5m", "--command-timeout=5m"));
            tls.trustedCa().ifPresent(file -> arguments.add("--cacert=" + file));
            tls.identity()
                    .ifPresent(own ->
                            arguments.addAll(List.of("--cert=" + own.certificate(), "--key=" + own.privateKey())));
            return running(program("etcdctl", arguments)
                    .redirectError(Redirect.DISCARD)
                    .start());
        }

        @Override
        public boolean peersUseHttp2() {
            return false;
        }

        private ProcessBuilder program(String name, List<String> arguments, String... more) {
            var command = new ArrayList<>(List.of(directory.resolve(name).toString()));
            command.addAll(arguments);
            command.addAll(List.of(more));
            var program = new ProcessBuilder(command).redirectOutput(Redirect.DISCARD);
            program.environment().clear(); // no proxy, and no further flags
            return program;
        }

        private static Running running(Process process) {
            return new Running(
                    () -> !process.isAlive(),
                    () -> process.destroyForcibly().onExit().join());
        }
    }
}
