package io.raftkv.raft.internal.transport;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusException;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.EventLoop;
import io.netty.handler.ssl.SslContext;
import io.raftkv.common.EventLoops;
import io.raftkv.raft.internal.http2.ClientChannel;
import io.raftkv.raft.internal.http2.ConnectionSettings;
import io.raftkv.raft.internal.http2.Http2;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Asks a service on a server's peer port one question after the other, and keeps the connection in between. For use by one
 * thread at a time, which must close it.
 */
public final class PeerConnection implements AutoCloseable {

    /** Each question has a timeout, so pings would hardly tell more. */
    private static final Duration PING_INTERVAL = Duration.ofHours(1);

    private final InetSocketAddress server;
    private final @Nullable TlsContexts tls;
    private final HostLookup hosts;
    private final Supplier<Metadata> headers;

    private @Nullable EventLoops threads;
    private @Nullable ClientChannel channel;

    PeerConnection(InetSocketAddress server, @Nullable TlsContexts tls, HostLookup hosts, Supplier<Metadata> headers) {
        this.headers = headers;
        this.server = server;
        this.tls = tls;
        this.hosts = hosts;
    }

    /** Whether the next question needs no new connection, as far as this side knows. */
    public boolean isConnected() {
        return channel != null && channel.isConnected();
    }

    /**
     * Calls a unary method and waits for the answer. Without a connection, it looks up the server's name and tries one
     * address after the other, until it reaches a server. Once one has answered at all, the question is not repeated.
     *
     * @param timeout for all of that together
     * @throws StatusException the server's refusal, or why there is no answer; {@code CANCELLED} after an interrupt
     */
    public <Q, A> A ask(MethodDescriptor<Q, A> method, Q question, Duration timeout) throws StatusException {
        var deadline = new Deadline(timeout, System.nanoTime());
        if (channel != null && channel.isConnected()) {
            return call(channel, method, question, deadline);
        }
        if (tls == null) {
            return connectAndCall(null, method, question, deadline);
        }
        String peer = Addresses.print(server);
        var security = tls.clientFor(peer);
        try {
            return connectAndCall(security, method, question, deadline);
        } catch (StatusException failed) {
            // A server that speaks the other protocol closes the connection.
            if (isConnected() || deadline.remainingNanos() <= 0 || !tls.fallBack(peer, security, failed.getStatus())) {
                throw failed;
            }
            return connectAndCall(tls.clientFor(peer), method, question, deadline);
        }
    }

    private <Q, A> A connectAndCall(
            @Nullable SslContext security, MethodDescriptor<Q, A> method, Q question, Deadline deadline)
            throws StatusException {
        var untried = new ArrayDeque<>(deadline.await(hosts.find(server), "no address for the host"));
        while (true) {
            disconnect();
            long connectNanos = deadline.remainingNanos() / untried.size();
            var attempt = channelTo(untried.remove(), security, connectNanos);
            channel = attempt;
            try {
                return call(attempt, method, question, deadline);
            } catch (StatusException failed) {
                if (failed.getStatus().getCode() != Status.Code.UNAVAILABLE
                        || attempt.hasReachedServer()
                        || untried.isEmpty()) {
                    throw failed;
                }
            }
        }
    }

    private ClientChannel channelTo(InetSocketAddress address, @Nullable SslContext security, long connectNanos)
            throws StatusException {
        if (threads == null) {
            try {
                threads = EventLoops.single("raft-peer-client");
            } catch (IllegalStateException noDescriptors) {
                throw Status.UNAVAILABLE.withCause(noDescriptors).asException();
            }
        }
        var usual = TransportContext.connectionSettings(PeerChannels.MAX_MESSAGE_BYTES);
        var settings = new ConnectionSettings(
                usual.maxMessageBytes(),
                usual.windowBytes(),
                usual.maxStreams(),
                usual.minPingInterval(),
                PING_INTERVAL,
                usual.pingTimeout());
        return Http2.chosen()
                .newChannel(
                        new Bootstrap()
                                .group(loop())
                                .channel(threads.socketType())
                                .remoteAddress(address),
                        settings,
                        security,
                        Addresses.print(server),
                        Math.clamp(TimeUnit.NANOSECONDS.toMillis(connectNanos), 1, Integer.MAX_VALUE));
    }

    private <Q, A> A call(ClientChannel open, MethodDescriptor<Q, A> method, Q question, Deadline deadline)
            throws StatusException {
        var answer = new Answer<A>();
        loop().execute(() -> {
            try {
                var call = open.newCall(method);
                call.start(answer, headers.get());
                call.request(1);
                call.sendMessage(question);
                call.halfClose();
            } catch (RuntimeException fault) {
                open.close();
                answer.result.completeExceptionally(fault);
            }
        });
        try {
            return deadline.await(answer.result, "no answer");
        } catch (StatusException failed) {
            if (!answer.result.isDone()) {
                disconnect(); // it may be dead without being closed
            }
            throw failed;
        }
    }

    private EventLoop loop() {
        return Objects.requireNonNull(threads).next();
    }

    private void disconnect() {
        if (channel != null) {
            loop().execute(channel::close);
            channel = null;
        }
    }

    /** Closes the connection and stops its thread. */
    @Override
    public void close() {
        disconnect();
        if (threads != null) {
            threads.close();
            threads = null;
        }
    }

    private record Deadline(Duration timeout, long startNanos) {

        long remainingNanos() {
            return timeout.toNanos() - (System.nanoTime() - startNanos);
        }

        /** @param lack what is missing if the time runs out */
        <T> T await(CompletableFuture<T> result, String lack) throws StatusException {
            try {
                return result.get(remainingNanos(), TimeUnit.NANOSECONDS);
            } catch (ExecutionException failed) {
                throw failed.getCause() instanceof StatusException known
                        ? known
                        : Status.UNAVAILABLE.withCause(failed.getCause()).asException();
            } catch (TimeoutException late) {
                throw Status.DEADLINE_EXCEEDED
                        .withDescription(lack + " within " + timeout.toMillis() + " ms")
                        .asException();
            } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
                throw Status.CANCELLED.withDescription("interrupted").asException();
            }
        }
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
                boolean isUnexplained = status.getDescription() == null && status.getCause() != null;
                result.completeExceptionally(
                        (isUnexplained ? status.withDescription("the connection has failed") : status)
                                .asException(trailers));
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
