package io.raftkv.server.api.route;

import io.grpc.Status;
import io.grpc.StatusException;
import io.raftkv.server.catalog.Catalog;
import io.raftkv.server.catalog.Keyspace;
import io.raftkv.server.config.KeyspaceSettings;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds out which keyspace a request is for. It can say so by its port, by the header {@code raftkv-keyspace}, and by a
 * host name below the domain. If it does so in several ways, they must agree. Thread-safe.
 *
 * @param ofPort the keyspace that the request's port is reserved for; null if it serves all
 * @param domain in canonical form; empty if no host name selects a keyspace
 * @param isMachine whether a host is that of a member's client URL. Such a host selects nothing, even below the domain
 */
record KeyspaceSelector(@Nullable String ofPort, String domain, Predicate<String> isMachine) {

    /**
     * The name of the keyspace, which may not exist. It is {@link Catalog#FIRST_NAME} if the request selects none.
     *
     * @param authority the host and perhaps the port to which the client has sent the request
     * @param names the values of the header
     * @throws StatusException if the request selects two keyspaces
     */
    String choose(@Nullable String authority, Iterable<String> names) throws StatusException {
        var chosen = ofPort;
        for (var name : names) {
            chosen = agree(chosen, name);
        }
        var label = authority == null || domain.isEmpty() ? null : labelOf(authority);
        if (label != null) {
            chosen = agree(chosen, label);
        }
        return chosen == null ? Catalog.FIRST_NAME : chosen;
    }

    private @Nullable String labelOf(String authority) {
        int colon = authority.lastIndexOf(':');
        var host = KeyspaceSettings.canonical(colon < 0 ? authority : authority.substring(0, colon));
        boolean isBelow = host.length() > domain.length()
                && host.endsWith(domain)
                && host.charAt(host.length() - domain.length() - 1) == '.';
        return isBelow && !isMachine.test(host) ? host.substring(0, host.indexOf('.')) : null;
    }

    private static String agree(@Nullable String chosen, String name) throws StatusException {
        if (chosen != null && !chosen.equals(name)) {
            requireName(chosen);
            requireName(name);
            throw Status.INVALID_ARGUMENT
                    .withDescription("the request selects both the keyspace '" + chosen + "' and the keyspace '" + name
                            + "'; its port, its host name and its header raftkv-keyspace must agree")
                    .asException();
        }
        return name;
    }

    /** Refuses a text that no keyspace can have as its name. Such a text must not appear in a message or a log. */
    static void requireName(String name) throws StatusException {
        if (!Keyspace.isName(name)) {
            throw Status.INVALID_ARGUMENT
                    .withDescription("the request selects a keyspace with an " + (name.isEmpty() ? "empty" : "invalid")
                            + " name; a name has up to 63" + " lower-case letters, digits and hyphens")
                    .asException();
        }
    }
}
