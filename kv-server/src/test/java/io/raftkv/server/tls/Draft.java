package io.raftkv.server.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.util.NetUtil;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import javax.security.auth.x500.X500Principal;
import org.ietf.jgss.GSSException;
import org.ietf.jgss.Oid;

/** A certificate that is not signed yet. Unlike keytool, this also creates invalid ones. Names and usages are written as for OpenSSL. */
final class Draft {

    /** A certificate with its keys. */
    record Signed(X509Certificate certificate, KeyPair keys) {}

    private static final int INTEGER = 2;
    private static final int BIT_STRING = 3;
    private static final int OCTET_STRING = 4;
    private static final int UTC_TIME = 0x17;
    private static final int SEQUENCE = 0x30;
    private static final int IMPLICIT = 0x80;
    private static final int EXPLICIT = 0xa0;
    private static final byte[] TRUE = {1, 1, -1};
    private static final byte[] NULL = {5, 0};
    private static final byte[] NOTHING = {};

    private static final List<String> KEY_USAGES = List.of(
            "digitalSignature",
            "nonRepudiation",
            "keyEncipherment",
            "dataEncipherment",
            "keyAgreement",
            "keyCertSign",
            "cRLSign");

    private static final Map<String, String> EXTENDED_USAGES = Map.of(
            "serverAuth", "1.3.6.1.5.5.7.3.1",
            "clientAuth", "1.3.6.1.5.5.7.3.2",
            "codeSigning", "1.3.6.1.5.5.7.3.3",
            "msSGC", "1.3.6.1.4.1.311.10.3.3",
            "any", "2.5.29.37.0");

    /** The parameters of RSASSA-PSS with SHA-256 (RFC 4055). */
    private static final byte[] PSS_PARAMETERS = HexFormat.of()
            .parseHex(
                    "3034a00f300d06096086480165030402010500a11c301a06092a864886f70d010108300d06096086480165030402010500a203020120");

    private static final AtomicLong SERIAL_NUMBERS = new AtomicLong();

    private final String subject;
    private final Map<String, byte[]> extensions = new LinkedHashMap<>();
    private KeyPair keys = keys("P-256");
    private String digest = "SHA256";
    private int firstDay = -1;
    private int lastDay = 1;

    /** Without extensions, it is a certificate of version 1. */
    Draft(String subject) {
        this.subject = subject;
    }

    /** Generates keys such as {@code P-256}, {@code RSA-2048} or {@code Ed25519}. */
    static KeyPair keys(String type) {
        try {
            var generator =
                    KeyPairGenerator.getInstance(type.startsWith("P-") ? "EC" : type.replaceFirst("-\\d+$", ""));
            if (type.startsWith("P-")) {
                generator.initialize(new ECGenParameterSpec("secp" + type.substring(2) + "r1"));
            } else if (type.startsWith("RSA")) {
                generator.initialize(Integer.parseInt(type.substring(type.lastIndexOf('-') + 1)));
            }
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException(type, e);
        }
    }

    Draft with(KeyPair otherKeys) {
        keys = otherKeys;
        return this;
    }

    /** The hash of its signature: {@code SHA1}, {@code SHA256} or {@code SHA512}; for RSA also {@code MD5} or {@code PSS}. */
    Draft digest(String otherDigest) {
        digest = otherDigest;
        return this;
    }

    /** The validity, in days from now. */
    Draft days(int first, int last) {
        firstDay = first;
        lastDay = last;
        return this;
    }

    Draft ca() {
        return extension("2.5.29.19", true, der(SEQUENCE, TRUE));
    }

    Draft ca(int pathLength) {
        return extension("2.5.29.19", true, der(SEQUENCE, TRUE, integer(pathLength)));
    }

    Draft noCa() {
        return extension("2.5.29.19", true, der(SEQUENCE));
    }

    /** Subject alternative names, such as {@code DNS:kv1,IP:127.0.0.1}. */
    Draft names(String names) {
        var encoded = Arrays.stream(names.split(",")).map(Draft::name).toArray(byte[][]::new);
        return extension("2.5.29.17", subject.isEmpty(), der(SEQUENCE, encoded));
    }

    Draft keyUsage(String usages) {
        var bits = new BitSet();
        Arrays.stream(usages.split(",")).forEach(usage -> bits.set(7 - KEY_USAGES.indexOf(usage)));
        return extension(
                "2.5.29.15", true, der(BIT_STRING, new byte[] {(byte) bits.nextSetBit(0)}, bits.toByteArray()));
    }

    Draft extendedKeyUsage(String usages) {
        var encoded = Arrays.stream(usages.split(",")).map(usage -> oid(EXTENDED_USAGES.get(usage)));
        return extension("2.5.29.37", false, der(SEQUENCE, encoded.toArray(byte[][]::new)));
    }

    /** Name constraints, such as {@code permitted;DNS:example.test,excluded;IP:10.0.0.0/255.0.0.0}. */
    Draft constraints(String constraints, boolean isCritical) {
        return extension(
                "2.5.29.30",
                isCritical,
                der(SEQUENCE, subtrees(constraints, "permitted;", 0), subtrees(constraints, "excluded;", 1)));
    }

    private static byte[] subtrees(String constraints, String prefix, int field) {
        var subtrees = Arrays.stream(constraints.split(",", -1))
                .filter(each -> each.startsWith(prefix))
                .map(each -> der(SEQUENCE, name(each.substring(prefix.length()))))
                .toArray(byte[][]::new);
        return subtrees.length == 0 ? NOTHING : der(EXPLICIT + field, subtrees);
    }

    /** Any extension, with its value in hexadecimal. */
    Draft extension(String identifier, boolean isCritical, String value) {
        return extension(identifier, isCritical, HexFormat.of().parseHex(value));
    }

    private Draft extension(String identifier, boolean isCritical, byte[] value) {
        extensions.put(
                identifier, der(SEQUENCE, oid(identifier), isCritical ? TRUE : NOTHING, der(OCTET_STRING, value)));
        return this;
    }

    Signed selfSigned() {
        return sign(new X500Principal(subject), keys);
    }

    Signed signedBy(Signed ca) {
        return sign(ca.certificate().getSubjectX500Principal(), ca.keys());
    }

    private Signed sign(X500Principal issuer, KeyPair issuerKeys) {
        var keyType = issuerKeys.getPrivate().getAlgorithm();
        var algorithm = switch (keyType) {
            case "EC" -> digest + "withECDSA";
            case "RSA" -> digest.equals("PSS") ? "RSASSA-PSS" : digest + "withRSA";
            default -> "Ed25519";
        };
        boolean isVersion1 = extensions.isEmpty();
        var content = der(
                SEQUENCE,
                isVersion1 ? NOTHING : der(EXPLICIT, integer(2)),
                integer(SERIAL_NUMBERS.incrementAndGet()),
                identifierOf(algorithm),
                issuer.getEncoded(),
                der(SEQUENCE, time(firstDay), time(lastDay)),
                new X500Principal(subject).getEncoded(),
                keys.getPublic().getEncoded(),
                isVersion1
                        ? NOTHING
                        : der(EXPLICIT + 3, der(SEQUENCE, extensions.values().toArray(byte[][]::new))));
        try {
            var signature = Signature.getInstance(algorithm);
            if (algorithm.equals("RSASSA-PSS")) {
                signature.setParameter(new PSSParameterSpec("SHA-256", "MGF1", MGF1ParameterSpec.SHA256, 32, 1));
            }
            signature.initSign(issuerKeys.getPrivate());
            signature.update(content);
            var encoded =
                    der(SEQUENCE, content, identifierOf(algorithm), der(BIT_STRING, new byte[1], signature.sign()));
            var certificate =
                    CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(encoded));
            return new Signed((X509Certificate) certificate, keys);
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException(subject, e);
        }
    }

    private static byte[] identifierOf(String algorithm) {
        return switch (algorithm) {
            case "SHA1withECDSA" -> der(SEQUENCE, oid("1.2.840.10045.4.1"));
            case "SHA256withECDSA" -> der(SEQUENCE, oid("1.2.840.10045.4.3.2"));
            case "SHA512withECDSA" -> der(SEQUENCE, oid("1.2.840.10045.4.3.4"));
            case "MD5withRSA" -> der(SEQUENCE, oid("1.2.840.113549.1.1.4"), NULL);
            case "SHA1withRSA" -> der(SEQUENCE, oid("1.2.840.113549.1.1.5"), NULL);
            case "SHA256withRSA" -> der(SEQUENCE, oid("1.2.840.113549.1.1.11"), NULL);
            case "SHA512withRSA" -> der(SEQUENCE, oid("1.2.840.113549.1.1.13"), NULL);
            case "RSASSA-PSS" -> der(SEQUENCE, oid("1.2.840.113549.1.1.10"), PSS_PARAMETERS);
            case "Ed25519" -> der(SEQUENCE, oid("1.3.101.112"));
            default -> throw new IllegalArgumentException(algorithm);
        };
    }

    private static byte[] name(String name) {
        var value = name.substring(name.indexOf(':') + 1);
        return switch (name.substring(0, name.indexOf(':'))) {
            case "email" -> der(IMPLICIT + 1, value.getBytes(US_ASCII));
            case "DNS" -> der(IMPLICIT + 2, value.getBytes(US_ASCII));
            case "dirName" -> der(EXPLICIT + 4, new X500Principal(value).getEncoded());
            case "URI" -> der(IMPLICIT + 6, value.getBytes(US_ASCII));
            case "IP" ->
                der(
                        IMPLICIT + 7,
                        Arrays.stream(value.split("/"))
                                .map(NetUtil::createByteArrayFromIpAddressString)
                                .toArray(byte[][]::new));
            default -> throw new IllegalArgumentException(name);
        };
    }

    private static byte[] time(int days) {
        var time = ZonedDateTime.now(ZoneOffset.UTC).plusDays(days);
        return der(
                UTC_TIME,
                DateTimeFormatter.ofPattern("yyMMddHHmmss'Z'").format(time).getBytes(US_ASCII));
    }

    private static byte[] integer(long value) {
        return der(INTEGER, BigInteger.valueOf(value).toByteArray());
    }

    private static byte[] oid(String identifier) {
        try {
            return new Oid(identifier).getDER();
        } catch (GSSException e) {
            throw new IllegalArgumentException(identifier, e);
        }
    }

    private static byte[] der(int tag, byte[]... parts) {
        int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
        var encoded = new ByteArrayOutputStream();
        encoded.write(tag);
        if (length > 0xff) {
            encoded.write(0x82);
            encoded.write(length >> 8);
        } else if (length > 0x7f) {
            encoded.write(0x81);
        }
        encoded.write(length);
        Arrays.stream(parts).forEach(encoded::writeBytes);
        return encoded.toByteArray();
    }
}
