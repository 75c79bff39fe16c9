package io.raftkv.common.tls;

import java.security.GeneralSecurityException;
import java.security.cert.CertPathBuilder;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidator;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertStore;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.CollectionCertStoreParameters;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Validates chains of certificates with Java's PKIX, and reaches the verdicts of etcd.
 *
 * <p>Java's trust manager would not. It refuses key usages that etcd ignores. It also treats a trusted CA as only a name and a key, so
 * it ignores what that CA's certificate restricts: its validity, names, usages and path length.
 *
 * @param certificates the trusted certificates, which need not be self-signed
 */
record TrustedCas(List<X509Certificate> certificates) {

    /** The side of a connection that presents a chain, with its extended key usage (RFC 5280, 4.2.1.12). */
    enum Usage {
        SERVER("serverAuth", "1.3.6.1.5.5.7.3.1"),
        CLIENT("clientAuth", "1.3.6.1.5.5.7.3.2");

        private static final String ANY = "2.5.29.37.0";

        private final String label;
        private final String identifier;

        Usage(String label, String identifier) {
            this.label = label;
            this.identifier = identifier;
        }

        private boolean isAllowedBy(X509Certificate certificate) throws CertificateException {
            var usages = certificate.getExtendedKeyUsage();
            return usages == null || usages.contains(identifier) || usages.contains(ANY);
        }
    }

    /** The index of this bit in a certificate's key usage. */
    private static final int KEY_CERT_SIGN = 5;

    /**
     * Checks that a chain leads from the first certificate to a trusted one.
     *
     * @param presented the certificate, followed by intermediate ones in any order
     */
    void validate(List<X509Certificate> presented, Usage usage) throws CertificateException {
        var leaf = presented.getFirst();
        if (certificates.contains(leaf)) {
            checkRestrictions(List.of(leaf), usage);
            return;
        }
        CertificateException refusal = null;
        for (var chain : chains(presented, usage)) {
            try {
                checkRestrictions(chain, usage);
                return;
            } catch (CertificateException restricted) {
                refusal = restricted;
            }
        }
        throw refusal != null ? refusal : whyNoChain(presented, usage);
    }

    /**
     * The chains that Java accepts, each from the first certificate to a trusted one.
     *
     * <p>A valid intermediate CA with name constraints becomes a trust anchor itself, and {@link #checkRestrictions} applies them. Java
     * would also apply them to a common name, and so refuse the certificates of users.
     */
    private List<List<X509Certificate>> chains(List<X509Certificate> presented, Usage usage)
            throws CertificateException {
        var constrained = new ArrayList<X509Certificate>();
        var others = new ArrayList<X509Certificate>();
        for (var ca : presented.subList(1, presented.size())) {
            // Java finds only one path, which must not be one that we refuse if the CA has a better certificate.
            if (usage.isAllowedBy(ca) && !isSignedWithSha1(ca)) {
                (NameConstraints.areIn(ca) ? constrained : others).add(ca);
            }
        }
        var anchors = new ArrayDeque<List<X509Certificate>>();
        certificates.stream()
                .filter(ca -> presented.stream()
                        .anyMatch(each -> each.getIssuerX500Principal().equals(ca.getSubjectX500Principal())))
                .forEach(ca -> anchors.add(List.of(ca)));
        var chains = new ArrayList<List<X509Certificate>>();
        while (!anchors.isEmpty()) {
            var above = anchors.remove();
            extend(above, presented.getFirst(), others).ifPresent(chains::add);
            for (var ca : List.copyOf(constrained)) {
                extend(above, ca, others).ifPresent(chain -> {
                    anchors.add(chain);
                    constrained.remove(ca);
                });
            }
        }
        return chains;
    }

    /** A valid path from {@code target} to the first certificate of {@code above}, followed by {@code above}. */
    private static Optional<List<X509Certificate>> extend(
            List<X509Certificate> above, X509Certificate target, List<X509Certificate> intermediates)
            throws CertificateException {
        try {
            var path = CertPathBuilder.getInstance("PKIX").build(parameters(above.getFirst(), target, intermediates));
            var below = path.getCertPath().getCertificates().stream().map(X509Certificate.class::cast);
            return Optional.of(Stream.concat(below, above.stream()).toList());
        } catch (CertPathBuilderException none) {
            return Optional.empty();
        } catch (GeneralSecurityException e) {
            throw new CertificateException(e);
        }
    }

    private static PKIXBuilderParameters parameters(
            X509Certificate anchor, X509Certificate target, List<X509Certificate> intermediates)
            throws GeneralSecurityException {
        var selector = new X509CertSelector();
        selector.setCertificate(target);
        // Without its serial number, so that a CA's certificate can be renewed with the same key.
        var nameAndKey = new TrustAnchor(anchor.getSubjectX500Principal(), anchor.getPublicKey(), null);
        var parameters = new PKIXBuilderParameters(Set.of(nameAndKey), selector);
        parameters.setRevocationEnabled(false);
        parameters.setMaxPathLength(-1);
        parameters.setPolicyQualifiersRejected(false);
        parameters.addCertStore(CertStore.getInstance("Collection", new CollectionCertStoreParameters(intermediates)));
        return parameters;
    }

    /** Java's search for a path gives no reason, so this validates the most obvious path. */
    private CertificateException whyNoChain(List<X509Certificate> presented, Usage usage) throws CertificateException {
        var leaf = presented.getFirst();
        var chain = Identity.chainOf(
                leaf, Stream.concat(certificates.stream(), presented.stream()).toList());
        var path =
                chain.stream().takeWhile(each -> !certificates.contains(each)).toList();
        if (path.size() < chain.size()) {
            checkRestrictions(chain.subList(0, path.size() + 1), usage);
            try {
                CertPathValidator.getInstance("PKIX")
                        .validate(
                                CertificateFactory.getInstance("X.509").generateCertPath(path),
                                parameters(chain.get(path.size()), leaf, List.of()));
            } catch (CertPathValidatorException invalid) {
                return refused(path.get(Math.max(0, invalid.getIndex())), "is not valid: " + invalid.getMessage());
            } catch (GeneralSecurityException e) {
                return new CertificateException(e);
            }
        }
        return new CertificateException(
                "the certificate is not signed by a trusted CA, or an intermediate certificate is missing");
    }

    /** Checks what Java leaves to its caller, or does not check for a trust anchor. */
    private static void checkRestrictions(List<X509Certificate> chain, Usage usage) throws CertificateException {
        checkValidity(chain);
        for (int i = 0; i < chain.size(); i++) {
            var certificate = chain.get(i);
            if (!usage.isAllowedBy(certificate)) {
                throw refused(certificate, "lacks the extended key usage " + usage.label);
            }
            if (certificate.hasUnsupportedCriticalExtension()) {
                throw refused(certificate, "has an unknown critical extension");
            }
            if (i < chain.size() - 1 && isSignedWithSha1(certificate)) {
                throw refused(certificate, "is signed with SHA-1, which can be forged; sign it again with SHA-256");
            }
            if (i > 0) {
                checkMaySign(certificate, chain.subList(0, i));
            }
        }
    }

    private static boolean isSignedWithSha1(X509Certificate certificate) {
        return certificate.getSigAlgName().startsWith("SHA1");
    }

    private static void checkValidity(List<X509Certificate> chain) throws CertificateException {
        chain.getFirst().checkValidity();
        var now = Instant.now();
        if (!chain.stream().allMatch(each -> Identity.isValidAt(each, now))) {
            throw new CertificateException("signed by a CA whose certificate has expired or is not valid yet");
        }
    }

    private static void checkMaySign(X509Certificate ca, List<X509Certificate> below) throws CertificateException {
        var keyUsage = ca.getKeyUsage();
        // Version 1 has no extensions.
        int maxIntermediates = ca.getVersion() == 1 ? Integer.MAX_VALUE : ca.getBasicConstraints();
        if (maxIntermediates < 0 || (keyUsage != null && !keyUsage[KEY_CERT_SIGN])) {
            throw refused(ca, "may not sign others: it needs CA:TRUE, and keyCertSign if it lists key usages");
        }
        long intermediates = below.stream()
                .skip(1)
                .filter(each -> !each.getSubjectX500Principal().equals(each.getIssuerX500Principal()))
                .count();
        if (intermediates > maxIntermediates) {
            throw refused(ca, "allows only " + maxIntermediates + " intermediate CAs, not " + intermediates);
        }
        for (var certificate : below) {
            if (!NameConstraints.permit(ca, certificate)) {
                throw refused(
                        certificate,
                        "has a name that the name constraints of " + ca.getSubjectX500Principal() + " forbid");
            }
        }
    }

    private static CertificateException refused(X509Certificate certificate, String reason) {
        return new CertificateException("the certificate of " + certificate.getSubjectX500Principal() + " " + reason);
    }
}
