package io.raftkv.jepsen.os;

import io.raftkv.client.Endpoint;
import io.raftkv.common.FreePorts;
import io.raftkv.jepsen.process.HarnessException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The addresses and files of one server, whether it runs or not.
 *
 * @param id its number in schedules, from 1
 * @param host an address of this machine
 * @param clientPort port for clients
 * @param peerPort port for the other servers
 * @param directory for its files
 */
public record ServerLocation(long id, String host, int clientPort, int peerPort, Path directory) {

    public static final String LOOPBACK = "127.0.0.1";

    /** Places for new servers, with free ports. */
    public static List<ServerLocation> onLoopback(int howMany, TempDirectory temp) {
        var ports = FreePorts.pick(2 * howMany, temp::atEnd);
        return IntStream.range(0, howMany)
                .mapToObj(i -> new ServerLocation(
                        i + 1,
                        LOOPBACK,
                        ports.get(2 * i),
                        ports.get(2 * i + 1),
                        temp.path().resolve("n" + (i + 1))))
                .toList();
    }

    /** The places of servers that already run. */
    public static List<ServerLocation> of(List<Endpoint> endpoints, TempDirectory temp) {
        return IntStream.range(0, endpoints.size())
                .mapToObj(i -> new ServerLocation(
                        i + 1, endpoints.get(i).host(), endpoints.get(i).port(), 0, temp.path()))
                .toList();
    }

    /** The same ports with another directory, and with an id that no member has. */
    public ServerLocation in(Path other) {
        return new ServerLocation(0, host, clientPort, peerPort, other);
    }

    public String name() {
        return "n" + id;
    }

    public void createDirectory() {
        try {
            Files.createDirectories(directory);
        } catch (IOException e) {
            throw new HarnessException("cannot make " + directory + ": " + e, e);
        }
    }

    public Path data() {
        return directory.resolve("data");
    }

    /** The log and the vote, where this project's server keeps them. */
    public Path raftData() {
        return data().resolve("raft");
    }

    /** Whether the data identifies the member, as this project's server records it. */
    public boolean knowsWhoItIs() {
        return Files.exists(data().resolve("member"));
    }

    public Path log() {
        return directory.resolveSibling(name() + ".log");
    }
}
