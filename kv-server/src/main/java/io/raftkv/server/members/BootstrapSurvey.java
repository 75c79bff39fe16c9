package io.raftkv.server.members;

import io.raftkv.raft.internal.transport.CreationGuard;
import io.raftkv.raft.internal.transport.PeerState;
import io.raftkv.raft.node.RaftException;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.server.config.ServerConfig;
import io.raftkv.server.config.StartRefusedException;
import io.raftkv.server.config.Url;
import io.raftkv.server.proto.MembersAnswer;
import java.util.Collection;
import java.util.HashSet;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the other initial members whether they reject this server: because they belong to another cluster, or because this
 * member was removed or has lost its data. The node itself waits until it may vote, see {@link RaftNode#participation};
 * this survey tells the operator why it never will.
 *
 * @param others all initial members except this one
 */
public record BootstrapSurvey(ServerConfig config, PeerClient peers, ClusterIdentity identity, Collection<Url> others) {

    /** The name is part of the log format. */
    private static final Logger LOG = LoggerFactory.getLogger("io.raftkv.server.members.FoundersSurvey");

    private static final int SHORT_WAIT_ROUNDS = 3;

    /**
     * Applies the {@link CreationGuard}, which also notices members that are not in the flags. Uses the peer port for 2 s.
     *
     * @throws StartRefusedException if this server would create a cluster beside one that is running
     */
    void requireNoOtherCluster() {
        refuseIfAnyoneObjects(); // its messages can name the flag that is wrong
        var otherIds = new HashSet<>(identity.addresses().keySet());
        otherIds.remove(identity.memberId());
        var own = otherIds.isEmpty()
                ? PeerState.creating(
                        config.peer().advertise().getFirst().toString(), identity.clusterId(), identity.memberId())
                : PeerState.EMPTY;
        var refusal = new CreationGuard(
                        identity.clusterId(), otherIds, null, config.cluster().abandoned())
                .check(peers.runningServers(config.peer().listen(), own, others), LOG::warn);
        if (refusal.isPresent()) {
            throw new StartRefusedException("this start would create a cluster in " + config.dataDir() + ", but "
                    + refusal.get().message(Bootstrap.ABANDON_FLAG) + ". See kv-server/docs/bootstrap.md");
        }
    }

    /**
     * Asks once.
     *
     * @return how many initial members have answered
     */
    int refuseIfAnyoneObjects() {
        var answers = peers.survey(others);
        answers.values()
                .removeIf(answer -> answer.getClusterId() != identity.clusterId()
                        && config.cluster().abandoned().contains(answer.getClusterId()));
        answers.forEach((url, answer) -> {
            refuseOtherCluster(url, answer);
            Bootstrap.refuseIfIn(answer, identity);
            refuseIfStarted(answer);
        });
        return answers.size();
    }

    /**
     * Blocks until this server takes part in the cluster, and a majority of the initial members, including itself, has not
     * rejected it. Members of an earlier release let every server take part, and only their answers show that this one has lost
     * its data.
     *
     * @param waiting receives the reason again and again, unless the wait is short
     * @throws StartRefusedException if it must not take part
     * @throws MemberRemovedException if this member was removed from the cluster
     */
    public void await(CompletionStage<Void> participation, Consumer<String> waiting) {
        var beginning = participation.toCompletableFuture();
        int enough = identity.members().size() / 2;
        for (long round = 1; ; round++) {
            int answered = refuseIfAnyoneObjects();
            if (beginning.isCompletedExceptionally()) {
                throw beginning.exceptionNow() instanceof RaftException.Stopped stopped
                        ? new StartRefusedException(String.valueOf(stopped.getMessage()), stopped)
                        : lostData();
            }
            if (beginning.isDone() && answered >= enough) {
                return;
            }
            if (round > SHORT_WAIT_ROUNDS) {
                waiting.accept("waiting for the other initial members");
            }
            Pause.beforeStart(Pause.RETRY);
        }
    }

    private void refuseOtherCluster(Url url, MembersAnswer answer) {
        if (answer.getClusterId() == identity.clusterId()) {
            return;
        }
        var theirs = Long.toHexString(answer.getClusterId());
        boolean isRestored = identity.origin() == ClusterIdentity.Origin.RESTORED;
        if (answer.getFounding()) {
            throw new StartRefusedException(
                    url + " is forming cluster " + theirs + ", but this server is forming cluster "
                            + identity.hexClusterId()
                            + "; "
                            + (isRestored ? "the restored backup, --bump-revision, --without-auth, " : "")
                            + "--initial-cluster and --initial-cluster-token must be the same on all initial members"
                            + (isRestored ? "" : ". After a restore, check --data-dir, which has no data here"));
        }
        if (isRestored) {
            throw new StartRefusedException(url + " is already running and belongs to cluster " + theirs
                    + ", not to the restored cluster " + identity.hexClusterId()
                    + "; restore all members from the same backup, with the same --initial-cluster and"
                    + " --initial-cluster-token, or stop the old cluster. To replace a single member, rebuild it from"
                    + " its peers with --rebuild-from-peers=<its id>");
        }
        throw new StartRefusedException(url + " is already running and belongs to cluster " + theirs
                + ", not to the new cluster " + identity.hexClusterId()
                + " of --initial-cluster-state=new; add this server to the existing cluster (kvctl member add) and"
                + " start it with --initial-cluster-state=existing, or correct --initial-cluster and"
                + " --initial-cluster-token. " + ifThisIsAMember(answer) + "The members are "
                + JoinRequest.print(answer.getMembersList()));
    }

    /** The cluster of a member has another id than its flags give if it was restored or recovered. */
    private String ifThisIsAMember(MembersAnswer answer) {
        return answer.getMembersList().stream()
                .filter(member -> member.getName().equals(config.name()))
                .map(member -> "If this is its member " + config.name()
                        + ", check --data-dir; if the data is lost, use --rebuild-from-peers="
                        + Long.toHexString(member.getId()) + ". ")
                .findFirst()
                .orElse("");
    }

    private void refuseIfStarted(MembersAnswer answer) {
        boolean started = answer.getMembersList().stream()
                .anyMatch(member -> member.getId() == identity.memberId() && member.getStarted());
        if (started) {
            throw lostData();
        }
    }

    private StartRefusedException lostData() {
        return new StartRefusedException(identity + " has already been running, but data directory " + config.dataDir()
                + (identity.origin() == ClusterIdentity.Origin.RESTORED
                        ? " contains only the data of a backup"
                        : " is empty")
                + ": without its data it must not continue as the same member. Check --data-dir. If the data is lost,"
                + " rebuild this member from its peers with --rebuild-from-peers=" + identity.hexMemberId());
    }
}
