package io.raftkv.server.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftkv.client.KvClient;
import io.raftkv.client.KvClientConfig;
import io.raftkv.common.FreePorts;
import io.raftkv.raft.transport.PeerSecurity;
import io.raftkv.server.config.Url;
import io.raftkv.server.members.PeerClient;
import java.io.IOException;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("slow")
class OpenFilesIT {
    @RegisterExtension
    final ServerProcesses processes = new ServerProcesses();

    @Test
    void connectionsLeaveDescriptorsForTheLogAndTheStore() throws IOException {
        var members = TestMember.several(1, processes.directory());
        var member = members.getFirst();
        int metricsPort = FreePorts.pick(1).getFirst();
        var server = processes.start(
                ServerBuild.underTest().withOpenFiles(1_024),
                member.name(),
                member.flags(members, "--listen-metrics-urls=http://127.0.0.1:" + metricsPort));
        var sockets = new ArrayList<Socket>();
        try (var client =
                new KvClient(KvClientConfig.of(List.of(member.endpoint())).requestTimeout(ServerProcess.TIMEOUT))) {
            await().atMost(ServerProcess.TIMEOUT).ignoreExceptions().until(() -> client.put("a", ""), put -> true);
            for (int i = 0; i < 1_200; i++) {
                sockets.add(new Socket("127.0.0.1", member.clientPort()));
                sockets.add(new Socket("127.0.0.1", metricsPort));
                sockets.add(new Socket("127.0.0.1", member.peerPort()));
            }
            var peers = new PeerClient(new PeerSecurity.Plaintext());
            await("a member still gets through")
                    .until(() -> !peers.survey(List.of(Url.parse("peer", member.peerUrl())))
                            .isEmpty());
            for (int i = 0; i < 80; i++) { // enough for new files of the log and the store
                client.put("a", "x".repeat(1_000_000));
            }

            assertThat(server.output())
                    .anyMatch(line -> line.contains("ulimit -n"))
                    .noneMatch(line -> line.contains("Too many open files"));
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }
}
