package io.raftkv.server.config;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A URL on which a server listens or is reached: only {@code http://host:port} or {@code https://host:port}.
 *
 * @param scheme whether connections use TLS
 * @param host a name, or an address (IPv6 without brackets)
 * @param port 0 to listen on a port that the system chooses
 */
public record Url(Scheme scheme, String host, int port) {

    /** Java's URI rejects some names that DNS and Docker allow, such as {@code kv_1} and {@code kv.1a}. Digits alone are no name. */
    private static final Pattern HOST_NAME = Pattern.compile("//(?![\\d.]+:)(?:[\\w-]++\\.?)++:");

    /** Whether connections use TLS. */
    public enum Scheme {
        /** Without TLS. */
        HTTP,
        /** With TLS. */
        HTTPS
    }

    /**
     * Parses one URL.
     *
     * @param flag the flag that contains the URL, for messages
     * @throws StartRefusedException if the text is not of the form {@code http://host:port} or {@code
     *     https://host:port}
     */
    public static Url parse(String flag, String text) {
        if (text.startsWith("unix://") || text.startsWith("unixs://")) {
            throw refused(flag, text, "Unix sockets are not supported: use http://host:port");
        }
        try {
            var uri = new URI(HOST_NAME.matcher(text).replaceFirst("//host:"));
            boolean bare = uri.getRawPath() != null
                    && uri.getRawPath().matches("/?")
                    && uri.getRawUserInfo() == null
                    && uri.getRawQuery() == null
                    && uri.getRawFragment() == null;
            var scheme = scheme(uri);
            boolean complete = uri.getHost() != null;
            if (scheme != null && bare && complete && uri.getPort() >= 0 && uri.getPort() <= 65535) {
                var host = text.substring(text.indexOf("//") + 2, text.lastIndexOf(':'));
                return new Url(scheme, host.replaceAll("[\\[\\]]", ""), uri.getPort());
            }
        } catch (URISyntaxException malformed) {
            // Refused below, with the same message as every other malformed URL.
        }
        throw refused(flag, text, "expected http://host:port, such as http://10.0.0.1:2379");
    }

    private static @Nullable Scheme scheme(URI uri) {
        return switch (String.valueOf(uri.getScheme())) {
            case "http" -> Scheme.HTTP;
            case "https" -> Scheme.HTTPS;
            default -> null;
        };
    }

    /**
     * Parses one or more URLs separated by commas.
     *
     * @param flag the flag that contains the URLs, for messages
     * @throws StartRefusedException if a URL is malformed or occurs twice
     */
    public static List<Url> parseList(String flag, String text) {
        var urls = Arrays.stream(text.split(",", -1))
                .map(part -> parse(flag, part.strip()))
                .toList();
        for (var url : urls) {
            if (urls.indexOf(url) != urls.lastIndexOf(url)) {
                throw refused(flag, url.toString(), "this URL occurs twice");
            }
        }
        return urls;
    }

    /**
     * The address to listen on.
     *
     * @param flag the flag that contains this URL, for messages
     * @throws StartRefusedException if the host name is unknown
     */
    public InetSocketAddress resolve(String flag) {
        try {
            return new InetSocketAddress(InetAddress.getByName(host), port);
        } catch (UnknownHostException unknown) {
            throw new StartRefusedException(
                    flag + " " + this + ": the host name cannot be resolved; use an address of this machine", unknown);
        }
    }

    /**
     * Whether both URLs have the same port, and their hosts have an address in common, as a short and a full name do. Ignores the
     * schemes. If the hosts are spelled differently, it looks them up, which may block.
     */
    public boolean sharesAddressWith(Url other) {
        try {
            return port == other.port
                    && (host.equalsIgnoreCase(other.host)
                            || !Collections.disjoint(
                                    List.of(InetAddress.getAllByName(host)),
                                    List.of(InetAddress.getAllByName(other.host))));
        } catch (UnknownHostException unknown) {
            return false;
        }
    }

    /** Whether both URLs have the same scheme, and {@link #sharesAddressWith share an address}. */
    public boolean isAliasOf(Url other) {
        return scheme == other.scheme && sharesAddressWith(other);
    }

    /** Whether this is the address of all interfaces, to which other machines cannot connect. */
    boolean isWildcard() {
        return host.equals("0.0.0.0") || host.equals("::");
    }

    /** Host and port, as in the URL. */
    public String authority() {
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }

    @Override
    public String toString() {
        return scheme.name().toLowerCase(Locale.ROOT) + "://" + authority();
    }

    private static StartRefusedException refused(String flag, String text, String reason) {
        return new StartRefusedException(flag + " '" + text + "': " + reason);
    }
}
