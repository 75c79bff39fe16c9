package io.raftkv.client.internal;

import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.raftkv.client.TlsConfig;
import io.raftkv.common.tls.AcceptedCertificates;
import io.raftkv.common.tls.Identity;
import io.raftkv.common.tls.PemFile;
import java.security.cert.X509Certificate;
import java.time.Instant;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * The content of the files of a {@link TlsConfig}.
 *
 * @param ssl for new connections
 * @param own the client's certificate, null if it has none
 */
public record TlsContext(
        TlsConfig config, SslContext ssl, @Nullable X509Certificate own) {

    /**
     * Reads the files.
     *
     * @throws IllegalArgumentException if a file cannot be used, with its path
     */
    public static TlsContext read(TlsConfig config) {
        var context = GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK);
        if (config.serverCheck() == TlsConfig.ServerCheck.OFF) {
            context.trustManager(InsecureTrustManagerFactory.INSTANCE);
        } else {
            context.trustManager(config.trustedCa()
                    .map(file -> new AcceptedCertificates(new PemFile("", file)))
                    .orElseGet(AcceptedCertificates::ofJava));
        }
        var own = config.identity().map(files -> identify(context, files)).orElse(null);
        try {
            return new TlsContext(config, context.build(), own);
        } catch (SSLException | IllegalArgumentException e) {
            throw new IllegalArgumentException("TLS cannot be used with these files: " + e.getMessage(), e);
        }
    }

    /**
     * Reads the files again, which may have been renewed. Returns this context if they cannot be used, perhaps because
     * they are just being replaced, or if the client's new certificate is not valid but this one still is.
     */
    public TlsContext renewed() {
        try {
            var renewed = read(config);
            return renewed.invalidity().isEmpty() || !invalidity().isEmpty() ? renewed : this;
        } catch (IllegalArgumentException unusable) {
            return this;
        }
    }

    /** Why servers refuse the client's certificate now, with its file and the date; empty if it is valid or missing. */
    public String invalidity() {
        if (own == null) {
            return "";
        }
        var file = config.identity().map(TlsConfig.Identity::certificate).orElseThrow();
        var now = Instant.now();
        var from = own.getNotBefore().toInstant();
        var until = own.getNotAfter().toInstant();
        if (now.isBefore(from)) {
            return "the client's certificate " + file + " is not valid before " + from;
        }
        return now.isAfter(until) ? "the client's certificate " + file + " expired on " + until : "";
    }

    /** Uses the first certificate that belongs to the key, whatever else the files contain. */
    private static X509Certificate identify(SslContextBuilder context, TlsConfig.Identity files) {
        var certificates = new PemFile("", files.certificate()).certificates();
        for (var candidate : certificates) {
            var key = new PemFile("", files.privateKey()).privateKeyOf(candidate.getPublicKey());
            if (key != null) {
                context.keyManager(key, Identity.chainOf(candidate, certificates));
                return candidate;
            }
        }
        throw new IllegalArgumentException(
                files.privateKey() + " does not have the private key of a certificate in " + files.certificate());
    }
}
