package io.raftkv.jepsen.sequence.stalls;

import com.google.protobuf.ByteString;
import io.raftkv.client.proto.etcdserverpb.KVGrpc;
import io.raftkv.client.proto.etcdserverpb.LeaseGrpc;
import io.raftkv.client.proto.etcdserverpb.LeaseRevokeRequest;
import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.client.proto.v3electionpb.CampaignRequest;
import io.raftkv.client.proto.v3electionpb.ElectionGrpc;
import io.raftkv.client.proto.v3lockpb.LockGrpc;
import io.raftkv.client.proto.v3lockpb.LockRequest;
import io.raftkv.client.proto.v3lockpb.LockResponse;
import io.raftkv.jepsen.sequence.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/** Takes a lock or wins an election again and again. After a timeout it repeats the call with the same lease, at any server. */
final class Contender {
    /** The lease outlasts the run, so that only a bug can take the key away. */
    private static final Duration TTL = Duration.ofHours(1);

    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(1);

    /** The clean-up of an abandoned call may wait for the end of a stall. */
    private static final int LONGEST_HOLD_MILLIS = 10_000;

    private final ByteString name;
    private final List<Connection> connections;
    private final Map<ByteString, Long> holders;
    private final RandomGenerator random;
    private final BiConsumer<String, String> violation;

    /** All contenders share {@code holders}, which has the lease of each name's holder. */
    Contender(
            String name,
            List<Connection> connections,
            Map<ByteString, Long> holders,
            RandomGenerator random,
            BiConsumer<String, String> violation) {
        this.name = ByteString.copyFromUtf8(name);
        this.connections = connections;
        this.holders = holders;
        this.random = random;
        this.violation = violation;
    }

    /** Acquires, holds and releases. Returns whether it has held. */
    boolean takeTurn(BooleanSupplier goesOn) {
        long lease = any().grant(TTL).orElse(0L);
        Connection at = any();
        Optional<ByteString> key = Optional.empty();
        int calls = 0;
        for (; lease != 0 && key.isEmpty() && goesOn.getAsBoolean(); calls++) {
            key = acquire(at, lease);
            at = random.nextBoolean() ? at : any();
            pause(100);
        }
        if (key.isPresent()) {
            hold(key.get(), lease, calls);
        }
        var revoke = LeaseRevokeRequest.newBuilder().setID(lease).build();
        while (lease != 0 && goesOn.getAsBoolean() && exists(key.orElse(name)).orElse(true)) {
            var _ = any().attempt(LeaseGrpc.getLeaseRevokeMethod(), revoke, CALL_TIMEOUT);
        }
        pause(100);
        return key.isPresent();
    }

    private Optional<ByteString> acquire(Connection at, long lease) {
        if (random.nextBoolean()) {
            var lock = LockRequest.newBuilder().setName(name).setLease(lease).build();
            return at.attempt(LockGrpc.getLockMethod(), lock, CALL_TIMEOUT).map(LockResponse::getKey);
        }
        var campaign =
                CampaignRequest.newBuilder().setName(name).setLease(lease).build();
        return at.attempt(ElectionGrpc.getCampaignMethod(), campaign, CALL_TIMEOUT)
                .map(won -> won.getLeader().getKey());
    }

    private void hold(ByteString key, long lease, int calls) {
        String which = key.toStringUtf8() + ", after " + calls + " calls with that lease";
        if (holders.put(name, lease) != null) {
            violation.accept("a lock has two holders", "the second is " + which);
        }
        pause(calls > 1 && random.nextBoolean() ? LONGEST_HOLD_MILLIS : 200);
        if (!exists(key).orElse(true)) {
            violation.accept("the key of a lock's holder was deleted", which);
        }
        holders.remove(name, lease);
    }

    /** Empty if the read fails. */
    private Optional<Boolean> exists(ByteString key) {
        return any().attempt(
                        KVGrpc.getRangeMethod(),
                        RangeRequest.newBuilder().setKey(key).build(),
                        CALL_TIMEOUT)
                .map(answer -> answer.getCount() > 0);
    }

    private Connection any() {
        return connections.get(random.nextInt(connections.size()));
    }

    private void pause(int mostMillis) {
        VirtualTime.sleep(Duration.ofMillis(random.nextInt(mostMillis / 2, mostMillis)));
    }
}
