package io.raftkv.jepsen.net;

import io.raftkv.jepsen.os.Launch;
import io.raftkv.jepsen.os.LogFile;
import io.raftkv.jepsen.os.Shell;
import io.raftkv.jepsen.os.TempDirectory;
import io.raftkv.jepsen.os.TestedProcess;
import io.raftkv.jepsen.process.HarnessException;
import io.raftkv.raft.sim.Link;
import io.raftkv.raft.sim.LinkConditions;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Delays, drops and duplicates the IP packets that hosts route through the address of the bridge. They pass through a TUN device and
 * this JVM, because many kernels lack netem. The last byte of an address is the number of its host. Thread-safe.
 */
public final class PacketRelay {

    private static final int LAST_BYTE_OF_SOURCE = 15;
    private static final int LAST_BYTE_OF_DESTINATION = 19;
    private static final int PROTOCOL = 9;
    private static final int TCP = 6;
    private static final int TCP_FLAGS = 13;
    private static final int SYN = 2;

    /** About 75 MB. */
    private static final int MAX_IN_FLIGHT = 50_000;

    /** Packets return from the device with the address of their sender, which a reverse path filter would refuse. */
    private static final String ROUTING = """
            cd /proc/sys/net/ipv4
            echo 1 >ip_forward
            for device in all bridge0 relay0; do echo 0 >conf/$device/rp_filter; done
            "$1" link set relay0 txqueuelen 10000 up
            "$1" route add default dev relay0 table 100
            "$1" rule add iif bridge0 table 100
            """;

    private record Packet(long arrival, ByteBuffer bytes) {}

    private final long zero = System.nanoTime();
    private final Map<Link, LinkQueue> queues = new HashMap<>();
    private final Queue<Packet> inFlight = new PriorityBlockingQueue<>(64, Comparator.comparingLong(Packet::arrival));
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("relay timer").daemon().factory());
    private final Set<Link> used = ConcurrentHashMap.newKeySet();
    private final Map<Link, LinkConditions> conditions;
    private final DataOutputStream toDevice;

    /**
     * Relays until the end of {@code temp}.
     *
     * @param conditions of the links that are not good; the caller may change it at any time
     */
    PacketRelay(Namespaces namespaces, Map<Link, LinkConditions> conditions, TempDirectory temp) {
        this.conditions = conditions;
        temp.atEnd(timer::shutdownNow);
        Path log = temp.path().resolve("relay.txt");
        Launch launch = namespaces.asAdministrator("perl", "-e", Shell.script(PacketRelay.class, "tun.pl"), "relay0");
        Process device = TestedProcess.start(launch, builder -> builder.redirectError(log.toFile()))
                .process();
        this.toDevice = new DataOutputStream(device.getOutputStream());
        var fromDevice = new DataInputStream(device.getInputStream());
        try {
            fromDevice.readUnsignedShort();
        } catch (IOException e) {
            throw new HarnessException("cannot delay packets: " + LogFile.lastLine(log), e);
        }
        namespaces.administer(null, ROUTING, "sh", "-es", Namespaces.tool("ip"));
        Thread.ofPlatform().name("relay").daemon().start(() -> receiveAll(fromDevice));
    }

    /** Why packets cannot be relayed on this machine, and what to do; empty if they can. */
    public static String whyUnavailable() {
        Path device = Path.of("/dev/net/tun");
        if (!Files.exists(device)) {
            return "bad links in namespaces need /dev/net/tun: load the module tun, or start the container with --privileged";
        }
        if (!Files.isWritable(device) && !Namespaces.usesSudo()) {
            return "bad links in namespaces need permission to open /dev/net/tun: have root run 'chmod 666 /dev/net/tun'";
        }
        return Shell.knows("perl") ? "" : "bad links in namespaces need perl: install it";
    }

    /** Whether a packet has met bad conditions on one of these links since the last call for it. */
    boolean pollUse(Predicate<Link> links) {
        return used.removeIf(links);
    }

    private void receiveAll(DataInputStream fromDevice) {
        try {
            while (true) {
                var packet = new byte[fromDevice.readUnsignedShort()];
                fromDevice.readFully(packet);
                receive(packet);
            }
        } catch (IOException | RejectedExecutionException ended) {
            // The run is over.
        }
    }

    private void receive(byte[] packet) {
        var link = new Link(
                Byte.toUnsignedInt(packet[LAST_BYTE_OF_SOURCE]), Byte.toUnsignedInt(packet[LAST_BYTE_OF_DESTINATION]));
        // A client that could not even connect would never send the request whose answer is to be lost.
        LinkConditions now = link.to() == NamespaceNetwork.CLIENTS && isHandshake(packet)
                ? LinkConditions.GOOD
                : conditions.getOrDefault(link, LinkConditions.GOOD);
        if (!now.equals(LinkConditions.GOOD)) {
            used.add(link);
        }
        long time = System.nanoTime() - zero;
        for (long arrival : queues.computeIfAbsent(link, none -> new LinkQueue(new SplittableRandom()))
                .arrivals(time, packet.length, now)) {
            if (inFlight.size() < MAX_IN_FLIGHT) {
                inFlight.add(new Packet(arrival, ByteBuffer.wrap(packet)));
                var _ = timer.schedule(this::deliverNext, arrival - time, TimeUnit.NANOSECONDS);
            }
        }
    }

    private static boolean isHandshake(byte[] packet) {
        int flags = 4 * (packet[0] & 0xf) + TCP_FLAGS;
        return packet[PROTOCOL] == TCP && flags < packet.length && (packet[flags] & SYN) != 0;
    }

    /** The queue decides the order, because the timer may swap tasks that are nanoseconds apart. */
    private void deliverNext() {
        byte[] packet = inFlight.remove().bytes().array();
        try {
            toDevice.writeShort(packet.length);
            toDevice.write(packet);
            toDevice.flush();
        } catch (IOException ended) {
            timer.shutdownNow();
        }
    }
}
