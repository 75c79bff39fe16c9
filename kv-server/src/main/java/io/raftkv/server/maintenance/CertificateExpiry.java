package io.raftkv.server.maintenance;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.raftkv.server.config.ServerConfig;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns once a day if a certificate of this server expires soon, has expired or is not valid yet, and provides metrics
 * of when they are valid. Also reports renewed files that cannot be used: connections between members last so long that
 * nothing else would read these before the next start. The files are read each time, because they may have been renewed.
 */
public final class CertificateExpiry {

    private static final Logger LOG = LoggerFactory.getLogger(CertificateExpiry.class);

    private static final Duration SOON = Duration.ofDays(30);

    /**
     * If a certificate is valid only for a short time, warnings begin in its last quarter. Programs that renew
     * certificates by themselves do so earlier, so a warning means that they have failed.
     */
    private static final int SHARE = 4;

    private final List<TlsFiles> certificates;

    /** By port, what {@link #checkFiles} has found the last time. */
    private final Map<String, String> problems = new HashMap<>();

    private boolean isStarting = true;

    /** Finds the certificates of this configuration. */
    public CertificateExpiry(ServerConfig config) {
        certificates = TlsFiles.of(config);
    }

    /** Registers three gauges for each certificate. */
    public void register(MeterRegistry registry) {
        for (var own : certificates) {
            Gauge.builder("raftkv.certificate.start.timestamp", () -> seconds(own, X509Certificate::getNotBefore))
                    .description("When the certificate of the expiry timestamp becomes valid, in seconds since 1970")
                    .baseUnit("seconds")
                    .tag("port", own.port())
                    .register(registry);
            Gauge.builder("raftkv.certificate.expiry.timestamp", () -> seconds(own, X509Certificate::getNotAfter))
                    .description(
                            "When the server's certificate expires, or one of its CAs if that is more urgent, in seconds since 1970")
                    .baseUnit("seconds")
                    .tag("port", own.port())
                    .register(registry);
            Gauge.builder("raftkv.tls.files.usable", () -> own.problem().isEmpty() ? 1 : 0)
                    .description("0 if the port's TLS files, as they are now, would fail at the next start")
                    .tag("port", own.port())
                    .register(registry);
        }
    }

    private static double seconds(TlsFiles own, Function<X509Certificate, Date> time) {
        try {
            return time.apply(mostUrgent(own.chain(), Instant.now()))
                    .toInstant()
                    .getEpochSecond();
        } catch (IllegalArgumentException unusable) {
            LOG.debug("could not read when a certificate is valid reason=\"{}\"", unusable.getMessage());
            return Double.NaN;
        }
    }

    /**
     * The certificate that expires first, preferring those that need a warning. A short-lived certificate that is renewed in time
     * must not hide the expiry of its CA.
     */
    static X509Certificate mostUrgent(List<X509Certificate> chain, Instant now) {
        return Collections.min(
                chain,
                Comparator.comparing(
                                (X509Certificate each) -> warning(each, now).isEmpty())
                        .thenComparing(X509Certificate::getNotAfter));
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

    /** Warns once of each problem of the files, and returns whether to check again. One thread must call this regularly. */
    public boolean checkFiles() {
        for (var own : certificates) {
            var problem = own.problem();
            if (!problem.equals(problems.put(own.port(), problem)) && !problem.isEmpty()) {
                LOG.warn("fix the TLS files before this server or a peer restarts reason=\"{}\"", problem);
            }
        }
        return !certificates.isEmpty();
    }

    private static void look(TlsFiles own) {
        try {
            var chain = own.chain();
            for (var ca : chain.subList(1, chain.size())) {
                var warning = warning(ca, Instant.now());
                if (!warning.isEmpty()) {
                    LOG.warn(
                            "the certificate of the authority {}, on which {} ({}) depends, {}; renew it",
                            ca.getSubjectX500Principal(),
                            own.file().path(),
                            own.file().setting(),
                            warning);
                }
            }
            var warning = warning(chain.getFirst(), Instant.now());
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
