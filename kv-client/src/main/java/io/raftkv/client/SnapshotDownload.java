package io.raftkv.client;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.raftkv.client.proto.etcdserverpb.MaintenanceGrpc;
import io.raftkv.client.proto.etcdserverpb.SnapshotRequest;
import io.raftkv.client.proto.etcdserverpb.SnapshotResponse;
import java.io.IOException;
import java.io.OutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Iterator;

/** Receives a snapshot: a database, followed by its SHA-256 digest. */
final class SnapshotDownload {
    private static final int DIGEST_BYTES = 32;

    private final Endpoint endpoint;
    private final OutputStream output;
    private final MessageDigest digest = sha256();

    /** The last bytes so far, which may be the digest. */
    private ByteString last = ByteString.EMPTY;

    private long bytes;

    SnapshotDownload(Endpoint endpoint, OutputStream output) {
        this.endpoint = endpoint;
        this.output = output;
    }

    /**
     * Receives everything, and checks it.
     *
     * @param token proves the identity of the client's user; empty for none
     * @throws IOException if the output fails
     */
    SnapshotResult run(Channel channel, String token) throws IOException {
        return run(
                withHeaders(channel, token, ""),
                MaintenanceGrpc.getSnapshotMethod(),
                SnapshotRequest.getDefaultInstance());
    }

    /** Adds a token and the name of a keyspace to all calls, unless they are empty. */
    static Channel withHeaders(Channel channel, String token, String keyspace) {
        var headers = new Metadata();
        if (!token.isEmpty()) {
            headers.put(UnaryCall.TOKEN, token);
        }
        if (!keyspace.isEmpty()) {
            headers.put(KeyspaceCheck.HEADER, keyspace);
        }
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    /** The same with any method that sends a snapshot. */
    <Q> SnapshotResult run(Channel channel, MethodDescriptor<Q, SnapshotResponse> method, Q request)
            throws IOException {
        var version = "";
        try {
            Iterator<SnapshotResponse> parts =
                    ClientCalls.blockingServerStreamingCall(channel, method, CallOptions.DEFAULT, request);
            while (parts.hasNext()) {
                var part = parts.next();
                version = part.getVersion();
                receive(part.getBlob());
            }
        } catch (StatusRuntimeException failure) {
            throw new UnavailableException(
                    "the snapshot from " + endpoint + " broke off after " + bytes + " bytes: "
                            + FailureText.of(failure.getStatus()),
                    failure.getStatus().getCode().name(),
                    failure);
        }
        if (!MessageDigest.isEqual(digest.digest(), last.toByteArray())) {
            throw new UnavailableException(
                    "the snapshot from " + endpoint + " is damaged or incomplete: its SHA-256 digest does not match",
                    "DATA_LOSS",
                    null);
        }
        return new SnapshotResult(bytes, version);
    }

    private void receive(ByteString blob) throws IOException {
        blob.writeTo(output);
        bytes += blob.size();
        var unchecked = last.concat(blob);
        int end = Math.max(0, unchecked.size() - DIGEST_BYTES);
        digest.update(unchecked.substring(0, end).asReadOnlyByteBuffer());
        last = unchecked.substring(end);
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("every Java runtime has SHA-256", impossible);
        }
    }
}
