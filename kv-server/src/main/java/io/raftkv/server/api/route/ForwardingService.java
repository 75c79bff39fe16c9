package io.raftkv.server.api.route;

import com.google.protobuf.ByteString;
import io.grpc.Attributes;
import io.grpc.BindableService;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.netty.util.NetUtil;
import io.raftkv.raft.internal.http2.CallReset;
import io.raftkv.server.api.admission.CommonName;
import io.raftkv.server.api.admission.EncodedMessage;
import io.raftkv.server.api.admission.Responses;
import io.raftkv.server.api.flow.ChargedCall;
import io.raftkv.server.api.flow.RequestGate;
import io.raftkv.server.budget.MemoryAccount;
import io.raftkv.server.budget.MemoryBudget;
import io.raftkv.server.proto.CallOrigin;
import io.raftkv.server.proto.ExcuseAnswer;
import io.raftkv.server.proto.ExcuseRequest;
import io.raftkv.server.proto.ForwardingGrpc;
import io.raftkv.server.proto.PageAnswer;
import io.raftkv.server.proto.PageRequest;
import io.raftkv.server.proto.Signal;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes the calls that other machines {@linkplain Forwarder forward}. It runs on the peer port, so it believes what
 * they say about the client. It never forwards a call again. Of the first keyspace, it offers only what {@link Diversions} need.
 *
 * <p>The threads of the peer port also carry heartbeats, so calls are parsed and started on other threads.
 */
public final class ForwardingService implements BindableService {

    public static final MethodDescriptor<ByteString, ByteString> CALL = ForwardingGrpc.getCallMethod().toBuilder(
                    EncodedMessage.Marshaller.INSTANCE, EncodedMessage.Marshaller.INSTANCE)
            .build();

    public static final Metadata.Key<CallOrigin> ORIGIN =
            Metadata.Key.of("raftkv-call-bin", ProtoUtils.metadataMarshaller(CallOrigin.getDefaultInstance()));

    /** The trailer that distinguishes the status of a keyspace from that of a broken connection. */
    static final Metadata.Key<String> VERDICT = Metadata.Key.of("raftkv-forwarding", Metadata.ASCII_STRING_MARSHALLER);

    /** Nothing was executed, so the call can be sent to another machine. */
    static final String DECLINED = "declined";

    private static final String ANSWERED = "answered";

    private static final Logger LOG = LoggerFactory.getLogger(ForwardingService.class);

    private static final Status NOT_HERE =
            Status.UNAVAILABLE.withDescription("this machine has no replica of the keyspace that knows a leader");

    private final LocalKeyspaces local;
    private final ForwardedClients clients;
    private final List<Executor> threads;
    private final AtomicInteger turn = new AtomicInteger();

    /**
     * Serves the replicas of this machine.
     *
     * @param newThread creates an executor that runs one task at a time, in order
     */
    public ForwardingService(LocalKeyspaces local, MemoryBudget budget, Supplier<Executor> newThread) {
        this.clients = new ForwardedClients(budget);
        this.local = local;
        this.threads = Stream.generate(newThread)
                .limit(Math.max(1, Runtime.getRuntime().availableProcessors() / 2))
                .toList();
    }

    @Override
    public ServerServiceDefinition bindService() {
        return ServerServiceDefinition.builder(ForwardingGrpc.SERVICE_NAME)
                .addMethod(CALL, this::call)
                .addMethod(ForwardingGrpc.getExcuseMethod(), ServerCalls.asyncUnaryCall(this::noteBackpressure))
                .addMethod(ForwardingGrpc.getPageMethod(), ServerCalls.asyncUnaryCall(this::page))
                .build();
    }

    private void noteBackpressure(ExcuseRequest request, StreamObserver<ExcuseAnswer> observer) {
        request.getClientsList().forEach(origin -> clients.noteBackpressure(addressOf(attributesOf(origin))));
        observer.onNext(ExcuseAnswer.getDefaultInstance());
        observer.onCompleted();
    }

    private void page(PageRequest request, StreamObserver<PageAnswer> observer) {
        var replica = local.findForPeer(request.getClusterId());
        if (replica == null || (local.isFirst(replica) && !request.getUri().equals(Forwarder.PROBE_PAGE))) {
            observer.onError(NOT_HERE.asRuntimeException());
            return;
        }
        Responses.send(
                replica.pages().answer("GET", request.getUri()).toCompletableFuture(),
                page -> PageAnswer.newBuilder()
                        .setStatus(page.status())
                        .setContentType(page.contentType())
                        .setBody(page.body())
                        .build(),
                observer);
    }

    private ServerCall.Listener<ByteString> call(ServerCall<ByteString, ByteString> peer, Metadata headers) {
        var origin = Objects.requireNonNullElse(headers.get(ORIGIN), CallOrigin.getDefaultInstance());
        var replica = local.findForPeer(origin.getClusterId());
        if (replica == null) {
            peer.close(NOT_HERE, verdict(DECLINED));
            return new ServerCall.Listener<>() {};
        }
        var method = replica.method(origin.getMethod());
        if (method == null) {
            peer.close(ServedKeyspace.missing(origin.getMethod()), verdict(ANSWERED));
            return new ServerCall.Listener<>() {};
        }
        if (local.isFirst(replica) && !Diversions.isDivertible(method.getMethodDescriptor())) {
            peer.close(NOT_HERE, verdict(DECLINED));
            return new ServerCall.Listener<>() {};
        }
        var thread = threads.get(Math.floorMod(turn.getAndIncrement(), threads.size()));
        return new Unwrapped<>(peer, method.getMethodDescriptor(), origin, thread).start(replica, headers, clients);
    }

    private static Metadata verdict(String verdict) {
        var trailers = new Metadata();
        trailers.put(VERDICT, verdict);
        return trailers;
    }

    /** The attributes of the client's connection. The certificate of the machine that forwards must not identify a user. */
    private static Attributes attributesOf(CallOrigin origin) {
        var attributes = Attributes.newBuilder().set(CommonName.FORWARDED, origin.getCertificate());
        try {
            var address = InetAddress.getByAddress(origin.getAddress().toByteArray());
            attributes.set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, new InetSocketAddress(address, origin.getPort()));
        } catch (UnknownHostException | IllegalArgumentException none) {
            LOG.debug("a forwarded call has no valid address of its client", none);
        }
        return attributes.build();
    }

    private static String addressOf(Attributes client) {
        return client.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InetSocketAddress remote
                ? NetUtil.toSocketAddressString(remote)
                : "";
    }

    /** A forwarded call, as the service sees it. */
    private static final class Unwrapped<Q, A> extends ServerCall<Q, A> {
        private final ServerCall<ByteString, ByteString> peer;
        private final MethodDescriptor<Q, A> method;
        private final CallOrigin origin;
        private final Attributes attributes;
        private final Executor thread;
        private final AtomicLong unreadBytes = new AtomicLong();

        /** Used only on the thread. */
        private Listener<Q> service = new Listener<>() {};

        private boolean hasHeaders;
        private boolean isClosed;

        Unwrapped(
                ServerCall<ByteString, ByteString> peer,
                MethodDescriptor<Q, A> method,
                CallOrigin origin,
                Executor thread) {
            this.peer = peer;
            this.method = method;
            this.origin = origin;
            this.attributes = attributesOf(origin);
            this.thread = thread;
        }

        Listener<ByteString> start(ServedKeyspace replica, Metadata headers, ForwardedClients clients) {
            if (!method.getType().clientSendsOneMessage()) {
                sendHeaders(new Metadata()); // the other machine reads further requests only after this
            }
            var address = addressOf(attributes);
            var reset = CallReset.ofCurrentCall();
            var account = clients.add(address, reset);
            tell(() -> begin(replica, headers, account));
            return new Listener<>() {
                @Override
                public void onMessage(ByteString request) {
                    tell(() -> service.onMessage(method.parseRequest(request.newInput())));
                }

                @Override
                public void onHalfClose() {
                    tell(() -> service.onHalfClose());
                }

                @Override
                public void onReady() {
                    account.progress(unreadBytes.getAndSet(0));
                    tell(() -> service.onReady());
                }

                @Override
                public void onCancel() {
                    clients.remove(address, reset);
                    tell(() -> service.onCancel());
                }

                @Override
                public void onComplete() {
                    account.progress(unreadBytes.getAndSet(0));
                    clients.remove(address, reset);
                    tell(() -> service.onComplete());
                }
            };
        }

        /** The window of the peer port lets a whole request in, so it counts as queued from the start. */
        private void begin(ServedKeyspace replica, Metadata headers, MemoryAccount account) {
            long size = Integer.toUnsignedLong(origin.getRequestBytes());
            var source = size > 0 ? RequestGate.Source.FORWARDED : RequestGate.Source.UNANNOUNCED;
            var gate = new RequestGate(account.open(), this::tell, () -> false, source);
            service = ChargedCall.start(
                    this, headers, replica.notBefore(origin.getMinRevision(), replica::start), gate, 1);
            if (size > 0) {
                gate.announce(size, size);
                tell(() -> gate.receive(size)); // after the service's demand, so that it is queued only if it must wait
            }
        }

        private void tell(Runnable event) {
            thread.execute(() -> {
                try {
                    event.run();
                } catch (RuntimeException | Error fault) {
                    close(Responses.statusOf(fault), new Metadata());
                }
            });
        }

        @Override
        public void request(int messages) {
            peer.request(messages);
            if (!method.getType().clientSendsOneMessage()) {
                signal(Signal.newBuilder().setRequests(messages));
            }
        }

        private synchronized void signal(Signal.Builder signal) {
            if (origin.getReadsSignals() && !isClosed) {
                peer.sendMessage(Signals.encode(signal));
            }
        }

        @Override
        public synchronized void sendHeaders(Metadata headers) {
            if (!hasHeaders && !isClosed) {
                hasHeaders = true;
                headers.put(Signals.HEADER, "true");
                peer.sendHeaders(headers);
            }
        }

        @Override
        public synchronized void sendMessage(A message) {
            if (!isClosed) {
                var encoded = EncodedMessage.bytesOf(message);
                if (encoded.size() >= Signals.LARGE_BYTES) {
                    signal(Signal.newBuilder().setResponseBytes(encoded.size()));
                }
                unreadBytes.addAndGet(encoded.size());
                peer.sendMessage(encoded);
            }
        }

        @Override
        public synchronized void close(Status status, Metadata trailers) {
            if (!isClosed) {
                isClosed = true;
                peer.close(status, verdict(ANSWERED));
            }
        }

        @Override
        public boolean isReady() {
            return peer.isReady();
        }

        @Override
        public void setOnReadyThreshold(int bytes) {
            peer.setOnReadyThreshold(bytes);
        }

        @Override
        public boolean isCancelled() {
            return peer.isCancelled();
        }

        @Override
        public Attributes getAttributes() {
            return attributes;
        }

        @Override
        public MethodDescriptor<Q, A> getMethodDescriptor() {
            return method;
        }
    }
}
