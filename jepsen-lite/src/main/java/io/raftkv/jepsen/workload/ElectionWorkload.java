package io.raftkv.jepsen.workload;

import io.raftkv.client.proto.etcdserverpb.KVGrpc;
import io.raftkv.client.proto.etcdserverpb.LeaseRevokeResponse;
import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.client.proto.etcdserverpb.ResponseHeader;
import io.raftkv.client.proto.v3electionpb.CampaignResponse;
import io.raftkv.client.proto.v3electionpb.ElectionGrpc;
import io.raftkv.client.proto.v3electionpb.LeaderKey;
import io.raftkv.client.proto.v3electionpb.LeaderResponse;
import io.raftkv.client.proto.v3electionpb.ProclaimResponse;
import io.raftkv.client.proto.v3electionpb.ResignResponse;
import io.raftkv.jepsen.checker.Checker;
import io.raftkv.jepsen.checker.ElectionChecker;
import io.raftkv.jepsen.checker.HandoverChecker;
import io.raftkv.jepsen.model.EtcdMessage;
import io.raftkv.jepsen.workload.Attempt.Answer;
import io.raftkv.jepsen.workload.internal.Etcd;
import io.raftkv.jepsen.workload.internal.UnknownOutcomeException;
import io.raftkv.raft.node.RaftNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Clients campaign, proclaim, resign, ask for the leader and observe it, in elections whose names are prefixes of each
 * other. Leases are never renewed, so leaders are deposed without knowing it. After each answer, the client reads the keys
 * of the election at the revisions that the answer names, for the {@link ElectionChecker}.
 */
final class ElectionWorkload implements Workload {

    /** The keys of the other elections lie directly before and after those of the first. */
    private static final List<String> NAMES = List.of("vote", "vote", "vote.", "vote0");

    private static final long TTL = 2;
    private static final Duration OBSERVATION = Duration.ofMillis(200);
    private static final int REPORTS = 6;

    /**
     * The terms of office that a client has won with its current lease. After an unknown outcome it takes a new lease, so
     * nothing but its current request and the end of the lease can change its key.
     *
     * @param former a term that has ended; null if there was none
     */
    private record Candidate(LeaderKey latest, @Nullable LeaderKey former) {}

    /** The answer of an operation, and the revisions at which the checker needs the keys of the election. */
    private static final class Evidence {
        private final Map<String, Object> answer = new ConcurrentSkipListMap<>();
        private final Set<Long> revisions = new TreeSet<>();

        Evidence with(String field, Object value) {
            answer.put(field, value);
            return this;
        }

        Evidence at(ResponseHeader header) {
            revisions.add(header.getRevision());
            return with("revision", header.getRevision());
        }
    }

    private final Map<Integer, Candidate> candidates = new HashMap<>();
    private final Handovers<CampaignResponse> handovers = new Handovers<>(new Elections());

    /** The highest revision that any client has seen. With real servers, other threads raise it. */
    private final AtomicLong seen = new AtomicLong(1);

    private long values;

    @Override
    public Attempt next(RandomGenerator random, int client) {
        String name = NAMES.get(random.nextInt(NAMES.size()));
        Candidate candidate = candidates.get(client);
        int kind = random.nextInt(20);
        if (kind < 2) {
            return kind == 0 ? handovers.next(random) : Elections.observeLastChange(handovers, random);
        }
        if (kind < 7) {
            return kind < 5 ? leader(name) : observe(name, Duration.ofMillis(random.nextBoolean() ? 0 : 50));
        }
        if (candidate == null) {
            return kind == 7 ? campaignWithoutLease() : campaign(name, 0, newValue(random));
        }
        LeaderKey key = candidate.former != null && random.nextBoolean() ? candidate.former : candidate.latest;
        if (kind < 11) {
            return campaign(key.getName().toStringUtf8(), key.getLease(), newValue(random));
        }
        return kind < 15 ? proclaim(key, newValue(random)) : kind < 19 ? resign(key) : revoke(key);
    }

    /** Some values repeat, because a server may skip a write that seems to change nothing. */
    private String newValue(RandomGenerator random) {
        return random.nextInt(4) > 0 ? "v" + ++values : random.nextBoolean() ? "" : "same";
    }

    @Override
    public void ended(int client, Attempt operation, @Nullable Answer answer) {
        String function = operation.function();
        if (!Set.of("campaign", "proclaim", "resign", "revoke").contains(function)) {
            return;
        }
        var fields = new EtcdMessage(answer != null && answer.value() instanceof Map<?, ?> map ? map : Map.of());
        if (function.equals("campaign") && fields.fields().get("leader") instanceof Map<?, ?> leader) {
            var won = new EtcdMessage(leader);
            var key = LeaderKey.newBuilder()
                    .setName(Etcd.bytes(won.text("name")))
                    .setKey(Etcd.bytes(won.text("key")))
                    .setRev(won.number("rev"))
                    .setLease(won.number("lease"))
                    .build();
            candidates.merge(
                    client,
                    new Candidate(key, null),
                    (before, now) -> before.latest.equals(key) ? before : new Candidate(key, before.latest));
        } else if (answer == null || fields.isSet("gaveUp") || fields.isSet("hasNoLease")) {
            candidates.remove(client);
        }
    }

    /** Campaigns with a lease, or with a new one for 0. Gives up after a short time. */
    private Attempt campaign(String name, long known, String value) {
        return attempt(
                "campaign",
                name,
                Map.of("value", value),
                rpc -> (known == 0 ? Handovers.newLease(rpc, TTL) : CompletableFuture.completedFuture(known))
                        .thenCompose(lease -> awaitLead(rpc, name, lease, value)));
    }

    /** The server grants the lease. It lasts a minute, so this election has a name of its own. */
    private Attempt campaignWithoutLease() {
        String name = handovers.newName();
        return attempt("campaign", name, Map.of("value", name), rpc -> awaitLead(rpc, name, 0, name));
    }

    private static CompletableFuture<Evidence> awaitLead(Rpc rpc, String name, long lease, String value) {
        var call = Elections.campaign(rpc, Etcd.bytes(name), lease, value);
        var lead = call.first();
        return rpc.within(Handovers.TIMEOUT, lead).thenCompose(hasWon -> {
            if (!lead.isDone()) {
                var _ = call.cancel();
                return CompletableFuture.completedFuture(new Evidence().with("gaveUp", true));
            }
            return lead.thenApply(won -> {
                        var evidence = new Evidence().at(won.getHeader());
                        evidence.revisions.add(won.getLeader().getRev());
                        return evidence.with("lease", lease).with("leader", PlainMessage.of(won.getLeader()));
                    })
                    .exceptionallyCompose(failure ->
                            lease != 0 && String.valueOf(failure.getMessage()).endsWith(HandoverChecker.LOST_PLACE)
                                    ? probe(rpc, lease, new Evidence().with("gaveUp", true))
                                    : CompletableFuture.failedFuture(failure));
        });
    }

    private Attempt proclaim(LeaderKey key, String value) {
        return asLeader(
                "proclaim",
                key,
                Map.of("value", value),
                rpc -> Elections.proclaim(rpc, key, value).thenApply(ProclaimResponse::getHeader));
    }

    private Attempt resign(LeaderKey key) {
        return asLeader(
                "resign", key, Map.of(), rpc -> Elections.resign(rpc, key).thenApply(ResignResponse::getHeader));
    }

    private Attempt revoke(LeaderKey key) {
        return asLeader(
                "revoke",
                key,
                Map.of(),
                rpc -> Handovers.revoke(rpc, key.getLease()).thenApply(LeaseRevokeResponse::getHeader));
    }

    private Attempt asLeader(
            String function,
            LeaderKey key,
            Map<String, Object> more,
            Function<Rpc, CompletableFuture<ResponseHeader>> request) {
        var argument = new TreeMap<>(more);
        argument.put("leader", PlainMessage.of(key));
        return attempt(
                function,
                key.getName().toStringUtf8(),
                argument,
                rpc -> request.apply(rpc)
                        .thenApply(header -> new Evidence().at(header))
                        .exceptionallyCompose(failure -> refusal(failure, ElectionChecker.NOT_LEADER))
                        .thenCompose(evidence -> probe(rpc, key.getLease(), evidence)));
    }

    /** A put with a lease proves that the lease still exists. */
    private static CompletableFuture<Evidence> probe(Rpc rpc, long lease, Evidence evidence) {
        var request = Etcd.put("probe", "", lease);
        return rpc.ask(KVGrpc.getPutMethod(), request).handle((put, failure) -> {
            if (put != null) {
                evidence.revisions.add(put.getHeader().getRevision());
                return evidence.with("leasedAt", put.getHeader().getRevision());
            }
            if (RaftNode.causeOf(failure) instanceof UnknownOutcomeException unknown) {
                throw unknown;
            }
            return evidence.with("hasNoLease", true);
        });
    }

    private Attempt leader(String name) {
        return attempt(
                "leader",
                name,
                Map.of(),
                rpc -> rpc.ask(ElectionGrpc.getLeaderMethod(), Elections.about(name))
                        .thenApply(leader ->
                                new Evidence().at(leader.getHeader()).with("kv", PlainMessage.of(leader.getKv())))
                        .exceptionallyCompose(failure -> refusal(failure, ElectionChecker.NO_LEADER)));
    }

    private static CompletableFuture<Evidence> refusal(Throwable failure, String expected) {
        return expected.equals(RaftNode.causeOf(failure).getMessage())
                ? CompletableFuture.completedFuture(new Evidence().with("refused", expected))
                : CompletableFuture.failedFuture(failure);
    }

    private Attempt observe(String name, Duration pause) {
        return attempt("observe", name, Map.of(), rpc -> {
            var call = rpc.open(ElectionGrpc.getObserveMethod(), Elections.about(name), pause);
            return rpc.after(OBSERVATION).thenApply(over -> {
                var evidence = new Evidence();
                var reports = new ArrayList<Object>();
                for (LeaderResponse report :
                        call.cancel().stream().limit(REPORTS).toList()) {
                    long revision = report.getHeader().getRevision();
                    evidence.revisions.add(revision);
                    evidence.revisions.add(report.getKv().getModRevision());
                    reports.add(Map.of("revision", revision, "kv", PlainMessage.of(report.getKv())));
                }
                return evidence.with("reports", reports);
            });
        });
    }

    /** An operation that afterwards reads the keys of the election. Revisions that it cannot read are left out. */
    private Attempt attempt(
            String function,
            String name,
            Map<String, Object> more,
            Function<Rpc, CompletableFuture<Evidence>> request) {
        long since = seen.get();
        var argument = new TreeMap<>(more);
        argument.put("since", since);
        var everybody = Etcd.prefix(name + "/");
        return new Attempt(
                function,
                name,
                argument,
                store -> Rpc.at(
                        store,
                        rpc -> request.apply(rpc).thenCompose(evidence -> {
                            evidence.revisions.forEach(revision -> seen.accumulateAndGet(revision, Math::max));
                            evidence.revisions.add(since);
                            return readLines(rpc, everybody, evidence);
                        })));
    }

    private CompletableFuture<Answer> readLines(Rpc rpc, RangeRequest everybody, Evidence evidence) {
        Map<String, Object> lines = new ConcurrentSkipListMap<>();
        return rpc.ask(KVGrpc.getRangeMethod(), everybody)
                .thenCompose(latest -> {
                    long now = latest.getHeader().getRevision();
                    seen.accumulateAndGet(now, Math::max);
                    evidence.with("now", now);
                    lines.put(Long.toString(now), PlainMessage.of(latest));
                    return CompletableFuture.allOf(evidence.revisions.stream()
                            .filter(revision -> revision > 0 && revision < now)
                            .map(revision -> rpc.ask(
                                            KVGrpc.getRangeMethod(),
                                            everybody.toBuilder()
                                                    .setRevision(revision)
                                                    .setSerializable(true)
                                                    .build())
                                    .thenAccept(read -> lines.put(revision.toString(), PlainMessage.of(read))))
                            .toArray(CompletableFuture<?>[]::new));
                })
                .handle((read, failure) ->
                        new Answer(new TreeMap<>(evidence.with("lines", new TreeMap<>(lines)).answer)));
    }

    @Override
    public List<Attempt> finalReads() {
        var observation =
                Handovers.untilItWorks(random -> Elections.observeLastChange(handovers, random), Elections.OBSERVED);
        return Stream.concat(handovers.finalReads().stream(), Stream.of(observation))
                .toList();
    }

    @Override
    public Checker checker() {
        return new ElectionChecker();
    }
}
