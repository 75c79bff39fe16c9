package io.raftkv.raft.service;

import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.raftkv.raft.storage.StorageException;
import io.raftkv.raft.transport.GrpcTransport;
import io.raftkv.raft.transport.GrpcTransportConfig;
import io.raftkv.raft.transport.Transport;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Detects that the cluster which a server is about to create alone exists already. The server may have created it before,
 * and lost its disk. It then knows no member to ask, but the members keep trying to connect to it.
 */
final class ExistingCluster implements Transport.Introductions {

    private final CompletableFuture<Long> member = new CompletableFuture<>();

    private ExistingCluster() {}

    /**
     * Listens for twice the longest pause between a peer's attempts to connect. Members that are down go unnoticed.
     *
     * @throws StorageException if a member connects
     */
    static void requireNone(GrpcTransportConfig config) {
        var listener = new ExistingCluster();
        try (var transport = new GrpcTransport(config, new CompositeMeterRegistry())) {
            transport.start(Transport.Receiver.NONE, listener);
            long found = listener.member
                    .completeOnTimeout(0L, 2 * config.maxBackoff().toNanos(), TimeUnit.NANOSECONDS)
                    .join();
            if (found != 0) {
                throw StorageException.lostData("server " + Long.toHexString(config.self())
                        + " has an empty data directory, but its cluster exists: server " + Long.toHexString(found)
                        + " has connected to it. It must not create the cluster again");
            }
        }
    }

    @Override
    public boolean isNew() {
        return true;
    }

    @Override
    public boolean remembers(long peer) {
        return false;
    }

    /** Never runs {@code then}, because this server must accept no message. */
    @Override
    public void remember(long peer, Runnable then) {
        member.complete(peer);
    }
}
