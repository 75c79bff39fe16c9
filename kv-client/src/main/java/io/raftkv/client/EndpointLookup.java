package io.raftkv.client;

import io.grpc.NameResolver;
import io.grpc.Status;
import io.raftkv.common.HostResolver;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Looks up the addresses of an endpoint, on the executor that its channel has for blocking work. */
final class EndpointLookup {

    private EndpointLookup() {}

    /** Makes the resolver of a channel to {@code endpoint}. */
    static NameResolver.Factory resolverOf(Endpoint endpoint) {
        return HostResolver.of(
                endpoint.authority(),
                channel -> CompletableFuture.supplyAsync(
                        () -> addresses(endpoint), Objects.requireNonNull(channel.getOffloadExecutor())),
                cause -> Status.UNAVAILABLE.withDescription("unknown host " + endpoint.host()));
    }

    private static List<InetSocketAddress> addresses(Endpoint endpoint) {
        try {
            return Arrays.stream(InetAddress.getAllByName(endpoint.host()))
                    .map(address -> new InetSocketAddress(address, endpoint.port()))
                    .toList();
        } catch (UnknownHostException e) {
            throw new CompletionException(e);
        }
    }
}
