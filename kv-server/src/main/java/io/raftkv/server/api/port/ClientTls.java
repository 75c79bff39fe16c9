package io.raftkv.server.api.port;

import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.raftkv.common.tls.AcceptedCertificates;
import io.raftkv.common.tls.Identity;
import io.raftkv.common.tls.PemFile;
import io.raftkv.common.tls.Renewed;
import io.raftkv.common.tls.RenewedSslContext;
import io.raftkv.common.tls.SelfSigned;
import io.raftkv.server.config.ClientSecurity;
import io.raftkv.server.config.ServerConfig;
import io.raftkv.server.config.StartRefusedException;
import io.raftkv.server.config.Url;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates the TLS context of the client and metrics ports. */
final class ClientTls {

    private static final Logger LOG = LoggerFactory.getLogger(ClientTls.class);

    /** What a port speaks, which decides what ALPN chooses for a client that offers both versions of HTTP. */
    enum Versions {
        /** A proxy sends gRPC in the version that was chosen, and that works only in HTTP/2. */
        BOTH(ApplicationProtocolNames.HTTP_2, ApplicationProtocolNames.HTTP_1_1),
        /** A client that offers only HTTP/2 still completes the handshake, so it does not blame the certificate. */
        HTTP_1(ApplicationProtocolNames.HTTP_1_1, ApplicationProtocolNames.HTTP_2);

        private final String first;
        private final String second;

        Versions(String first, String second) {
            this.first = first;
            this.second = second;
        }

        private ApplicationProtocolConfig alpn() {
            return new ApplicationProtocolConfig(
                    Protocol.ALPN,
                    SelectorFailureBehavior.NO_ADVERTISE,
                    SelectedListenerFailureBehavior.ACCEPT,
                    first,
                    second);
        }
    }

    private ClientTls() {}

    /**
     * Reads the files, or creates them if the certificate is generated. Empty if TLS is not used.
     *
     * @throws StartRefusedException if a file cannot be used, with its flag
     */
    static Optional<SslContext> contextOf(ServerConfig config, Versions versions) {
        try {
            return switch (config.clientSecurity()) {
                case ClientSecurity.Plaintext _ -> Optional.empty();
                case ClientSecurity.Tls tls -> Optional.of(renewed(tls, versions));
                case ClientSecurity.Generated generated -> Optional.of(renewed(generate(generated, config), versions));
            };
        } catch (IllegalArgumentException unusable) {
            throw new StartRefusedException(String.valueOf(unusable.getMessage()), unusable);
        }
    }

    private static SslContext renewed(ClientSecurity.Tls tls, Versions versions) {
        var others = new ArrayList<Path>();
        tls.clients().ifPresent(clients -> {
            others.add(clients.trustedCa());
            clients.revoked().ifPresent(others::add);
        });
        return new RenewedSslContext(new Renewed<>(
                new PemFile("--cert-file", tls.certificate()),
                new PemFile("--key-file", tls.privateKey()),
                others,
                identity -> context(identity, tls, versions)));
    }

    private static SslContext context(Identity identity, ClientSecurity.Tls tls, Versions versions) {
        var context = SslContextBuilder.forServer(identity.privateKey(), identity.chain());
        tls.clients()
                .ifPresent(clients -> context.clientAuth(ClientAuth.REQUIRE).trustManager(accepted(clients)));
        GrpcSslContexts.configure(context, SslProvider.JDK).applicationProtocolConfig(versions.alpn());
        try {
            return tls.options().applyTo(context).build();
        } catch (SSLException | IllegalArgumentException e) {
            throw new IllegalArgumentException("TLS cannot be used with these settings: " + e.getMessage(), e);
        }
    }

    private static AcceptedCertificates accepted(ClientSecurity.AcceptedClients clients) {
        return AcceptedCertificates.forChannels(
                new PemFile("--trusted-ca-file", clients.trustedCa()),
                clients.revoked().map(file -> new PemFile("--client-crl-file", file)),
                new AcceptedCertificates.Names("--client-cert-allowed-hostname", clients.hostnames()),
                AcceptedCertificates.Names.ANY);
    }

    /** Uses the files from an earlier start if they are still valid, because clients may have a copy of them. */
    private static ClientSecurity.Tls generate(ClientSecurity.Generated generated, ServerConfig config) {
        var certificate = ClientSecurity.Generated.certificate(config.dataDir());
        var files = new ClientSecurity.Tls(
                certificate,
                ClientSecurity.Generated.privateKey(config.dataDir()),
                Optional.empty(),
                generated.options());
        if (!isValid(files.certificate()) || !Files.exists(files.privateKey())) {
            var validity = Duration.ofDays(365L * generated.validity());
            try {
                Files.createDirectories(certificate.getParent());
                SelfSigned.create("O=raft-kv", hosts(config), validity).write(files.certificate(), files.privateKey());
            } catch (IOException e) {
                throw new StartRefusedException("--auto-tls: cannot write " + certificate + ": " + e.getMessage(), e);
            }
            LOG.warn(
                    "created a self-signed certificate, which clients can only trust if they have a copy"
                            + " certificate={} validDays={}",
                    files.certificate(),
                    validity.toDays());
        }
        return files;
    }

    private static boolean isValid(Path certificate) {
        try {
            if (Files.exists(certificate)) {
                new PemFile("--auto-tls", certificate).certificates().getFirst().checkValidity();
                return true;
            }
        } catch (CertificateException expired) {
            LOG.info(
                    "replacing the self-signed certificate certificate={} reason=\"{}\"",
                    certificate,
                    expired.getMessage());
        }
        return false;
    }

    private static List<String> hosts(ServerConfig config) {
        return Stream.concat(config.client().listen().stream(), config.client().advertise().stream())
                .map(Url::host)
                .distinct()
                .toList();
    }
}
