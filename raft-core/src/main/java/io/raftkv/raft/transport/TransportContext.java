package io.raftkv.raft.transport;

import static java.util.Objects.requireNonNull;

import io.micrometer.core.instrument.MeterRegistry;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The objects shared by all parts of one transport.
 *
 * @param config the transport's configuration
 * @param registry receives the meters
 * @param loops the threads that do all work
 * @param tls the TLS contexts, null if connections are not secured
 * @param hosts looks up the addresses of peers
 * @param logLimiter decides whether a problem is logged
 * @param introductions what this server tells and remembers when a peer connects; set at the start
 */
record TransportContext(
        GrpcTransportConfig config,
        MeterRegistry registry,
        EventLoops loops,
        @Nullable TlsContexts tls,
        HostLookup hosts,
        LogLimiter logLimiter,
        AtomicReference<Transport.Introductions> introductions) {

    /** The introductions that were set at the start; before that, ones that accept every peer. */
    Transport.Introductions currentIntroductions() {
        return requireNonNull(introductions.get());
    }

    /** Creates envelopes for this server's group. */
    Envelopes envelopes() {
        return new Envelopes(config.clusterId(), config.groupId());
    }
}
