package io.raftkv.raft.service;

import static io.raftkv.raft.session.Sum.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftkv.raft.core.MembershipChange;
import io.raftkv.raft.core.MembershipChange.Step;
import io.raftkv.raft.internal.transport.TestAuthority;
import io.raftkv.raft.session.Sum;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Init, restore and recovery of a {@link RaftServer}. */
class ClusterCreationTest extends LoopbackServers {

    @Test
    void recoveryKeepsTheStateAndRefusesTheOldClusterIdAndIsNotRepeated() {
        startAlone();
        var _ = servers.get(1L).propose(bytes(5)).join();
        servers.get(1L).close();
        Path survivor = directory.resolve("7-1");
        assertThatThrownBy(() -> builder(CLUSTER, 2).initFromSurvivors(Sum::new, survivor))
                .hasMessageContaining("another id");
        assertThatThrownBy(() -> builder(8, 2).initFromSurvivors(Sum::new, directory.resolve("typo")))
                .hasMessageContaining("typo is not the data directory");

        builder(8, 2).initFromSurvivors(Sum::new, survivor);
        for (long expected = 6; expected <= 7; expected++) {
            try (var server = builder(8, 2).join(address(2)).start(new Sum())) {
                assertThat(server.propose(bytes(1)).join()).isEqualTo(bytes(expected));
            }
            assertThatThrownBy(() -> builder(8, 2).initFromSurvivors(Sum::new, survivor))
                    .hasMessageContaining("created only once");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"init", "initFromSurvivors"})
    @Tag("slow")
    void firstServerThatLosesItsDiskDoesNotContinueAsASecondCluster(String call) throws IOException {
        startAlone();
        var _ = servers.get(1L).propose(bytes(5)).join();
        servers.get(1L).close();
        Function<RaftServer.Builder, RaftServer> create = first -> {
            if (call.equals("init")) {
                first.init(new Sum());
            } else {
                first.initFromSurvivors(Sum::new, directory.resolve("7-1"));
            }
            return first.join(address(1)).start(new Sum());
        };
        servers.put(1L, create.apply(builder(8, 1)));
        var second = builder(8, 2).join(address(1));
        servers.put(2L, second.start(new Sum()));
        var third = builder(8, 3).join(address(1));
        servers.put(3L, third.start(new Sum()));
        await().until(() -> servers.values().stream()
                .map(server -> server.node().status().configuration())
                .allMatch(members -> members.voters().size() == 3 && !members.isJoint()));
        servers.get(1L).close();
        Files.move(directory.resolve("8-1"), directory.resolve("lost"));

        assertThatThrownBy(() -> builder(8, 1).join(address(2)).init(new Sum()))
                .hasMessageContainingAll("cluster 8 exists", address(2));

        servers.get(2L).close();
        servers.get(3L).close();
        servers.put(1L, create.apply(builder(8, 1))); // nobody can tell it
        servers.put(2L, second.start(new Sum()));
        var failure = servers.get(1L).node().failure().toCompletableFuture();
        await("a peer without a majority stops nobody")
                .during(Duration.ofSeconds(1))
                .until(() -> !failure.isDone());
        servers.put(3L, third.start(new Sum()));
        await().until(failure::isDone);
        assertThatThrownBy(servers.get(1L).node().read()::join).hasMessageContaining("another bootstrap or recovery");
        assertThat(servers.get(2L).node().failure().toCompletableFuture()).isNotDone();
        assertThatThrownBy(() -> builder(8, 1).join(address(1)).start(new Sum()))
                .hasMessageContaining("delete the file DUPLICATE");
    }

    @Test
    void backupOfARunningServerBecomesANewClusterOnce() throws IOException {
        security = TestAuthority.create(directory, "authority").issue("all", "ip:127.0.0.1");
        var first = builder(CLUSTER, 1).join(address(1));
        assertThatThrownBy(() -> first.start(new Sum())).hasMessageContaining("call init first");
        first.init(new Sum());
        servers.put(1L, first.start(new Sum()));
        var _ = servers.get(1L).propose(bytes(5)).join();
        Path backup = directory.resolve("backup");
        servers.get(1L).backup(backup).join();
        byte[] saved = Files.readAllBytes(backup);
        Path cut = Files.write(directory.resolve("cut"), Arrays.copyOf(saved, saved.length - 1));
        var restored = builder(8, 2).join(address(1), address(2));

        assertThatThrownBy(() -> restored.initFromBackup(new Sum(), cut)).hasMessageContaining("is damaged");
        assertThatThrownBy(() -> builder(CLUSTER, 2).initFromBackup(new Sum(), backup))
                .hasMessageContaining("another id");
        assertThatThrownBy(() -> restored.initFromBackup(new Sum(), backup))
                .hasMessageContainingAll(address(1), "abandonCluster(0x7L)");
        assertThat(directory.resolve("8-2")).isEmptyDirectory();
        restored.abandonCluster(CLUSTER).initFromBackup(new Sum(), backup);
        assertThatThrownBy(() -> restored.initFromBackup(new Sum(), backup)).hasMessageContaining("created only once");

        servers.put(2L, restored.start(new Sum()));
        assertThat(servers.get(2L).propose(bytes(1)).join()).isEqualTo(bytes(6));
    }

    @Test
    void reportOfARecoverySaysThatItsSourceWasALearner() {
        startAlone();
        var _ = client(CLUSTER, 1)
                .changeMembers(MembershipChange.of(new Step.AddLearner(2, address(2))))
                .join();
        servers.put(2L, builder(CLUSTER, 2).join(address(1)).start(new Sum()));
        var _ = servers.get(2L).propose(bytes(5)).join();
        servers.values().forEach(RaftServer::close);

        assertThat(builder(8, 2).initFromSurvivors(Sum::new, directory.resolve("7-2")))
                .anyMatch(line -> line.contains("was a learner"));
    }

    @Test
    void initDoesNotReplaceAnInterruptedRestoreByAnEmptyCluster() throws IOException {
        Files.createFile(Files.createDirectory(directory.resolve("7-1")).resolve("INCOMPLETE"));

        assertThatThrownBy(() -> builder(CLUSTER, 1).join(address(1)).init(new Sum()))
                .hasMessageContaining("is incomplete");
    }
}
