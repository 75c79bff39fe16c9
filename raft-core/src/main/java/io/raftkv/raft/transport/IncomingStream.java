package io.raftkv.raft.transport;

import static java.util.Objects.requireNonNull;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.raftkv.raft.internal.transport.Enumerations;
import io.raftkv.raft.internal.transport.Lane;
import io.raftkv.raft.internal.transport.MalformedMessageException;
import io.raftkv.raft.internal.transport.MalformedMessageException.Kind;
import io.raftkv.raft.internal.transport.MessageDecoder;
import io.raftkv.raft.internal.transport.StreamEnd;
import io.raftkv.raft.internal.transport.proto.RaftProto;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** A stream that another server opened. Its first message identifies the sender; later messages are passed on. */
final class IncomingStream extends ServerCall.Listener<byte[]> {

    /**
     * How many messages are requested from gRPC at a time, which is cheaper than one by one. This limits nothing:
     * receivers do not block, so all messages are accepted.
     */
    private static final int REQUEST = 1024;

    private final ServerCall<byte[], RaftProto.Welcome> call;
    private final IncomingStreams owner;
    private final StreamEnd endOfStream = StreamEnd.ofThisCall();
    private final AtomicBoolean ended = new AtomicBoolean();

    // 0 and null until the peer is admitted.
    private long peer;
    private Lane lane = Lane.CONSENSUS;
    private @Nullable PeerMeters meters;
    private volatile String reachedAt = "";
    private int untilRequest;

    /** Whether the next message is the first one of a peer that was new when it opened this stream. */
    private boolean isFirst;

    /** The peer's nonces, until this server has some to compare them with. */
    private Map<Long, Long> uncheckedNonces = Map.of();

    IncomingStream(ServerCall<byte[], RaftProto.Welcome> call, IncomingStreams owner) {
        this.call = call;
        this.owner = owner;
    }

    ServerCall<byte[], RaftProto.Welcome> call() {
        return call;
    }

    /** The address at which the peer has reached this server; empty if it did not say so. Any thread may call it. */
    String reachedAt() {
        return reachedAt;
    }

    /** Ends the stream, once. Any thread may call it. */
    void end(Status status) {
        if (ended.compareAndSet(false, true)) {
            call.close(status, new Metadata());
        }
    }

    @Override
    public void onMessage(byte[] message) {
        if (ended.get()) {
            return;
        }
        if (meters == null) {
            greet(message);
            return;
        }
        if (!uncheckedNonces.isEmpty() && isFromOtherBootstrap()) {
            // The peer connects again, and the handshake then tells both sides why it is refused.
            end(Status.UNAVAILABLE.withDescription("the server has joined another bootstrap of the cluster"));
            return;
        }
        if (isFirst) {
            isFirst = false;
            rememberPeer(() -> pass(message));
            return;
        }
        pass(message);
        if (--untilRequest == 0) {
            untilRequest = REQUEST;
            call.request(REQUEST);
        }
    }

    /** A new server has no nonces, so its handshake admits the members of any bootstrap. It must follow only one. */
    private boolean isFromOtherBootstrap() {
        Map<Long, Long> theirs = uncheckedNonces;
        owner.introductions().hearNonces(theirs);
        Map<Long, Long> own = owner.introductions().nonces();
        if (!own.isEmpty()) {
            uncheckedNonces = Map.of();
        }
        return Transport.Introductions.conflict(own, theirs);
    }

    private void pass(byte[] message) {
        requireNonNull(meters).received(message.length);
        try {
            owner.receive(peer, lane, MessageDecoder.parse(message));
        } catch (MalformedMessageException e) {
            malformed(e.kind(), e.getMessage());
        } catch (RuntimeException fault) {
            // If this exception reached gRPC, it would end the stream, and the peer would send the same message again
            // on the next one.
            malformed(Kind.IMPOSSIBLE, fault.toString());
        }
    }

    /** Remembers the peer before its next message can arrive, because none has been requested yet. */
    private void rememberPeer(Runnable then) {
        owner.introductions().remember(peer, () -> {
            then.run();
            try {
                requestMany();
            } catch (RejectedExecutionException closed) {
                // The transport was closed meanwhile.
            }
        });
    }

    private void requestMany() {
        untilRequest = REQUEST;
        call.request(2 * REQUEST);
    }

    @Override
    public void onHalfClose() {
        end(Status.OK);
    }

    @Override
    public void onCancel() {
        var oversized = endOfStream.oversized();
        if (oversized != null) {
            oversized(oversized);
        }
        owner.ended(peer, lane, this);
    }

    @Override
    public void onComplete() {
        owner.ended(peer, lane, this);
    }

    private void oversized(String reason) {
        if (meters == null) {
            owner.admit(this, RaftProto.Envelope.getDefaultInstance());
        } else {
            malformed(Kind.OVERSIZED, reason + "; check that all servers have the same maxMessageBytes");
        }
    }

    private void malformed(Kind kind, @Nullable String reason) {
        requireNonNull(meters).malformed(kind);
        owner.malformed(peer, lane, kind, reason);
    }

    private void greet(byte[] message) {
        RaftProto.Envelope first;
        try {
            first = MessageDecoder.parse(message);
        } catch (MalformedMessageException e) {
            first = RaftProto.Envelope.getDefaultInstance();
        }
        var lanes = owner.admit(this, first);
        if (lanes == null) {
            return;
        }
        peer = first.getFrom();
        reachedAt = first.getHello().getReachedAt();
        lane = requireNonNull(Enumerations.decode(first.getHello().getLane()));
        meters = lanes.meters(lane);
        uncheckedNonces = first.getHello().getNoncesMap();
        owner.introductions().hearNonces(uncheckedNonces);
        call.sendHeaders(new Metadata());
        call.sendMessage(RaftProto.Welcome.newBuilder()
                .setHasEmptyLog(owner.introductions().hasEmptyLog())
                .putAllNonces(owner.introductions().nonces())
                .build());
        if (owner.introductions().remembers(peer)) {
            requestMany();
        } else if (first.getHello().getIsNew()) {
            isFirst = true;
            call.request(1);
        } else {
            rememberPeer(() -> {});
        }
        lanes.peerIsUp();
    }
}
