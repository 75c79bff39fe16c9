package io.raftkv.jepsen.sequence.connections;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import com.google.protobuf.util.JsonFormat;
import io.grpc.MethodDescriptor;
import io.raftkv.client.proto.etcdserverpb.AuthGrpc;
import io.raftkv.client.proto.etcdserverpb.KVGrpc;
import io.raftkv.client.proto.etcdserverpb.LeaseGrpc;
import io.raftkv.client.proto.etcdserverpb.MaintenanceGrpc;
import io.raftkv.client.proto.etcdserverpb.WatchGrpc;
import java.io.IOException;
import java.nio.ByteBuffer;

/** A method of the API, with its path in the JSON interface. */
record Rpc(MethodDescriptor<?, ?> method, String path) {
    static final Rpc PUT = new Rpc(KVGrpc.getPutMethod(), "/v3/kv/put");
    static final Rpc RANGE = new Rpc(KVGrpc.getRangeMethod(), "/v3/kv/range");
    static final Rpc TXN = new Rpc(KVGrpc.getTxnMethod(), "/v3beta/kv/txn");
    static final Rpc WATCH = new Rpc(WatchGrpc.getWatchMethod(), "/v3/watch");
    static final Rpc RENEW = new Rpc(LeaseGrpc.getLeaseKeepAliveMethod(), "/v3/lease/keepalive");
    static final Rpc LOGIN = new Rpc(AuthGrpc.getAuthenticateMethod(), "/v3/auth/authenticate");
    static final Rpc ALARM = new Rpc(MaintenanceGrpc.getAlarmMethod(), "/v3/maintenance/alarm");

    /** Encodes a request that is given in protobuf's text format. */
    ByteString encode(String text, boolean isGrpc) {
        var type = (MethodDescriptor.PrototypeMarshaller<?>) method.getRequestMarshaller();
        var request = ((Message) requireNonNull(type.getMessagePrototype())).toBuilder();
        try {
            TextFormat.merge(text, request);
            var bytes = request.build().toByteString();
            return isGrpc
                    ? prefix(0, bytes.size()).concat(bytes)
                    : copyFromUtf8(JsonFormat.printer().print(request));
        } catch (IOException malformed) {
            throw new IllegalArgumentException(malformed);
        }
    }

    /** The bytes before each message of gRPC. The flag 1 means that it is compressed. */
    static ByteString prefix(int flags, int size) {
        var prefix = ByteBuffer.allocate(Call.PREFIX_BYTES).put((byte) flags).putInt(size);
        return ByteString.copyFrom(prefix.array());
    }
}
