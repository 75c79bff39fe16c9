package io.raftkv.jepsen.selftest;

import static io.raftkv.jepsen.selftest.ScenarioCluster.KEY;
import static io.raftkv.jepsen.selftest.ScenarioCluster.rpcOf;

import io.raftkv.client.proto.etcdserverpb.CompactionResponse;
import io.raftkv.client.proto.etcdserverpb.LeaseGrantResponse;
import io.raftkv.client.proto.v3electionpb.CampaignRequest;
import io.raftkv.client.proto.v3electionpb.CampaignResponse;
import io.raftkv.client.proto.v3electionpb.ElectionGrpc;
import io.raftkv.client.proto.v3electionpb.LeaderRequest;
import io.raftkv.jepsen.sim.invariant.StablePeriod;
import io.raftkv.jepsen.workload.Rpc;
import io.raftkv.jepsen.workload.Store;
import io.raftkv.jepsen.workload.internal.Etcd;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A candidate and an observer wait at a follower that misses the end of the leader's lease. The others compact their
 * stores and logs, so the follower catches up by a snapshot and never sees that event. Neither may wait for ever.
 */
record CatchUpScenario(ScenarioCluster tested) {

    /** Much longer than the scenario. */
    private static final long TTL_SECONDS = 600;

    /** Returns the first wrong answer. */
    Optional<String> run() {
        return newLease()
                .flatMap(holder -> tested.answerTo(tested.leader(), store -> campaign(rpcOf(store), holder))
                        .flatMap(won -> newLease())
                        .flatMap(next -> missEnd(tested.followers().getFirst(), holder, next)));
    }

    private Optional<String> missEnd(long follower, long holder, long next) {
        if (!tested.cluster().isRunning(follower)) {
            return Optional.empty();
        }
        // If the follower restarts, this store answers nothing any more.
        Store store = tested.servers().store(follower);
        var election = LeaderRequest.newBuilder().setName(Etcd.bytes(KEY));
        var turn = campaign(rpcOf(store), next);
        var news = rpcOf(store)
                .open(ElectionGrpc.getObserveMethod(), election.build())
                .until(report -> report.getKv().getLease() == next);
        tested.simulation().runFor(StablePeriod.INTERVAL);
        tested.isolate(follower);
        if (tested.answerTo(tested.leader(), leader -> revokeAndCompact(leader, holder))
                .isEmpty()) {
            return Optional.empty();
        }
        tested.compactLog(tested.leader());
        tested.heal();
        if (tested.await(store.range(Etcd.get(KEY))).isEmpty()) {
            return Optional.empty();
        }
        tested.hasChecked().set(true);
        boolean hasWon = tested.await(turn).isPresent();
        if (hasWon) {
            var _ = tested.await(news);
        }
        if ((turn.isDone() && (news.isDone() || !hasWon))
                || tested.await(store.range(Etcd.get(KEY))).isEmpty()) {
            return Optional.empty();
        }
        return Optional.of((hasWon ? "an observer" : "a candidate") + " still waits at S" + follower
                + ", although the lease of the former leader ended while that server was cut off, and the server has"
                + " caught up since");
    }

    private Optional<Long> newLease() {
        var request = Etcd.grant(0, TTL_SECONDS);
        return tested.answerTo(tested.leader(), store -> store.grantLease(request))
                .map(LeaseGrantResponse::getID);
    }

    private static CompletableFuture<CampaignResponse> campaign(Rpc rpc, long lease) {
        var request = CampaignRequest.newBuilder().setName(Etcd.bytes(KEY)).setLease(lease);
        return rpc.open(ElectionGrpc.getCampaignMethod(), request.build()).first();
    }

    private static CompletableFuture<CompactionResponse> revokeAndCompact(Store store, long lease) {
        return store.revokeLease(Etcd.revoke(lease))
                .thenCompose(revoked -> store.put(Etcd.put(KEY, "3")))
                .thenCompose(put -> store.compact(Etcd.compact(put.getHeader().getRevision())));
    }
}
