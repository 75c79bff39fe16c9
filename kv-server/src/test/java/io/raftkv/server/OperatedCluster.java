package io.raftkv.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.client.KvClient;
import io.raftkv.client.KvClientConfig;
import io.raftkv.client.ctl.KvctlRun;
import io.raftkv.common.FreePorts;
import io.raftkv.server.backup.command.Kvutl;
import io.raftkv.server.config.ServerCommand;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.Writer;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Servers in this JVM, and the commands with which an operator works on them. Members are numbered from 1. */
final class OperatedCluster implements AutoCloseable {
    /** The exit code of a command, and all that it has printed. */
    record Said(int code, String text) {
        String ok() {
            assertThat(code).as(text).isZero();
            return text;
        }

        String failed() {
            assertThat(code).as(text).isNotZero();
            return text;
        }
    }

    private final Path directory;
    private final int size;
    private final List<Integer> ports;
    private final Map<Integer, KvServer> servers = new ConcurrentHashMap<>();
    private boolean hasPeerTls;

    OperatedCluster(Path directory, int size) {
        this.directory = directory;
        this.size = size;
        this.ports = FreePorts.pick(2 * size);
    }

    /** Its members will use TLS between each other. */
    OperatedCluster withPeerTls() {
        hasPeerTls = true;
        return this;
    }

    Path data(int member) {
        return directory.resolve("n" + member);
    }

    String endpoint(int member) {
        return "127.0.0.1:" + ports.get(member - 1);
    }

    String peerUrl(int member) {
        return (hasPeerTls ? "https" : "http") + "://127.0.0.1:" + ports.get(size + member - 1);
    }

    String initialCluster() {
        return IntStream.rangeClosed(1, size)
                .mapToObj(each -> "n" + each + "=" + peerUrl(each))
                .collect(Collectors.joining(","));
    }

    KvServer server(int member) {
        return servers.get(member);
    }

    /** At the same time, because founders wait for each other. */
    void start(int... members) {
        TestServers.joinInterruptibly(CompletableFuture.allOf(IntStream.of(members)
                .mapToObj(member -> CompletableFuture.runAsync(
                        () -> startWith(member),
                        task -> Thread.ofPlatform().daemon().start(task)))
                .toArray(CompletableFuture<?>[]::new)));
    }

    void startWith(int member, String... moreFlags) {
        var flags = new ArrayList<>(List.of(
                "--name=n" + member,
                "--data-dir=" + data(member),
                "--listen-client-urls=http://" + endpoint(member),
                "--advertise-client-urls=http://" + endpoint(member),
                "--listen-peer-urls=" + peerUrl(member),
                "--initial-advertise-peer-urls=" + peerUrl(member),
                "--initial-cluster=" + initialCluster(),
                "--peer-auto-tls=" + hasPeerTls,
                "--bcrypt-cost=4"));
        flags.addAll(List.of(moreFlags));
        servers.put(
                member,
                KvServer.start(
                        ServerCommand.parse(flags, Map.of(), new PrintWriter(Writer.nullWriter()))
                                .orElseThrow(),
                        PatientClock.SHARED));
    }

    void stop(int... members) {
        IntStream.of(members)
                .parallel()
                .mapToObj(servers::remove)
                .filter(Objects::nonNull)
                .forEach(KvServer::close);
    }

    /** What a power cut would leave of an idle server: a complete log, and a store as of its last flush. */
    void copyWhileRunning(int member, Path target) throws IOException {
        try (var files = Files.walk(data(member))) {
            for (Path file : files.toList()) {
                Path copy = target.resolve(data(member).relativize(file));
                Files.createDirectories(copy.getParent());
                Files.copy(file, copy);
            }
        }
    }

    KvClient client(int member, String keyspace) {
        return new KvClient(KvClientConfig.of(endpoint(member))
                .dialTimeout(Duration.ofMinutes(1))
                .requestTimeout(Duration.ofMinutes(1))
                .withKeyspace(keyspace)
                .credentials("root", "p"));
    }

    /** Runs a line of words at one member. */
    Said kvctl(int member, String line) {
        var words = new ArrayList<>(List.of("--endpoints=" + endpoint(member), "--command-timeout=60s"));
        words.addAll(List.of(line.split(" ", -1)));
        var run = KvctlRun.of(words);
        return new Said(
                run.code(), run.out().stream().map(each -> each + "\n").collect(Collectors.joining()) + run.err());
    }

    static Said kvutl(String line) {
        var bytes = new ByteArrayOutputStream();
        var output = new PrintStream(bytes, true, StandardCharsets.UTF_8);
        int code = Kvutl.run(line.split(" ", -1), output, output);
        return new Said(code, bytes.toString(StandardCharsets.UTF_8));
    }

    String page(int member, String path) throws IOException, InterruptedException {
        try (var http = HttpClient.newHttpClient()) {
            var answer = http.send(
                    HttpRequest.newBuilder(URI.create("http://" + endpoint(member) + path))
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
            return answer.statusCode() + " " + answer.body();
        }
    }

    @Override
    public void close() {
        stop(IntStream.rangeClosed(1, size).toArray());
    }
}
