package io.raftkv.server.members;

import io.raftkv.raft.transport.PeerSecurity;
import io.raftkv.server.config.ServerConfig;
import io.raftkv.server.config.Url;
import io.raftkv.server.proto.DismissRequest;
import io.raftkv.server.proto.NewcomerRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes the members at the request of other servers. A new server that no operator has announced must have the
 * cluster's token and a name that fits, and this member must reach it at its peer URL. With TLS, that also proves that
 * the server has a certificate for this URL.
 *
 * <p>These checks prevent operator errors. They are no protection, because the peer port also accepts Raft's messages from
 * everybody who can connect to it.
 *
 * <p>Safe for use by any thread; nothing blocks. The futures fail like those of {@link MemberChanges}, or with a {@link
 * RefusedException}.
 */
public final class Admission {

    private static final Logger LOG = LoggerFactory.getLogger(Admission.class);

    /** Each check of a peer URL takes a thread and a connection. */
    private static final int MAX_CHECKS = 8;

    private static final String ONLY_ROOT =
            "this cluster requires users, so only root can change its members (kvctl member),"
                    + " unless they run with https:// peer URLs and --peer-trusted-ca-file";

    private static final Executor NEW_THREAD =
            task -> Thread.ofVirtual().name("admission").start(task);

    /** A request was refused. The message is for the operator of the server that sent it. */
    public static final class RefusedException extends RuntimeException {
        private static final long serialVersionUID = 1;

        private RefusedException(String reason) {
            super(reason);
        }
    }

    private final ServerConfig config;
    private final ClusterIdentity identity;
    private final MemberIdAllocator enlistment;
    private final PeerClient peers;
    private final BooleanSupplier requiresUsers;
    private final Semaphore checks = new Semaphore(MAX_CHECKS);

    /**
     * The admission by one member.
     *
     * @param requiresUsers whether clients need the role {@code root} to change the members
     */
    public Admission(
            ServerConfig config,
            ClusterIdentity identity,
            MemberIdAllocator enlistment,
            PeerClient peers,
            BooleanSupplier requiresUsers) {
        this.config = config;
        this.identity = identity;
        this.enlistment = enlistment;
        this.peers = peers;
        this.requiresUsers = requiresUsers;
    }

    /** Tells a new server which member it is, after adding or replacing that member if the server asks for it. */
    public CompletableFuture<MemberIdAllocator.Answer> admit(NewcomerRequest joiningMember) {
        return CompletableFuture.runAsync(() -> check(joiningMember), NEW_THREAD)
                .thenCompose(checked -> enlistment.directory().latest())
                .thenCompose(roster -> enlist(joiningMember, roster));
    }

    /**
     * Replaces the member whose id an operator has given to a new server, unless that member still runs. This is how a
     * damaged member is repaired in every cluster, so it needs neither the token nor {@link #requireTrust}.
     */
    public CompletableFuture<MemberIdAllocator.Answer> replace(NewcomerRequest joiningMember) {
        long replaced = joiningMember.getReplacedId();
        return enlistment
                .directory()
                .latest()
                .thenAcceptAsync(
                        roster -> {
                            var there = roster.findByPeerUrl(PeerUrls.canonical(joiningMember.getPeerUrlsList()));
                            if (there != null && there.id() == replaced) {
                                limited(() -> requireStopped(there));
                            }
                        },
                        NEW_THREAD)
                .thenCompose(checked -> enlistment.replace(joiningMember, replaced));
    }

    /**
     * Removes a member. The id of the cluster shows which cluster is meant, so the request needs no token.
     *
     * @param vacate drains a machine, and says whether it still has replicas
     * @return false if the member stays until it has none
     */
    public CompletableFuture<Boolean> dismiss(DismissRequest request, LongFunction<CompletableFuture<Boolean>> vacate) {
        return enlistment.directory().latest().thenCompose(roster -> {
            requireTrust();
            if (request.getClusterId() != identity.clusterId()) {
                throw new RefusedException("this server is " + identity);
            }
            long id = request.getMemberId();
            roster.require(id);
            return vacate.apply(id).thenCompose(isDraining -> {
                if (isDraining) {
                    return CompletableFuture.completedFuture(false);
                }
                LOG.info("removing a member at the request of a peer member={}", Long.toHexString(id));
                return enlistment.changes().remove(id).thenApply(after -> true);
            });
        });
    }

    private void check(NewcomerRequest joiningMember) {
        var token = identity.token().isEmpty() ? config.cluster().token() : identity.token();
        // A restore needs no token, so the one in the flags is valid, too.
        boolean isConfigured = identity.origin() == ClusterIdentity.Origin.RESTORED
                && joiningMember.getToken().equals(config.cluster().token());
        if (!joiningMember.getToken().equals(token) && !isConfigured) {
            throw new RefusedException("this cluster has another --initial-cluster-token"
                    + (identity.origin() == ClusterIdentity.Origin.RESTORED ? ", that of its restore" : ""));
        }
        var urls = PeerUrls.canonical(joiningMember.getPeerUrlsList());
        if (urls.size() > 1) {
            throw new MemberException(MemberError.INVALID_URLS);
        }

        limited(() -> requireAt(urls.getFirst(), joiningMember));
    }

    private void limited(Runnable check) {
        if (!checks.tryAcquire()) {
            throw new RefusedException("too many servers ask to be admitted at the same time");
        }
        try {
            check.run();
        } finally {
            checks.release();
        }
    }

    private void requireAt(String url, NewcomerRequest joiningMember) {
        try {
            if (peers.candidate(Url.parse("peer URL", url)).getId() != BootstrapCandidate.idOf(joiningMember)) {
                throw new RefusedException("the peer URL " + url + " leads to another server");
            }
        } catch (PeerClient.NoAnswerException silent) {
            throw new RefusedException("the new server does not answer at its peer URL " + url + " ("
                    + silent.getMessage() + "); check its address and its certificate");
        }
    }

    /** The new server has checked this, too, but the member may be out of its reach. */
    private void requireStopped(ClusterMember member) {
        var urls = member.peerUrls().stream()
                .map(url -> Url.parse("peer URL", url))
                .toList();
        if (peers.survey(urls).values().stream().anyMatch(answer -> answer.getMemberId() == member.id())) {
            throw new RefusedException("member " + member.hexId() + " is still running at "
                    + PeerUrls.join(member.peerUrls()) + "; stop it before rebuilding it");
        }
    }

    /**
     * Where only root may change the members, no tool or server does so unless the operator has allowed it. Must follow
     * a linearizable read, because this member may have missed that users are required.
     */
    private void requireTrust() {
        if (needsRoot() && !config.cluster().isAutomatic()) {
            throw new RefusedException(ONLY_ROOT + ", or with --initial-cluster-state=auto or join");
        }
    }

    /**
     * The same for an additional server, which receives all data. The operator must have listed it in this member's own flags, as for
     * the servers that join a restored member. After any removal, that list may be out of date.
     */
    private void requireTrustToAdd(String name, List<String> urls, Roster roster) {
        boolean isListed = config.cluster().isAutomatic()
                && roster.removed().isEmpty()
                && config.cluster().members().stream()
                        .anyMatch(listed -> PeerUrls.canonical(
                                        List.of(listed.peerUrl().toString()))
                                .equals(urls));
        if (needsRoot() && !isListed) {
            throw new RefusedException(
                    ONLY_ROOT + "; as root, run: kvctl member add " + name + " --peer-urls=" + PeerUrls.join(urls));
        }
    }

    private boolean needsRoot() {
        boolean knowsPeers = config.peerSecurity() instanceof PeerSecurity.Tls tls
                && tls.clientAuth() == PeerSecurity.ClientAuth.REQUIRED
                && !config.peerTls().allowsPlaintext();
        return requiresUsers.getAsBoolean() && !knowsPeers;
    }

    private CompletableFuture<MemberIdAllocator.Answer> enlist(NewcomerRequest joiningMember, Roster roster) {
        var urls = PeerUrls.canonical(joiningMember.getPeerUrlsList());
        boolean isAdditional = joiningMember.getAdds() && roster.findByPeerUrl(urls) == null;
        if (isAdditional) {
            requireTrustToAdd(joiningMember.getName(), urls, roster);
        } else if (joiningMember.getReplacedId() != 0) {
            requireTrust();
        }
        requireFittingName(joiningMember.getName(), urls, roster);
        if (isAdditional) {
            LOG.info("adding a member at the request of its server peerUrls={}", urls);
            return enlistment
                    .changes()
                    .add(urls, ClusterMember.Role.JOINING)
                    .thenCompose(added -> enlistment.join(joiningMember));
        }
        if (joiningMember.getReplacedId() == 0) {
            return enlistment.join(joiningMember);
        }
        LOG.info(
                "replacing a member at the request of its server, which has lost its data member={}",
                Long.toHexString(joiningMember.getReplacedId()));
        return enlistment.replace(joiningMember, joiningMember.getReplacedId());
    }

    private static void requireFittingName(String name, List<String> urls, Roster roster) {
        for (var member : roster.members()) {
            boolean isThere = member.peerUrls().containsAll(urls);
            if (!member.name().isEmpty() && member.name().equals(name) != isThere) {
                throw new RefusedException("member " + member.hexId() + " has the name " + member.name()
                        + " and the peer URL " + PeerUrls.join(member.peerUrls())
                        + "; give this server both or neither, or change that member (kvctl member update, kvctl"
                        + " member remove)");
            }
        }
    }
}
