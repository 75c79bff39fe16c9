package io.raftkv.server.observe;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class BusiestClientsTest {

    private final Meters meters = new Meters("1", "1");
    private long now;
    private final BusiestClients busiest = new BusiestClients(meters, () -> now);

    @AfterEach
    void close() {
        meters.close();
    }

    @Test
    void fiveClientsAreShownAmongThousandsAndConnectionsCountTogether() {
        for (int i = 1; i <= 5_000; i++) {
            busiest.count(client(i, "runaway\n"));
            busiest.count(client(i, "user" + i));
        }
        now = Duration.ofSeconds(10).toNanos();

        assertThat(shown())
                .hasSize(5)
                .contains(
                        "raftkv_client_requests_per_second{address=\"127.0.0.1\",keyspace=\"\",user=\"runaway?\"} 500.0");
        assertThat(meters.scrape()).contains("raftkv_requests_per_second 1000.0");
    }

    @Test
    void aClientThatHasStoppedDisappears() {
        busiest.count(client(1, "a"));
        assertThat(shown()).hasSize(1);

        now = Duration.ofSeconds(20).toNanos();

        assertThat(shown()).isEmpty();
    }

    @Test
    void aClientWithoutAUserHasNoNameInAnyKeyspace() {
        busiest.count(new ClientIdentity(null, "", "", "events"));

        assertThat(shown()).singleElement().asString().contains("keyspace=\"events\",user=\"\"");
    }

    private List<String> shown() {
        return meters.scrape()
                .lines()
                .filter(line -> line.startsWith("raftkv_client_requests"))
                .toList();
    }

    private static ClientIdentity client(int port, String user) {
        return new ClientIdentity(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), user, "", "");
    }
}
