package io.raftkv.raft.internal.transport;

import io.netty.util.NetUtil;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;

/**
 * Looks up the addresses of hosts, without a cache of its own. The JVM caches lookups, by default for 30 s, and for 10
 * s if the name was unknown. Its security properties {@code networkaddress.cache.ttl} and {@code
 * networkaddress.cache.negative.ttl} change that.
 */
@FunctionalInterface
public interface HostLookup {

    /** Uses the JVM's lookup. */
    HostLookup SYSTEM = InetAddress::getAllByName;

    /** Runs each task on a new platform thread. */
    Executor OWN_THREAD =
            task -> Thread.ofPlatform().daemon().name("raft-transport-lookup").start(task);

    /** All addresses of a host, at least one. May block for many seconds. */
    InetAddress[] addresses(String host) throws UnknownHostException;

    /**
     * Finds where a server listens. Returns the address itself if it is resolved, otherwise all current addresses of
     * its name. The results have no host name, because gRPC refuses some names that DNS and Docker allow, such as
     * {@code kv_1}.
     *
     * <p>Fails with {@link UnknownHostException}. Each lookup runs on its own platform thread. A virtual thread would
     * block a carrier thread of the host program, because the lookup blocks in native code.
     */
    default CompletableFuture<List<InetSocketAddress>> find(InetSocketAddress server) {
        var known = server.isUnresolved()
                ? NetUtil.createInetAddressFromIpAddressString(server.getHostString())
                : server.getAddress();
        return known != null
                ? CompletableFuture.completedFuture(List.of(nameless(known, server.getPort())))
                : CompletableFuture.supplyAsync(() -> resolve(server), OWN_THREAD);
    }

    private List<InetSocketAddress> resolve(InetSocketAddress server) {
        try {
            var found = new ArrayList<InetSocketAddress>();
            for (var address : addresses(server.getHostString())) {
                found.add(nameless(address, server.getPort()));
            }
            return found;
        } catch (UnknownHostException e) {
            throw new CompletionException(e);
        }
    }

    /**
     * With {@code -Draftkv.loopback-proxy.2380=41000}, connections to port 2380 on loopback go to port 41000. A local
     * cluster sets this to put a proxy on each link, because macOS has only one loopback address.
     */
    private static int proxyPort(int port) {
        return Integer.getInteger("raftkv.loopback-proxy." + port, port);
    }

    private static InetSocketAddress nameless(InetAddress address, int port) {
        try {
            var nameless = address instanceof Inet6Address six && six.getScopeId() != 0
                    ? Inet6Address.getByAddress(null, six.getAddress(), six.getScopeId())
                    : InetAddress.getByAddress(address.getAddress());
            return new InetSocketAddress(nameless, nameless.isLoopbackAddress() ? proxyPort(port) : port);
        } catch (UnknownHostException e) {
            throw new IllegalStateException("an address that exists cannot have a wrong length", e);
        }
    }
}
