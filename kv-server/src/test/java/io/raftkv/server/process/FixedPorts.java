package io.raftkv.server.process;

import static org.awaitility.Awaitility.await;

import io.raftkv.common.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * The peer ports of the clusters in a {@link DataArchive}. Their members know each other by URL, so tests that open the
 * data need the same ports. Only one test at a time can use them, even if several builds run on one machine; the others
 * wait. The ports are lower than those of {@link FreePorts}.
 */
public final class FixedPorts implements BeforeEachCallback, AfterEachCallback {

    /** The test that listens on this port owns the following ones. */
    private static final int FIRST = 11_900;

    private ServerSocket ownership = new ServerSocket();

    /** Owns no ports until a test begins. */
    public FixedPorts() throws IOException {}

    /** The peer port of the server {@code n<number>}. */
    public static int peerPort(int number) {
        return FIRST + number;
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        await("port " + FIRST + ", which the tests of another build may have")
                .atMost(ServerProcess.TIMEOUT.multipliedBy(2))
                .until(this::own);
    }

    private boolean own() throws IOException {
        var socket = new ServerSocket();
        try {
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), FIRST));
            ownership = socket;
            return true;
        } catch (IOException taken) {
            socket.close();
            return false;
        }
    }

    @Override
    public void afterEach(ExtensionContext context) throws IOException {
        ownership.close();
    }
}
