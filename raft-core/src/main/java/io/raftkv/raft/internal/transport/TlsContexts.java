package io.raftkv.raft.internal.transport;

import io.grpc.Status;
import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.raftkv.common.tls.AcceptedCertificates;
import io.raftkv.common.tls.Identity;
import io.raftkv.common.tls.PemFile;
import io.raftkv.common.tls.Renewed;
import io.raftkv.common.tls.RenewedSslContext;
import io.raftkv.common.tls.SelfSigned;
import io.raftkv.raft.tls.TlsOptions;
import io.raftkv.raft.transport.PeerSecurity;
import java.net.ConnectException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** The TLS contexts for new connections. Uses Java's own TLS, which needs no native library. Thread-safe. */
public final class TlsContexts {
    private final SslContext client;
    private final SslContext server;
    private final boolean allowsPlaintext;

    /** If plain text is allowed: {@code host:port} of the peers that get TLS, because plain text has failed. */
    private final Set<String> needTls = ConcurrentHashMap.newKeySet();

    private TlsContexts(SslContext client, SslContext server, PeerTlsPolicy policy) {
        this.client = client;
        this.server = server;
        this.allowsPlaintext = policy.allowsPlaintext();
    }

    /**
     * Reads the files; null if TLS is not used.
     *
     * @throws IllegalArgumentException if a file cannot be used, with the field and the file
     */
    static @Nullable TlsContexts of(PeerSecurity security, PeerTlsPolicy policy) {
        return switch (security) {
            case PeerSecurity.Plaintext _ -> null;
            case PeerSecurity.Tls tls -> authenticated(tls, policy);
            case PeerSecurity.Encrypted encrypted -> anonymous(encrypted.options(), policy);
        };
    }

    /** For incoming connections. */
    SslContext server() {
        return server;
    }

    /** For outgoing connections. */
    SslContext client() {
        return client;
    }

    /** See {@link PeerTlsPolicy#allowsPlaintext}. */
    boolean allowsPlaintext() {
        return allowsPlaintext;
    }

    /** For the next connection to a peer's {@code host:port}; null for plain text. */
    public @Nullable SslContext clientFor(String peer) {
        return allowsPlaintext && !needTls.contains(peer) ? null : client;
    }

    /**
     * Lets the next connection to a peer try the other protocol, if both are allowed and something listens there. The cause does not
     * matter, because a peer that speaks the other protocol just closes the connection.
     *
     * @param used what {@link #clientFor} returned for the attempt that has failed
     * @return whether the next connection differs
     */
    public boolean fallBack(String peer, @Nullable SslContext used, Status failure) {
        if (!allowsPlaintext || failure.getCause() instanceof ConnectException) {
            return false;
        }
        if (used == null) {
            needTls.add(peer);
        } else {
            needTls.remove(peer);
        }
        return true;
    }

    private static TlsContexts authenticated(PeerSecurity.Tls tls, PeerTlsPolicy policy) {
        var certificate = new PemFile("certificate", tls.certificate());
        var privateKey = new PemFile("privateKey", tls.privateKey());
        var trustedCa = new PemFile("trustedCa", tls.trustedCa());
        var others = Stream.concat(Stream.of(trustedCa), policy.revoked().stream())
                .map(PemFile::path)
                .toList();
        var clientAuth = tls.clientAuth() == PeerSecurity.ClientAuth.REQUIRED ? ClientAuth.REQUIRE : ClientAuth.NONE;
        UnaryOperator<SslContextBuilder> trust = context -> context.trustManager(AcceptedCertificates.forChannels(
                trustedCa, policy.revoked(), policy.hostnames(), policy.commonNames()));
        Function<Identity, Pair> contexts = identity -> pair(identity, tls.options(), trust, clientAuth);
        var incoming = new Renewed<>(certificate, privateKey, others, contexts);
        var outgoing = policy.clientFiles()
                .map(files -> new Renewed<>(files.certificate(), files.privateKey(), others, contexts))
                .orElse(incoming);
        return new TlsContexts(
                new RenewedSslContext(() -> outgoing.get().client()),
                new RenewedSslContext(() -> incoming.get().server()),
                policy);
    }

    /** No peer checks this certificate, but TLS needs one. */
    private static TlsContexts anonymous(TlsOptions options, PeerTlsPolicy policy) {
        var contexts = pair(
                SelfSigned.create("O=raft-kv", List.of("localhost"), Duration.ofDays(365)),
                options,
                context -> context.trustManager(InsecureTrustManagerFactory.INSTANCE),
                ClientAuth.NONE);
        return new TlsContexts(contexts.client(), contexts.server(), policy);
    }

    private record Pair(SslContext client, SslContext server) {}

    private static Pair pair(
            Identity identity, TlsOptions options, UnaryOperator<SslContextBuilder> trust, ClientAuth clientAuth) {
        var client = SslContextBuilder.forClient().keyManager(identity.privateKey(), identity.chain());
        var server = SslContextBuilder.forServer(identity.privateKey(), identity.chain())
                .clientAuth(clientAuth);
        return new Pair(build(trust.apply(client), options), build(trust.apply(server), options));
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
