package io.raftkv.server.api;

import io.grpc.BindableService;
import io.raftkv.raft.node.RaftStatus;
import io.raftkv.server.observe.HttpEndpoints;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/**
 * What a replica of a keyspace besides the first offers to clients.
 *
 * @param name the keyspace's name
 * @param clusterId the id by which clients know it
 * @param status that of its node
 * @param services its gRPC services
 * @param pages its pages about health
 * @param requests counts its calls
 */
public record ServedKeyspace(
        String name,
        long clusterId,
        Supplier<RaftStatus> status,
        List<BindableService> services,
        HttpEndpoints pages,
        LongAdder requests) {

    /** Whether the replica has caught up. A new one gets its vote only then. */
    boolean isVoter() {
        var current = status.get();
        return current.configuration().isVoter(current.self());
    }

    /** Whether another machine should send its clients here. Without a leader, another replica may be better. */
    boolean acceptsForwarding() {
        return isVoter() && status.get().leader() != 0;
    }
}
