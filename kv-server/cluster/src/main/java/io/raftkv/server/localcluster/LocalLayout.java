package io.raftkv.server.localcluster;

import io.raftkv.common.FreePorts;
import io.raftkv.server.config.StartRefusedException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Assigns ports to the servers of a local cluster. */
final class LocalLayout {

    static final int MAX_PORT = 65535;

    /** A cluster can grow to so many servers. */
    static final int MAX_GROWN_SIZE = 7;

    private static final int CLIENT_PORT = 2379;
    private static final int STEP = 10_000;

    private LocalLayout() {}

    /** The client ports of etcd's example: 2379, 22379, 32379 and so on. The peer port is always the next one. */
    static List<LocalMember> likeEtcd(int size) {
        requireSize(size);
        return IntStream.rangeClosed(1, size)
                .mapToObj(number -> member(number, portOfEtcd(number)))
                .toList();
    }

    private static int portOfEtcd(int number) {
        return number == 1 ? CLIENT_PORT : CLIENT_PORT + number * STEP;
    }

    /**
     * The servers that can be added, ordered by number. They continue the pattern of the members' ports where these are free.
     */
    static List<LocalMember> spare(List<LocalMember> members) {
        var first = members.getFirst();
        IntUnaryOperator consecutive = number -> first.clientPort() + 2 * (number - first.number());
        var pattern = Stream.<IntUnaryOperator>of(LocalLayout::portOfEtcd, consecutive)
                .filter(ports ->
                        members.stream().allMatch(member -> member.clientPort() == ports.applyAsInt(member.number())))
                .findFirst();
        return IntStream.rangeClosed(1, MAX_GROWN_SIZE)
                .filter(number -> members.stream().noneMatch(member -> member.number() == number))
                .mapToObj(number -> pattern.map(ports -> ports.applyAsInt(number))
                        .filter(port -> port > 0 && port < MAX_PORT && isFree(port) && isFree(port + 1))
                        .map(port -> member(number, port))
                        .orElseGet(() -> new LocalMember("n" + number, FreePorts.pick(), FreePorts.pick()))
                        .joining())
                .toList();
    }

    /** Consecutive ports from {@code basePort}, two for each server. */
    static List<LocalMember> from(int basePort, int size) {
        requireSize(size);
        if (basePort < 1) {
            throw new StartRefusedException("--base-port " + basePort + ": must be at least 1");
        }
        return IntStream.rangeClosed(1, size)
                .mapToObj(number -> member(number, basePort + 2 * (number - 1)))
                .toList();
    }

    /** Ports that no other program uses, and that no other cluster gets while this process runs. */
    static List<LocalMember> onFreePorts(int size) {
        requireSize(size);
        var ports = FreePorts.pick(2 * size);
        return IntStream.range(0, size)
                .mapToObj(i -> new LocalMember("n" + (i + 1), ports.get(2 * i), ports.get(2 * i + 1)))
                .toList();
    }

    /**
     * Checks that all ports are free, before any server is started.
     *
     * @throws StartRefusedException if a port is in use, with the server and the flag that need it
     */
    static void requireFreePorts(List<LocalMember> members, Path clusterDir) {
        for (var member : members) {
            requireFree(member.clientPort(), "--listen-client-urls", member, clusterDir);
            requireFree(member.peerPort(), "--listen-peer-urls", member, clusterDir);
        }
    }

    private static void requireFree(int port, String flag, LocalMember member, Path clusterDir) {
        if (!isFree(port)) {
            String other = Files.exists(clusterDir.resolve("cluster.json"))
                    ? " and a --data-dir other than " + clusterDir
                    : "";
            throw new StartRefusedException("port " + port + " is in use (" + flag + " of " + member.name()
                    + "): stop the program that uses it, or start a new cluster with --free-ports" + other);
        }
    }

    static boolean isFree(int port) {
        try (var socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (IOException taken) {
            return false;
        }
    }

    private static void requireSize(int size) {
        if (size < 1) {
            throw new StartRefusedException("--size " + size + ": must be at least 1");
        }
    }

    private static LocalMember member(int number, int clientPort) {
        if (clientPort + 1 > MAX_PORT) {
            throw new StartRefusedException("there is no port left for n" + number
                    + "; choose a smaller --size, or other ports with --base-port");
        }
        return new LocalMember("n" + number, clientPort, clientPort + 1);
    }
}
