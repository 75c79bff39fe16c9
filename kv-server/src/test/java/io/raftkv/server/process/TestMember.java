package io.raftkv.server.process;

import io.raftkv.client.Endpoint;
import io.raftkv.common.FreePorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A member of a tested cluster.
 *
 * @param name its {@code --name}
 * @param clientPort the port for clients, on loopback
 * @param peerPort the port for other members, on loopback
 * @param dataDir its own data directory
 */
record TestMember(String name, int clientPort, int peerPort, Path dataDir) {

    /**
     * For tests in which no leader fails: followers on a busy machine do not depose one that works, and heartbeats leave
     * the processors to others.
     */
    static final List<String> PATIENT_FOLLOWERS = List.of("--election-timeout=4000", "--heartbeat-interval=400");

    private static final String HOST = "127.0.0.1";

    /**
     * Creates this many members, {@code n1} and so on, with free ports and separate directories below {@code parent}.
     */
    static List<TestMember> several(int howMany, Path parent) {
        var ports = FreePorts.pick(2 * howMany);
        var members = new ArrayList<TestMember>();
        for (int i = 0; i < howMany; i++) {
            var name = "n" + (i + 1);
            members.add(new TestMember(name, ports.get(2 * i), ports.get(2 * i + 1), parent.resolve(name)));
        }
        return List.copyOf(members);
    }

    /** The address for clients. */
    Endpoint endpoint() {
        return new Endpoint(HOST, clientPort);
    }

    /** The URL for other members. */
    String peerUrl() {
        return "http://" + HOST + ":" + peerPort;
    }

    /**
     * The flags that start this server as a member of a cluster of {@code all}.
     *
     * @param more additional flags
     */
    List<String> flags(List<TestMember> all, String... more) {
        var flags = new ArrayList<>(List.of(
                "--name=" + name,
                "--data-dir=" + dataDir,
                "--listen-client-urls=http://" + HOST + ":" + clientPort,
                "--listen-peer-urls=" + peerUrl(),
                "--initial-cluster="
                        + all.stream()
                                .map(member -> member.name + "=" + member.peerUrl())
                                .collect(Collectors.joining(","))));
        flags.addAll(List.of(more));
        return flags;
    }
}
