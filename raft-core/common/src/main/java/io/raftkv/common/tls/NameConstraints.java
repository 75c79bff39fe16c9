package io.raftkv.common.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.security.cert.CertificateException;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * The names for which a CA may sign (RFC 5280, 4.2.1.10). As in etcd, they do not limit a common name, which may be a user's.
 *
 * <p>Java compares all names but those of hosts. For those it fails at an empty constraint, overlooks that a wildcard covers an
 * excluded host, and depends on its version if a constraint begins with a dot.
 *
 * @param permitted the names at the top of the permitted subtrees; an empty one stands for all names of its kind
 * @param excluded the same for the excluded subtrees
 */
record NameConstraints(List<Der> permitted, List<Der> excluded) {
    private static final String EXTENSION = "2.5.29.30";
    private static final int PERMITTED = Der.explicit(0);
    private static final int EXCLUDED = Der.explicit(1);

    private static final int EMAIL_ADDRESS = Der.implicit(1);
    private static final int DIRECTORY_NAME = Der.explicit(4);
    private static final int URI = Der.implicit(6);

    static boolean areIn(X509Certificate ca) {
        return ca.getExtensionValue(EXTENSION) != null;
    }

    /** Whether a CA permits all names of a certificate. False if they or its constraints are malformed. */
    static boolean permit(X509Certificate ca, X509Certificate certificate) {
        if (!areIn(ca)) {
            return true;
        }
        try {
            var fields = Der.decodeExtension(ca.getExtensionValue(EXTENSION));
            return new NameConstraints(bases(fields, PERMITTED), bases(fields, EXCLUDED)).permit(certificate);
        } catch (IOException | CertificateException | IllegalArgumentException | IndexOutOfBoundsException malformed) {
            return false;
        }
    }

    private static List<Der> bases(List<Der> fields, int tag) {
        return withTag(fields, tag)
                .flatMap(subtrees -> Der.decode(subtrees.content()).stream())
                .map(subtree -> Der.decode(subtree.content()).get(0))
                .toList();
    }

    private boolean permit(X509Certificate certificate) throws IOException, CertificateException {
        for (int kind : List.of(EMAIL_ADDRESS, URI, CertificateNames.IP_ADDRESS)) {
            if (CertificateNames.alternativeNames(certificate, kind).findAny().isPresent()
                    && constrains(kind)
                    && !(areAllReadByJava(certificate) && javaPermits(certificate, kind))) {
                return false;
            }
        }
        return (!constrains(DIRECTORY_NAME) || javaPermits(certificate, DIRECTORY_NAME)) && permitsHosts(certificate);
    }

    private boolean constrains(int kind) {
        return Stream.concat(withTag(permitted, kind), withTag(excluded, kind))
                .findAny()
                .isPresent();
    }

    /** Java sees no names if it cannot parse one, and would let an IPv4 address pass as the IPv6 address that embeds it. */
    private static boolean areAllReadByJava(X509Certificate certificate) throws IOException, CertificateException {
        for (var address : CertificateNames.alternativeNames(certificate, CertificateNames.IP_ADDRESS)
                .toList()) {
            if (address.length > 4 && InetAddress.getByAddress(address) instanceof Inet4Address) {
                return false;
            }
        }
        return certificate.getSubjectAlternativeNames() != null;
    }

    private boolean javaPermits(X509Certificate certificate, int kind) throws IOException {
        if (hasEmpty(excluded, kind)) {
            return false;
        }
        var selector = new X509CertSelector();
        selector.setNameConstraints(Der.encode(
                Der.SEQUENCE,
                subtrees(PERMITTED, hasEmpty(permitted, kind) ? List.of() : permitted, kind),
                subtrees(EXCLUDED, excluded, kind)));
        return selector.match(certificate);
    }

    private static boolean hasEmpty(List<Der> bases, int kind) {
        return withTag(bases, kind).anyMatch(base -> base.content().length == 0);
    }

    private static byte[] subtrees(int tag, List<Der> bases, int kind) {
        var subtrees = withTag(bases, kind)
                .map(base -> Der.encode(Der.SEQUENCE, Der.encode(kind, base.content())))
                .toArray(byte[][]::new);
        return subtrees.length == 0 ? new byte[0] : Der.encode(tag, subtrees);
    }

    private boolean permitsHosts(X509Certificate certificate) {
        var allowed = domains(permitted);
        var forbidden = domains(excluded);
        return forbidden.stream().noneMatch(host -> CertificateNames.match(certificate, host))
                && CertificateNames.dnsNames(certificate).stream()
                        .allMatch(host -> (allowed.isEmpty() || isWithin(host, allowed)) && !isWithin(host, forbidden));
    }

    private static List<String> domains(List<Der> bases) {
        return withTag(bases, CertificateNames.DNS_NAME)
                .map(base -> new String(base.content(), ISO_8859_1).toLowerCase(Locale.ROOT))
                .toList();
    }

    /** A domain that begins with a dot contains only the names below it. */
    private static boolean isWithin(String host, List<String> domains) {
        var name = host.toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
        return domains.stream()
                .anyMatch(domain -> domain.isEmpty()
                        || name.equals(domain)
                        || name.endsWith(domain.startsWith(".") ? domain : "." + domain));
    }

    private static Stream<Der> withTag(List<Der> elements, int tag) {
        return elements.stream().filter(element -> element.tag() == tag);
    }
}
