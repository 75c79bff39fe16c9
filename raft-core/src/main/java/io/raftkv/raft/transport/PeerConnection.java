package io.raftkv.raft.transport;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusException;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.EventLoop;
import io.raftkv.common.EventLoops;
import io.raftkv.common.Internal;
import io.raftkv.raft.http2.ClientChannel;
import io.raftkv.raft.http2.ConnectionSettings;
import io.raftkv.raft.http2.Http2;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Asks a service on a server's peer port one question after the other, and keeps the connection in between. For use by one
 * thread at a time, which must close it.
 */
@Internal
public final class PeerConnection implements AutoCloseable {

    /** Each question has a timeout, so pings would hardly tell more. */
    private static final Duration PING_INTERVAL = Duration.ofHours(1);

    private final InetSocketAddress server;
    private final @Nullable TlsContexts tls;
    private final HostLookup hosts;
    private final EventLoops threads = EventLoops.forPeers("raft-peer-client");
    private final EventLoop loop = threads.next();

    private @Nullable ClientChannel channel;

    PeerConnection(InetSocketAddress server, @Nullable TlsContexts tls, HostLookup hosts) {
        this.server = server;
        this.tls = tls;
        this.hosts = hosts;
    }

    /** Whether the next question needs no new connection, as far as this side knows. */
    public boolean isConnected() {
        return channel != null && channel.isConnected();
    }

    /**
     * Calls a unary method and waits for the answer. Without a connection, it looks up the server's name and tries its
     * addresses until one answers or refuses.
     *
     * @param timeout for all of that together
     * @throws StatusException the server's refusal, or why there is no answer; {@code CANCELLED} after an interrupt
     */
    public <Q, A> A ask(MethodDescriptor<Q, A> method, Q question, Duration timeout) throws StatusException {
        long deadline = System.nanoTime() + timeout.toNanos();
        if (channel != null && channel.isConnected()) {
            return call(channel, method, question, deadline);
        }
        disconnect();
        var addresses = await(hosts.find(server), deadline).iterator();
        while (true) {
            channel = channelTo(addresses.next());
            try {
                return call(channel, method, question, deadline);
            } catch (StatusException failed) {
                // A status that the server has sent has no cause.
                boolean hasNetworkFailed = failed.getStatus().getCause() != null;
                if (!hasNetworkFailed || !addresses.hasNext()) {
                    throw failed;
                }
            }
        }
    }

    private ClientChannel channelTo(InetSocketAddress address) {
        var usual = TransportContext.connectionSettings(PeerChannels.MAX_MESSAGE_BYTES);
        var settings = new ConnectionSettings(
                usual.maxMessageBytes(),
                usual.windowBytes(),
                usual.maxStreams(),
                usual.minPingInterval(),
                PING_INTERVAL,
                usual.pingTimeout());
        var socket = new Bootstrap().group(loop).channel(threads.socketType()).remoteAddress(address);
        return Http2.chosen().newChannel(socket, settings, tls == null ? null : tls.client(), Addresses.print(server));
    }

    private <Q, A> A call(ClientChannel open, MethodDescriptor<Q, A> method, Q question, long deadline)
            throws StatusException {
        var answer = new Answer<A>();
        loop.execute(() -> {
            try {
                var call = open.newCall(method);
                call.start(answer, new Metadata());
                call.request(1);
                call.sendMessage(question);
                call.halfClose();
            } catch (RuntimeException fault) {
                answer.result.completeExceptionally(fault);
            }
        });
        try {
            return await(answer.result, deadline);
        } catch (StatusException failed) {
            disconnect(); // it may be dead without being closed
            throw failed;
        }
    }

    private static <T> T await(CompletableFuture<T> result, long deadline) throws StatusException {
        try {
            return result.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException failed) {
            throw failed.getCause() instanceof StatusException known
                    ? known
                    : Status.UNAVAILABLE.withCause(failed.getCause()).asException();
        } catch (TimeoutException late) {
            throw Status.DEADLINE_EXCEEDED.withDescription("no answer in time").asException();
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw Status.CANCELLED.withDescription("interrupted").asException();
        }
    }

    private void disconnect() {
        if (channel != null) {
            loop.execute(channel::close);
            channel = null;
        }
    }

    /** Closes the connection and stops its thread. */
    @Override
    public void close() {
        disconnect();
        threads.close();
    }

    private static final class Answer<A> extends ClientCall.Listener<A> {
        final CompletableFuture<A> result = new CompletableFuture<>();
        private @Nullable A received;

        @Override
        public void onMessage(A message) {
            received = message;
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            if (!status.isOk()) {
                result.completeExceptionally(status.asException(trailers));
            } else if (received == null) {
                result.completeExceptionally(Status.INTERNAL
                        .withDescription("the server sent no answer")
                        .asException());
            } else {
                result.complete(received);
            }
        }
    }
}
