package io.raftkv.jepsen.workload;

import com.google.protobuf.ByteString;
import io.raftkv.client.proto.etcdserverpb.KVGrpc;
import io.raftkv.client.proto.etcdserverpb.LeaseGrpc;
import io.raftkv.client.proto.etcdserverpb.LeaseRevokeRequest;
import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.client.proto.etcdserverpb.ResponseHeader;
import io.raftkv.client.proto.v3electionpb.CampaignRequest;
import io.raftkv.client.proto.v3electionpb.CampaignResponse;
import io.raftkv.client.proto.v3electionpb.ElectionGrpc;
import io.raftkv.client.proto.v3electionpb.LeaderKey;
import io.raftkv.client.proto.v3electionpb.LeaderRequest;
import io.raftkv.client.proto.v3electionpb.LeaderResponse;
import io.raftkv.client.proto.v3electionpb.ProclaimRequest;
import io.raftkv.client.proto.v3electionpb.ProclaimResponse;
import io.raftkv.client.proto.v3electionpb.ResignRequest;
import io.raftkv.client.proto.v3electionpb.ResignResponse;
import io.raftkv.jepsen.checker.Checker;
import io.raftkv.jepsen.checker.ElectionChecker;
import io.raftkv.jepsen.checker.HandoverChecker;
import io.raftkv.jepsen.model.EtcdMessage;
import io.raftkv.jepsen.workload.Attempt.Answer;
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
    private final Handovers<CampaignResponse> handovers = new Handovers<>(new Campaigns());

    /** The highest revision that any client has seen. With real servers, other threads raise it. */
    private final AtomicLong seen = new AtomicLong(1);

    private long values;

    @Override
    public Attempt next(RandomGenerator random, int client) {
        String name = NAMES.get(random.nextInt(NAMES.size()));
        Candidate candidate = candidates.get(client);
        int kind = random.nextInt(20);
        if (kind < 2) {
            return kind == 0 ? handovers.next(random) : observeLastChange(random);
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
        var call = campaign(rpc, Etcd.bytes(name), lease, value);
        var lead = call.first();
        return rpc.within(Handovers.PATIENCE, lead).thenCompose(hasWon -> {
            if (!lead.isDone()) {
                var unused = call.cancel();
                return CompletableFuture.completedFuture(new Evidence().with("gaveUp", true));
            }
            return lead.thenApply(won -> {
                var evidence = new Evidence().at(won.getHeader());
                evidence.revisions.add(won.getLeader().getRev());
                return evidence.with("lease", lease).with("leader", PlainMessage.of(won.getLeader()));
            });
        });
    }

    private static Call<CampaignResponse> campaign(Rpc rpc, ByteString name, long lease, String value) {
        var request = CampaignRequest.newBuilder().setName(name).setLease(lease).setValue(Etcd.bytes(value));
        return rpc.open(ElectionGrpc.getCampaignMethod(), request.build());
    }

    private Attempt proclaim(LeaderKey key, String value) {
        return asLeader(
                "proclaim",
                key,
                Map.of("value", value),
                rpc -> proclaim(rpc, key, value).thenApply(ProclaimResponse::getHeader));
    }

    private static CompletableFuture<ProclaimResponse> proclaim(Rpc rpc, LeaderKey key, String value) {
        var request = ProclaimRequest.newBuilder().setLeader(key).setValue(Etcd.bytes(value));
        return rpc.ask(ElectionGrpc.getProclaimMethod(), request.build());
    }

    private Attempt resign(LeaderKey key) {
        return asLeader("resign", key, Map.of(), rpc -> resign(rpc, key).thenApply(ResignResponse::getHeader));
    }

    private static CompletableFuture<ResignResponse> resign(Rpc rpc, LeaderKey key) {
        return rpc.ask(
                ElectionGrpc.getResignMethod(),
                ResignRequest.newBuilder().setLeader(key).build());
    }

    private Attempt revoke(LeaderKey key) {
        var request = LeaseRevokeRequest.newBuilder().setID(key.getLease()).build();
        return asLeader(
                "revoke",
                key,
                Map.of(),
                rpc -> rpc.ask(LeaseGrpc.getLeaseRevokeMethod(), request).thenApply(revoked -> revoked.getHeader()));
    }

    private Attempt asLeader(
            String function,
            LeaderKey key,
            Map<String, Object> more,
            Function<Rpc, CompletableFuture<ResponseHeader>> request) {
        var argument = new TreeMap<>(more);
        argument.put("leader", PlainMessage.of(key));
        var probe = Etcd.put("probe", "").toBuilder().setLease(key.getLease()).build();
        return attempt(
                function,
                key.getName().toStringUtf8(),
                argument,
                rpc -> request.apply(rpc)
                        .thenApply(header -> new Evidence().at(header))
                        .exceptionallyCompose(failure -> refusal(failure, ElectionChecker.NOT_LEADER))
                        // A put proves that the lease still exists, and a refused one that it does not.
                        .thenCompose(evidence -> rpc.ask(KVGrpc.getPutMethod(), probe)
                                .handle((put, failure) -> {
                                    if (put == null) {
                                        if (Call.causeOf(failure) instanceof UnknownOutcomeException unknown) {
                                            throw unknown;
                                        }
                                        return evidence.with("hasNoLease", true);
                                    }
                                    evidence.revisions.add(put.getHeader().getRevision());
                                    return evidence.with(
                                            "leasedAt", put.getHeader().getRevision());
                                })));
    }

    private Attempt leader(String name) {
        return attempt(
                "leader",
                name,
                Map.of(),
                rpc -> rpc.ask(ElectionGrpc.getLeaderMethod(), about(name))
                        .thenApply(leader ->
                                new Evidence().at(leader.getHeader()).with("kv", PlainMessage.of(leader.getKv())))
                        .exceptionallyCompose(failure -> refusal(failure, ElectionChecker.NO_LEADER)));
    }

    private static CompletableFuture<Evidence> refusal(Throwable failure, String expected) {
        return expected.equals(Call.causeOf(failure).getMessage())
                ? CompletableFuture.completedFuture(new Evidence().with("refused", expected))
                : CompletableFuture.failedFuture(failure);
    }

    private Attempt observe(String name, Duration pause) {
        return attempt("observe", name, Map.of(), rpc -> {
            var call = rpc.open(ElectionGrpc.getObserveMethod(), about(name), pause);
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

    /** Under a new name, an observer must learn of the last change, which comes at about the moment at which it begins. */
    private Attempt observeLastChange(RandomGenerator random) {
        String name = handovers.newName();
        Duration start = Handovers.moment(random);
        Duration pause = random.nextBoolean() ? Duration.ZERO : Handovers.moment(random);
        boolean isSucceeded = random.nextBoolean();
        return new Attempt(
                HandoverChecker.HAND_OVER,
                name,
                isSucceeded ? "observe a successor" : "observe a value",
                store -> Rpc.at(
                        store,
                        rpc -> handovers.begin(rpc, name).thenCompose(pair -> {
                            var observer = rpc.after(start)
                                    .thenApply(over -> rpc.open(ElectionGrpc.getObserveMethod(), about(name), pause));
                            LeaderKey key = pair.turn().getLeader();
                            var changed = proclaim(rpc, key, "first").thenCompose(first -> proclaim(rpc, key, "last"));
                            // A successor has the same value, so only its key shows the change.
                            CompletableFuture<?> last =
                                    isSucceeded ? changed.thenCompose(done -> succeed(rpc, pair)) : changed;
                            long lease = isSucceeded ? pair.next() : pair.holder();
                            var due = observer.thenCompose(call -> call.until(
                                            report -> report.getKv().getLease() == lease
                                                    && Etcd.value(report.getKv())
                                                            .equals("last"))
                                    .whenComplete((report, failure) -> call.cancel()));
                            String debt = "an observer of " + name + " has not been told of the last change";
                            return last.thenCompose(done -> handovers.expect(rpc, debt, due, pair, () -> "observed"));
                        })));
    }

    private static CompletableFuture<?> succeed(Rpc rpc, Handovers.Pair<CampaignResponse> pair) {
        var successor = campaign(rpc, pair.name(), pair.next(), "last").first();
        return resign(rpc, pair.turn().getLeader())
                .thenCompose(resigned -> rpc.within(Handovers.PATIENCE, successor))
                .thenAccept(hasWon -> {
                    if (!hasWon) {
                        throw new UnknownOutcomeException("the successor has not won yet");
                    }
                });
    }

    private static LeaderRequest about(String name) {
        return LeaderRequest.newBuilder().setName(Etcd.bytes(name)).build();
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
        return handovers.finalReads();
    }

    @Override
    public Checker checker() {
        return new ElectionChecker();
    }

    private static final class Campaigns implements Handovers.Line<CampaignResponse> {

        @Override
        public Call<CampaignResponse> join(Rpc rpc, ByteString name, long lease) {
            return campaign(rpc, name, lease, "");
        }

        @Override
        public CompletableFuture<?> leave(Rpc rpc, CampaignResponse turn) {
            return resign(rpc, turn.getLeader());
        }
    }
}
