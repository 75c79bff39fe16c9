package io.raftkv.server.members;

import io.grpc.Status;
import io.grpc.StatusException;
import io.raftkv.raft.internal.transport.PeerConnection;
import io.raftkv.server.proto.ClockAnswer;
import io.raftkv.server.proto.ClockRequest;
import io.raftkv.server.proto.PeerDiscoveryGrpc;
import java.time.Duration;
import java.util.Optional;

/**
 * Asks one member for its clocks, again and again. It keeps its connection, so the time of an answer is that of one round
 * trip. For use by one thread at a time.
 */
public final class PeerProbe implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final PeerConnection connection;

    PeerProbe(PeerConnection connection) {
        this.connection = connection;
    }

    /** Connects unless there is a connection, and returns whether the member can be asked. Blocks. */
    public boolean connect() {
        return connection.isConnected() || ask().isPresent();
    }

    /**
     * Asks the member. After {@link #connect}, that takes one round trip. Blocks for two seconds at most.
     *
     * @return empty if it does not answer; an answer without a member id if its version cannot tell its clocks
     */
    public Optional<ClockAnswer> ask() {
        try {
            return Optional.of(
                    connection.ask(PeerDiscoveryGrpc.getClockMethod(), ClockRequest.getDefaultInstance(), TIMEOUT));
        } catch (StatusException failed) {
            return failed.getStatus().getCode() == Status.Code.UNIMPLEMENTED
                    ? Optional.of(ClockAnswer.getDefaultInstance())
                    : Optional.empty();
        }
    }

    @Override
    public void close() {
        connection.close();
    }
}
