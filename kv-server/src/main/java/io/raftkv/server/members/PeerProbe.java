package io.raftkv.server.members;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.raftkv.server.proto.ClockAnswer;
import io.raftkv.server.proto.ClockRequest;
import io.raftkv.server.proto.PeerDiscoveryGrpc;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Asks one member for its clocks, again and again. It keeps its connection, so the time of an answer is that of one round
 * trip. For use by one thread at a time.
 */
public final class PeerProbe implements AutoCloseable {

    private static final Duration PATIENCE = Duration.ofSeconds(2);

    private final Supplier<ManagedChannel> connect;
    private @Nullable ManagedChannel channel;

    PeerProbe(Supplier<ManagedChannel> connect) {
        this.connect = connect;
    }

    /** Connects unless there is a connection, and returns whether the member can be asked. Blocks. */
    public boolean connect() {
        if (channel != null && channel.getState(false) == ConnectivityState.READY) {
            return true;
        }
        close();
        channel = connect.get();
        return ask().isPresent();
    }

    /**
     * Asks the member, after {@link #connect}. Blocks for two seconds at most.
     *
     * @return empty if it does not answer; an answer without a member id if its version cannot tell its clocks
     */
    public Optional<ClockAnswer> ask() {
        try {
            return Optional.of(PeerDiscoveryGrpc.newBlockingStub(Objects.requireNonNull(channel))
                    .withDeadlineAfter(PATIENCE.toMillis(), TimeUnit.MILLISECONDS)
                    .clock(ClockRequest.getDefaultInstance()));
        } catch (StatusRuntimeException failed) {
            if (failed.getStatus().getCode() == Status.Code.UNIMPLEMENTED) {
                return Optional.of(ClockAnswer.getDefaultInstance());
            }
            close(); // the connection may be dead without being closed
            return Optional.empty();
        }
    }

    @Override
    public void close() {
        if (channel != null) {
            channel.shutdownNow();
            channel = null;
        }
    }
}
