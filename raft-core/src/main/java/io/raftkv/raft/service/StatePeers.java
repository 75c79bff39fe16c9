package io.raftkv.raft.service;

import io.grpc.MethodDescriptor;
import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.internal.transport.Addresses;
import io.raftkv.raft.internal.transport.PeerChannels;
import io.raftkv.raft.internal.transport.proto.ClientProto.VersionsRequest;
import io.raftkv.raft.internal.transport.proto.ClientProto.VersionsResponse;
import io.raftkv.raft.internal.transport.proto.RaftStatesGrpc;
import io.raftkv.raft.storage.Identity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

/** Calls the {@link StateService} of members. Any thread may use it. */
record StatePeers(Identity identity, PeerChannels channels) {
    private static final Duration VERSIONS_TIMEOUT = Duration.ofSeconds(5);

    /** The versions at those of the addresses that answer. */
    List<VersionsResponse> versionsAt(Collection<String> addresses) throws InterruptedException {
        var request =
                VersionsRequest.newBuilder().setClusterId(identity.clusterId()).build();
        return answersOf(ask(addresses, RaftStatesGrpc.getVersionsMethod(), request, VERSIONS_TIMEOUT));
    }

    /** The addresses of all members but this one. */
    List<String> others(Configuration members) {
        var addresses = new HashMap<>(members.addresses());
        addresses.remove(identity.serverId());
        return List.copyOf(addresses.values());
    }

    /** Begins to ask all at once. */
    <Q, A> List<Future<A>> ask(
            Collection<String> addresses, MethodDescriptor<Q, A> method, Q request, Duration timeout) {
        return addresses.stream()
                .map(address -> inBackground(() -> {
                    try (var connection =
                            channels.connect(Addresses.parse(address).getFirst())) {
                        return connection.ask(method, request, timeout);
                    }
                }))
                .toList();
    }

    /** On a thread that nobody interrupts, because that would close a file channel which the state is reading. */
    static <T> Future<T> inBackground(Callable<T> work) {
        var task = new FutureTask<>(work);
        Thread.ofPlatform().daemon().name("raft-compare").start(task);
        return task;
    }

    /** Waits for all, and leaves out those that fail. */
    static <T> List<T> answersOf(List<Future<T>> calls) throws InterruptedException {
        var answers = new ArrayList<T>();
        for (Future<T> call : calls) {
            try {
                answers.add(call.get());
            } catch (ExecutionException silent) {
                // The caller sees which members are missing.
            }
        }
        return answers;
    }
}
