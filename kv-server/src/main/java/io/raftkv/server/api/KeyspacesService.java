package io.raftkv.server.api;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.raftkv.client.proto.raftkv.AddKeyspaceRequest;
import io.raftkv.client.proto.raftkv.DrainMachineRequest;
import io.raftkv.client.proto.raftkv.KeyspacePlan;
import io.raftkv.client.proto.raftkv.KeyspaceStatusRequest;
import io.raftkv.client.proto.raftkv.KeyspaceStatusResponse;
import io.raftkv.client.proto.raftkv.KeyspacesGrpc;
import io.raftkv.client.proto.raftkv.MoveKeyspaceRequest;
import io.raftkv.client.proto.raftkv.OkToStopRequest;
import io.raftkv.client.proto.raftkv.OkToStopResponse;
import io.raftkv.client.proto.raftkv.RemoveKeyspaceRequest;
import io.raftkv.client.proto.raftkv.RestoreKeyspaceRequest;
import io.raftkv.client.proto.raftkv.SetKeyspaceRequest;
import io.raftkv.client.proto.raftkv.WhichKeyspaceRequest;
import io.raftkv.client.proto.raftkv.WhichKeyspaceResponse;
import io.raftkv.server.api.admission.Authentication;
import io.raftkv.server.api.admission.Responses;
import io.raftkv.server.catalog.Catalog;
import io.raftkv.server.catalog.CatalogException;
import io.raftkv.server.keyspace.KeyspaceAdmin;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The service {@code raftkv.Keyspaces}. Every keyspace tells its name, and only the first one manages the others. */
public final class KeyspacesService extends KeyspacesGrpc.KeyspacesImplBase {

    private final String name;
    private final @Nullable KeyspaceAdmin admin;

    private final KeyspaceUpload.@Nullable Site restores;

    /** The service of the first keyspace. */
    public KeyspacesService(KeyspaceAdmin admin, KeyspaceUpload.Site restores) {
        this(Catalog.FIRST_NAME, admin, restores);
    }

    private KeyspacesService(String name, @Nullable KeyspaceAdmin admin, KeyspaceUpload.@Nullable Site restores) {
        this.name = name;
        this.admin = admin;
        this.restores = restores;
    }

    /** The service of another keyspace. */
    public static KeyspacesService of(String name) {
        return new KeyspacesService(name, null, null);
    }

    /** Enables authentication in this keyspace for the current call. The first one {@linkplain KeyspaceAdmin#enableAuth may refuse}. */
    <T> CompletableFuture<T> enableAuth(Supplier<CompletableFuture<T>> enable) {
        return admin == null ? enable.get() : admin.as(Authentication.caller()).enableAuth(enable);
    }

    @Override
    public void which(WhichKeyspaceRequest request, StreamObserver<WhichKeyspaceResponse> observer) {
        Responses.send(
                CompletableFuture.completedFuture(
                        WhichKeyspaceResponse.newBuilder().setName(name).build()),
                observer);
    }

    @Override
    public void add(AddKeyspaceRequest request, StreamObserver<KeyspacePlan> observer) {
        serve(first -> first.add(request), observer);
    }

    @Override
    public void addWithAuth(SetKeyspaceRequest request, StreamObserver<KeyspacePlan> observer) {
        serve(first -> first.addWithAuth(request), observer);
    }

    @Override
    public void set(SetKeyspaceRequest request, StreamObserver<KeyspacePlan> observer) {
        serve(first -> first.set(request), observer);
    }

    @Override
    public void remove(RemoveKeyspaceRequest request, StreamObserver<KeyspacePlan> observer) {
        serve(first -> first.remove(request), observer);
    }

    @Override
    public void move(MoveKeyspaceRequest request, StreamObserver<KeyspacePlan> observer) {
        serve(first -> first.move(request), observer);
    }

    @Override
    public void drain(DrainMachineRequest request, StreamObserver<KeyspacePlan> observer) {
        serve(first -> first.drain(request), observer);
    }

    @Override
    public void status(KeyspaceStatusRequest request, StreamObserver<KeyspaceStatusResponse> observer) {
        serve(first -> first.status(request), observer);
    }

    @Override
    public void localStatus(KeyspaceStatusRequest request, StreamObserver<KeyspaceStatusResponse> observer) {
        serve(first -> first.localStatus(request), observer);
    }

    @Override
    public void okToStop(OkToStopRequest request, StreamObserver<OkToStopResponse> observer) {
        serve(first -> first.okToStop(request), observer);
    }

    @Override
    public StreamObserver<RestoreKeyspaceRequest> restore(StreamObserver<KeyspacePlan> observer) {
        if (admin != null && restores != null) {
            return new KeyspaceUpload(
                    (ServerCallStreamObserver<KeyspacePlan>) observer, admin.as(Authentication.caller()), restores);
        }
        return new StreamObserver<>() {
            @Override
            public void onNext(RestoreKeyspaceRequest request) {}

            @Override
            public void onError(Throwable gone) {}

            @Override
            public void onCompleted() {
                Responses.send(notHere(), observer);
            }
        };
    }

    private <A> CompletableFuture<A> notHere() {
        return CompletableFuture.failedFuture(new CatalogException(
                CatalogException.Kind.FAILED_PRECONDITION,
                "keyspaces are managed through the keyspace " + Catalog.FIRST_NAME + ", not through " + name));
    }

    private <A> void serve(Function<KeyspaceAdmin, CompletableFuture<A>> request, StreamObserver<A> observer) {
        Responses.send(admin == null ? notHere() : request.apply(admin.as(Authentication.caller())), observer);
    }
}
