package io.raftkv.server.api.port;

import io.netty.util.NetUtil;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Locale;

/** Compares the subject alternative names of a certificate with a name (RFC 9525). */
final class CertificateNames {

    private static final int DNS_NAME = 2;
    private static final int IP_ADDRESS = 7;

    private CertificateNames() {}

    /** Whether a certificate is valid for a host name or an IP address. */
    static boolean match(X509Certificate certificate, String host) {
        try {
            var names = certificate.getSubjectAlternativeNames();
            return names != null
                    && names.stream().anyMatch(name -> match((int) name.get(0), String.valueOf(name.get(1)), host));
        } catch (CertificateParsingException malformed) {
            return false;
        }
    }

    private static boolean match(int kind, String name, String host) {
        return switch (kind) {
            case DNS_NAME -> matchDns(name.toLowerCase(Locale.ROOT), host.toLowerCase(Locale.ROOT));
            case IP_ADDRESS -> {
                var address = NetUtil.createByteArrayFromIpAddressString(host);
                yield address != null && Arrays.equals(address, NetUtil.createByteArrayFromIpAddressString(name));
            }
            default -> false;
        };
    }

    /** A wildcard stands for exactly one label, the first. */
    private static boolean matchDns(String name, String host) {
        int dot = host.indexOf('.');
        return name.equals(host)
                || (dot > 0 && name.startsWith("*.") && name.substring(1).equals(host.substring(dot)));
    }
}
