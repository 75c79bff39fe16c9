package io.raftkv.common;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;

/**
 * Ports on loopback for the servers of one run. They are below the ports that operating systems give to outgoing
 * connections, because such a connection could otherwise get the port of a server that is down. Programs that run side
 * by side use different blocks of ports: each listens on the first port of its block for as long as it runs.
 */
public final class FreePorts {

    private static final int FIRST = 12_000;
    private static final int BLOCK = 200;
    private static final int BLOCKS = 100;

    /** Not all, because unrelated programs may use a few. */
    private static final int OWN_PER_BLOCK = 190;

    /** The ports of the blocks that this JVM keeps until it exits, the least recently used first. */
    private static final Deque<Integer> OWN = new ArrayDeque<>();

    /** The garbage collector would close a socket without a reference. */
    private static final List<Runnable> OWN_RESERVATIONS = new ArrayList<>();

    private FreePorts() {}

    /** One port, as {@link #pick(int)} chooses it. */
    public static int pick() {
        return pick(1).getFirst();
    }

    /**
     * Different ports on which no program listens. No other JVM gets them while this one runs, and this one only after more than a
     * hundred others. So the port of a stopped server stays closed, unlike one that the system has chosen. Thread-safe.
     *
     * @throws UncheckedIOException if there are too few
     */
    public static synchronized List<Integer> pick(int howMany) {
        var ports = new ArrayList<Integer>();
        while (ports.size() < howMany) {
            if (OWN.size() <= BLOCK / 2) {
                pick(OWN_PER_BLOCK, OWN_RESERVATIONS::add).reversed().forEach(OWN::addFirst);
            }
            int port = OWN.removeFirst();
            if (isFree(port)) {
                ports.add(port);
            }
        }
        OWN.addAll(ports);
        return List.copyOf(ports);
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
            // Reserve first: to probe a port of another program's block would open it for a moment.
            var free = reserve(first, atEnd) ? freeFrom(first + 1, howMany) : List.<Integer>of();
            if (free.size() == howMany) {
                return free;
            }
        }
        throw new UncheckedIOException(new IOException("fewer than " + howMany + " ports are free in each block of "
                + BLOCK + " on loopback, from " + FIRST + " to " + (FIRST + BLOCKS * BLOCK - 1)));
    }

    private static List<Integer> freeFrom(int first, int howMany) {
        var free = new ArrayList<Integer>();
        for (int port = first; port < first + BLOCK - 1 && free.size() < howMany; port++) {
            if (isFree(port)) {
                free.add(port);
            }
        }
        return free;
    }

    private static boolean isFree(int port) {
        try {
            listen(port).close();
            return true;
        } catch (IOException taken) {
            return false;
        }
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
