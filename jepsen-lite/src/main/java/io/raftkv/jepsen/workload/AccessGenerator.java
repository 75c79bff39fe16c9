package io.raftkv.jepsen.workload;

import static io.raftkv.jepsen.workload.Chance.anyOf;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.raftkv.client.proto.etcdserverpb.Compare;
import io.raftkv.client.proto.etcdserverpb.DeleteRangeRequest;
import io.raftkv.client.proto.etcdserverpb.KVGrpc;
import io.raftkv.client.proto.etcdserverpb.LeaseGrpc;
import io.raftkv.client.proto.etcdserverpb.LeaseLeasesRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseTimeToLiveRequest;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.client.proto.etcdserverpb.RequestOp;
import io.raftkv.client.proto.etcdserverpb.TxnRequest;
import io.raftkv.client.proto.etcdserverpb.WatchCreateRequest;
import io.raftkv.client.proto.raftkv.OpenSessionRequest;
import io.raftkv.client.proto.raftkv.SessionGrpc;
import io.raftkv.client.proto.v3electionpb.CampaignRequest;
import io.raftkv.client.proto.v3electionpb.ElectionGrpc;
import io.raftkv.client.proto.v3electionpb.LeaderKey;
import io.raftkv.client.proto.v3electionpb.LeaderRequest;
import io.raftkv.client.proto.v3electionpb.ProclaimRequest;
import io.raftkv.client.proto.v3electionpb.ResignRequest;
import io.raftkv.client.proto.v3lockpb.LockGrpc;
import io.raftkv.client.proto.v3lockpb.LockRequest;
import io.raftkv.client.proto.v3lockpb.UnlockRequest;
import io.raftkv.jepsen.model.EtcdMessage;
import io.raftkv.jepsen.model.Needs;
import io.raftkv.jepsen.workload.internal.Etcd;
import io.raftkv.server.kv.SessionTicket;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Draws one request that needs permissions for keys. A transaction has at most one part that its user is expected to lack the
 * right for, because a second one would hide that the first is not checked.
 */
final class AccessGenerator {

    private static final List<String> KEYS = List.of("a", "a1", "b", "b1", "c", "d", "e", "f", "g");

    private static final int TRIES = 6;

    private final RandomGenerator random;
    private final long number;
    private final Predicate<Needs> isAllowed;
    private final UserWatches watches;

    /** The keys of this request's lease. No other request deletes keys between {@code d} and {@code f}. */
    private final List<String> leased;

    private int values;
    private int partsUntilForbidden;

    /**
     * Prepares a draw.
     *
     * @param number makes the lease, its keys and the values unique; positive
     * @param isAllowed what the user is expected to be allowed
     */
    AccessGenerator(RandomGenerator random, long number, Predicate<Needs> isAllowed, UserWatches watches) {
        this.watches = watches;
        this.random = random;
        this.number = number;
        this.isAllowed = isAllowed;
        this.leased = anyOf(random, List.of(List.of("d/"), List.of("e/"), List.of("d/", "e/"))).stream()
                .map(prefix -> prefix + number)
                .toList();
        this.partsUntilForbidden = random.nextInt(8);
    }

    Question draw() {
        return switch (random.nextInt(20)) {
            case 0, 1, 2 -> {
                var request = alone("Range", this::range);
                yield Question.of(
                                KVGrpc.getRangeMethod(),
                                request,
                                response -> Map.of(
                                        "seen",
                                        response.getKvsList().stream()
                                                .map(Etcd::value)
                                                .toList()))
                        .linearizable(!request.getSerializable());
            }
            case 3, 4, 5 ->
                Question.of(KVGrpc.getPutMethod(), alone("Put", () -> put(0))).linearizable(true);
            case 6, 7 ->
                Question.of(KVGrpc.getDeleteRangeMethod(), alone("DeleteRange", this::delete))
                        .linearizable(true);
            case 8, 9, 10, 11, 12 -> transaction(0);
            case 13, 15 -> watch();
            case 14 -> rare();
            default -> aboutLease().withLease(number, leased);
        };
    }

    private Question rare() {
        return switch (random.nextInt(5)) {
            case 0 -> Question.of(KVGrpc.getRangeStreamMethod(), range());
            case 1 -> Question.of(KVGrpc.getCompactMethod(), Etcd.compact(1));
            case 2 -> Question.of(LeaseGrpc.getLeaseGrantMethod(), Etcd.grant(0, 2));
            default -> putInSession();
        };
    }

    private Question aboutLease() {
        ByteString key = Etcd.bytes(leased.getFirst());
        ByteString name = Etcd.bytes(anyOf(random, List.of("b/", "d/", "f/")) + number);
        var election = LeaderRequest.newBuilder().setName(key.substring(0, 1)).build();
        var deposed = LeaderKey.newBuilder()
                .setName(election.getName())
                .setKey(key)
                .setRev(1)
                .setLease(number);
        return switch (random.nextInt(19)) {
            case 0, 1 -> Question.of(KVGrpc.getPutMethod(), put(number));
            case 2, 3 -> transaction(number);
            case 4, 5 -> Question.of(LeaseGrpc.getLeaseRevokeMethod(), Etcd.revoke(number));
            case 6, 7 -> Question.of(LeaseGrpc.getLeaseKeepAliveMethod(), Etcd.keepAlive(number));
            case 8, 9 ->
                Question.of(
                        LeaseGrpc.getLeaseTimeToLiveMethod(),
                        LeaseTimeToLiveRequest.newBuilder()
                                .setID(number)
                                .setKeys(random.nextInt(4) > 0)
                                .build());
            case 10 -> Question.of(LeaseGrpc.getLeaseLeasesMethod(), LeaseLeasesRequest.getDefaultInstance());
            case 11 -> Question.of(KVGrpc.getDeleteRangeMethod(), Etcd.delete(leased.getFirst()));
            case 12 ->
                Question.of(
                        LockGrpc.getLockMethod(),
                        LockRequest.newBuilder().setName(name).setLease(number).build());
            case 13 ->
                Question.of(
                        LockGrpc.getUnlockMethod(),
                        UnlockRequest.newBuilder().setKey(key).build());
            case 14 ->
                Question.of(
                        ElectionGrpc.getCampaignMethod(),
                        CampaignRequest.newBuilder()
                                .setName(name)
                                .setLease(number)
                                .build());
            case 15 -> Question.of(ElectionGrpc.getLeaderMethod(), election);
            case 16 -> Question.of(ElectionGrpc.getObserveMethod(), election);
            case 17 ->
                Question.of(
                        ElectionGrpc.getProclaimMethod(),
                        ProclaimRequest.newBuilder().setLeader(deposed).build());
            default ->
                Question.of(
                        ElectionGrpc.getResignMethod(),
                        ResignRequest.newBuilder().setLeader(deposed).build());
        };
    }

    private RangeRequest range() {
        int first = random.nextInt(KEYS.size());
        String key = KEYS.get(first);
        var range = switch (random.nextInt(10)) {
            case 0 -> Etcd.between(random.nextInt(4) == 0 ? "\0" : key, "\0");
            case 1, 2, 3, 4 -> Etcd.between(key, endAfter(first, KEYS.size()));
            default -> Etcd.get(key);
        };
        return range.toBuilder()
                .setSerializable(random.nextInt(4) == 0)
                .setCountOnly(random.nextInt(8) == 0)
                .setKeysOnly(random.nextInt(8) == 0)
                .setLimit(KEYS.size())
                .build();
    }

    /** One of the next three keys, but none after the key at {@code last}. */
    private String endAfter(int first, int last) {
        int end = Math.min(last, first + random.nextInt(1, 4));
        return end < KEYS.size() ? KEYS.get(end) : "h";
    }

    private PutRequest put(long lease) {
        return Etcd.put(anyOf(random, KEYS), "v" + number + "." + ++values).toBuilder()
                .setPrevKv(random.nextInt(3) == 0)
                .setLease(lease)
                .build();
    }

    private DeleteRangeRequest delete() {
        int first = random.nextInt(KEYS.size());
        int spared = KEYS.indexOf("d");
        var delete = Etcd.delete(KEYS.get(first)).toBuilder().setPrevKv(random.nextInt(3) == 0);
        if (random.nextBoolean() && (first < spared || first >= KEYS.indexOf("f"))) {
            delete.setRangeEnd(Etcd.bytes(first < spared ? endAfter(first, spared) : "\0"));
        }
        return delete.build();
    }

    private Question transaction(long lease) {
        boolean writes = lease != 0 || random.nextInt(3) > 0;
        TxnRequest txn = txn(lease, writes, 2);
        boolean isInLog =
                txn.getSuccessList().stream().anyMatch(op -> op.hasRequestPut() || op.hasRequestDeleteRange());
        return Question.of(KVGrpc.getTxnMethod(), txn).linearizable(isInLog);
    }

    /** Each branch has at most one write, so no key is written twice. */
    private TxnRequest txn(long lease, boolean writes, int depth) {
        var txn = TxnRequest.newBuilder();
        for (int compares = random.nextInt(3); compares > 0; compares--) {
            RangeRequest keys = part("Range", this::range);
            txn.addCompare(Compare.newBuilder()
                    .setKey(keys.getKey())
                    .setRangeEnd(keys.getRangeEnd())
                    .setTarget(Compare.CompareTarget.VERSION)
                    .setResult(random.nextBoolean() ? Compare.CompareResult.EQUAL : Compare.CompareResult.GREATER)
                    .setVersion(0));
        }
        txn.addAllSuccess(branch(lease, writes, depth));
        return random.nextInt(4) == 0
                ? txn.build()
                : txn.addAllFailure(branch(lease, writes, depth)).build();
    }

    private List<RequestOp> branch(long lease, boolean writes, int depth) {
        RequestOp operation;
        if (depth > 0 && random.nextInt(4) == 0) {
            operation = Etcd.op(txn(lease, writes, depth - 1));
        } else if (!writes || random.nextInt(4) == 0) {
            operation = Etcd.op(part("Range", this::range));
        } else if (lease == 0 && random.nextInt(3) == 0) {
            operation = Etcd.op(part("DeleteRange", this::delete));
        } else {
            operation = Etcd.op(part("Put", () -> put(random.nextBoolean() ? lease : 0)));
        }
        return random.nextInt(4) == 0 ? List.of(Etcd.op(part("Range", this::range)), operation) : List.of(operation);
    }

    /** Most random requests would be refused, so every other one is chosen to be allowed. */
    private <M extends Message> M alone(String function, Supplier<M> draw) {
        partsUntilForbidden = random.nextInt(2);
        return part(function, draw);
    }

    private <M extends Message> M part(String function, Supplier<M> draw) {
        boolean shallBeAllowed = partsUntilForbidden-- != 0;
        M part = draw.get();
        for (int tries = 1; tries < TRIES && isAllowed(function, part) != shallBeAllowed; tries++) {
            part = draw.get();
        }
        return part;
    }

    private boolean isAllowed(String function, Message request) {
        return isAllowed.test(new Needs(function, new EtcdMessage(PlainMessage.of(request)), leased));
    }

    private Question putInSession() {
        var plain = Question.of(
                KVGrpc.getPutMethod(), put(0).toBuilder().setPrevKv(false).build());
        return plain.sentBy(rpc -> !rpc.isRaftKv()
                ? plain.send().apply(rpc)
                : rpc.ask(SessionGrpc.getOpenMethod(), OpenSessionRequest.getDefaultInstance())
                        .thenCompose(session -> plain.send()
                                .apply(rpc.with(
                                        "raftkv-session", new SessionTicket(session.getId(), 1, 0).toString()))));
    }

    private Question watch() {
        RangeRequest keys = alone("Range", this::range);
        var create = WatchCreateRequest.newBuilder()
                .setKey(keys.getKey())
                .setRangeEnd(keys.getRangeEnd())
                .setWatchId(number)
                .build();
        return watches.begin(create);
    }
}
