package io.raftkv.common.tls;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A certificate with its private key.
 *
 * @param chain the certificate, followed by any intermediate certificates
 * @param privateKey the key of the first certificate
 */
public record Identity(List<X509Certificate> chain, PrivateKey privateKey) {

    /** Copies the list. */
    public Identity {
        chain = List.copyOf(chain);
    }

    /**
     * Reads both files, which may be the same. Of the certificates, it uses the first that belongs to the key, and those of
     * the CAs that have signed it, in whatever order the file contains them.
     *
     * @throws IllegalArgumentException if a file cannot be used, or the key belongs to another certificate; names the
     *     setting and the file
     */
    public static Identity read(PemFile certificate, PemFile privateKey) {
        var certificates = certificate.certificates();
        var key = privateKey.privateKey();
        var own = certificates.stream()
                .filter(candidate -> belongTogether(key, candidate.getPublicKey()))
                .findFirst()
                .orElseThrow(() -> privateKey.unusable("does not belong to a certificate in " + certificate.path()));
        return new Identity(chainOf(own, certificates), key);
    }

    /** The certificate {@code own}, followed by those of {@code certificates} whose CAs have signed it; valid ones if there is a choice. */
    public static List<X509Certificate> chainOf(X509Certificate own, List<X509Certificate> certificates) {
        var chain = new ArrayList<X509Certificate>();
        var now = Instant.now();
        var next = Optional.of(own);
        while (next.isPresent()) {
            var last = next.get();
            chain.add(last);
            next = certificates.stream()
                    .filter(candidate -> !chain.contains(candidate) && hasSigned(candidate, last))
                    .min(Comparator.comparing(candidate -> !isValidAt(candidate, now)));
        }
        return chain;
    }

    private static boolean hasSigned(X509Certificate ca, X509Certificate certificate) {
        if (!ca.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())) {
            return false;
        }
        try {
            certificate.verify(ca.getPublicKey());
            return true;
        } catch (GeneralSecurityException anotherCaOfThisName) {
            return false;
        }
    }

    /** The certificate itself, without the intermediate ones. */
    public X509Certificate certificate() {
        return chain.getFirst();
    }

    /** The first moment at which the certificate is valid. */
    public Instant validFrom() {
        return certificate().getNotBefore().toInstant();
    }

    /** The last moment at which the certificate is valid. */
    public Instant validUntil() {
        return certificate().getNotAfter().toInstant();
    }

    boolean isValidAt(Instant time) {
        return isValidAt(certificate(), time);
    }

    static boolean isValidAt(X509Certificate certificate, Instant time) {
        return !time.isBefore(certificate.getNotBefore().toInstant())
                && !time.isAfter(certificate.getNotAfter().toInstant());
    }

    /**
     * Writes both files. Only the owner of the private key's file can read it; on Windows, it has the permissions of its directory.
     *
     * @throws IOException if a file cannot be written
     */
    public void write(Path certificate, Path key) throws IOException {
        Files.deleteIfExists(key);
        if (key.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            Files.createFile(key, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        }
        Files.writeString(key, pem("PRIVATE KEY", privateKey.getEncoded()));
        var text = new StringBuilder();
        for (var each : chain) {
            try {
                text.append(pem("CERTIFICATE", each.getEncoded()));
            } catch (CertificateEncodingException e) {
                throw new IllegalStateException("a certificate that was parsed cannot be encoded", e);
            }
        }
        Files.writeString(certificate, text);
    }

    private static String pem(String kind, byte[] content) {
        var lines = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
        return "-----BEGIN " + kind + "-----\n" + lines + "\n-----END " + kind + "-----\n";
    }

    /** Whether a signature by the private key is valid for the public key. */
    public static boolean belongTogether(PrivateKey privateKey, PublicKey publicKey) {
        var usual = Stream.of(KeyKind.values()).map(KeyKind::signature);
        for (var algorithm :
                Stream.concat(usual, Stream.of(publicKey.getAlgorithm())).toList()) {
            try {
                var signature = Signature.getInstance(algorithm);
                signature.initSign(privateKey);
                signature.update((byte) 1);
                byte[] signed = signature.sign();
                signature.initVerify(publicKey);
                signature.update((byte) 1);
                return signature.verify(signed);
            } catch (GeneralSecurityException e) {
                // At least one of the keys has another type.
            }
        }
        return false;
    }
}
