package io.raftkv.server.tls;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.raftkv.client.TlsConfig;
import io.raftkv.common.FreePorts;
import io.raftkv.common.tls.AcceptedCertificates;
import io.raftkv.common.tls.Identity;
import io.raftkv.common.tls.PemFile;
import io.raftkv.server.config.Url;
import io.raftkv.server.members.PeerClient;
import io.raftkv.server.tls.TlsCase.Role;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.LoggerFactory;

/**
 * Lets a store decide all {@link TlsCases}, and writes a line for each, such as {@code leaf expired | client=no own-server=yes}.
 * It is a program of its own, because it needs the JVM settings of a server, and because all {@link TlsCases#HOST_NAMES} must lead
 * to this machine.
 */
final class TlsVerdicts {
    private final Store store;
    private final Path directory;
    private final Identity good;

    private TlsVerdicts(Store store, Path directory) throws IOException {
        this.store = store;
        this.directory = directory;
        var signed = new Draft("CN=good").names(TlsCases.NAMES).selfSigned();
        good = new Identity(List.of(signed.certificate()), signed.keys().getPrivate());
        good.write(directory.resolve("good.crt"), directory.resolve("good.key"));
    }

    /**
     * Writes the verdicts.
     *
     * @param arguments a directory to work in, which gets the files {@code hosts} and {@code verdicts.txt}; for etcd's verdicts also
     *     the directory of its programs
     */
    public static void main(String[] arguments) throws IOException, GeneralSecurityException {
        var directory = Path.of(arguments[0]);
        var hosts = Files.writeString(
                directory.resolve("hosts"), "127.0.0.1 " + String.join(" ", TlsCases.HOST_NAMES) + "\n");
        System.setProperty("jdk.net.hosts.file", hosts.toString());
        PeerClient.prepareProcess();
        ((Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME)).setLevel(Level.ERROR);
        var verdicts = new TlsVerdicts(
                arguments.length > 1 ? new Store.Etcd(Path.of(arguments[1])) : new Store.RaftKv(), directory);
        try (var lines = Files.newBufferedWriter(directory.resolve("verdicts.txt"))) {
            for (var tested : TlsCases.all()) {
                lines.write(verdicts.decide(tested).entrySet().stream()
                        .map(verdict -> verdict.getKey() + "=" + (verdict.getValue() ? "yes" : "no"))
                        .collect(Collectors.joining(" ", tested.name() + " | ", "\n")));
                lines.flush();
            }
        }
    }

    private Map<Role, Boolean> decide(TlsCase tested) throws IOException, GeneralSecurityException {
        tested.identity().write(directory.resolve("tested.crt"), directory.resolve("tested.key"));
        new Identity(tested.trusted(), good.privateKey())
                .write(directory.resolve("trusted.crt"), directory.resolve("unused.key"));
        var verdicts = new EnumMap<Role, Boolean>(Role.class);
        if (!Collections.disjoint(tested.roles(), Set.of(Role.CLIENT, Role.PEER_IN))) {
            callServer(tested, verdicts);
        }
        for (var role : tested.roles()) {
            switch (role) {
                case CLIENT, PEER_IN -> {
                    // One server has decided both.
                }
                case OWN_SERVER -> verdicts.put(role, servesWith(tested));
                case SERVER, PEER_OUT, OWN_CLIENT -> verdicts.put(role, connects(tested, role));
            }
        }
        return verdicts;
    }

    private void callServer(TlsCase tested, Map<Role, Boolean> verdicts) throws IOException, GeneralSecurityException {
        var ports = FreePorts.pick(2);
        var caller = new Counterpart(tested.identity(), tested);
        var flags = serverFlags(ports, "good", "", file("--trusted-ca-file", "trusted.crt"), "--client-cert-auth");
        try (var server = store.serve(flags).orElse(null)) {
            verdicts.put(Role.CLIENT, server != null && caller.isServedBy(ports.get(0), false));
            verdicts.put(Role.PEER_IN, server != null && caller.isServedBy(ports.get(1), store.peersUseHttp2()));
        }
    }

    private boolean servesWith(TlsCase tested) throws IOException, GeneralSecurityException {
        var ports = FreePorts.pick(2);
        try (var server = store.serve(serverFlags(ports, "tested", "")).orElse(null)) {
            var caller = new Counterpart(good, tested);
            return server != null && caller.isServedBy(ports.get(0), false) && hasAllThatIsNeeded(caller, tested);
        }
    }

    /** Whether the chain that the store has presented is valid for both sides of a connection, if the one in its file is. */
    private boolean hasAllThatIsNeeded(Counterpart counterpart, TlsCase tested) {
        return isValid(counterpart.received()) || !isValid(tested.identity().chain());
    }

    private boolean isValid(List<X509Certificate> chain) {
        try {
            var trust = new AcceptedCertificates(new PemFile("", directory.resolve("trusted.crt")));
            trust.checkClientTrusted(chain.toArray(X509Certificate[]::new), "UNKNOWN");
            trust.checkServerTrusted(chain.toArray(X509Certificate[]::new), "UNKNOWN");
            return true;
        } catch (CertificateException refused) {
            return false;
        }
    }

    private boolean connects(TlsCase tested, Role role) throws IOException, GeneralSecurityException {
        try (var port = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
            var url = new Url(Url.Scheme.HTTPS, tested.host(), port.getLocalPort());
            boolean isOwn = role == Role.OWN_CLIENT;
            var tls = isOwn
                    ? TlsConfig.trusting(directory.resolve("good.crt"))
                            .identity(directory.resolve("tested.crt"), directory.resolve("tested.key"))
                    : TlsConfig.trusting(directory.resolve("trusted.crt"));
            try (var client = role == Role.PEER_OUT
                    ? store.callPeers(serverFlags(FreePorts.pick(2), "good", ",other=" + url))
                    : store.runClient(url, tls)) {
                var server = new Counterpart(isOwn ? good : tested.identity(), tested);
                return server.isUsedBy(port, client.hasEnded(), isOwn)
                        && (!isOwn || hasAllThatIsNeeded(server, tested));
            }
        }
    }

    /** The flags of a server, whose data directory is empty afterwards. */
    private List<String> serverFlags(List<Integer> ports, String identity, String otherMembers, String... more)
            throws IOException {
        var data = Files.createDirectories(directory.resolve("data"));
        try (var files = Files.walk(data)) {
            for (var file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
        var client = "https://127.0.0.1:" + ports.get(0);
        var peer = "https://127.0.0.1:" + ports.get(1);
        var flags = new ArrayList<>(List.of(
                "--name=n1",
                "--data-dir=" + data,
                "--listen-client-urls=" + client,
                "--advertise-client-urls=" + client,
                "--listen-peer-urls=" + peer,
                "--initial-advertise-peer-urls=" + peer,
                "--initial-cluster=n1=" + peer + otherMembers,
                "--heartbeat-interval=10",
                "--election-timeout=100",
                file("--cert-file", identity + ".crt"),
                file("--key-file", identity + ".key"),
                file("--peer-cert-file", "good.crt"),
                file("--peer-key-file", "good.key"),
                file("--peer-trusted-ca-file", "trusted.crt"),
                "--peer-client-cert-auth"));
        flags.addAll(List.of(more));
        return flags;
    }

    private String file(String flag, String name) {
        return flag + "=" + directory.resolve(name);
    }
}
