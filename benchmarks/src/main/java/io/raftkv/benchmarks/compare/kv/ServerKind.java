package io.raftkv.benchmarks.compare.kv;

import io.raftkv.benchmarks.compare.Surroundings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The compared servers, which accept the same flags. */
public enum ServerKind {
    /** This project's server. */
    RAFTKV("raft-kv"),
    /** The peer. */
    ETCD("etcd"),
    /** This project's server with gRPC's own implementation of HTTP/2, which shows what ours saves. */
    GRPC_NETTY("raft-kv on grpc-netty");

    private final String title;

    ServerKind(String title) {
        this.title = title;
    }

    /** The name in tables. */
    public String title() {
        return title;
    }

    /** This project's server, and etcd if it is on the {@code PATH}. */
    public static Set<ServerKind> present() {
        return Surroundings.onPath("etcd").isEmpty() ? EnumSet.of(RAFTKV) : EnumSet.of(RAFTKV, ETCD);
    }

    /** This project's server with each implementation of HTTP/2. */
    public static Set<ServerKind> bothHttp2() {
        return EnumSet.of(RAFTKV, GRPC_NETTY);
    }

    /** The names and versions of several kinds, for the heading of a table. */
    public static String describe(Set<ServerKind> kinds) throws IOException {
        var names = new ArrayList<String>();
        for (var kind : kinds) {
            names.add(kind.title + " " + kind.version());
        }
        return String.join(", ", names);
    }

    /** The first version number that the program prints. */
    private String version() throws IOException {
        var process = new ProcessBuilder(program().toString(), "--version").start();
        try (var output = process.inputReader()) {
            var version = Pattern.compile("\\d+\\.\\d+\\.\\d+[-\\w]*")
                    .matcher(output.lines().collect(Collectors.joining("\n")));
            return version.find() ? version.group() : "of an unknown version";
        }
    }

    /** The executable of this kind, which must be {@link #present}. */
    public Path program() {
        return switch (this) {
            case RAFTKV, GRPC_NETTY -> Surroundings.root().resolve("kv-server/bin/kv-server");
            case ETCD -> Surroundings.onPath("etcd").orElseThrow();
        };
    }

    /** What this kind adds to {@code RAFTKV_JAVA_OPTS}. */
    String javaOptions() {
        return this == GRPC_NETTY ? "-Draftkv.http2=grpc-netty" : "";
    }

    /** What the output of {@code --version} begins with. */
    String product() {
        return this == GRPC_NETTY ? RAFTKV.title : title;
    }
}
