package io.raftkv.server.maintenance;

import io.raftkv.client.proto.etcdserverpb.AlarmType;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.server.kv.LocalReads;
import io.raftkv.server.observe.Health;
import io.raftkv.server.observe.HealthProbe;
import io.raftkv.server.state.MvccStore;
import java.util.concurrent.CompletableFuture;

/**
 * A member is healthy if it knows a leader, can read linearizably, which requires a majority, and has disk space for
 * writes. A full disk or an alarm is not a reason to restart the member, so {@link
 * #local} ignores them.
 */
public record MemberHealth(RaftNode<?> node, MvccStore store) implements HealthProbe {

    @Override
    public CompletableFuture<Health> linearizable() {
        var own = local();
        if (!own.isGood()) {
            return CompletableFuture.completedFuture(own);
        }
        if (node.status().leader() == 0) {
            return CompletableFuture.completedFuture(new Health("no leader"));
        }
        var disk = Health.ofStall(node.diskStall());
        if (!disk.isGood()) {
            return CompletableFuture.completedFuture(disk);
        }
        if (LocalReads.isStalled(node)) {
            return CompletableFuture.completedFuture(
                    new Health("this member lacks committed entries; run kvctl diagnose"));
        }
        return node.read().thenApply(index -> Health.GOOD);
    }

    @Override
    public Health local() {
        return node.failure().toCompletableFuture().isDone()
                ? new Health("this member has failed, see its log")
                : Health.GOOD;
    }

    @Override
    public CompletableFuture<Health> space() {
        return CompletableFuture.completedFuture(
                store.alarms().has(AlarmType.NOSPACE)
                        ? new Health("ALARM NOSPACE")
                        : Health.ofDisk(node.diskShortage()));
    }

    @Override
    public Health corruption() {
        if (store.isDamaged()) {
            return new Health("the files of this member's store are damaged, so some reads fail");
        }
        return store.alarms().has(AlarmType.CORRUPT) ? new Health("ALARM CORRUPT") : Health.GOOD;
    }

    @Override
    public Health voter() {
        var status = node.status();
        return status.configuration().isVoter(status.self()) ? Health.GOOD : new Health("not supported for learner");
    }
}
