package io.raftkv.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class FreePortsTest {
    private final List<Runnable> reservations = new ArrayList<>();

    @AfterEach
    void release() {
        reservations.forEach(Runnable::run);
    }

    @Test
    void everyPortCanBeBoundWhileItIsReserved() throws IOException {
        var ports = FreePorts.pick(3, reservations::add);

        assertThat(ports).hasSize(3);
        for (int port : ports) {
            new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
        }
    }

    @Test
    void reservationsShareNoPortAndAvoidThoseOfOutgoingConnections() {
        var ports = new ArrayList<Integer>();
        for (int i = 0; i < 30; i++) {
            ports.addAll(FreePorts.pick(2, reservations::add));
        }

        assertThat(ports).hasSize(60).doesNotHaveDuplicates().allMatch(port -> port < 32_768);
    }

    @Test
    void portOfAStoppedServerIsNotGivenToTheNextServers() {
        var ports = new ArrayList<Integer>();
        for (int i = 0; i < 100; i++) {
            ports.add(FreePorts.pick());
        }
        ports.addAll(FreePorts.pick(100, reservations::add));

        assertThat(ports).doesNotHaveDuplicates().allMatch(port -> port < 32_768);
    }
}
