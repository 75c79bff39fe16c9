package io.raftkv.server.localcluster;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/**
 * One server of a local cluster, which listens on loopback.
 *
 * @param name such as {@code n1}
 * @param clientPort the port for clients
 * @param peerPort the port for the other servers
 */
record LocalMember(String name, int clientPort, int peerPort) {

    static final String CLUSTER_TOKEN = "local-cluster";

    static final String HOST = "127.0.0.1";

    /** In the format of {@code etcdctl --endpoints}. */
    String endpoint() {
        return HOST + ":" + clientPort;
    }

    String clientUrl() {
        return "http://" + endpoint();
    }

    String peerUrl() {
        return "http://" + HOST + ":" + peerPort;
    }

    Path dataDir(Path clusterDir) {
        return clusterDir.resolve(name);
    }

    Path logFile(Path clusterDir) {
        return clusterDir.resolve(name + ".log");
    }

    Path traceFile(Path traces) {
        return traces.resolve(name + ".trace");
    }

    /** The flags that start this server in a cluster of {@code all}. */
    List<String> serverFlags(Path clusterDir, List<LocalMember> all) {
        return List.of(
                "--name=" + name,
                "--data-dir=" + dataDir(clusterDir),
                "--listen-client-urls=" + clientUrl(),
                "--listen-peer-urls=" + peerUrl(),
                "--initial-cluster="
                        + all.stream()
                                .map(member -> member.name + "=" + member.peerUrl())
                                .collect(Collectors.joining(",")),
                "--initial-cluster-token=" + CLUSTER_TOKEN);
    }
}
