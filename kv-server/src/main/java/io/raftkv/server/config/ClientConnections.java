package io.raftkv.server.config;

import java.time.Duration;

/**
 * What clients may do with their connections.
 *
 * @param maxConnections the maximum number of connections to the client URLs; further ones are closed
 * @param maxStreams the maximum number of calls at the same time on one gRPC connection; further ones wait in the client
 * @param minPingInterval how often a client may check its connection; clients that do it more often are disconnected
 * @param pingInterval how often the server checks a connection without traffic; 0 for never
 * @param pingTimeout how long a client may take to answer that
 * @param json whether the API is also served as JSON over HTTP
 * @param limits what all clients together may use
 */
public record ClientConnections(
        int maxConnections,
        int maxStreams,
        Duration minPingInterval,
        Duration pingInterval,
        Duration pingTimeout,
        Json json,
        ClientLimits limits) {

    /** Whether the API is also served as JSON over HTTP. */
    public enum Json {
        /** Clients can use gRPC or JSON. */
        SERVED,
        /** Clients need gRPC. */
        OFF
    }

    /** etcd's defaults, and 10 000 connections. */
    public static final ClientConnections DEFAULTS = new ClientConnections(
            10_000,
            Integer.MAX_VALUE,
            Duration.ofSeconds(5),
            Duration.ofHours(2),
            Duration.ofSeconds(20),
            Json.SERVED,
            ClientLimits.DEFAULTS);

    /**
     * Checks all values.
     *
     * @throws StartRefusedException if a value is out of bounds
     */
    public ClientConnections {
        Flag.requireAtLeastOne("--max-client-connections", maxConnections);
        Flag.requireAtLeastOne("--max-concurrent-streams", maxStreams);
        if (!pingInterval.isZero() && !pingTimeout.isPositive()) {
            throw new StartRefusedException("--grpc-keepalive-timeout: must be more than 0s");
        }
    }
}
