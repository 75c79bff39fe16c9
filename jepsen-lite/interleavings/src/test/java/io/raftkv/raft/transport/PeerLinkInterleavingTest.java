package io.raftkv.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftkv.interleaving.ManualEventLoop;
import io.raftkv.interleaving.Race;
import io.raftkv.raft.internal.transport.Lane;
import io.raftkv.raft.internal.transport.TransportContext;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class PeerLinkInterleavingTest {

    @Test
    void queueKeepsItsLimitAndItsCount() {
        Race.explore(race -> {
            var queue = new SendQueue<Long>(5, bytes -> bytes);
            race.thread(() -> queue.offer(3L));
            race.thread(() -> queue.offer(2L), queue::poll, () -> queue.offer(4L));
            race.atEnd(() -> {
                long counted = queue.bytes();
                long queued =
                        Stream.generate(queue::poll).takeWhile(Objects::nonNull).reduce(0L, Long::sum);
                assertThat(queued).as("queued bytes").isEqualTo(counted).isLessThanOrEqualTo(5);
            });
        });
    }

    @Test
    void eventLoopTakesEachMessageFromTheQueue() {
        Race.explore(race -> {
            var loop = new ManualEventLoop();
            var registry = new SimpleMeterRegistry();
            var config = GrpcTransportConfig.of(1, 1, 1, List.of(new InetSocketAddress("127.0.0.1", 0)), Map.of());
            var context = new TransportContext(config, registry, null, null, null, null, null, null, null);
            var link = new PeerLink(new PeerLink.Route(2, loop, () -> "", context), Lane.values()[0], () -> false);
            markConnected(link);
            var message = new RoutedMessage.Heartbeat(1, 2, List.of());
            race.thread(() -> link.send(message, Map.of()), loop::runDue);
            race.thread(() -> link.send(message, Map.of()), loop::runDue);
            race.atEnd(() -> assertThat(link)
                    .extracting("queue.waiting")
                    .asString()
                    .as("messages left")
                    .isEqualTo("[]"));
        });
    }

    /** A real stream would need a socket. Without one, the event loop drops the messages that it takes. */
    private static void markConnected(PeerLink link) {
        try {
            var connected = PeerLink.class.getDeclaredField("connected");
            connected.setAccessible(true);
            connected.set(link, true);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}
