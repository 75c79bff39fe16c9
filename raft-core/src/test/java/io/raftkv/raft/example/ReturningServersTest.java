package io.raftkv.raft.example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftkv.common.FreePorts;
import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.MembershipChange;
import io.raftkv.raft.core.MembershipChange.Step;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.raft.transport.LogRecorder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What happens to a program that embeds the library when a server returns without its data, or at another address. */
@Tag("slow")
class ReturningServersTest {

    @TempDir
    Path directory;

    private final SortedMap<Long, String> cluster = new TreeMap<>();
    private final SortedMap<Long, RaftNode<Long>> running = new TreeMap<>();

    @BeforeEach
    void chooseAddresses() throws IOException {
        for (long id = 1; id <= 3; id++) {
            cluster.put(id, "127.0.0.1:" + FreePorts.pick());
        }
    }

    @AfterEach
    void stop() {
        running.values().forEach(RaftNode::close);
    }

    @Test
    void serverThatLostItsDiskIsRefusedWhileTheOthersRun() {
        cluster.keySet().forEach(id -> start(id, "n" + id, cluster));
        add(1, 5);
        awaitParticipation(3);
        close(3);

        start(3, "empty", cluster);
        assertThat(failureOf(running.get(3L).failure()))
                .hasMessageContaining("server 3 has taken part in the cluster before")
                .hasMessageContaining("its data directory is empty");
        assertThat(failureOf(running.get(3L).participation())).hasMessageContaining("must not continue under this id");
        assertThat(add(1, 0)).isGreaterThanOrEqualTo(5);
    }

    @Test
    void serverThatLostItsDiskCannotHelpToLoseWhatWasAcknowledged() {
        cluster.keySet().forEach(id -> start(id, "n" + id, cluster));
        add(1, 5);
        awaitParticipation(3);
        await().until(() -> running.get(3L).status().appliedIndex()
                == running.get(1L).status().appliedIndex());
        close(3);
        long acknowledged = add(1, 100);
        close(1);
        close(2);

        start(3, "n3", cluster); // knows only the first 5
        start(2, "empty", cluster);
        assertThat(failureOf(running.get(2L).failure())).hasMessageContaining("server 2 has taken part");

        start(1, "n1", cluster);
        assertThat(add(3, 0)).isGreaterThanOrEqualTo(acknowledged);
    }

    @Test
    void serverMayStartForTheFirstTimeWhenTheOthersAlreadyHaveData() {
        start(1, "n1", cluster);
        start(2, "n2", cluster);
        assertThat(add(1, 5)).isGreaterThanOrEqualTo(5);

        start(3, "n3", cluster);
        assertThat(add(3, 1)).isGreaterThanOrEqualTo(6);
    }

    @Test
    void newServerTakesTheLostOnesPlaceUnderAnotherId() throws IOException {
        cluster.keySet().forEach(id -> start(id, "n" + id, cluster));
        add(1, 5);
        close(3);

        String address = "127.0.0.1:" + FreePorts.pick();
        change(members -> members.isVoter(4), new Step.Remove(3), new Step.AddVoter(4, address));
        running.put(4L, ReplicatedCounter.start(4, listen(address), new TreeMap<>(), directory.resolve("n4")));
        awaitParticipation(4); // until then, 1 and 2 are both needed
        close(2);
        assertThat(add(4, 1)).isGreaterThanOrEqualTo(6);
    }

    @Test
    void serverThatWasRemovedMayBeAddedAgainWithoutItsData() {
        cluster.keySet().forEach(id -> start(id, "n" + id, cluster));
        add(1, 5);
        close(3);
        change(members -> !members.contains(3), new Step.Remove(3));
        await().until(() -> !running.get(2L).status().configuration().contains(3)
                && running.get(2L).status().configurationIsCommitted());

        start(3, "empty", Collections.emptySortedMap());
        change(members -> members.contains(3), new Step.Join(3, cluster.get(3L)));
        assertThat(add(3, 1)).isGreaterThanOrEqualTo(6);
    }

    @Test
    void serversThatHaveAllMovedFindEachOtherAtTheAddressesThatTheyAreStartedWith() throws IOException {
        cluster.keySet().forEach(id -> start(id, "n" + id, cluster));
        add(1, 5);
        awaitParticipation(3);
        List.copyOf(running.keySet()).forEach(this::close);

        String former = cluster.get(1L);
        chooseAddresses();
        try (var log = new LogRecorder()) {
            cluster.keySet().forEach(id -> start(id, "n" + id, cluster));
            assertThat(add(1, 1)).isGreaterThanOrEqualTo(6);
            assertThat(log.lines("takes precedence"))
                    .hasSize(3)
                    .allSatisfy(line -> assertThat(line)
                            .contains("1=" + former + " not " + cluster.get(1L), "MembershipChange.Step.Move"));
        }
    }

    private void start(long id, String data, SortedMap<Long, String> members) {
        running.put(id, ReplicatedCounter.start(id, listen(cluster.get(id)), members, directory.resolve(data)));
    }

    private void close(long id) {
        running.remove(id).close();
    }

    private void awaitParticipation(long id) {
        running.get(id).participation().toCompletableFuture().join();
        await().until(() -> running.get(id).status().leader() != 0);
    }

    /** Adds a number, again if the outcome is unknown: so the sum may be larger than expected, never smaller. */
    private long add(long id, long number) {
        var sum = new long[1];
        await().until(() -> {
            try {
                sum[0] = running.get(id)
                        .propose(ByteBuffer.allocate(Long.BYTES).putLong(0, number))
                        .join();
                return true;
            } catch (CompletionException tryAgain) {
                return false;
            }
        });
        return sum[0];
    }

    /** Changes the members, again if the leader was lost meanwhile. */
    private void change(Predicate<Configuration> isMade, Step... steps) {
        var node = running.get(1L);
        await().until(() -> {
            var status = node.status();
            if (!isMade.test(status.configuration()) || !status.configurationIsCommitted()) {
                node.changeMembers(MembershipChange.of(steps))
                        .handle((made, failure) -> null)
                        .join();
                return false;
            }
            return !status.configuration().isJoint();
        });
    }

    private static Throwable failureOf(CompletionStage<Void> stage) {
        return stage.handle((nothing, failure) -> RaftNode.causeOf(failure))
                .toCompletableFuture()
                .join();
    }

    private static InetSocketAddress listen(String address) {
        return new InetSocketAddress(
                InetAddress.getLoopbackAddress(), Integer.parseInt(address.substring(address.indexOf(':') + 1)));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 3})
    void serverWithDataDoesNotMergeWithAMajorityThatHasBootstrappedAgain(long initialVoters) {
        var first = cluster.headMap(initialVoters + 1);
        first.keySet().forEach(id -> start(id, "n" + id, first));
        add(1, 5);
        for (long id : cluster.tailMap(initialVoters + 1).keySet()) {
            start(id, "n" + id, new TreeMap<>());
            change(members -> members.contains(id), new Step.Join(id, cluster.get(id)));
            await().until(() -> running.get(1L).status().configuration().isVoter(id));
        }
        cluster.keySet().forEach(this::awaitParticipation);
        long lastIndex = running.get(1L).status().lastLogIndex();
        List.of(1L, 2L, 3L).forEach(this::close);
        start(2, "empty2", cluster);
        start(3, "empty3", cluster);
        while (running.get(2L).status().lastLogIndex() < lastIndex + 10) {
            add(2, 1);
        }

        try (var log = new LogRecorder()) {
            start(1, "n1", cluster);
            await().until(() -> running.get(1L).status().leader() != 0
                    || log.lines("peer refused the connection").stream()
                                    .filter(line -> line.contains("another bootstrap"))
                                    .count()
                            >= 2);
        }

        assertThat(running.get(1L).status().leader()).isZero();
        assertThat(running.get(1L).status().lastLogIndex()).isLessThan(lastIndex + 10);
        assertThat(add(2, 0)).isGreaterThanOrEqualTo(10);
    }
}
