package io.raftkv.jepsen.system.internal;

import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.history.PlainJson;
import io.raftkv.jepsen.node.internal.NodeRequest;
import io.raftkv.jepsen.node.internal.NodeRequest.Reply;
import io.raftkv.jepsen.node.internal.NodeWorkload;
import io.raftkv.jepsen.os.Poll;
import io.raftkv.jepsen.os.ServerLocation;
import io.raftkv.jepsen.os.TestedProcess;
import io.raftkv.jepsen.os.TimedLog;
import io.raftkv.jepsen.real.ClientThreads;
import io.raftkv.jepsen.real.RunContext;
import io.raftkv.jepsen.run.Plan;
import io.raftkv.jepsen.run.TestSpec;
import io.raftkv.jepsen.run.internal.ClientProcess;
import io.raftkv.jepsen.system.SystemClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * The clients of a described system, and the requests that they make. Thread-safe.
 *
 * <p>With {@code lin-kv}, two clients of each server only read. They wait while their server is paused and ask just before
 * it resumes, when a deposed leader is most likely to give a stale answer.
 *
 * <p>If only the leader answers, the clients of a server that keeps refusing ask seldom, and those of the others do all the work. So
 * requests find each new leader, and still reach one that is cut off and does not know it.
 */
final class SystemClients {

    private static final Duration BETWEEN_LOOKS = Duration.ofMillis(10);

    /** So many requests in a row do not fail at a leader, although most comparisons do. */
    private static final int REFUSALS_OF_FOLLOWER = 8;

    /** The clients of a follower use one turn of so many. */
    private static final int TURNS_PER_REQUEST = 10;

    /** After so long without a write, all clients look for the leader, so that no outage seems longer than it is. */
    private static final Duration LEADER_IS_KNOWN = Duration.ofMillis(250);

    private final SystemWorld world;
    private final Plan plan;
    private final NodeWorkload workload;
    private final SystemMachines machines;
    private final SystemServers servers;
    private final ServerAnswers answers;

    private final TimedLog clientLog;

    private final AtomicLong turns = new AtomicLong();

    /** For each server, the requests since its last success. */
    private final AtomicIntegerArray refusals;

    private volatile long lastWritten = System.nanoTime();

    /** Client {@code i} stays with server {@code i} modulo their number. There is at least one for each server. */
    private final List<AttachedClient> clients = new ArrayList<>();

    SystemClients(
            SystemWorld world, RunContext run, NodeWorkload workload, SystemMachines machines, SystemServers servers) {
        this.world = world;
        this.plan = run.plan();
        this.workload = workload;
        this.machines = machines;
        this.clientLog = new TimedLog(machines.secrets()::hide);
        this.servers = servers;
        TestSpec spec = plan.spec();
        this.refusals = new AtomicIntegerArray(spec.nodes());
        for (int number = 0; number < Math.max(spec.clients(), spec.nodes()); number++) {
            ServerLocation server = machines.places().get(number % spec.nodes());
            var client = new AttachedClient(
                    server.name(), () -> connect(server), world.system().timeout(), machines.secrets());
            clients.add(client);
            run.temp().atEnd(client::close);
        }
        this.answers = new ServerAnswers(clients, servers, world.connector() == null, this::unasked);
    }

    private SystemClient connect(ServerLocation server) throws Exception {
        if (world.connector() != null) {
            return world.connector().connect(machines.forClient(server));
        }
        TestedProcess process = machines.startClient(server);
        clientLog.follow(process.process().getErrorStream(), "of " + server.name() + ": ", line -> {});
        return new ClientProgram(process);
    }

    /** The servers that no client has asked, whichever server it was started for. */
    private List<String> unasked() {
        return machines.network()
                .unreachedByClients()
                .map(List::stream)
                .orElseGet(() -> world.onlyServerOfClients().stream()
                        .flatMap(only -> machines.places().stream()
                                .filter(place -> !place.name().equals(only))))
                .map(ServerLocation::name)
                .toList();
    }

    ServerAnswers answers() {
        return answers;
    }

    /** The standard error of all clients. */
    TimedLog log() {
        return clientLog;
    }

    /** Asks all clients at once for something that changes nothing, and is not a part of the history. */
    String whyNoneServes() {
        var replies = new ConcurrentHashMap<AttachedClient, Reply>();
        var threads = new ClientThreads();
        clients.forEach(client -> threads.start(() -> replies.put(client, client.ask(workload.probe()))));
        threads.join();
        if (replies.values().stream().anyMatch(reply -> reply.answer() != null)) {
            return "";
        }
        Exception first =
                Objects.requireNonNull(replies.get(clients.getFirst())).failure();
        return "no client has answered "
                + PlainJson.write(workload.probe().body().fields()) + " with ok; that of n1: "
                + Objects.requireNonNull(first).getMessage()
                + (AttachedClient.TIMED_OUT.equals(first.getMessage()) ? " (does it flush its output?)" : "")
                + clientLog.end(6);
    }

    /** Asks one client of each other server for a write that is no part of the history, or else for a read. */
    String whyNoneServesWithout(String absent) {
        NodeRequest request = workload.uncheckedWrite().orElseGet(workload::probe);
        var replies = new ConcurrentSkipListMap<String, Reply>();
        var threads = new ClientThreads();
        clients.subList(0, plan.spec().nodes()).stream()
                .filter(client -> !client.server().equals(absent))
                .forEach(client -> threads.start(() -> replies.put(client.server(), client.ask(request))));
        threads.join();
        return replies.values().stream().anyMatch(reply -> reply.answer() != null)
                ? ""
                : replies.entrySet().stream()
                        .map(reply -> reply.getKey() + ": "
                                + Objects.requireNonNull(reply.getValue().failure())
                                        .getMessage())
                        .collect(Collectors.joining("; "));
    }

    /** Performs the next operation of the workload. */
    void performNext(int client, ClientProcess process, RandomGenerator random) {
        // A deposed leader answers wrongly only just after a pause, and only to a request that is younger
        // than its successor's writes. So readers keep their connections, and ask just before it resumes.
        int server = client % plan.spec().nodes();
        while (onlyReads(client) && servers.table().isPaused(server + 1)) {
            refusals.set(server, 0);
            Poll.pause(BETWEEN_LOOKS);
        }
        for (int left = requestsOfTurn(server, random); left > 0; left--) {
            NodeRequest request = next(client, random);
            EventType outcome = perform(client, process, request);
            if (outcome == EventType.OK && NodeRequest.writes(request.function(), request.value())) {
                lastWritten = System.nanoTime();
            }
            refusals.updateAndGet(server, count -> outcome == EventType.OK ? 0 : count + 1);
            if (outcome == EventType.INFO) {
                break; // each further one could take a whole timeout, too
            }
        }
    }

    private int requestsOfTurn(int server, RandomGenerator random) {
        if (!world.system().isLeaderOnly()) {
            return 1;
        } else if (refusals.get(server) < REFUSALS_OF_FOLLOWER) {
            return plan.spec().nodes();
        }
        boolean isLeaderKnown = System.nanoTime() - lastWritten < LEADER_IS_KNOWN.toNanos();
        return !isLeaderKnown || random.nextInt(TURNS_PER_REQUEST) == 0 ? 1 : 0;
    }

    /**
     * At a server that is cut off, each client is soon stuck in a write, and none would see a stale register. So every second client
     * of each server only reads.
     */
    private boolean onlyReads(int client) {
        return client / plan.spec().nodes() % 2 == 1;
    }

    private NodeRequest next(int client, RandomGenerator random) {
        var turn = new NodeWorkload.Turn(client, turns.getAndIncrement(), random);
        synchronized (workload) {
            return onlyReads(client) ? workload.nextOfReader(turn) : workload.next(turn);
        }
    }

    /** Performs and records a request. */
    EventType perform(int client, ClientProcess process, NodeRequest request) {
        process.invoke(request, clients.get(client).server());
        Reply reply = answers.ask(clients.get(client), request);
        return process.complete(reply.answer(), reply.failure());
    }

    /** Turns for the requests after the clients have stopped. */
    Supplier<NodeWorkload.Turn> lastTurns() {
        var random = new SplittableRandom(plan.spec().seed() + turns.get());
        return () -> new NodeWorkload.Turn(0, turns.getAndIncrement(), random);
    }
}
