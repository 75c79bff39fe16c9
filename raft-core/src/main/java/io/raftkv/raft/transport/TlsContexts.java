package io.raftkv.raft.transport;

import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.raftkv.raft.tls.Identity;
import io.raftkv.raft.tls.PemFile;
import io.raftkv.raft.tls.Renewed;
import io.raftkv.raft.tls.RenewedSslContext;
import io.raftkv.raft.tls.SelfSigned;
import io.raftkv.raft.tls.TlsOptions;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * The TLS contexts for new connections. Uses Java's own TLS, which needs no native library.
 *
 * @param client for outgoing connections
 * @param server for incoming connections
 */
record TlsContexts(SslContext client, SslContext server) {

    /**
     * Reads the files; null if TLS is not used.
     *
     * @throws IllegalArgumentException if a file cannot be used, with the field and the file
     */
    static @Nullable TlsContexts of(PeerSecurity security) {
        return switch (security) {
            case PeerSecurity.Plaintext ignored -> null;
            case PeerSecurity.Tls tls -> renewed(tls);
            case PeerSecurity.Encrypted encrypted -> anonymous(encrypted.options());
        };
    }

    private static TlsContexts renewed(PeerSecurity.Tls tls) {
        var current = new Renewed<>(
                new PemFile("certificate", tls.certificate()),
                new PemFile("privateKey", tls.privateKey()),
                List.of(tls.trustedCa()),
                identity -> authenticated(identity, tls));
        return new TlsContexts(
                new RenewedSslContext(() -> current.get().client()),
                new RenewedSslContext(() -> current.get().server()));
    }

    private static TlsContexts authenticated(Identity identity, PeerSecurity.Tls tls) {
        var trusted = new PemFile("trustedCa", tls.trustedCa()).certificates();
        var clientAuth = switch (tls.clientAuth()) {
            case REQUIRED -> ClientAuth.REQUIRE;
            case NONE -> ClientAuth.NONE;
        };
        return pair(identity, tls.options(), context -> context.trustManager(trusted), clientAuth);
    }

    /** No peer checks this certificate, but TLS needs one. */
    private static TlsContexts anonymous(TlsOptions options) {
        return pair(
                SelfSigned.create("O=raft-kv", List.of("localhost"), Duration.ofDays(365)),
                options,
                context -> context.trustManager(InsecureTrustManagerFactory.INSTANCE),
                ClientAuth.NONE);
    }

    private static TlsContexts pair(
            Identity identity, TlsOptions options, UnaryOperator<SslContextBuilder> trust, ClientAuth clientAuth) {
        var client = SslContextBuilder.forClient().keyManager(identity.privateKey(), identity.chain());
        var server = SslContextBuilder.forServer(identity.privateKey(), identity.chain())
                .clientAuth(clientAuth);
        return new TlsContexts(build(trust.apply(client), options), build(trust.apply(server), options));
    }

    private static SslContext build(SslContextBuilder builder, TlsOptions options) {
        try {
            return options.applyTo(GrpcSslContexts.configure(builder, SslProvider.JDK))
                    .build();
        } catch (SSLException e) {
            throw new IllegalArgumentException("the certificates cannot be used for TLS: " + Addresses.reason(e), e);
        }
    }
}
