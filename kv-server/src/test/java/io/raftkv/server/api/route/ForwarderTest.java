package io.raftkv.server.api.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.raftkv.common.FreePorts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ForwarderTest {

    private static final int NEAR = Forwarder.WINDOW_BYTES;

    private final int port = FreePorts.pick(1).getFirst();

    /** The windows of the connections that were opened. */
    private final List<Integer> windows = new ArrayList<>();

    private Duration distance = Duration.ofMillis(16);
    private boolean hasMemory = true;

    private final Forwarder.Network network = new Forwarder.Network() {
        @Override
        public ManagedChannel connect(String peerUrl, int windowBytes) {
            windows.add(windowBytes);
            return NettyChannelBuilder.forAddress("127.0.0.1", port)
                    .usePlaintext()
                    .build();
        }

        @Override
        public Duration roundTrip(String peerUrl) {
            return distance;
        }

        @Override
        public boolean allowsLargeWindows() {
            return hasMemory;
        }
    };

    private final Forwarder forwarder =
            new Forwarder(null, null, network, () -> 0, delay -> new CompletableFuture<>(), Duration.ofSeconds(1));

    @AfterEach
    void close() {
        forwarder.close();
    }

    private void call() {
        var _ = forwarder.serves(1, "peer", Duration.ofSeconds(1));
    }

    @Test
    void nextCallGetsASmallWindowWhenMemoryRunsShort() {
        call();
        call();
        hasMemory = false;
        call();
        call();

        assertThat(windows).containsExactly(1 << 20, NEAR);
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 7, 8, 16})
    void shortageOfMemoryLeavesNoSmallerWindowBehind(int millis) {
        distance = Duration.ofMillis(millis);
        call();
        hasMemory = false;
        call();
        hasMemory = true;
        forwarder.checkLinks();

        assertThat(windows).last().isEqualTo(windows.getFirst());
    }

    @Test
    void windowGrowsAgainWhenThereIsMemory() {
        hasMemory = false;
        call();
        forwarder.checkLinks();
        assertThat(windows).containsExactly(NEAR);

        hasMemory = true;
        forwarder.checkLinks();
        assertThat(windows).containsExactly(NEAR, 1 << 20);
    }
}
