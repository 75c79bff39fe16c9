package io.raftkv.server.localcluster;

import io.raftkv.server.config.MemberFlags;
import java.nio.file.Path;
import java.util.List;

/**
 * One server of a local cluster, which listens on loopback.
 *
 * @param name such as {@code n1}
 * @param clientPort the port for clients
 * @param peerPort the port for the other servers
 * @param joins whether it was added to a running cluster, and so must never form one
 */
record LocalMember(String name, int clientPort, int peerPort, boolean joins) {

    /** One of the servers that form the cluster. */
    LocalMember(String name, int clientPort, int peerPort) {
        this(name, clientPort, peerPort, false);
    }

    static final String CLUSTER_TOKEN = "local-cluster";

    static final String HOST = "127.0.0.1";

    /** 2 for {@code n2}. */
    int number() {
        return Integer.parseInt(name.substring(1));
    }

    LocalMember joining() {
        return new LocalMember(name, clientPort, peerPort, true);
    }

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
        var flags = MemberFlags.of(name, dataDir(clusterDir), clientUrl(), peerUrl());
        flags.add(MemberFlags.initialCluster(all.stream(), LocalMember::name, LocalMember::peerUrl));
        flags.add("--initial-cluster-token=" + CLUSTER_TOKEN);
        if (joins) {
            flags.add("--initial-cluster-state=join");
        }
        return flags;
    }
}
