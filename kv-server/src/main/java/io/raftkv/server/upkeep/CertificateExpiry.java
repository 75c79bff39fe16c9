package io.raftkv.server.upkeep;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.raftkv.raft.tls.Identity;
import io.raftkv.raft.tls.PemFile;
import io.raftkv.raft.transport.PeerSecurity;
import io.raftkv.server.config.ClientSecurity;
import io.raftkv.server.config.Flag;
import io.raftkv.server.config.ServerConfig;
import io.raftkv.server.config.TlsFlags;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns once a day if a certificate of this server expires soon, has expired or is not valid yet, and provides metrics
 * of when they are valid. The files are read each time, because they may have been renewed.
 */
public final class CertificateExpiry {

    private static final Logger LOG = LoggerFactory.getLogger(CertificateExpiry.class);

    private static final Duration SOON = Duration.ofDays(30);

    /**
     * If a certificate is valid only for a short time, warnings begin in its last quarter. Programs that renew
     * certificates by themselves do so earlier, so a warning means that they have failed.
     */
    private static final int SHARE = 4;

    /** The files with the certificate of a port and its key. */
    private record Own(String port, PemFile file, PemFile privateKey) {

        /** Reads it, and throws {@link IllegalArgumentException} if the files cannot be used. */
        X509Certificate certificate() {
            return Identity.read(file, privateKey).certificate();
        }

        boolean isGenerated() {
            return file.setting().equals(TlsFlags.AUTO_TLS.name());
        }
    }

    private final List<Own> certificates = new ArrayList<>();

    private boolean isStarting = true;

    /** Finds the certificates of this configuration. */
    public CertificateExpiry(ServerConfig config) {
        switch (config.clientSecurity()) {
            case ClientSecurity.Tls tls ->
                certificates.add(
                        own("client", TlsFlags.CERT_FILE, tls.certificate(), TlsFlags.KEY_FILE, tls.privateKey()));
            case ClientSecurity.Generated ignored -> {
                var certificate = ClientSecurity.Generated.certificate(config.dataDir());
                var privateKey = ClientSecurity.Generated.privateKey(config.dataDir());
                certificates.add(own("client", TlsFlags.AUTO_TLS, certificate, TlsFlags.AUTO_TLS, privateKey));
            }
            case ClientSecurity.Plaintext ignored -> {
                // There is no certificate.
            }
        }
        if (config.peerSecurity() instanceof PeerSecurity.Tls tls) {
            certificates.add(
                    own("peer", TlsFlags.PEER_CERT_FILE, tls.certificate(), TlsFlags.PEER_KEY_FILE, tls.privateKey()));
        }
    }

    private static Own own(String port, Flag certificateFlag, Path certificate, Flag keyFlag, Path privateKey) {
        return new Own(port, new PemFile(certificateFlag.name(), certificate), new PemFile(keyFlag.name(), privateKey));
    }

    /** Registers two gauges for each certificate. */
    public void register(MeterRegistry registry) {
        for (var own : certificates) {
            Gauge.builder("raftkv.certificate.start.timestamp", () -> seconds(own, X509Certificate::getNotBefore))
                    .description("When the server's certificate becomes valid, in seconds since 1970")
                    .baseUnit("seconds")
                    .tag("port", own.port())
                    .register(registry);
            Gauge.builder("raftkv.certificate.expiry.timestamp", () -> seconds(own, X509Certificate::getNotAfter))
                    .description("When the server's certificate expires, in seconds since 1970")
                    .baseUnit("seconds")
                    .tag("port", own.port())
                    .register(registry);
        }
    }

    private static double seconds(Own own, Function<X509Certificate, Date> time) {
        try {
            return time.apply(own.certificate()).toInstant().getEpochSecond();
        } catch (IllegalArgumentException unusable) {
            LOG.debug("could not read when a certificate is valid reason=\"{}\"", unusable.getMessage());
            return Double.NaN;
        }
    }

    /** Checks once, and returns whether to check again. One thread must call this at the start, and then daily. */
    public boolean look() {
        for (var own : certificates) {
            // If a generated certificate has expired, this start will replace it.
            if (!isStarting || !own.isGenerated()) {
                look(own);
            }
        }
        isStarting = false;
        return !certificates.isEmpty();
    }

    private static void look(Own own) {
        try {
            var warning = warning(own.certificate(), Instant.now());
            if (!warning.isEmpty()) {
                LOG.warn(
                        "the certificate {} ({}) {}; {}",
                        own.file().path(),
                        own.file().setting(),
                        warning,
                        own.isGenerated()
                                ? "for a new one, delete it and restart this server, then copy it to the clients again"
                                : "to renew it, replace the files, without a restart");
            }
        } catch (IllegalArgumentException unusable) {
            LOG.debug("could not check when a certificate expires reason=\"{}\"", unusable.getMessage());
        }
    }

    /** What is wrong with the validity of a certificate, or will be soon; or an empty string. */
    static String warning(X509Certificate certificate, Instant now) {
        var from = certificate.getNotBefore().toInstant();
        var until = certificate.getNotAfter().toInstant();
        if (now.isBefore(from)) {
            return "is not valid before " + from + " and is refused until then, or this machine's clock is wrong";
        }
        if (now.isAfter(until)) {
            return "expired on " + until + " and is refused";
        }
        var share = Duration.between(from, until).dividedBy(SHARE);
        var soon = share.compareTo(SOON) < 0 ? share : SOON;
        return now.isBefore(until.minus(soon)) ? "" : "expires on " + until;
    }
}
