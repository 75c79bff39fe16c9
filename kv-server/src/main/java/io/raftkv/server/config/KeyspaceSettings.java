package io.raftkv.server.config;

import io.raftkv.server.catalog.Keyspace;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;

/**
 * How this machine carries keyspaces besides the first, and how clients choose them.
 *
 * @param failureDomain names the machines that may fail together with this one; empty if it fails alone
 * @param replaceAfter how long a machine must be silent before its replicas are replaced
 * @param domain a host name below it selects the keyspace in its first label; empty if no host name does
 * @param ports the URLs that serve only one keyspace each
 */
public record KeyspaceSettings(String failureDomain, Duration replaceAfter, String domain, List<Port> ports) {

    /** Clients choose only by metadata, and replicas are replaced after ten minutes. */
    public static final KeyspaceSettings DEFAULTS = new KeyspaceSettings("", Duration.ofMinutes(10), "", List.of());

    private static final int MAX_FAILURE_DOMAIN_CHARS = 63;

    /** A URL on which to accept the clients of one keyspace, which need not exist yet. */
    public record Port(String keyspace, Url url) {}

    /**
     * Checks the values, and converts the domain to its {@linkplain #canonical canonical form}.
     *
     * @throws StartRefusedException if a value is invalid
     */
    public KeyspaceSettings {
        if (failureDomain.length() > MAX_FAILURE_DOMAIN_CHARS) {
            throw new StartRefusedException(
                    "--failure-domain: must have at most " + MAX_FAILURE_DOMAIN_CHARS + " characters");
        }
        if (replaceAfter.toSeconds() < 1) {
            throw new StartRefusedException("--replace-replicas-after: must be at least 1s");
        }
        domain = canonical(domain);
        // A last label of digits would match IP addresses.
        boolean isDomain =
                Arrays.stream(domain.split("\\.", -1)).allMatch(Keyspace::isName) && !domain.matches("(.*\\.)?\\d+");
        if (!domain.isEmpty() && !isDomain) {
            throw new StartRefusedException(
                    "--keyspace-domain '" + domain + "': expected a domain name without a port, such as kv.example");
        }
        ports = List.copyOf(ports);
        for (var port : ports) {
            if (!Keyspace.isName(port.keyspace())) {
                throw new StartRefusedException("--keyspace-urls '" + port.keyspace()
                        + "': the name of a keyspace has lower-case letters, digits and hyphens");
            }
        }
    }

    /** A host name in lower case, and without a final dot. */
    public static String canonical(String host) {
        var lowerCase = host.toLowerCase(Locale.ROOT);
        return lowerCase.length() > 1 && lowerCase.endsWith(".")
                ? lowerCase.substring(0, lowerCase.length() - 1)
                : lowerCase;
    }

    /** The URLs of all {@link #ports}. */
    public List<Url> urls() {
        return ports.stream().map(Port::url).toList();
    }

    /**
     * The URLs that lead a client to a keyspace and to no other: its own ports on this machine, or else its name in the
     * domain. Empty if there are neither.
     *
     * @param advertised the URLs of the first keyspace on this machine
     * @param isMachine whether a host is that of a machine, and so leads to the first keyspace
     */
    public List<Url> advertisedFor(String keyspace, List<Url> advertised, Predicate<String> isMachine) {
        var own = ports.stream()
                .filter(port -> port.keyspace().equals(keyspace) && port.url().port() != 0)
                .map(Port::url)
                .map(url -> url.isWildcard()
                        ? new Url(url.scheme(), advertised.getFirst().host(), url.port())
                        : url)
                .toList();
        var host = keyspace + "." + domain;
        if (!own.isEmpty() || domain.isEmpty() || isMachine.test(host)) {
            return own;
        }
        return advertised.stream()
                .map(url -> new Url(url.scheme(), host, url.port()))
                .distinct()
                .toList();
    }
}
