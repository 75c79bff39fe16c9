package io.raftkv.server.members;

import com.google.protobuf.Message;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.server.kv.ReplicatedStore;
import io.raftkv.server.mvcc.KvError;
import io.raftkv.server.mvcc.KvException;
import io.raftkv.server.permissions.Caller;
import io.raftkv.server.proto.InternalRequest;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The kinds of requests that all members can apply. During an upgrade, a log entry that only the newer members know
 * would stop the others. Therefore, a new kind of request is proposed only after all members have announced that they
 * support it.
 */
public final class ClusterVersion {

    /** Requests about leases. */
    public static final int LEASES = 1;

    /** Sessions and their writes. */
    public static final int SESSIONS = 2;

    /** Alarms. */
    public static final int ALARMS = 3;

    /** Users and roles. */
    public static final int AUTH = 4;

    /** The catalog of keyspaces. */
    public static final int KEYSPACES = 5;

    /** The rate of a keyspace, and changes of its quota and its number of replicas. */
    public static final int KEYSPACE_SETTINGS = 6;

    /** Every kind of request is checked when it is applied, and a keyspace can copy the users of the first one. */
    public static final int ALL_CHECKED = 7;

    /** A keyspace can be restored or bootstrapped again, and a machine can be drained although no other takes its replicas. */
    public static final int RECOVERY = 8;

    /** A snapshot may have separate values. */
    public static final int SEPARATE_VALUES = 9;

    /** The level of this release. */
    public static final int OWN = SEPARATE_VALUES;

    private final RaftNode<?> node;
    private final ReplicatedStore store;
    private volatile int reached;

    /** Determines the level of this member's cluster. */
    public ClusterVersion(RaftNode<?> node, ReplicatedStore store) {
        this.node = node;
        this.store = store;
    }

    /** Makes a request if all members have reached a level, and otherwise fails with {@code refusal}. */
    public <T> CompletableFuture<T> ifReached(int level, KvError refusal, Supplier<CompletableFuture<T>> request) {
        return hasReached(level)
                .thenCompose(all -> all ? request.get() : CompletableFuture.failedFuture(new KvException(refusal)));
    }

    /**
     * Proposes a request of a kind that is not {@linkplain Caller#isAlwaysChecked always checked}, with its caller.
     * Earlier releases would apply it even if the newer ones refuse it. So during an upgrade it is logged without the
     * caller, after a check against the latest users and roles.
     */
    public <T extends Message> CompletableFuture<T> proposeAs(
            Caller caller, InternalRequest request, Class<T> responseType) {
        var client = store.as(caller);
        if (caller.equals(Caller.MEMBER)) {
            return store.propose(request, responseType);
        }
        return hasReached(ALL_CHECKED)
                .thenCompose(all -> all
                        ? client.proposeAsCaller(request, responseType)
                        : client.require(access -> access.require(request))
                                .thenCompose(permitted -> store.propose(request, responseType)));
    }

    /** Whether all members have reached a level. A member that has never run counts as one of this release. */
    public CompletableFuture<Boolean> hasReached(int level) {
        if (reached >= level) {
            return CompletableFuture.completedFuture(true);
        }
        // A member that has just joined must first apply the announcements of the others.
        return store.linearize()
                .thenCompose(index -> new MemberRecords(store).attributes())
                .thenApply(announced -> {
                    var members = node.status().configuration().members();
                    boolean all = announced.stream()
                            .filter(member -> members.contains(member.getId()) && member.getClaim() == 0)
                            .allMatch(member -> member.getLevel() >= level);
                    reached = all ? Math.max(reached, level) : reached;
                    return all;
                });
    }

    /**
     * Lets {@link #hasReached} answer up to {@link #ALL_CHECKED} without waiting for the applier, if this member's store already
     * has such announcements of all members.
     */
    public CompletableFuture<?> readAnnouncements() {
        if (reached >= ALL_CHECKED) {
            return CompletableFuture.completedFuture(null);
        }
        return new MemberRecords(store).attributes().thenAccept(announced -> {
            var members = node.status().configuration().members();
            long capable = announced.stream()
                    .filter(member -> members.contains(member.getId()) && member.getLevel() >= ALL_CHECKED)
                    .count();
            if (capable > 0 && capable == members.size()) {
                reached = Math.max(reached, ALL_CHECKED);
            }
        });
    }
}
