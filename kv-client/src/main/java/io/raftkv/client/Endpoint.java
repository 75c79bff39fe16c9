package io.raftkv.client;

import io.raftkv.common.Internal;

/**
 * The address at which a server accepts clients.
 *
 * @param host a name or an address; an IPv6 address without brackets
 * @param port 1 to 65535
 * @param hasTls whether connections must use TLS, even if {@link KvClientConfig#tls} is empty
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden
public record Endpoint(String host, int port, boolean hasTls) {
    private static final String HTTP = "http://";
    private static final String HTTPS = "https://";

    /** The host of an endpoint that names only a port. It may have an address of IPv4, of IPv6, or both. */
    private static final String THIS_MACHINE = "localhost";

    /** Checks that there is a host and that the port is in range. */
    public Endpoint {
        if (host.isEmpty() || port < 1 || port > 65535) {
            throw new IllegalArgumentException(
                    "an endpoint needs a host and a port from 1 to 65535, not host \"" + host + "\" and port " + port);
        }
    }

    /** An endpoint that uses TLS only if {@link KvClientConfig#tls} says so. */
    public Endpoint(String host, int port) {
        this(host, port, false);
    }

    /**
     * Parses {@code host:port}, {@code http://host:port} or {@code https://host:port}; an IPv6 address needs brackets.
     * Without a host, as in {@code :2379}, the endpoint is on this machine.
     *
     * @throws IllegalArgumentException if the text has another form; the message is meant for the user
     */
    public static Endpoint parse(String text) {
        boolean hasTls = text.startsWith(HTTPS);
        String scheme = hasTls ? HTTPS : text.startsWith(HTTP) ? HTTP : "";
        String address = text.substring(scheme.length());
        int colon = address.lastIndexOf(':');
        if (colon < 0 || colon < address.indexOf(']') || address.indexOf('/') >= 0) {
            throw malformed(text);
        }
        String host = colon == 0 ? THIS_MACHINE : address.substring(0, colon);
        if (host.startsWith("[") && host.endsWith("]")) {
            host = host.substring(1, host.length() - 1);
        } else if (host.indexOf(':') >= 0) {
            throw malformed(text);
        }
        try {
            return new Endpoint(host, Integer.parseInt(address.substring(colon + 1)), hasTls);
        } catch (IllegalArgumentException e) {
            throw malformed(text);
        }
    }

    private static IllegalArgumentException malformed(String text) {
        return new IllegalArgumentException(
                "endpoint \"" + text + "\" is not of the form host:port, such as 127.0.0.1:2379 or [::1]:2379");
    }

    /**
     * Host and port, without a scheme.
     *
     * @hidden
     */
    @Internal
    public String authority() {
        return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
    }

    @Override
    public String toString() {
        return (hasTls ? HTTPS : "") + authority();
    }
}
