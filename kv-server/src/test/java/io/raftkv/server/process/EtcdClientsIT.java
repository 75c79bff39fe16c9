package io.raftkv.server.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Election;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.election.LeaderResponse;
import io.etcd.jetcd.election.NoLeaderException;
import io.etcd.jetcd.options.LeaseOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchEvent;
import io.grpc.netty.NettyChannelBuilder;
import io.raftkv.client.Endpoint;
import io.raftkv.client.proto.v3lockpb.LockGrpc;
import io.raftkv.client.proto.v3lockpb.LockRequest;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What programs written for etcd do with watches, leases, locks and elections, with etcd's clients for Java and Node. */
@Timeout(600)
@Tag("slow")
class EtcdClientsIT {

    /** Long enough for busy machines to renew a lease in time. */
    private static final int LONG_SECONDS = 300;

    private static final int SHORT_SECONDS = 2;

    @RegisterExtension
    static final ServerProcesses PROCESSES = new ServerProcesses();

    private static TestCluster cluster;
    private static Client client;
    private static Client other;

    @BeforeAll
    static void start() {
        cluster = TestCluster.start(PROCESSES, TestMember.PATIENT_FOLLOWERS);
        client = client(0);
        other = client(1);
    }

    @AfterAll
    static void stop() {
        client.close();
        other.close();
        cluster.close();
    }

    @Test
    void keyGoesWithItsLeaseAndEveryMemberTellsItsWatchers() throws Exception {
        try (var watch = new Events(other, "service/")) {
            long lease = grant(client, SHORT_SECONDS);
            client.getKVClient()
                    .put(
                            bytes("service/a"),
                            bytes("here"),
                            PutOption.builder().withLeaseId(lease).build())
                    .get();
            assertThat(watch.next()).isEqualTo("PUT service/a");
            assertThat(watch.next()).isEqualTo("DELETE service/a");
            assertThat(client.getLeaseClient()
                            .timeToLive(lease, LeaseOption.DEFAULT)
                            .get()
                            .getTTL())
                    .isEqualTo(-1);
        }
    }

    @Test
    void leaseAndItsKeysOutliveTheLeader() throws Exception {
        long lease = grant(client, LONG_SECONDS);
        client.getKVClient()
                .put(
                        bytes("lasting/a"),
                        bytes("here"),
                        PutOption.builder().withLeaseId(lease).build())
                .get();

        var leader = cluster.awaitLeader();
        cluster.kill(leader);
        cluster.start(leader);
        cluster.awaitLeader();

        var option = LeaseOption.builder().withAttachedKeys().build();
        var left = other.getLeaseClient().timeToLive(lease, option).get();
        assertThat(left.getTTL()).isPositive();
        assertThat(left.getKeys()).containsExactly(bytes("lasting/a"));
        assertThat(other.getLeaseClient().keepAliveOnce(lease).get().getTTL()).isEqualTo(LONG_SECONDS);

        other.getLeaseClient().revoke(lease).get();
        assertThat(client.getKVClient().get(bytes("lasting/a")).get().getCount())
                .isZero();
    }

    @Test
    void lockGoesToTheNextInLineWhenItsHolderLeavesOrItsLeaseEnds() throws Exception {
        long first = grant(client, LONG_SECONDS);
        long second = grant(other, LONG_SECONDS);
        long third = grant(other, LONG_SECONDS);
        var held = client.getLockClient().lock(bytes("job"), first).get();
        assertThat(held.getKey()).isEqualTo(bytes("job/" + Long.toHexString(first)));

        var waiting = other.getLockClient().lock(bytes("job"), second);
        awaitKeys("job/", 2);
        var last = client.getLockClient().lock(bytes("job"), third);
        awaitKeys("job/", 3);
        assertThat(waiting).isNotDone();

        client.getLockClient().unlock(held.getKey()).get();
        assertThat(waiting.get().getKey()).isEqualTo(bytes("job/" + Long.toHexString(second)));
        assertThat(last).isNotDone();

        other.getLeaseClient().revoke(second).get();
        assertThat(last.get().getKey()).isEqualTo(bytes("job/" + Long.toHexString(third)));
    }

    @Test
    void clientThatGivesUpWaitingLeavesTheLine() throws Exception {
        long first = grant(client, LONG_SECONDS);
        long second = grant(client, LONG_SECONDS);
        client.getLockClient().lock(bytes("queue"), first).get();
        var channel = NettyChannelBuilder.forTarget(
                        cluster.endpoints().getFirst().toString())
                .usePlaintext()
                .build();
        try {
            var waiting = LockGrpc.newFutureStub(channel)
                    .lock(LockRequest.newBuilder()
                            .setName(ByteString.copyFromUtf8("queue"))
                            .setLease(second)
                            .build());
            awaitKeys("queue/", 2);
            waiting.cancel(true);
            awaitKeys("queue/", 1);
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void observersSeeEachLeaderThatIsElected() throws Exception {
        var seen = new LinkedBlockingQueue<String>();
        other.getElectionClient().observe(bytes("boss"), new Election.Listener() {
            @Override
            public void onNext(LeaderResponse response) {
                seen.add(response.getKv().getValue().toString(UTF_8));
            }

            @Override
            public void onError(Throwable error) {
                seen.add(error.toString());
            }

            @Override
            public void onCompleted() {
                seen.add("completed");
            }
        });
        var election = client.getElectionClient();
        assertThat(failure(election.leader(bytes("boss")))).isInstanceOf(NoLeaderException.class);

        var first = election.campaign(bytes("boss"), grant(client, LONG_SECONDS), bytes("a"))
                .get();
        assertThat(next(seen)).isEqualTo("a");
        election.proclaim(first.getLeader(), bytes("a, again")).get();
        assertThat(next(seen)).isEqualTo("a, again");

        var second = other.getElectionClient().campaign(bytes("boss"), grant(other, LONG_SECONDS), bytes("b"));
        awaitKeys("boss/", 2);
        assertThat(second).isNotDone();
        election.resign(first.getLeader()).get();
        second.get();
        assertThat(next(seen)).isEqualTo("b");
        assertThat(election.leader(bytes("boss")).get().getKv().getValue()).isEqualTo(bytes("b"));
    }

    @Test
    void nodeClientFindsTheSameRulesAsWithEtcd() throws Exception {
        NodeClient.checkRules(cluster.endpoints());
    }

    private static void awaitKeys(String prefix, int count) throws Exception {
        try (var client = client(2)) {
            var keys = io.etcd.jetcd.options.GetOption.builder().isPrefix(true).build();
            while (client.getKVClient().get(bytes(prefix), keys).get().getCount() != count) {
                Thread.onSpinWait();
            }
        }
    }

    private static Client client(int member) {
        Endpoint endpoint = cluster.endpoints().get(member);
        return Client.builder().endpoints("http://" + endpoint).build();
    }

    private static long grant(Client client, int seconds) throws ExecutionException, InterruptedException {
        return client.getLeaseClient().grant(seconds).get().getID();
    }

    private static Throwable failure(CompletableFuture<?> call) throws InterruptedException {
        try {
            call.get();
            return new AssertionError("it did not fail");
        } catch (ExecutionException failed) {
            return failed.getCause();
        }
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, UTF_8);
    }

    private static String next(BlockingQueue<String> queue) throws InterruptedException {
        return queue.poll(ServerProcess.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    /** The events of all keys with a prefix. */
    private static final class Events implements AutoCloseable {

        private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
        private final Watch.Watcher watcher;

        Events(Client client, String prefix) {
            watcher = client.getWatchClient()
                    .watch(
                            bytes(prefix),
                            WatchOption.builder().isPrefix(true).withRevision(1).build(),
                            response -> response.getEvents().stream()
                                    .map(Events::describe)
                                    .forEach(events::add));
        }

        private static String describe(WatchEvent event) {
            return event.getEventType() + " " + event.getKeyValue().getKey().toString(UTF_8);
        }

        String next() throws InterruptedException {
            return EtcdClientsIT.next(events);
        }

        @Override
        public void close() {
            watcher.close();
        }
    }
}
