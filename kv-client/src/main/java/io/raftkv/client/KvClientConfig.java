package io.raftkv.client;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a {@link KvClient}.
 *
 * @param endpoints the servers, at least one, in the order in which they are tried. A host name is looked up for each
 *     connection. The JVM caches an address for 30 s and an unknown name for 10 s by default; see the security
 *     properties {@code networkaddress.cache.ttl} and {@code networkaddress.cache.negative.ttl}
 * @param dialTimeout how long to wait for a connection before trying the next endpoint
 * @param requestTimeout how long a request may take, including all attempts
 * @param credentials the user who makes the requests, if the cluster requires users; null for none
 * @param tls how connections are secured. If empty, only those to {@code https://} endpoints are, with
 *     {@link TlsConfig#DEFAULTS}
 * @param keyspace the name of the keyspace to use. If empty, the endpoint decides, which usually means the first
 *     keyspace
 */
public record KvClientConfig(
        List<Endpoint> endpoints,
        Duration dialTimeout,
        Duration requestTimeout,
        @Nullable Credentials credentials,
        Optional<TlsConfig> tls,
        String keyspace) {

    /** Copies the list, and checks that there is an endpoint, and that the timeouts and the keyspace are valid. */
    public KvClientConfig {
        endpoints = List.copyOf(endpoints);
        if (endpoints.isEmpty()) {
            throw new IllegalArgumentException("a client needs at least one endpoint");
        }
        if (!dialTimeout.isPositive() || !requestTimeout.isPositive()) {
            throw new IllegalArgumentException(
                    "timeouts must be positive: dialTimeout=" + dialTimeout + " requestTimeout=" + requestTimeout);
        }
        var longest = Duration.ofDays(36_500); // means "never", and still fits into a long as nanoseconds
        dialTimeout = Collections.min(List.of(dialTimeout, longest));
        requestTimeout = Collections.min(List.of(requestTimeout, longest));
        if (!keyspace.matches("|[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?")) {
            throw new IllegalArgumentException(
                    "the name of a keyspace has 1 to 63 lower-case letters, digits and inner hyphens");
        }
    }

    /** These endpoints, with 2 s to connect and 5 s for a request. */
    public static KvClientConfig of(List<Endpoint> endpoints) {
        return new KvClientConfig(endpoints, Duration.ofSeconds(2), Duration.ofSeconds(5), null, Optional.empty(), "");
    }

    /**
     * These endpoints, each {@code host:port}, with 2 s to connect and 5 s for a request.
     *
     * @throws IllegalArgumentException if an endpoint is malformed
     */
    public static KvClientConfig of(String... endpoints) {
        return of(Stream.of(endpoints).map(Endpoint::parse).toList());
    }

    /** The same settings with another time to connect. */
    public KvClientConfig dialTimeout(Duration dialTimeout) {
        return new KvClientConfig(endpoints, dialTimeout, requestTimeout, credentials, tls, keyspace);
    }

    /** The same settings with another time for a request. */
    public KvClientConfig requestTimeout(Duration requestTimeout) {
        return new KvClientConfig(endpoints, dialTimeout, requestTimeout, credentials, tls, keyspace);
    }

    /** The same settings for this user. The client logs in with the first request, and again whenever it has to. */
    public KvClientConfig credentials(String user, String password) {
        return new KvClientConfig(
                endpoints, dialTimeout, requestTimeout, new Credentials(user, password), tls, keyspace);
    }

    /**
     * The same settings for this keyspace. No request is sent to a server that does not confirm the name, such as etcd.
     * If the cluster has no such keyspace, requests are refused with the code {@code NOT_FOUND}.
     *
     * @throws IllegalArgumentException if the name is not a DNS label in lower case. An empty one is refused, because it
     *     usually comes from an unset variable
     */
    public KvClientConfig withKeyspace(String name) {
        if (name.isEmpty()) {
            throw new IllegalArgumentException("the name of the keyspace is empty; the first one is named default");
        }
        return new KvClientConfig(endpoints, dialTimeout, requestTimeout, credentials, tls, name);
    }

    /** The same settings with TLS for all connections. */
    public KvClientConfig tls(TlsConfig tls) {
        return new KvClientConfig(endpoints, dialTimeout, requestTimeout, credentials, Optional.of(tls), keyspace);
    }
}
