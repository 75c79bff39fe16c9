package io.raftkv.jepsen.etcd;

import io.raftkv.jepsen.etcd.BadConnection.Event;
import io.raftkv.jepsen.etcd.BadConnection.Protocol;
import io.raftkv.jepsen.etcd.Traffic.Call;
import io.raftkv.raft.sim.Fault.BadClients.Kind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Slow, suspended or greedy clients of one server, with every protocol. Each client has a thread, and reconnects until
 * {@link #close}. Any thread may call the methods.
 *
 * <p>They change neither a key nor the revision, so the checkers need not know of them. An upload is a transaction with a
 * large put and a comparison that fails. It still goes through the log, so the number of greedy uploads in a run is limited.
 */
final class BadClients implements AutoCloseable {

    private static final Duration BETWEEN_ATTEMPTS = Duration.ofMillis(200);

    /** Greedy clients work in bursts, so that they exhaust the server's memory rather than the cores of a small machine. */
    private static final int REST_PER_WORK = 10;

    private static final Duration LONGEST_REST = Duration.ofSeconds(30);

    /** A suspended client cannot notice that the server has closed its connection, so it is replaced regularly. */
    private static final Duration BETWEEN_SUSPENSIONS = Duration.ofSeconds(5);

    /** So a connection stays suspended for 40 s. */
    private static final int SUSPENDED_PER_CLIENT = 8;

    /** Small, so that the server holds the unread responses, and not the tester's operating system. */
    private static final int RECEIVE_BUFFER_BYTES = 32 * 1024;

    /** A connection has only one, because its thread would deadlock if both sides blocked in a write. */
    private enum Activity {
        WATCH,
        READ,
        UPLOAD
    }

    private record Group(Protocol protocol, Activity activity, Map<Event, Long> counts) {}

    private final Kind kind;
    private final InetSocketAddress server;
    private final Traffic traffic;
    private final Runnable onHit;
    private final List<Group> groups = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private volatile boolean isClosed;

    private BadClients(Kind kind, InetSocketAddress server, Traffic traffic, Runnable onHit) {
        this.kind = kind;
        this.server = server;
        this.traffic = traffic;
        this.onHit = onHit;
    }

    /**
     * Starts the clients.
     *
     * @param onHit runs on a client's thread whenever the server has provably begun to serve a client that misbehaves
     */
    static BadClients start(Kind kind, InetSocketAddress server, Traffic traffic, Runnable onHit) {
        var clients = new BadClients(kind, server, traffic, onHit);
        for (Protocol protocol : Protocol.values()) {
            for (Activity activity : Activity.values()) {
                clients.add(new Group(protocol, activity, new ConcurrentSkipListMap<>()));
            }
        }
        clients.threads.forEach(Thread::start);
        return clients;
    }

    private void add(Group group) {
        int calls = switch (group.activity()) {
            case WATCH -> byKind(100, 500, 0);
            case READ -> byKind(25, 50, 100);
            case UPLOAD -> byKind(10, 150, 200);
        };
        if (calls > 0) {
            groups.add(group);
            switch (group.protocol()) {
                case GRPC -> addClients(group, 2, calls);
                case JSON_HTTP2 -> addClients(group, 1, calls / 5);
                case JSON_HTTP1 -> addClients(group, 8, 1);
            }
        }
    }

    private int byKind(int slow, int suspended, int greedy) {
        return switch (kind) {
            case SLOW -> slow;
            case SUSPENDED -> suspended;
            case GREEDY -> greedy;
        };
    }

    private void addClients(Group group, int clients, int callsEach) {
        for (int i = 0; i < clients; i++) {
            threads.add(Thread.ofPlatform().name(kind + "-client").daemon().unstarted(() -> run(group, callsEach)));
        }
    }

    private void run(Group group, int calls) {
        var suspended = new ArrayDeque<Socket>();
        while (!isClosed) {
            var socket = new Socket();
            sockets.add(socket);
            if (!isClosed && useUntilSuspended(socket, group, calls)) {
                count(group, Event.SUSPENDED);
                suspended.add(socket);
                if (suspended.size() > SUSPENDED_PER_CLIENT) {
                    disconnect(suspended.remove());
                }
                LockSupport.parkNanos(BETWEEN_SUSPENSIONS.toNanos());
            } else {
                disconnect(socket);
                LockSupport.parkNanos(BETWEEN_ATTEMPTS.toNanos());
            }
        }
    }

    /** Returns false if the connection has ended instead. */
    private boolean useUntilSuspended(Socket socket, Group group, int calls) {
        try {
            if (kind != Kind.GREEDY) {
                socket.setReceiveBufferSize(RECEIVE_BUFFER_BYTES);
            }
            socket.setTcpNoDelay(true);
            socket.connect(server);
            var connection =
                    new BadConnection(socket, kind, group.protocol(), traffic.keyspace(), event -> count(group, event));
            do {
                long begun = System.nanoTime();
                if (connection.exchange(calls(group.activity(), calls))) {
                    return true;
                }
                long rest = kind == Kind.GREEDY ? REST_PER_WORK * (System.nanoTime() - begun) : 0;
                LockSupport.parkNanos(BETWEEN_ATTEMPTS.toNanos() + Math.min(rest, LONGEST_REST.toNanos()));
            } while (group.protocol() != Protocol.JSON_HTTP1);
            return false;
        } catch (IOException ended) {
            count(group, Event.DROPPED);
            return false;
        }
    }

    private List<Call> calls(Activity activity, int howMany) {
        var watches = traffic.watches();
        Call watch = watches.get(ThreadLocalRandom.current().nextInt(watches.size()));
        return Stream.generate(() -> switch (activity) {
                    case WATCH -> watch;
                    case READ -> traffic.read();
                    case UPLOAD -> kind == Kind.GREEDY ? traffic.limitedWrite() : traffic.write();
                })
                .limit(howMany)
                .toList();
    }

    private void count(Group group, Event event) {
        if (!isClosed) {
            group.counts().merge(event, 1L, Long::sum);
            // An unfinished upload proves nothing, because the operating system accepts it even for a paused server.
            if (event == purpose(group) && (group.activity() != Activity.UPLOAD || event == Event.SERVED)) {
                onHit.run();
            }
        }
    }

    private Event purpose(Group group) {
        return switch (kind) {
            case SLOW -> group.activity() == Activity.UPLOAD ? Event.UPLOADED : Event.SERVED;
            case SUSPENDED -> Event.SUSPENDED;
            case GREEDY -> Event.SERVED;
        };
    }

    /** The combinations of protocol and activity that have not acted yet, such as {@code slow GRPC READ}. */
    List<String> idle() {
        return groups.stream()
                .filter(group -> !group.counts().containsKey(purpose(group)))
                .map(group -> kind + " " + group.protocol() + " " + group.activity())
                .toList();
    }

    /** The numbers of events, with a line for each combination of protocol and activity. */
    String counts() {
        return groups.stream()
                .map(group -> "%-9s %-10s %-6s %s".formatted(kind, group.protocol(), group.activity(), group.counts()))
                .collect(Collectors.joining("\n"));
    }

    /** Closes all connections. The threads end soon after. */
    @Override
    public void close() {
        isClosed = true;
        sockets.forEach(this::disconnect);
        threads.forEach(Thread::interrupt);
    }

    private void disconnect(Socket socket) {
        sockets.remove(socket);
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot close a connection to " + server, e);
        }
    }
}
