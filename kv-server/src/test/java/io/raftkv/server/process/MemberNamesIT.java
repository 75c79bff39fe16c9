package io.raftkv.server.process;

import static org.awaitility.Awaitility.await;

import io.raftkv.common.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Members that use host names to find each other, as in containers. */
@Tag("slow")
class MemberNamesIT {

    @RegisterExtension
    final ServerProcesses processes = new ServerProcesses();

    /** The JVMs are configured to cache unknown names forever, so that a slow machine cannot hide an error. */
    @Test
    @Timeout(600)
    void aMemberWhoseNameAppearsLaterIsFoundByThoseThatLookedForIt() throws Exception {
        var hosts = processes.directory().resolve("hosts");
        Files.writeString(hosts, "127.0.0.1 kv_1 localhost\n");
        var ports = FreePorts.pick(4);
        var cluster = "n1=http://kv_1:" + ports.get(0) + ",n2=http://kv_2:" + ports.get(1);

        var first = start("n1", hosts, cluster, "http://kv_1:" + ports.get(0), ports.get(2));
        await().atMost(ServerProcess.TIMEOUT).until(() -> hasPrinted(first, "=http://kv_2:" + ports.get(1) + "]"));
        Files.writeString(hosts, "127.0.0.1 kv_1 kv_2 localhost\n");
        var second = start("n2", hosts, cluster, "http://kv_2:" + ports.get(1), ports.get(3));

        await().atMost(ServerProcess.TIMEOUT)
                .until(() -> hasPrinted(first, "server started") && hasPrinted(second, "server started"));
        await().atMost(ServerProcess.TIMEOUT)
                .until(() -> hasPrinted(first, "now LEADER") || hasPrinted(second, "now LEADER"));
    }

    private ServerProcess start(String name, Path hosts, String cluster, String peerUrl, int clientPort)
            throws Exception {
        var security = Files.writeString(
                processes.directory().resolve("java.security"), "networkaddress.cache.negative.ttl=-1\n");
        return processes.start(
                ServerBuild.underTest(),
                List.of("-Djdk.net.hosts.file=" + hosts, "-Djava.security.properties=" + security),
                name,
                List.of(
                        "--name=" + name,
                        "--data-dir=" + processes.directory().resolve(name),
                        "--listen-client-urls=http://127.0.0.1:" + clientPort,
                        "--listen-peer-urls=" + peerUrl,
                        "--initial-cluster=" + cluster));
    }

    private static boolean hasPrinted(ServerProcess server, String text) {
        return server.output().stream().anyMatch(line -> line.contains(text));
    }
}
