package io.raftkv.server.config;

import io.raftkv.raft.transport.PeerSecurity;
import io.raftkv.server.config.ServerConfig.Urls;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** What the URLs of a server must satisfy. A violation is a {@link StartRefusedException} that says what to change. */
final class UrlRules {
    private UrlRules() {}

    /** Refuses certificates that no URL uses, because the operator would believe that clients use TLS. */
    static void requireClientScheme(List<Url> clientUrls, List<Url> otherUrls, ClientSecurity security) {
        boolean hasTls = !(security instanceof ClientSecurity.Plaintext);
        var secured = Stream.concat(clientUrls.stream(), otherUrls.stream())
                .filter(url -> url.scheme() == Url.Scheme.HTTPS)
                .findFirst();
        if (secured.isPresent() && !hasTls) {
            throw new StartRefusedException(secured.get() + ": https needs --cert-file and --key-file, or --auto-tls");
        }
        if (secured.isEmpty() && hasTls) {
            throw new StartRefusedException("--cert-file and --auto-tls have no effect, because no URL in"
                    + " --listen-client-urls is https://: use https://"
                    + clientUrls.getFirst().authority());
        }
    }

    /** The other members may have either scheme, because a cluster switches to TLS one member at a time. */
    static void requirePeerSchemes(Urls peer, InitialCluster cluster, PeerSecurity security) {
        if (security instanceof PeerSecurity.Plaintext) {
            requireHttp("--listen-peer-urls", peer.listen());
            requireHttp("--initial-advertise-peer-urls", peer.advertise());
            requireHttp(
                    "--initial-cluster",
                    cluster.members().stream().map(InitialMember::peerUrl).toList());
        }
        if (Stream.concat(peer.listen().stream(), peer.advertise().stream())
                        .map(Url::scheme)
                        .distinct()
                        .count()
                > 1) {
            throw new StartRefusedException(
                    "--listen-peer-urls and --initial-advertise-peer-urls mix http:// and https://: use one scheme in both");
        }
    }

    private static void requireHttp(String flag, List<Url> urls) {
        for (var url : urls) {
            if (url.scheme() == Url.Scheme.HTTPS) {
                throw new StartRefusedException(flag + " " + url
                        + ": https needs --peer-cert-file, --peer-key-file and --peer-trusted-ca-file");
            }
        }
    }

    static void requireReachable(String flag, Urls urls) {
        for (var url : urls.advertise()) {
            if (url.isWildcard()) {
                throw new StartRefusedException(flag + " " + url
                        + ": others cannot connect to a wildcard address; use an address or name of this machine");
            }
        }
    }

    static void requireDifferentPorts(Urls client, Urls peer, List<Url> metricsUrls, List<Url> keyspaceUrls) {
        var flagOf = new HashMap<Url, String>();
        claim(flagOf, "--listen-client-urls", client.listen());
        claim(flagOf, "--listen-peer-urls", peer.listen());
        claim(flagOf, "--listen-metrics-urls", metricsUrls);
        claim(flagOf, "--keyspace-urls", keyspaceUrls);
    }

    private static void claim(Map<Url, String> flagOf, String flag, List<Url> urls) {
        for (var url : urls) {
            var other = url.port() == 0 ? null : flagOf.putIfAbsent(url, flag);
            if (other != null) {
                throw new StartRefusedException(url + " is in both " + other + " and " + flag + ": use another port");
            }
        }
    }
}
