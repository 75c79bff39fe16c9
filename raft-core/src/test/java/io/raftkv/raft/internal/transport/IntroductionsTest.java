package io.raftkv.raft.internal.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftkv.raft.core.Message;
import io.raftkv.raft.transport.GrpcTransport;
import io.raftkv.raft.transport.TestServers;
import io.raftkv.raft.transport.Transport;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What servers learn of each other when they connect. */
@Timeout(600)
class IntroductionsTest {

    private final TestServers servers = new TestServers(2);
    private final GrpcTransport one = new GrpcTransport(servers.config(1), new SimpleMeterRegistry());
    private final GrpcTransport two = new GrpcTransport(servers.config(2), new SimpleMeterRegistry());

    @AfterEach
    void close() {
        one.close();
        two.close();
    }

    @Test
    void peerThatHasBegunToTakePartIsRememberedEvenIfItSendsNoMessage() {
        var first = new Acquaintances();
        var second = new Acquaintances();
        second.isNew = true;
        start(one, first);
        start(two, second);
        await().until(() -> second.accepted.size() == Lane.values().length);
        assertThat(first.remembered).isEmpty();

        second.isNew = false;
        two.introduceAgain();
        await().untilAsserted(() -> assertThat(first.remembered).containsExactly(2L));
    }

    @Test
    void peerWithoutAnAddressCountsAsUnreachable() {
        var first = new Acquaintances();
        one.setPeers(Map.of(2L, "no port", 3L, ""));
        start(one, first);
        await().untilAsserted(() -> assertThat(first.unreachable).containsExactlyInAnyOrder(2L, 3L));
    }

    @Test
    void newServerThatJoinsOneBootstrapReceivesNothingMoreOnTheOpenStreamOfAnother() {
        var joining = new Acquaintances();
        var other = new Acquaintances();
        other.nonces = Map.of(3L, 30L);
        var received = new ConcurrentLinkedQueue<Message>();
        one.start(TestServers.receiver(received::add, part -> {}), joining);
        start(two, other);
        await().until(() -> other.accepted.size() >= Lane.values().length);
        other.unreachable.clear();

        joining.nonces = Map.of(3L, 31L);
        two.send(TestServers.heartbeat(2, 1, 1));

        await().until(() -> !received.isEmpty() || other.unreachable.contains(1L));
        assertThat(received).isEmpty();
    }

    private static void start(GrpcTransport transport, Transport.Introductions introductions) {
        transport.start(TestServers.receiver(message -> {}, part -> {}), introductions);
    }

    private static final class Acquaintances implements Transport.Introductions {
        private final Set<Long> remembered = ConcurrentHashMap.newKeySet();
        private final Queue<Long> accepted = new ConcurrentLinkedQueue<>();
        private final Set<Long> unreachable = ConcurrentHashMap.newKeySet();
        private volatile boolean isNew;
        private volatile Map<Long, Long> nonces = Map.of();

        @Override
        public Map<Long, Long> nonces() {
            return nonces;
        }

        @Override
        public boolean isNew() {
            return isNew;
        }

        @Override
        public boolean remembers(long peer) {
            return remembered.contains(peer);
        }

        @Override
        public void remember(long peer, Runnable then) {
            remembered.add(peer);
            then.run();
        }

        @Override
        public void accepted(long peer, boolean hasEmptyLog) {
            accepted.add(peer);
        }

        @Override
        public void unreachable(long peer) {
            unreachable.add(peer);
        }
    }
}
