package io.raftkv.server.config;

import io.raftkv.common.tls.AcceptedCertificates.Names;
import io.raftkv.common.tls.PemFile;
import io.raftkv.raft.internal.transport.PeerTlsPolicy;
import io.raftkv.raft.tls.TlsOptions;
import io.raftkv.raft.transport.PeerSecurity;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** The flags for TLS. */
public final class TlsFlags {
    static final Flag.Table FLAGS = new Flag.Table();

    public static final Flag CERT_FILE = FLAGS.text(
            "--cert-file",
            "FILE",
            "The server's certificate for clients, in PEM. Required for https:// client and metrics URLs.");
    public static final Flag KEY_FILE =
            FLAGS.text("--key-file", "FILE", "The private key of that certificate, in PEM without a password.");
    static final Flag TRUSTED_CA_FILE = FLAGS.text(
            "--trusted-ca-file",
            "FILE",
            "The certificate authorities that sign the clients' certificates, in PEM. With it, clients need a"
                    + " certificate.");
    static final Flag CLIENT_CERT_AUTH = FLAGS.off(
            "--client-cert-auth",
            "Require a certificate from clients, whose common name is the name of their user. Needs"
                    + " --trusted-ca-file.");
    static final Flag CLIENT_CRL_FILE = FLAGS.text(
            "--client-crl-file", "FILE", "Revoked certificates of clients, as a certificate revocation list.");
    static final Flag CLIENT_CERT_ALLOWED_HOSTNAME = FLAGS.text(
            "--client-cert-allowed-hostname",
            "NAME,...",
            "Accept only clients whose certificate is valid for one of these names or addresses.");
    public static final Flag AUTO_TLS = FLAGS.off(
            "--auto-tls",
            "Use a self-signed certificate for clients, if --cert-file is not set. The server creates it in the data"
                    + " directory.");
    static final Flag SELF_SIGNED_CERT_VALIDITY = FLAGS.number(
            "--self-signed-cert-validity", "YEARS", 1, "For how long the certificate of --auto-tls is valid.");
    public static final Flag PEER_CERT_FILE = FLAGS.text(
            "--peer-cert-file",
            "FILE",
            "This member's certificate for connections between members, in PEM. With an http:// peer URL,"
                    + " the member also accepts plain text, while the cluster switches to TLS.");
    public static final Flag PEER_KEY_FILE =
            FLAGS.text("--peer-key-file", "FILE", "The private key of that certificate, in PEM without a password.");
    static final Flag PEER_TRUSTED_CA_FILE = FLAGS.text(
            "--peer-trusted-ca-file",
            "FILE",
            "The certificate authorities that sign the members' certificates, in PEM. With it, members that connect"
                    + " need a certificate.");
    static final Flag PEER_CLIENT_CERT_AUTH =
            FLAGS.off("--peer-client-cert-auth", "Refuse to start without --peer-trusted-ca-file.");
    static final Flag PEER_CLIENT_CERT_FILE = FLAGS.text(
            "--peer-client-cert-file",
            "FILE",
            "The certificate with which this member connects to others. Default: --peer-cert-file");
    static final Flag PEER_CLIENT_KEY_FILE =
            FLAGS.text("--peer-client-key-file", "FILE", "The private key of that certificate.");
    static final Flag PEER_CERT_ALLOWED_CN = FLAGS.text(
            "--peer-cert-allowed-cn",
            "NAME,...",
            "Accept only members whose certificate has one of these common names.");
    static final Flag PEER_CERT_ALLOWED_HOSTNAME = FLAGS.text(
            "--peer-cert-allowed-hostname",
            "NAME,...",
            "Accept only members whose certificate is valid for one of these names or addresses.");
    static final Flag PEER_CRL_FILE =
            FLAGS.text("--peer-crl-file", "FILE", "Revoked certificates of members, as a certificate revocation list.");
    static final Flag PEER_SKIP_CLIENT_SAN_VERIFICATION = FLAGS.off(
            "--peer-skip-client-san-verification",
            "Accept a member's certificate from any address, not only from the hosts that it names. Needed behind NAT or a"
                    + " proxy.");
    static final Flag PEER_AUTO_TLS = FLAGS.off(
            "--peer-auto-tls",
            "Encrypt connections between members without certificates, if --peer-cert-file is not set. Anyone who can"
                    + " reach a peer URL can still pose as a member.");
    static final Flag TLS_MIN_VERSION = FLAGS.text(
            "--tls-min-version", "VERSION", "TLS1.2", "The lowest accepted version of TLS: TLS1.2 or TLS1.3.");
    static final Flag TLS_MAX_VERSION = FLAGS.text(
            "--tls-max-version", "VERSION", "TLS1.3", "The highest accepted version of TLS: TLS1.2 or TLS1.3.");
    static final Flag CIPHER_SUITES = FLAGS.text(
            "--cipher-suites",
            "NAME,...",
            "The accepted cipher suites of TLS. If no suite of TLS 1.3 is among them, that version uses its own."
                    + " Default: all that are considered secure");

    /** Go's name for a suite, which etcd's users write, and the standard one. */
    private static final String GO_CHACHA20 = "_WITH_CHACHA20_POLY1305";

    /** The suites that encrypt the session's key with the server's RSA key. */
    private static final String WITHOUT_FORWARD_SECRECY = "TLS_RSA_";

    private static final List<String> SUITES_OF_TLS_1_3 =
            List.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256");

    private static final String TLS_1_2 = "TLSv1.2";
    private static final String TLS_1_3 = "TLSv1.3";

    private final FlagValues values;

    TlsFlags(FlagValues values) {
        this.values = values;
    }

    /**
     * How client and metrics ports are secured.
     *
     * @throws StartRefusedException if a setting is missing, or would have no effect
     */
    ClientSecurity clientSecurity() {
        var certificate = pathOrNull(CERT_FILE);
        var key = pathOrNull(KEY_FILE);
        var clients = acceptedClients();
        if (certificate != null && key != null) {
            return new ClientSecurity.Tls(certificate, key, clients, options());
        }
        if (certificate != null || key != null) {
            throw new StartRefusedException("--cert-file and --key-file are both required for TLS");
        }
        if (clients.isPresent()) {
            throw new StartRefusedException(
                    "--trusted-ca-file has no effect without --cert-file and --key-file: set them, too");
        }
        return values.isOn(AUTO_TLS)
                ? new ClientSecurity.Generated(validity(), options())
                : new ClientSecurity.Plaintext();
    }

    private Optional<ClientSecurity.AcceptedClients> acceptedClients() {
        var trusted = pathOrNull(TRUSTED_CA_FILE);
        var hostnames = names(CLIENT_CERT_ALLOWED_HOSTNAME).allowed();
        var revoked = pathOrNull(CLIENT_CRL_FILE);
        if (trusted != null) {
            return Optional.of(new ClientSecurity.AcceptedClients(trusted, Optional.ofNullable(revoked), hostnames));
        }
        var vain = values.isOn(CLIENT_CERT_AUTH)
                ? CLIENT_CERT_AUTH
                : revoked != null ? CLIENT_CRL_FILE : hostnames.isEmpty() ? null : CLIENT_CERT_ALLOWED_HOSTNAME;
        if (vain != null) {
            throw new StartRefusedException(vain.name()
                    + " needs --trusted-ca-file, the certificate authorities that sign the clients' certificates");
        }
        return Optional.empty();
    }

    private int validity() {
        int years = values.intNumber(SELF_SIGNED_CERT_VALIDITY);
        if (years < 1 || years > 100) {
            throw new StartRefusedException(
                    SELF_SIGNED_CERT_VALIDITY.name() + " " + years + ": must be between 1 and 100 (years)");
        }
        return years;
    }

    /**
     * How connections between members are secured.
     *
     * @throws StartRefusedException if a setting is missing, or would have no effect
     */
    PeerSecurity peerSecurity(PeerTlsPolicy policy) {
        var certificate = pathOrNull(PEER_CERT_FILE);
        var key = pathOrNull(PEER_KEY_FILE);
        var caCertificates = pathOrNull(PEER_TRUSTED_CA_FILE);
        boolean needsCa = values.isOn(PEER_CLIENT_CERT_AUTH) || policy.restrictsPeers();
        if (certificate == null
                && key == null
                && caCertificates == null
                && !needsCa
                && policy.clientFiles().isEmpty()) {
            return values.isOn(PEER_AUTO_TLS) ? new PeerSecurity.Encrypted(options()) : new PeerSecurity.Plaintext();
        }
        if (certificate == null || key == null || caCertificates == null) {
            throw new StartRefusedException(
                    "--peer-cert-file, --peer-key-file and --peer-trusted-ca-file are all required for TLS between members");
        }
        return new PeerSecurity.Tls(certificate, key, caCertificates, PeerSecurity.ClientAuth.REQUIRED, options());
    }

    /** The further settings for a member that listens at this peer URL. */
    PeerTlsPolicy peerTlsPolicy(Url listen) {
        var certificate = pem(PEER_CLIENT_CERT_FILE);
        var key = pem(PEER_CLIENT_KEY_FILE);
        if (certificate.isPresent() != key.isPresent()) {
            throw new StartRefusedException("--peer-client-cert-file and --peer-client-key-file need each other");
        }
        boolean hasTls = pem(PEER_CERT_FILE).isPresent() || values.isOn(PEER_AUTO_TLS);
        return new PeerTlsPolicy(
                certificate.map(file -> new PeerTlsPolicy.ClientFiles(file, key.orElseThrow())),
                pem(PEER_CRL_FILE),
                names(PEER_CERT_ALLOWED_HOSTNAME),
                names(PEER_CERT_ALLOWED_CN),
                hasTls && listen.scheme() == Url.Scheme.HTTP,
                pem(PEER_TRUSTED_CA_FILE).isPresent() && !values.isOn(PEER_SKIP_CLIENT_SAN_VERIFICATION));
    }

    private Optional<PemFile> pem(Flag flag) {
        return Optional.ofNullable(pathOrNull(flag)).map(path -> new PemFile(flag.name(), path));
    }

    private Names names(Flag flag) {
        var text = values.textOrNull(flag);
        if (text == null) {
            return Names.ANY;
        }
        if (list(flag).isEmpty() || list(flag).contains("")) {
            throw new StartRefusedException(flag.name() + " '" + text + "': a name is empty");
        }
        return new Names(flag.name(), list(flag));
    }

    private TlsOptions options() {
        var min = version(TLS_MIN_VERSION);
        var max = version(TLS_MAX_VERSION);
        if (min.compareTo(max) > 0) {
            throw new StartRefusedException("--tls-min-version is higher than --tls-max-version");
        }
        var versions = min.equals(max) ? List.of(min) : List.of(min, max);
        return new TlsOptions(versions, cipherSuites(versions));
    }

    private String version(Flag flag) {
        var text = values.text(flag);
        return switch (text.isEmpty() ? String.valueOf(flag.defaultValue()) : text) {
            case "TLS1.2" -> TLS_1_2;
            case "TLS1.3" -> TLS_1_3;
            default -> throw new StartRefusedException(flag.name() + " '" + text + "': expected TLS1.2 or TLS1.3");
        };
    }

    private List<String> cipherSuites(List<String> versions) {
        var suites = new ArrayList<String>();
        for (var name : list(CIPHER_SUITES)) {
            var standard = name.endsWith(GO_CHACHA20) ? name + "_SHA256" : name;
            if (!supportedSuites().contains(standard)) {
                var reason = name.startsWith(WITHOUT_FORWARD_SECRECY)
                        ? "newer versions of Java switch off all suites " + WITHOUT_FORWARD_SECRECY
                                + "..., because a stolen key could decrypt recorded connections; leave them out"
                        : "unknown or insecure";
                throw new StartRefusedException(CIPHER_SUITES.name() + " '" + name + "': " + reason + "; supported are "
                        + String.join(", ", supportedSuites()));
            }
            suites.add(standard);
        }
        boolean hasOnlyOlder = !suites.isEmpty() && suites.stream().noneMatch(SUITES_OF_TLS_1_3::contains);
        if (hasOnlyOlder && !versions.contains(TLS_1_2)) {
            throw new StartRefusedException(
                    CIPHER_SUITES.name() + " has no cipher suite of TLS 1.3, but only this version is accepted");
        }
        if (hasOnlyOlder && versions.contains(TLS_1_3)) {
            suites.addAll(SUITES_OF_TLS_1_3);
        }
        return suites;
    }

    private static List<String> supportedSuites() {
        try {
            return Arrays.stream(
                            SSLContext.getDefault().getDefaultSSLParameters().getCipherSuites())
                    .filter(name -> !name.endsWith("_SCSV"))
                    .toList();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has a default TLS context", e);
        }
    }

    private @Nullable Path pathOrNull(Flag flag) {
        var text = values.textOrNull(flag);
        return text == null ? null : Path.of(text);
    }

    private List<String> list(Flag flag) {
        var text = values.textOrNull(flag);
        return text == null || text.isBlank()
                ? List.of()
                : Arrays.stream(text.split(",")).map(String::strip).toList();
    }
}
