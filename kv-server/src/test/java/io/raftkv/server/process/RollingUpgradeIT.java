package io.raftkv.server.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.raftkv.client.KvClient;
import io.raftkv.client.KvClientConfig;
import io.raftkv.client.KvException;
import io.raftkv.client.Put;
import io.raftkv.client.proto.etcdserverpb.LeaseGrantRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseGrpc;
import io.raftkv.server.process.history.History;
import io.raftkv.server.process.history.Operation;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Replaces the servers of an earlier release with those of this build, one after another, while clients write and read.
 * Runs only with {@code -Draftkv.upgrade.from=COMMIT}, because it builds that commit first; the commit must be in the
 * local history.
 */
@EnabledIfSystemProperty(named = RollingUpgradeIT.FROM, matches = ".+")
@Tag("slow")
class RollingUpgradeIT {

    static final String FROM = "raftkv.upgrade.from";

    /** It has no leases, and the first format of the store. All of its members are stopped before an upgrade. */
    private static final String FIRST_RELEASE = "34057d1";

    private static final int CLIENTS = 8;
    private static final List<String> KEYS =
            IntStream.range(0, 20).mapToObj(i -> "key-" + i).toList();

    /** Short, so that a member that has missed {@link #WRITES_BETWEEN} writes needs a snapshot. */
    private static final List<String> SHORT_LOG = List.of("--snapshot-count=100", "--snapshot-catchup-entries=20");

    private static final int WRITES_BETWEEN = 300;

    @RegisterExtension
    final ServerProcesses processes = new ServerProcesses();

    private final ServerBuild former = ServerBuild.ofCommit(System.getProperty(FROM));
    private final History history = new History();

    @Test
    @DisabledIfSystemProperty(named = FROM, matches = FIRST_RELEASE)
    void releasesWorkTogetherAndNothingAcknowledgedIsLost() {
        try (var cluster = TestCluster.start(processes, former, SHORT_LOG)) {
            try (var clients = RecordingClients.start(CLIENTS, cluster.endpoints(), KEYS, history)) {
                awaitWrites(clients);
                var first = follower(cluster);
                upgrade(cluster, first, clients);
                lead(cluster, first);
                awaitWrites(clients);
                missWritesAndComeBack(cluster, follower(cluster), clients);
                for (var member : cluster.members()) {
                    if (!member.equals(first)) {
                        upgrade(cluster, member, clients);
                    }
                }
                clients.stop();
            }
            grantLease(cluster.members().getFirst());
            var done = KeptPromises.check(cluster, history, KEYS);
            System.out.printf(
                    "upgrade from %s: %d operations, %d of unknown outcome%n",
                    System.getProperty(FROM),
                    done.size(),
                    done.stream().filter(Operation::isUnknown).count());
        }
    }

    @Test
    @EnabledIfSystemProperty(named = FROM, matches = FIRST_RELEASE)
    void aLargeStoreOfTheFirstReleaseMigratesAndSurvivesAKillMeanwhile() {
        try (var cluster = TestCluster.start(processes, former, SHORT_LOG);
                var loader =
                        new KvClient(KvClientConfig.of(cluster.endpoints()).requestTimeout(ServerProcess.TIMEOUT))) {
            cluster.awaitLeader();
            for (int i = 0; i < 400; i++) {
                loader.put(Put.of(ByteString.copyFromUtf8("large-" + i), largeValue(i)));
            }
            var members = cluster.members();
            cluster.killAll();
            members.forEach(cluster::start);
            try (var clients = RecordingClients.start(CLIENTS, cluster.endpoints(), KEYS, history)) {
                await().atMost(ServerProcess.TIMEOUT)
                        .until(() -> members.stream()
                                .anyMatch(member -> cluster.hasLogged(member, "migrating to separate values")));
                cluster.killAll();
                members.forEach(cluster::start);
                awaitWrites(clients);
                await().atMost(ServerProcess.TIMEOUT)
                        .until(() -> members.stream()
                                .anyMatch(member -> cluster.hasLogged(member, "separate values has finished")));
                upgrade(cluster, follower(cluster), clients); // gets a snapshot in the new format
                clients.stop();
            }
            grantLease(members.getFirst());
            cluster.awaitConverged();
            for (int i = 0; i < 400; i++) {
                assertThat(loader.get("large-" + i).first().value().equals(largeValue(i)))
                        .isTrue();
            }
        }
    }

    private static ByteString largeValue(int seed) {
        var value = new byte[1 << 20];
        new SplittableRandom(seed).nextBytes(value);
        return ByteString.copyFrom(value);
    }

    private void upgrade(TestCluster cluster, TestMember member, RecordingClients clients) {
        assertThat(cluster.stop(member)).isZero();
        awaitWrites(clients);
        cluster.start(member);
        cluster.awaitCaughtUp();
        awaitWrites(clients);
    }

    private static void grantLease(TestMember member) {
        withLeases(
                member,
                leases -> await("leases are granted")
                        .atMost(ServerProcess.TIMEOUT)
                        .ignoreExceptionsInstanceOf(StatusRuntimeException.class)
                        .until(() -> leases.leaseGrant(LeaseGrantRequest.newBuilder()
                                                .setTTL(60)
                                                .build())
                                        .getTTL()
                                == 60));
    }

    private static void withLeases(TestMember member, Consumer<LeaseGrpc.LeaseBlockingStub> requests) {
        var channel = NettyChannelBuilder.forTarget(member.endpoint().toString())
                .usePlaintext()
                .build();
        try {
            requests.accept(LeaseGrpc.newBlockingStub(channel));
        } finally {
            channel.shutdownNow();
        }
    }

    /** A server of the earlier release receives a snapshot from a leader of this build. */
    private void missWritesAndComeBack(TestCluster cluster, TestMember member, RecordingClients clients) {
        cluster.kill(member);
        awaitWrites(clients);
        cluster.start(member, former);
        cluster.awaitCaughtUp();
    }

    private static TestMember follower(TestCluster cluster) {
        var leader = cluster.awaitLeader();
        return cluster.members().stream()
                .filter(member -> !member.equals(leader))
                .findFirst()
                .orElseThrow();
    }

    /** Transfers the leadership again if another member was elected meanwhile, which can happen on a busy machine. */
    private static void lead(TestCluster cluster, TestMember member) {
        try (var client = new KvClient(KvClientConfig.of(cluster.endpoints()))) {
            long id = client.status(member.endpoint()).header().memberId();
            await(member.name() + " leads")
                    .atMost(ServerProcess.TIMEOUT)
                    .ignoreExceptionsInstanceOf(KvException.class)
                    .until(() -> {
                        var leader = cluster.awaitLeader();
                        if (!leader.equals(member)) {
                            client.moveLeader(leader.endpoint(), id);
                        }
                        return leader.equals(member);
                    });
        }
    }

    /** Waits until more writes were acknowledged. */
    private void awaitWrites(RecordingClients clients) {
        long target = acknowledged() + WRITES_BETWEEN;
        await(WRITES_BETWEEN + " acknowledged writes")
                .atMost(ServerProcess.TIMEOUT)
                .until(() -> {
                    clients.requireRunning();
                    return acknowledged() >= target;
                });
    }

    private long acknowledged() {
        return history.operations().stream()
                .filter(Operation::isAcknowledgedWrite)
                .count();
    }
}
