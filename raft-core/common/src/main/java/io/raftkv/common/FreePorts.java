package io.raftkv.common;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;

/**
 * Ports on loopback for the servers of one run. They are below the ports that operating systems give to outgoing
 * connections, because such a connection could otherwise get the port of a server that is down. Programs that run side
 * by side use different blocks of ports: each listens on the first port of its block for as long as it runs.
 */
@Internal
public final class FreePorts {

    private static final int FIRST = 12_000;
    private static final int BLOCK = 200;
    private static final int BLOCKS = 100;

    private FreePorts() {}

    /** Different ports on which no program listens at this moment. They are not reserved. */
    public static List<Integer> pick(int howMany) {
        return pick(howMany, Runnable::run);
    }

    /**
     * Reserves different ports on which no program listens.
     *
     * @param atEnd receives the action that ends the reservation
     * @throws UncheckedIOException if there are too few
     */
    public static List<Integer> pick(int howMany, Consumer<Runnable> atEnd) {
        int start = ThreadLocalRandom.current().nextInt(BLOCKS);
        for (int i = 0; i < BLOCKS; i++) {
            int first = FIRST + (start + i) % BLOCKS * BLOCK;
            var free = freeFrom(first + 1, howMany);
            if (free.size() == howMany && reserve(first, atEnd)) {
                return free;
            }
        }
        throw new UncheckedIOException(new IOException("fewer than " + howMany + " ports are free in each block of "
                + BLOCK + " on loopback, from " + FIRST + " to " + (FIRST + BLOCKS * BLOCK - 1)));
    }

    private static List<Integer> freeFrom(int first, int howMany) {
        var free = new ArrayList<Integer>();
        for (int port = first; port < first + BLOCK - 1 && free.size() < howMany; port++) {
            try {
                listen(port).close();
                free.add(port);
            } catch (IOException taken) {
                // The next one may be free.
            }
        }
        return free;
    }

    private static boolean reserve(int port, Consumer<Runnable> atEnd) {
        try {
            var reservation = listen(port);
            atEnd.accept(() -> close(reservation));
            return true;
        } catch (IOException taken) {
            return false;
        }
    }

    private static ServerSocket listen(int port) throws IOException {
        var socket = new ServerSocket();
        try {
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return socket;
        } catch (IOException taken) {
            socket.close();
            throw taken;
        }
    }

    private static void close(ServerSocket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot release port " + socket.getLocalPort(), e);
        }
    }
}
