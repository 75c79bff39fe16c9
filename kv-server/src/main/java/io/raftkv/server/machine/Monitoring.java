package io.raftkv.server.machine;

import io.raftkv.raft.node.RaftNode;
import io.raftkv.server.api.admission.ObservedCalls;
import io.raftkv.server.audit.AuditLog;
import io.raftkv.server.config.CommonSettings;
import io.raftkv.server.config.ServerConfig;
import io.raftkv.server.lifecycle.Lifecycle;
import io.raftkv.server.maintenance.PeerWatch;
import io.raftkv.server.observe.Meters;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;

/** Opens the parts that watch a server's clients and peers for its operator. */
public final class Monitoring {

    private final ServerConfig config;
    private final Lifecycle parts;
    private final @Nullable AuditLog audit;

    /**
     * Opens the audit log now, so that a server with an unusable one refuses to start before it joins its cluster.
     *
     * @throws io.raftkv.server.config.StartRefusedException if the audit log cannot be used
     */
    public Monitoring(ServerConfig config, Lifecycle parts) {
        this.config = config;
        this.parts = parts;
        var settings = config.requestLogs().audit();
        this.audit = settings == null
                ? null
                : parts.add(AuditLog.open(
                        settings,
                        ObservedCalls.methods(),
                        AuditLog.spaceBeside(config.dataDir(), settings),
                        InstantSource.system()));
    }

    /** The observer for the calls of clients. May be called once. */
    public ObservedCalls observer(Meters meters) {
        new CommonSettings(config).register(meters.registry());
        if (audit != null) {
            audit.register(meters.registry());
        }
        return new ObservedCalls(meters, config.requestLogs(), audit);
    }

    /** Starts to measure the distance to the peers, and to compare their clocks with the one that times leases. */
    public void watchPeers(ThisMachine machine, RaftNode<?> node) {
        var watch = new PeerWatch(
                node::status, machine.peers(), machine.clock(), machine.meters().registry());
        parts.add(Thread.ofPlatform().name("peer-watch").daemon().start(watch)::interrupt);
    }
}
