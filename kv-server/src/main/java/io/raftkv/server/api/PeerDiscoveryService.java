package io.raftkv.server.api;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.raftkv.client.proto.raftkv.OkToStopRequest;
import io.raftkv.raft.node.RaftStatus;
import io.raftkv.server.api.admission.Responses;
import io.raftkv.server.keyspace.KeyspaceAdmin;
import io.raftkv.server.keyspace.ReplicaSurvey;
import io.raftkv.server.members.Admission;
import io.raftkv.server.members.ClusterIdentity;
import io.raftkv.server.members.ClusterMember;
import io.raftkv.server.members.MemberDirectory;
import io.raftkv.server.members.MemberIdAllocator;
import io.raftkv.server.members.Roster;
import io.raftkv.server.mvcc.KvHash;
import io.raftkv.server.proto.ClockAnswer;
import io.raftkv.server.proto.ClockRequest;
import io.raftkv.server.proto.DismissAnswer;
import io.raftkv.server.proto.DismissRequest;
import io.raftkv.server.proto.LeaseTimeAnswer;
import io.raftkv.server.proto.LeaseTimeRequest;
import io.raftkv.server.proto.MembersAnswer;
import io.raftkv.server.proto.MembersRequest;
import io.raftkv.server.proto.NewcomerAnswer;
import io.raftkv.server.proto.NewcomerRequest;
import io.raftkv.server.proto.OkToRestartAnswer;
import io.raftkv.server.proto.PeerDiscoveryGrpc;
import io.raftkv.server.proto.PeerHashAnswer;
import io.raftkv.server.proto.PeerHashRequest;
import io.raftkv.server.proto.PeerMember;
import io.raftkv.server.proto.ReplicasAnswer;
import io.raftkv.server.proto.ReplicasRequest;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tells other servers who the members are, new servers which member they are, and members whether their data is the
 * same. Runs on the peer port, which opens
 * before all parts of the server are ready. Until then it asks callers to try again, but already tells other initial members
 * that this server is forming the cluster.
 */
public final class PeerDiscoveryService extends PeerDiscoveryGrpc.PeerDiscoveryImplBase {

    /** How long a majority may take to confirm an answer. Shorter than the timeout of the caller. */
    private static final int CONFIRMATION_MILLIS = 500;

    /** The parts that are needed to answer requests. */
    private record Parts(
            Supplier<RaftStatus> status,
            Supplier<Map<Long, Long>> nonces,
            MemberDirectory directory,
            MemberIdAllocator enlistment) {}

    /** A replica whose keys can be compared with those of others. */
    private record Hashed(long memberId, LongFunction<CompletableFuture<KvHash>> hash) {}

    /** What is needed to answer questions about all keyspaces. */
    private record Keyspaces(KeyspaceAdmin admin, ReplicaSurvey survey) {}

    /** A list of members, and whether a majority has confirmed it. */
    private record Known(Roster roster, boolean isConfirmed) {}

    private final ClusterIdentity identity;
    private final LongSupplier clock;

    /** By the cluster id of their keyspace, like the next field. */
    private final Map<Long, Hashed> hashes = new ConcurrentHashMap<>();

    private final Map<Long, LongFunction<CompletableFuture<Long>>> leaseTimes = new ConcurrentHashMap<>();

    private volatile boolean isBootstrapping;
    private volatile @Nullable Parts parts;
    private volatile @Nullable Admission admission;
    private volatile @Nullable Keyspaces keyspaces;

    /**
     * Answers no requests before {@link #found} or {@link #open}.
     *
     * @param clock the monotonic nanoseconds by which this member measures leases
     */
    public PeerDiscoveryService(ClusterIdentity identity, LongSupplier clock) {
        this.identity = identity;
        this.clock = clock;
    }

    /** From now on, answers that this server is forming the cluster and has an empty log. */
    public void found() {
        isBootstrapping = true;
    }

    /**
     * From now on, answers all requests.
     *
     * @param status the current state of the node
     * @param nonces those of the cluster's bootstrap
     * @param hash computes the hash of this member's keys at a revision
     */
    public void open(
            Supplier<RaftStatus> status,
            Supplier<Map<Long, Long>> nonces,
            MemberDirectory directory,
            MemberIdAllocator enlistment,
            LongFunction<CompletableFuture<KvHash>> hash) {
        hashes.put(identity.clusterId(), new Hashed(identity.memberId(), hash));
        parts = new Parts(status, nonces, directory, enlistment);
    }

    /** Also computes hashes for a replica of a keyspace besides the first, until the result is closed. */
    public AutoCloseable offerHashes(long clusterId, long memberId, LongFunction<CompletableFuture<KvHash>> hash) {
        hashes.put(clusterId, new Hashed(memberId, hash));
        return () -> hashes.remove(clusterId);
    }

    /** Tells the remaining seconds of a keyspace's leases, by their ids, until the result is closed. */
    public AutoCloseable offerLeaseTimes(long clusterId, LongFunction<CompletableFuture<Long>> secondsLeft) {
        leaseTimes.put(clusterId, secondsLeft);
        return () -> leaseTimes.remove(clusterId);
    }

    /** From now on, changes the members at the request of other servers. */
    public void open(Admission newAdmission) {
        admission = newAdmission;
    }

    /** From now on, answers questions about the replicas of all keyspaces. */
    public void open(KeyspaceAdmin admin, ReplicaSurvey survey) {
        keyspaces = new Keyspaces(admin, survey);
    }

    @Override
    public void replicas(ReplicasRequest request, StreamObserver<ReplicasAnswer> observer) {
        var open = keyspaces;
        if (open == null) {
            refuse(observer);
            return;
        }
        Responses.send(
                open.survey().ask(List.of(identity.memberId()), request.getConfirm()),
                states -> {
                    var answer = ReplicasAnswer.newBuilder()
                            .setClusterId(identity.clusterId())
                            .setMemberId(identity.memberId());
                    states.forEach((server, state) -> answer.addReplicasBuilder()
                            .setServer(server)
                            .setIsCurrent(state.isCurrent())
                            .addAllAlarms(state.alarms())
                            .setRequiresUser(state.requiresUser()));
                    return answer.build();
                },
                observer);
    }

    @Override
    public void okToRestart(DismissRequest request, StreamObserver<OkToRestartAnswer> observer) {
        var open = keyspaces;
        if (open == null) {
            refuse(observer);
            return;
        }
        var question = OkToStopRequest.newBuilder()
                .setMachine(Long.toHexString(request.getMemberId()))
                .setRestart(true);
        Responses.send(
                open.admin().okToStop(question.build()),
                answer -> OkToRestartAnswer.newBuilder()
                        .addAllObstacles(answer.getObstaclesList())
                        .build(),
                observer);
    }

    @Override
    public void members(MembersRequest request, StreamObserver<MembersAnswer> observer) {
        var open = parts;
        if (open == null) {
            if (isBootstrapping) {
                observer.onNext(MembersAnswer.newBuilder()
                        .setClusterId(identity.clusterId())
                        .setMemberId(identity.memberId())
                        .setFounding(true)
                        .build());
                observer.onCompleted();
            } else {
                refuse(observer);
            }
            return;
        }
        // If this server has never stored anything, its answers are those of an initial member.
        boolean bootstrapping = open.status().get().lastLogIndex() == identity.firstLastIndex();
        Responses.send(
                request.getConfirmed() ? confirmed(open) : own(open),
                known -> MembersAnswer.newBuilder()
                        .setClusterId(identity.clusterId())
                        .setMemberId(identity.memberId())
                        .addAllMembers(print(known.roster()))
                        .addAllRemoved(known.roster().removed())
                        .addAllFounders(initialMembers())
                        .putAllNonces(open.nonces().get())
                        .setFounding(bootstrapping)
                        .setConfirmed(known.isConfirmed())
                        .build(),
                observer);
    }

    private List<PeerMember> initialMembers() {
        return identity.origin() == ClusterIdentity.Origin.FOUNDER
                ? print(new Roster(identity.members(), true, Set.of(), new TreeSet<>()))
                : List.of();
    }

    private static CompletableFuture<Known> own(Parts open) {
        return open.directory().known().thenApply(roster -> new Known(roster, false));
    }

    private static CompletableFuture<Known> confirmed(Parts open) {
        return open.status().get().leader() == 0
                ? own(open)
                : open.directory()
                        .latest()
                        .thenApply(roster -> new Known(roster, true))
                        .orTimeout(CONFIRMATION_MILLIS, TimeUnit.MILLISECONDS)
                        .exceptionallyCompose(nobodyConfirms -> own(open));
    }

    @Override
    public void join(NewcomerRequest request, StreamObserver<NewcomerAnswer> observer) {
        enlist(enlistment -> enlistment.join(request), observer);
    }

    @Override
    public void replace(NewcomerRequest request, StreamObserver<NewcomerAnswer> observer) {
        var open = admission;
        if (open == null) {
            refuse(observer);
            return;
        }
        enlist(enlistment -> open.replace(request), observer);
    }

    @Override
    public void admit(NewcomerRequest request, StreamObserver<NewcomerAnswer> observer) {
        var open = admission;
        if (open == null) {
            refuse(observer);
            return;
        }
        enlist(enlistment -> open.admit(request), observer);
    }

    @Override
    public void dismiss(DismissRequest request, StreamObserver<DismissAnswer> observer) {
        var open = admission;
        var all = keyspaces;
        if (open == null || all == null) {
            refuse(observer);
            return;
        }
        Responses.send(
                open.dismiss(request, all.admin()::vacate),
                isRemoved ->
                        DismissAnswer.newBuilder().setIsDraining(!isRemoved).build(),
                observer);
    }

    @Override
    public void hash(PeerHashRequest request, StreamObserver<PeerHashAnswer> observer) {
        var hashed = hashes.get(request.getClusterId());
        if (hashed == null && parts == null) {
            refuse(observer);
            return;
        }
        if (hashed == null) {
            observer.onError(Status.FAILED_PRECONDITION
                    .withDescription("this server is " + identity)
                    .asRuntimeException());
            return;
        }
        Responses.send(
                hashed.hash().apply(request.getRevision()),
                hash -> PeerHashAnswer.newBuilder()
                        .setMemberId(hashed.memberId())
                        .setHash(hash.hash())
                        .setRevision(hash.revision())
                        .setCompactedRevision(hash.compactedRevision())
                        .build(),
                observer);
    }

    @Override
    public void leaseTime(LeaseTimeRequest request, StreamObserver<LeaseTimeAnswer> observer) {
        var secondsLeft = leaseTimes.get(request.getClusterId());
        if (secondsLeft == null) {
            refuse(observer);
            return;
        }
        Responses.send(
                secondsLeft.apply(request.getLease()),
                seconds -> LeaseTimeAnswer.newBuilder().setSecondsLeft(seconds).build(),
                observer);
    }

    @Override
    public void clock(ClockRequest request, StreamObserver<ClockAnswer> observer) {
        observer.onNext(ClockAnswer.newBuilder()
                .setMemberId(identity.memberId())
                .setWallMicros(ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now()))
                .setMonotonicNanos(clock.getAsLong())
                .build());
        observer.onCompleted();
    }

    private void enlist(
            Function<MemberIdAllocator, CompletableFuture<MemberIdAllocator.Answer>> question,
            StreamObserver<NewcomerAnswer> observer) {
        var open = parts;
        if (open == null) {
            refuse(observer);
            return;
        }
        Responses.send(
                question.apply(open.enlistment()),
                enlisted -> NewcomerAnswer.newBuilder()
                        .setOutcome(enlisted.outcome())
                        .setClusterId(identity.clusterId())
                        .setMemberId(enlisted.id())
                        .addAllKeyspaces(enlisted.keyspaces())
                        .addAllMembers(print(enlisted.roster()))
                        .build(),
                observer);
    }

    private static List<PeerMember> print(Roster roster) {
        return roster.members().stream().map(member -> print(member, roster)).toList();
    }

    private static PeerMember print(ClusterMember member, Roster roster) {
        return PeerMember.newBuilder()
                .setId(member.id())
                .setName(member.name())
                .addAllPeerUrls(member.peerUrls())
                .setStarted(roster.started().contains(member.id()))
                .setLearner(member.role() != ClusterMember.Role.VOTER)
                .build();
    }

    private static void refuse(StreamObserver<?> observer) {
        observer.onError(Status.UNAVAILABLE
                .withDescription("this server is starting, try again")
                .asRuntimeException());
    }
}
