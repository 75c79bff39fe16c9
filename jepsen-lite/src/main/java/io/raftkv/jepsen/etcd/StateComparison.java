package io.raftkv.jepsen.etcd;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.raftkv.client.Endpoint;
import io.raftkv.client.proto.etcdserverpb.HashKVRequest;
import io.raftkv.client.proto.etcdserverpb.HashKVResponse;
import io.raftkv.client.proto.etcdserverpb.KVGrpc;
import io.raftkv.client.proto.etcdserverpb.MaintenanceGrpc;
import io.raftkv.client.proto.etcdserverpb.MaintenanceGrpc.MaintenanceBlockingStub;
import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.client.proto.etcdserverpb.RangeResponse;
import io.raftkv.client.proto.etcdserverpb.StatusRequest;
import io.raftkv.client.proto.etcdserverpb.StatusResponse;
import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.workload.StoreDifference;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Compares the data of all members at one revision. A write that a client gave up may still arrive while they are asked,
 * so their newest data need not be equal.
 */
final class StateComparison {

    private static final Duration BETWEEN_ATTEMPTS = Duration.ofMillis(100);

    /** A member may read the parts of its status at different moments, so one look proves nothing. */
    private static final int LOOKS_FOR_PROOF = 20;

    /** How far a member has come: its revision, and the indexes of its last committed and its last applied entry. */
    private record Position(long revision, long committed, long applied) {}

    private final Map<Long, ManagedChannel> members = new TreeMap<>();
    private final Map<Long, StatusResponse> statuses = new HashMap<>();
    private final long end;

    private StateComparison(Map<Long, Endpoint> endpoints, Duration limit) {
        endpoints.forEach((id, endpoint) -> members.put(
                id,
                NettyChannelBuilder.forAddress(endpoint.host(), endpoint.port())
                        .usePlaintext()
                        .build()));
        this.end = System.nanoTime() + limit.toNanos();
    }

    /**
     * Whether the members have the same data.
     *
     * @param members the endpoint of each member by the number of its server
     * @param limit the time for all answers together
     */
    static Verdict of(Map<Long, Endpoint> members, Duration limit) {
        var comparison = new StateComparison(members, limit);
        try {
            return comparison.verdict();
        } finally {
            comparison.members.values().forEach(ManagedChannel::shutdownNow);
        }
    }

    private Verdict verdict() {
        var hashes = new TreeMap<Long, HashKVResponse>();
        var positions = new TreeMap<Long, Position>();
        long revision = 0;
        long asked = 0;
        try {
            int equalLooks = 0;
            do {
                var before = Map.copyOf(positions);
                for (long id : members.keySet()) {
                    asked = id;
                    positions.put(id, position(id));
                }
                equalLooks = positions.equals(before) ? equalLooks + 1 : 1;
                if (equalLooks == LOOKS_FOR_PROOF) {
                    return differentRevisions(positions);
                }
            } while (differAfterTheSameLog(positions) && mayTryAgain());
            revision = positions.values().stream()
                    .mapToLong(Position::revision)
                    .max()
                    .orElse(0);
            do {
                for (long id : members.keySet()) {
                    asked = id;
                    hashes.put(id, hash(id, revision));
                }
                // Before a member has applied the latest compaction, it also hashes what the others have deleted.
            } while (distinct(hashes, HashKVResponse::getCompactRevision) > 1 && mayTryAgain());
        } catch (StatusRuntimeException silent) {
            StatusResponse status = statuses.get(asked);
            boolean isLate = Set.of(Status.Code.OUT_OF_RANGE, Status.Code.DEADLINE_EXCEEDED)
                    .contains(silent.getStatus().getCode());
            if (isLate && status != null && status.getHeader().getRevision() < revision) {
                return new Verdict.Unknown("S" + asked + " is stuck at revision "
                        + status.getHeader().getRevision() + " of " + revision + ", at entry "
                        + status.getRaftAppliedIndex() + ": " + awaited(status));
            }
            return new Verdict.Unknown("S" + asked + " does not return the hash of its data: " + silent.getStatus());
        }
        var all = "at revision " + revision + ": "
                + hashes.entrySet().stream()
                        .map(each -> "S" + each.getKey() + ": hash "
                                + Integer.toHexString(each.getValue().getHash()))
                        .collect(Collectors.joining("; "));
        return distinct(hashes, HashKVResponse::getHash) == 1
                ? new Verdict.Valid(all)
                : new Verdict.Invalid("the members' stores differ " + all + "\n  "
                        + StoreDifference.text(members.keySet(), this::read));
    }

    private static boolean differAfterTheSameLog(Map<Long, Position> positions) {
        return distinct(positions, Position::revision) > 1
                && distinct(positions, Position::applied) == 1
                && positions.values().stream()
                        .allMatch(each -> each.applied() > 0 && each.applied() == each.committed());
    }

    private static Verdict differentRevisions(SortedMap<Long, Position> positions) {
        return new Verdict.Invalid("all members have applied the log up to entry "
                + positions.firstEntry().getValue().applied() + ", but their revisions differ: "
                + positions.entrySet().stream()
                        .map(each -> "S" + each.getKey() + " is at "
                                + each.getValue().revision())
                        .collect(Collectors.joining(", ")));
    }

    private Optional<RangeResponse> read(long id, RangeRequest request) {
        try {
            return Optional.of(KVGrpc.newBlockingStub(members.get(id))
                    .withDeadlineAfter(Math.max(0, end - System.nanoTime()), TimeUnit.NANOSECONDS)
                    .range(request));
        } catch (StatusRuntimeException unreadable) {
            return Optional.empty();
        }
    }

    private static <T> long distinct(Map<Long, T> answers, Function<T, Object> part) {
        return answers.values().stream().map(part).distinct().count();
    }

    private static String awaited(StatusResponse status) {
        if (status.getLeader() == 0) {
            return "it waits for a leader";
        }
        return status.getRaftAppliedIndex() < status.getRaftIndex()
                ? "it has entry " + status.getRaftIndex() + ", and waits for its own disk or store"
                : "it waits for entries or a snapshot from its leader";
    }

    private Position position(long id) {
        StatusResponse status = stub(id).status(StatusRequest.getDefaultInstance());
        statuses.put(id, status);
        return new Position(status.getHeader().getRevision(), status.getRaftIndex(), status.getRaftAppliedIndex());
    }

    /** Waits until the member has this revision. */
    private HashKVResponse hash(long id, long revision) {
        while (true) {
            try {
                return stub(id).hashKV(
                                HashKVRequest.newBuilder().setRevision(revision).build());
            } catch (StatusRuntimeException refused) {
                if (refused.getStatus().getCode() != Status.Code.OUT_OF_RANGE || !mayTryAgain()) {
                    throw refused;
                }
                var _ = position(id); // for the report, if the member never gets there
            }
        }
    }

    private boolean mayTryAgain() {
        LockSupport.parkNanos(BETWEEN_ATTEMPTS.toNanos());
        return System.nanoTime() < end;
    }

    private MaintenanceBlockingStub stub(long id) {
        return MaintenanceGrpc.newBlockingStub(members.get(id))
                .withDeadlineAfter(Math.max(0, end - System.nanoTime()), TimeUnit.NANOSECONDS);
    }
}
