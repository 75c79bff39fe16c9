package io.raftkv.benchmarks.compare.pace;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.raftkv.benchmarks.load.ClosedLoop;
import io.raftkv.client.proto.authpb.Permission;
import io.raftkv.client.proto.etcdserverpb.AuthEnableRequest;
import io.raftkv.client.proto.etcdserverpb.AuthGrpc;
import io.raftkv.client.proto.etcdserverpb.AuthRoleAddRequest;
import io.raftkv.client.proto.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.raftkv.client.proto.etcdserverpb.AuthUserAddRequest;
import io.raftkv.client.proto.etcdserverpb.AuthUserGrantRoleRequest;
import io.raftkv.client.proto.etcdserverpb.AuthenticateRequest;
import io.raftkv.client.proto.etcdserverpb.Compare;
import io.raftkv.client.proto.etcdserverpb.KVGrpc;
import io.raftkv.client.proto.etcdserverpb.LeaseGrantRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseGrantResponse;
import io.raftkv.client.proto.etcdserverpb.LeaseGrpc;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.PutResponse;
import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.client.proto.etcdserverpb.RangeResponse;
import io.raftkv.client.proto.etcdserverpb.RequestOp;
import io.raftkv.client.proto.etcdserverpb.TxnRequest;
import io.raftkv.client.proto.etcdserverpb.TxnResponse;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Consumer;

/** The requests of a load, sent to the servers in turn, with one connection to each. One thread sends them. */
final class Requests implements AutoCloseable {

    /** As many as the pods of a mid-sized Kubernetes cluster. */
    static final int KEYS = 1_500;

    /** The end of the range of all keys, which begins with {@code ClosedLoop.key(0)}. */
    static final ByteString AFTER_ALL_KEYS = ClosedLoop.key(KEYS);

    private static final String USER = "pods";
    static final String PASSWORD = "benchmark";

    private static final int PUT_BYTES = 1_000;
    private static final int OBJECT_BYTES = 2_000;
    private static final int LIST_LIMIT = 50;
    private static final int LEASE_SECONDS = 3_600;

    private final List<ManagedChannel> channels;
    private final SplittableRandom random = new SplittableRandom(1);
    private final AtomicLongArray modRevisions = new AtomicLongArray(KEYS);
    private final Metadata headers = new Metadata();
    private volatile long lease;
    private int sent;

    Requests(List<String> endpoints) {
        this.channels = endpoints.stream()
                .<ManagedChannel>map(endpoint -> NettyChannelBuilder.forTarget(endpoint)
                        .usePlaintext()
                        .directExecutor()
                        .disableRetry()
                        .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
                        .build())
                .toList();
    }

    /** Enables authentication, and makes all further requests as {@link #USER}, whose role may write all keys. */
    void logIn() {
        var auth = AuthGrpc.newBlockingStub(channels.getFirst());
        for (var name : List.of("root", USER)) {
            auth.roleAdd(AuthRoleAddRequest.newBuilder().setName(name).build());
            auth.userAdd(AuthUserAddRequest.newBuilder()
                    .setName(name)
                    .setPassword(PASSWORD)
                    .build());
            auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder()
                    .setUser(name)
                    .setRole(name)
                    .build());
        }
        auth.roleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
                .setName(USER)
                .setPerm(Permission.newBuilder()
                        .setPermType(Permission.Type.READWRITE)
                        .setKey(ClosedLoop.key(0))
                        .setRangeEnd(AFTER_ALL_KEYS))
                .build());
        auth.authEnable(AuthEnableRequest.getDefaultInstance());
        var login = auth.authenticate(AuthenticateRequest.newBuilder()
                .setName(USER)
                .setPassword(PASSWORD)
                .build());
        headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), login.getToken());
    }

    /** Puts 1 kB. */
    CompletableFuture<?> put() {
        var put = PutRequest.newBuilder()
                .setKey(ClosedLoop.key(random.nextInt(KEYS)))
                .setValue(value(PUT_BYTES));
        return Requests.<PutResponse>call(answer -> KVGrpc.newStub(next()).put(put.build(), answer));
    }

    /** Compares a key's revision, and writes 2 kB. */
    CompletableFuture<?> transaction() {
        return update(random.nextInt(KEYS), 0);
    }

    /** Reads one key, linearizably. */
    CompletableFuture<?> get() {
        return range(RangeRequest.newBuilder().setKey(ClosedLoop.key(random.nextInt(KEYS))));
    }

    /**
     * One request as a Kubernetes API server sends them. Of 100, 50 are transactions that write 2 kB if the key's
     * revision is the known one, a tenth of them with a lease. 45 are gets, 4 are lists with a limit, and 1 grants a lease.
     */
    CompletableFuture<?> likeAnApiServer() {
        int key = random.nextInt(KEYS);
        int choice = random.nextInt(100);
        var get = RangeRequest.newBuilder().setKey(ClosedLoop.key(key));
        if (choice < 50) {
            return update(key, choice < 5 ? lease : 0);
        } else if (choice < 95) {
            return range(get);
        } else if (choice < 99) {
            return range(get.setRangeEnd(AFTER_ALL_KEYS).setLimit(LIST_LIMIT));
        }
        var grant = LeaseGrantRequest.newBuilder().setTTL(LEASE_SECONDS).build();
        return Requests.<LeaseGrantResponse>call(
                        answer -> LeaseGrpc.newStub(next()).leaseGrant(grant, answer))
                .thenAccept(granted -> lease = granted.getID());
    }

    private CompletableFuture<?> update(int number, long withLease) {
        ByteString key = ClosedLoop.key(number);
        var txn = TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder()
                        .setKey(key)
                        .setTarget(Compare.CompareTarget.MOD)
                        .setModRevision(modRevisions.get(number)))
                .addSuccess(RequestOp.newBuilder()
                        .setRequestPut(PutRequest.newBuilder()
                                .setKey(key)
                                .setValue(value(OBJECT_BYTES))
                                .setLease(withLease)))
                .addFailure(RequestOp.newBuilder()
                        .setRequestRange(RangeRequest.newBuilder().setKey(key)))
                .build();
        return Requests.<TxnResponse>call(answer -> KVGrpc.newStub(next()).txn(txn, answer))
                .thenAccept(response -> modRevisions.set(
                        number,
                        response.getSucceeded()
                                ? response.getHeader().getRevision()
                                : response.getResponses(0)
                                        .getResponseRange()
                                        .getKvs(0)
                                        .getModRevision()));
    }

    private CompletableFuture<?> range(RangeRequest.Builder request) {
        return Requests.<RangeResponse>call(answer -> KVGrpc.newStub(next()).range(request.build(), answer));
    }

    private ManagedChannel next() {
        return channels.get(sent++ % channels.size());
    }

    private ByteString value(int size) {
        var bytes = new byte[size];
        random.nextBytes(bytes);
        return ByteString.copyFrom(bytes);
    }

    private static <T> CompletableFuture<T> call(Consumer<StreamObserver<T>> send) {
        var answer = new CompletableFuture<T>();
        send.accept(new StreamObserver<>() {
            @Override
            public void onNext(T response) {
                answer.complete(response);
            }

            @Override
            public void onError(Throwable failure) {
                answer.completeExceptionally(failure);
            }

            @Override
            public void onCompleted() {}
        });
        return answer;
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
    }
}
