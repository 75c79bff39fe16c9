package io.raftkv.common.tls;

import io.netty.handler.ssl.NotSslRecordException;
import java.nio.channels.ClosedChannelException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.regex.Pattern;

/** Explains why a TLS handshake failed, in particular which of the two sides has refused the other's certificate. */
public final class HandshakeFailure {

    /** Java's message for an alert by which the other side has refused a certificate (RFC 8446, 6.2). */
    private static final Pattern REFUSAL = Pattern.compile(
            "[aA]lert: (bad_certificate|unsupported_certificate|certificate_(?!required)\\w+|unknown_ca)");

    /** The alert that Java sends if a connection is closed during its handshake. */
    private static final Pattern CANCELED = Pattern.compile("[aA]lert: user_canceled");

    private HandshakeFailure() {}

    /**
     * Whether the other side has only given up, so that nothing was refused. It may be stopping, or checking whether the port is
     * open.
     */
    public static boolean isAbandoned(Throwable failure) {
        return failure instanceof ClosedChannelException
                || CANCELED.matcher(String.valueOf(failure.getMessage())).find();
    }

    /**
     * The reason in a few words.
     *
     * @param failure the original error, without exceptions that wrap it
     * @param other what to call the other side, such as {@code the client}
     */
    public static String reason(Throwable failure, String other) {
        var message = failure.getMessage() == null ? failure.getClass().getSimpleName() : failure.getMessage();
        var refusal = REFUSAL.matcher(message);
        if (refusal.find()) {
            return other + " does not accept our certificate: " + refusal.group(1);
        }
        return switch (failure) {
            case NotSslRecordException _ -> other + " does not use TLS";
            case CertificateExpiredException _ -> other + "'s certificate has expired, " + message;
            case CertificateNotYetValidException _ -> other + "'s certificate is not valid yet, " + message;
            default -> message;
        };
    }
}
