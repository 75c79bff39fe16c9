package io.raftkv.server;

import io.raftkv.raft.node.RaftNode;
import io.raftkv.server.api.ObservedCalls;
import io.raftkv.server.audit.AuditLog;
import io.raftkv.server.config.CommonSettings;
import io.raftkv.server.config.ServerConfig;
import io.raftkv.server.members.PeerClient;
import io.raftkv.server.observe.Meters;
import io.raftkv.server.upkeep.PeerWatch;
import java.time.InstantSource;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Opens the parts that watch a server's clients and peers for its operator. */
final class Monitoring {

    private final ServerConfig config;
    private final OpenParts parts;
    private final @Nullable AuditLog audit;

    /**
     * Opens the audit log now, so that a server with an unusable one refuses to start before it joins its cluster.
     *
     * @throws io.raftkv.server.config.StartRefusedException if the audit log cannot be used
     */
    Monitoring(ServerConfig config, OpenParts parts) {
        this.config = config;
        this.parts = parts;
        var settings = config.requestLogs().audit();
        this.audit = settings == null
                ? null
                : parts.add(AuditLog.open(settings, ObservedCalls.methods(), InstantSource.system()));
    }

    /**
     * Starts to watch the peers, and returns the observer for the calls of clients. May be called once.
     *
     * @param clock the monotonic nanoseconds by which this member measures leases
     */
    ObservedCalls start(Meters meters, RaftNode<?> node, PeerClient peers, LongSupplier clock) {
        new CommonSettings(config).register(meters.registry());
        if (audit != null) {
            audit.register(meters.registry());
        }
        var watch = new PeerWatch(node::status, peers, clock, meters.registry());
        parts.add(Thread.ofPlatform().name("peer-watch").daemon().start(watch)::interrupt);
        return new ObservedCalls(meters, config.requestLogs(), audit);
    }
}
