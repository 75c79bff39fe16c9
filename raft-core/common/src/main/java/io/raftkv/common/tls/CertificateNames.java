package io.raftkv.common.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.util.NetUtil;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Reads the names in a certificate. */
public final class CertificateNames {

    private static final String SUBJECT_ALTERNATIVE_NAME = "2.5.29.17";

    static final int DNS_NAME = Der.implicit(2);
    static final int IP_ADDRESS = Der.implicit(7);

    /** The DER encoding of 2.5.4.3, the object identifier of a common name. */
    private static final byte[] COMMON_NAME = {0x55, 4, 3};
    /** The tag of the version field, the only optional field before a certificate's subject. */
    private static final int VERSION = 0xa0;

    private static final int UTF8_STRING = 0x0c;
    private static final int NUMERIC_STRING = 0x12;
    private static final int PRINTABLE_STRING = 0x13;
    private static final int T61_STRING = 0x14;
    private static final int IA5_STRING = 0x16;
    private static final int BMP_STRING = 0x1e;

    private CertificateNames() {}

    /** Whether a certificate is valid for a host name or an IP address (RFC 9525). */
    public static boolean match(X509Certificate certificate, String host) {
        var address = NetUtil.createInetAddressFromIpAddressString(host);
        return address == null
                ? dnsNames(certificate).stream()
                        .anyMatch(name -> matchDns(name.toLowerCase(Locale.ROOT), host.toLowerCase(Locale.ROOT)))
                : addresses(certificate).contains(address.getHostAddress());
    }

    /** The host names among a certificate's subject alternative names. */
    public static List<String> dnsNames(X509Certificate certificate) {
        return alternativeNames(certificate, DNS_NAME)
                .map(name -> new String(name, ISO_8859_1))
                .toList();
    }

    /** The IP addresses among them. */
    public static List<String> addresses(X509Certificate certificate) {
        return alternativeNames(certificate, IP_ADDRESS)
                .filter(bytes -> bytes.length == 4 || bytes.length == 16)
                .map(bytes -> NetUtil.createInetAddressFromIpAddressString(NetUtil.bytesToIpAddress(bytes))
                        .getHostAddress())
                .toList();
    }

    /** Java's own method returns no names at all if it dislikes one of them, such as a relative URI. */
    static Stream<byte[]> alternativeNames(X509Certificate certificate, int tag) {
        var extension = certificate.getExtensionValue(SUBJECT_ALTERNATIVE_NAME);
        if (extension == null) {
            return Stream.empty();
        }
        try {
            return Der.decodeExtension(extension).stream()
                    .filter(name -> name.tag() == tag)
                    .map(Der::content);
        } catch (IllegalArgumentException | IndexOutOfBoundsException malformed) {
            return Stream.empty();
        }
    }

    /** A wildcard stands for exactly one label, the first. A host may end with a dot. */
    private static boolean matchDns(String name, String host) {
        var relative = host.endsWith(".") ? host.substring(0, host.length() - 1) : host;
        int dot = relative.indexOf('.');
        return name.equals(host)
                || name.equals(relative)
                || (dot > 0 && name.startsWith("*.") && name.substring(1).equals(relative.substring(dot)));
    }

    /**
     * The common name in a certificate. As in etcd, the last one counts if there are several, even within one element of
     * the name. Java's classes for names do not keep the order within an element.
     */
    public static String commonName(X509Certificate certificate) {
        try {
            var name = "";
            for (var element : Der.decode(subject(certificate).content())) {
                for (var attribute : Der.decode(element.content())) {
                    var typeAndValue = Der.decode(attribute.content());
                    if (Arrays.equals(typeAndValue.get(0).content(), COMMON_NAME)) {
                        name = text(typeAndValue.get(1));
                    }
                }
            }
            return name;
        } catch (CertificateEncodingException | IllegalArgumentException | IndexOutOfBoundsException malformed) {
            return "";
        }
    }

    /** The fields before the subject are the serial number, the signature's algorithm, the issuer and the validity. */
    private static Der subject(X509Certificate certificate) throws CertificateEncodingException {
        var content = Der.decode(certificate.getTBSCertificate()).getFirst().content();
        return Der.decode(content).stream()
                .filter(field -> field.tag() != VERSION)
                .skip(4)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("a certificate without a subject"));
    }

    private static String text(Der value) {
        return switch (value.tag()) {
            case UTF8_STRING, NUMERIC_STRING, PRINTABLE_STRING, IA5_STRING -> new String(value.content(), UTF_8);
            case T61_STRING -> new String(value.content(), ISO_8859_1);
            case BMP_STRING -> new String(value.content(), UTF_16BE);
            default -> "";
        };
    }
}
