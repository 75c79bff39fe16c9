package io.raftkv.client.ctl.diagnose;

import io.raftkv.client.Endpoint;
import io.raftkv.client.Get;
import io.raftkv.client.HashKvResult;
import io.raftkv.client.KvClient;
import io.raftkv.client.KvException;
import io.raftkv.client.Member;
import io.raftkv.client.MemberStatus;
import io.raftkv.client.internal.ServerPort;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Gathers the facts about a cluster, and changes nothing in it. It asks the given endpoints and all other members
 * twice, because counters only show what is happening now if they are compared. For one use.
 */
public final class Survey {
    /** A hash reads the entire store, which must not add to the trouble of a large cluster. */
    private static final long MAX_HASHED_BYTES = 100_000_000;

    private final Function<Endpoint, KvClient> clients;
    private final Function<Endpoint, ServerPort> ports;
    private final List<Visit> visits = new ArrayList<>();
    private final Set<String> notChecked = new ConcurrentSkipListSet<>();

    /**
     * A survey that connects with these functions. It calls them only in the thread that uses it, so they may ask for a
     * password.
     */
    public Survey(Function<Endpoint, KvClient> clients, Function<Endpoint, ServerPort> ports) {
        this.clients = clients;
        this.ports = ports;
    }

    /**
     * Examines the cluster to which most of these endpoints belong.
     *
     * @param interval the time between the two questions to each server
     */
    public Diagnosis run(List<Endpoint> endpoints, Duration interval) throws InterruptedException {
        try {
            visit(endpoints);
            long cluster = commonCluster();
            visit(members(cluster).stream()
                    .filter(member -> visits.stream().noneMatch(visit -> visit.hasReached(member, cluster)))
                    .flatMap(member -> member.endpoint().stream())
                    .toList());
            if (!answering(cluster).isEmpty()) {
                Thread.sleep(interval);
            }
            atOnce(visits, Visit::askAgain);
            return new Diagnosis(facts(cluster));
        } finally {
            visits.forEach(visit -> visit.client.close());
        }
    }

    private void visit(List<Endpoint> endpoints) {
        int known = visits.size();
        endpoints.stream().distinct().forEach(endpoint -> visits.add(new Visit(endpoint)));
        atOnce(visits.subList(known, visits.size()), Visit::askFirst);
    }

    /** Servers that hang then delay the result by the timeouts of only one. */
    private static void atOnce(List<Visit> some, Consumer<Visit> action) {
        // Virtual threads that all load classes can deadlock on their carriers.
        try (var threads =
                Executors.newThreadPerTaskExecutor(Thread.ofPlatform().daemon().factory())) {
            some.stream()
                    .map(visit -> CompletableFuture.runAsync(() -> action.accept(visit), threads))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    /** In a tie, the cluster of the earlier endpoint. */
    private long commonCluster() {
        var ids = visits.stream()
                .filter(visit -> visit.status != null)
                .map(Visit::cluster)
                .toList();
        return ids.stream()
                .max(Comparator.comparingInt(id -> Collections.frequency(ids, id)))
                .orElse(0L);
    }

    private List<Visit> answering(long cluster) {
        return visits.stream()
                .filter(visit -> visit.status != null && visit.cluster() == cluster)
                .toList();
    }

    private List<Member> members(long cluster) {
        return answering(cluster).stream()
                .filter(visit -> !visit.members.isEmpty())
                .max(Comparator.comparingLong(visit -> visit.status == null ? 0 : visit.status.raftAppliedIndex()))
                .map(visit -> visit.members)
                .orElse(List.of());
    }

    private ClusterFacts facts(long cluster) {
        var servers = new LinkedHashMap<Long, ServerFacts>();
        var strangers = new ArrayList<ServerFacts>();
        var silent = new ArrayList<ClusterFacts.Silence>();
        var certificates = new LinkedHashMap<Endpoint, ClusterFacts.Validity>();
        for (var visit : visits) {
            var server = visit.server;
            if (server == null) {
                silent.add(new ClusterFacts.Silence(visit.endpoint, visit.failure, visit.metrics));
            } else if (visit.cluster() == cluster) {
                servers.putIfAbsent(server.id(), server);
            } else {
                strangers.add(server);
            }
            if (visit.certificate != null) {
                certificates.put(visit.endpoint, visit.certificate);
            }
        }
        var hashes = hashes(List.copyOf(servers.values()));
        return new ClusterFacts(
                Instant.now(),
                members(cluster),
                List.copyOf(servers.values()),
                strangers,
                silent,
                certificates,
                hashes,
                List.copyOf(notChecked));
    }

    private Map<Long, HashKvResult> hashes(List<ServerFacts> servers) {
        var current = servers.stream().filter(ServerFacts::servesClients).toList();
        var hashes = new ConcurrentHashMap<Long, HashKvResult>();
        if (current.size() < 2) {
            return hashes;
        }
        if (current.stream().anyMatch(server -> server.status().dbSize() > MAX_HASHED_BYTES)) {
            notChecked.add("whether the members have the same data, because the stores are large; 'kvctl endpoint"
                    + " hashkv --cluster --rev=N' compares them");
            return hashes;
        }
        long revision = current.stream()
                .mapToLong(server -> server.status().header().revision())
                .min()
                .orElseThrow();
        atOnce(visits.stream().filter(visit -> current.contains(visit.server)).toList(), visit -> {
            try {
                var hash = visit.client.hashKv(visit.endpoint, revision);
                hashes.put(hash.header().memberId(), hash);
            } catch (KvException e) {
                notChecked.add("whether the members have the same data: " + e.getMessage());
            }
        });
        return hashes;
    }

    /** The questions to one endpoint, and the answers so far. Used by one thread at a time. */
    private final class Visit {
        private final Endpoint endpoint;
        private final ServerPort port;
        private final KvClient client;
        private List<Member> members = List.of();
        private Metrics metrics = Metrics.NONE;
        private String failure = "";
        private @Nullable MemberStatus status;
        private ClusterFacts.@Nullable Validity certificate;
        private @Nullable ServerFacts server;

        Visit(Endpoint endpoint) {
            this.endpoint = endpoint;
            this.client = clients.apply(endpoint);
            this.port = ports.apply(endpoint);
        }

        long cluster() {
            return status == null ? 0 : status.header().clusterId();
        }

        boolean hasReached(Member member, long cluster) {
            return ClusterFacts.isAt(member, endpoint)
                    || (status != null
                            && cluster() == cluster
                            && status.header().memberId() == member.id());
        }

        void askFirst() {
            var presented = port.certificate();
            if (presented != null) {
                certificate = new ClusterFacts.Validity(
                        presented.getNotBefore().toInstant(),
                        presented.getNotAfter().toInstant());
            }
            askStatus();
            if (status != null) {
                try {
                    members = client.memberList(endpoint).members();
                } catch (KvException e) {
                    notChecked.add("which members " + endpoint + " knows: " + e.getMessage());
                }
            }
        }

        void askAgain() {
            var earlierStatus = status;
            var earlierMetrics = metrics;
            if (earlierStatus == null) {
                return;
            }
            askStatus();
            var later = status;
            if (later != null) {
                // etcd's learners serve no linearizable reads.
                boolean canRead = later.leader() != 0 && later.role() == Member.Role.VOTER;
                server =
                        new ServerFacts(endpoint, earlierStatus, later, earlierMetrics, metrics, canRead ? read() : "");
            }
        }

        private void askStatus() {
            try {
                status = client.status(endpoint);
            } catch (KvException e) {
                status = null;
                failure = e.getMessage();
            }
            try {
                metrics = Metrics.parse(port.page("/metrics", client));
            } catch (IOException e) {
                metrics = Metrics.NONE;
                if (status != null) {
                    notChecked.add("the metrics of " + endpoint + ": " + e.getMessage());
                } else if (e.getMessage() != null && e.getMessage().contains(ClusterFacts.Silence.WAITING)) {
                    failure = e.getMessage().substring(e.getMessage().indexOf(ClusterFacts.Silence.WAITING));
                } else if (!(e instanceof SocketTimeoutException) && port.closesAtOnce()) {
                    failure = ClusterFacts.Silence.FULL;
                }
            }
        }

        private String read() {
            try {
                client.get(Get.of("health"));
                return "";
            } catch (KvException e) {
                // The server checks the user's permissions only after it has confirmed the read with a majority.
                return e.code().equals("PERMISSION_DENIED") ? "" : e.getMessage();
            }
        }
    }
}
