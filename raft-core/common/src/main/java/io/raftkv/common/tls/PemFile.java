package io.raftkv.common.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.security.spec.ECPrivateKeySpec;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A file in PEM, the text format of certificates and keys. It may contain several kinds of them, and text between them.
 * All methods read the file, and throw {@link IllegalArgumentException} with the setting and the file if it cannot be
 * used.
 *
 * @param setting the name of the setting that contains the path, for messages; if it is empty, they name only the path
 * @param path where the file is
 */
public record PemFile(String setting, Path path) {

    /** The labels of certificates, including the one that old versions of OpenSSL write. */
    private static final String CERTIFICATE = "(?:X509 )?CERTIFICATE";

    private static final String REVOCATION_LIST = "X509 CRL";

    private static final Pattern PRIVATE_KEY = Pattern.compile(
            "-----BEGIN ((?:RSA |EC )?)PRIVATE KEY-----([A-Za-z0-9+/=\\s]+)-----END \\1PRIVATE KEY-----");

    private static final Pattern PUBLIC_KEY =
            Pattern.compile("-----BEGIN ((?:RSA )?)PUBLIC KEY-----([A-Za-z0-9+/=\\s]+)-----END \\1PUBLIC KEY-----");

    private static final String NO_SUPPORTED_KEY = "has no key of a supported type: EC, RSA or EdDSA";

    /** The certificates in the file, at least one. */
    public List<X509Certificate> certificates() {
        var certificates = read("X.509 certificate", CERTIFICATE, CertificateFactory::generateCertificates);
        return certificates.stream().map(X509Certificate.class::cast).toList();
    }

    /** The revocation lists in the file, at least one. The file may also be in DER, the binary format. */
    public List<X509CRL> revocationLists() {
        var lists = read("certificate revocation list", REVOCATION_LIST, CertificateFactory::generateCRLs);
        return lists.stream().map(X509CRL.class::cast).toList();
    }

    /** Reads values from a stream that contains nothing else. */
    @FunctionalInterface
    private interface Parser<T> {
        Collection<? extends T> parse(CertificateFactory factory, InputStream input) throws GeneralSecurityException;
    }

    /** Java would fail at other blocks and at some texts between them, so it gets only the blocks with this label. */
    private <T> List<T> read(String what, String label, Parser<T> parser) {
        var bytes = bytes();
        var values = new ArrayList<T>();
        try {
            for (var block : blocks(text(bytes), label)) {
                values.addAll(parser.parse(CertificateFactory.getInstance("X.509"), new ByteArrayInputStream(block)));
            }
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw unusable("has a damaged " + what + ": " + e.getMessage());
        }
        if (values.isEmpty()) {
            try {
                values.addAll(parser.parse(CertificateFactory.getInstance("X.509"), new ByteArrayInputStream(bytes)));
            } catch (GeneralSecurityException notBinaryEither) {
                // Refused below.
            }
        }
        if (values.isEmpty()) {
            throw unusable("has no " + what + " in PEM");
        }
        return values;
    }

    /**
     * The content of all blocks with this label.
     *
     * @throws IllegalArgumentException if one of them is damaged or incomplete
     */
    private static List<byte[]> blocks(String text, String label) {
        var blocks = new ArrayList<byte[]>();
        var begin = Pattern.compile("-----BEGIN (" + label + ")-----").matcher(text);
        while (begin.find()) {
            int end = text.indexOf("-----END " + begin.group(1) + "-----", begin.end());
            if (end < 0) {
                throw new IllegalArgumentException("its end is missing");
            }
            blocks.add(
                    Base64.getDecoder().decode(text.substring(begin.end(), end).replaceAll("\\s", "")));
        }
        return blocks;
    }

    /** Only ASCII matters in PEM. UTF-16, which Windows PowerShell writes when it combines files, pads it with zeros. */
    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.US_ASCII).replace("\0", "");
    }

    /** The private key in the file, which must not be encrypted. */
    public PrivateKey privateKey() {
        var pem = PRIVATE_KEY.matcher(text(bytes()));
        if (!pem.find()) {
            throw unusable("has no unencrypted private key in PEM (-----BEGIN PRIVATE KEY-----); decrypt or convert the"
                    + " key with 'openssl pkcs8 -topk8 -nocrypt'");
        }
        try {
            var encoded = pkcs8(pem.group(1), Base64.getMimeDecoder().decode(pem.group(2)));
            return ofAnyKind(factory -> factory.generatePrivate(encoded));
        } catch (IllegalArgumentException damaged) {
            throw unusable(NO_SUPPORTED_KEY);
        }
    }

    /**
     * The private key in the file, null if it does not belong to {@code publicKey}. Unlike {@link #privateKey()}, this also
     * reads an EC key that does not name its curve, and every type of key that Java knows.
     */
    public @Nullable PrivateKey privateKeyOf(PublicKey publicKey) {
        var pem = PRIVATE_KEY.matcher(text(bytes()));
        if (!pem.find()) {
            throw unusable("has no private key in PEM without a password");
        }
        try {
            var encoded = Base64.getMimeDecoder().decode(pem.group(2));
            var key = KeyFactory.getInstance(publicKey.getAlgorithm())
                    .generatePrivate(
                            pem.group(1).equals("EC ") && publicKey instanceof ECPublicKey ec
                                    ? new ECPrivateKeySpec(Pkcs8.secretOfEc(encoded), ec.getParams())
                                    : pkcs8(pem.group(1), encoded));
            return Identity.belongTogether(key, publicKey) ? key : null;
        } catch (GeneralSecurityException | IllegalArgumentException anotherKindOfKey) {
            return null;
        }
    }

    private static PKCS8EncodedKeySpec pkcs8(String label, byte[] key) {
        return new PKCS8EncodedKeySpec(
                switch (label) {
                    case "RSA " -> Pkcs8.ofRsa(key);
                    case "EC " -> Pkcs8.ofEc(key);
                    default -> key;
                });
    }

    /** The public key in the file, or that of its first certificate. */
    public PublicKey publicKey() {
        var text = text(bytes());
        if (text.contains("-----BEGIN CERTIFICATE-----")) {
            return certificates().getFirst().getPublicKey();
        }
        var pem = PUBLIC_KEY.matcher(text);
        if (!pem.find()) {
            throw unusable("has no public key and no certificate in PEM");
        }
        try {
            var key = Base64.getMimeDecoder().decode(pem.group(2));
            var encoded = new X509EncodedKeySpec(pem.group(1).isEmpty() ? key : Pkcs8.ofPublicRsa(key));
            return ofAnyKind(factory -> factory.generatePublic(encoded));
        } catch (IllegalArgumentException damaged) {
            throw unusable(NO_SUPPORTED_KEY);
        }
    }

    /** Reads a key of one type. Java cannot detect the type, so each is tried in turn. */
    @FunctionalInterface
    private interface KeyReader<K extends Key> {
        K read(KeyFactory factory) throws InvalidKeySpecException;
    }

    private static <K extends Key> K ofAnyKind(KeyReader<K> reader) {
        for (var kind : KeyKind.values()) {
            try {
                return reader.read(KeyFactory.getInstance(kind.name()));
            } catch (InvalidKeySpecException e) {
                // The key has another type.
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException("every Java 25 knows " + kind, e);
            }
        }
        throw new IllegalArgumentException("none of " + Arrays.toString(KeyKind.values()));
    }

    private byte[] bytes() {
        try {
            return Files.readAllBytes(path);
        } catch (NoSuchFileException e) {
            throw unusable("does not exist");
        } catch (AccessDeniedException e) {
            throw unusable("cannot be read: permission denied");
        } catch (IOException e) {
            throw unusable("cannot be read: " + e.getMessage());
        }
    }

    IllegalArgumentException unusable(String why) {
        return new IllegalArgumentException(
                setting.isEmpty() ? path + " " + why : setting + " is " + path + ", which " + why);
    }
}
