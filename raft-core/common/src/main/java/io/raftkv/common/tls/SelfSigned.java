package io.raftkv.common.tls;

import java.io.ByteArrayInputStream;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import javax.security.auth.x500.X500Principal;

/**
 * Creates a certificate that is signed with its own key, for servers that encrypt connections without a CA. Others can only trust
 * it if they have a copy of it.
 */
public final class SelfSigned {

    private static final byte[] ECDSA_WITH_SHA256 = {0x2a, (byte) 0x86, 0x48, (byte) 0xce, 0x3d, 4, 3, 2};

    private static final byte[] BASIC_CONSTRAINTS = {0x55, 0x1d, 19};
    private static final byte[] SUBJECT_ALTERNATIVE_NAME = {0x55, 0x1d, 17};

    private static final byte[] ALGORITHM =
            Der.encode(Der.SEQUENCE, Der.encode(Der.OBJECT_IDENTIFIER, ECDSA_WITH_SHA256));

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMddHHmmss'Z'").withZone(ZoneOffset.UTC);

    private static final int DNS_NAME = 2;
    private static final int IP_ADDRESS = 7;

    private SelfSigned() {}

    /**
     * Creates a certificate and its private key.
     *
     * @param subject the certificate's subject, such as {@code O=raft-kv}
     * @param hosts the names and addresses that the certificate is valid for, at least one
     * @param validity how long it is valid, from now
     */
    public static Identity create(String subject, List<String> hosts, Duration validity) {
        return create(subject, hosts, Instant.now(), validity);
    }

    /** Creates a certificate that is valid for a time that begins at {@code start}. */
    static Identity create(String subject, List<String> hosts, Instant start, Duration validity) {
        try {
            var generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            var keys = generator.generateKeyPair();
            var encoded = certificate(keys, subject, hosts, start, validity);
            var certificate = (X509Certificate)
                    CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(encoded));
            return new Identity(List.of(certificate), keys.getPrivate());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java 25 knows ECDSA and X.509", e);
        }
    }

    private static byte[] certificate(
            KeyPair keys, String subject, List<String> hosts, Instant start, Duration validity)
            throws GeneralSecurityException {
        var name = new X500Principal(subject).getEncoded();
        var serialNumber = new BigInteger(127, new SecureRandom()).add(BigInteger.ONE);
        var content = Der.encode(
                Der.SEQUENCE,
                Der.encode(Der.explicit(0), Der.encode(Der.INTEGER, new byte[] {2})), // version 3
                Der.encode(Der.INTEGER, serialNumber.toByteArray()),
                ALGORITHM,
                name,
                Der.encode(Der.SEQUENCE, time(start), time(start.plus(validity))),
                name,
                keys.getPublic().getEncoded(),
                Der.encode(Der.explicit(3), Der.encode(Der.SEQUENCE, isCa(), validFor(hosts))));
        var signature = Signature.getInstance("SHA256withECDSA");
        signature.initSign(keys.getPrivate());
        signature.update(content);
        return Der.encode(
                Der.SEQUENCE, content, ALGORITHM, Der.encode(Der.BIT_STRING, new byte[] {0}, signature.sign()));
    }

    private static byte[] time(Instant instant) {
        return Der.encode(Der.GENERALIZED_TIME, TIME.format(instant).getBytes(StandardCharsets.US_ASCII));
    }

    /** Some clients only trust a certificate that is a CA, even if it is self-signed. */
    private static byte[] isCa() {
        return extension(BASIC_CONSTRAINTS, Der.encode(Der.SEQUENCE, Der.encode(Der.BOOLEAN, new byte[] {(byte) 0xff
        })));
    }

    private static byte[] validFor(List<String> hosts) {
        return extension(
                SUBJECT_ALTERNATIVE_NAME,
                Der.encode(Der.SEQUENCE, hosts.stream().map(SelfSigned::host).toArray(byte[][]::new)));
    }

    private static byte[] host(String host) {
        try {
            boolean isAddress = host.indexOf(':') >= 0 || host.matches("[0-9.]+");
            return isAddress
                    ? Der.encode(
                            Der.implicit(IP_ADDRESS),
                            InetAddress.getByName(host).getAddress())
                    : Der.encode(Der.implicit(DNS_NAME), host.getBytes(StandardCharsets.US_ASCII));
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException(host + " is not an address", e);
        }
    }

    private static byte[] extension(byte[] identifier, byte[] value) {
        return Der.encode(
                Der.SEQUENCE, Der.encode(Der.OBJECT_IDENTIFIER, identifier), Der.encode(Der.OCTET_STRING, value));
    }
}
