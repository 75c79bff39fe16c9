package io.raftkv.common.tls;

import java.math.BigInteger;
import java.util.List;

/**
 * Converts keys from older formats into those that Java reads, which is PKCS #8 for private keys. Many tools, such as
 * kubeadm, still write the older ones.
 */
final class Pkcs8 {

    private static final byte[] RSA_ENCRYPTION = {0x2a, (byte) 0x86, 0x48, (byte) 0x86, (byte) 0xf7, 0x0d, 1, 1, 1};
    private static final byte[] EC_PUBLIC_KEY = {0x2a, (byte) 0x86, 0x48, (byte) 0xce, 0x3d, 2, 1};

    private Pkcs8() {}

    /** Converts a key of the format PKCS #1 (RFC 8017, A.1.2). */
    static byte[] ofRsa(byte[] key) {
        return of(key, RSA_ENCRYPTION, Der.encode(Der.NULL));
    }

    /**
     * Converts a key of the format SEC 1 (RFC 5915).
     *
     * @throws IllegalArgumentException if the key does not name its curve
     */
    static byte[] ofEc(byte[] key) {
        var curve = fieldsOfEc(key).stream()
                .filter(field -> field.tag() == Der.explicit(0))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("an EC key without its curve"));
        return of(key, EC_PUBLIC_KEY, curve.content());
    }

    /** The secret number of a key of the format SEC 1, which follows its version. */
    static BigInteger secretOfEc(byte[] key) {
        return new BigInteger(1, fieldsOfEc(key).get(1).content());
    }

    private static List<Der> fieldsOfEc(byte[] key) {
        List<Der> fields = key.length == 0
                ? List.of()
                : Der.decode(Der.decode(key).getFirst().content());
        if (fields.size() < 2) {
            throw new IllegalArgumentException("an incomplete EC key");
        }
        return fields;
    }

    /** Converts a public key of the format PKCS #1 into that of certificates (RFC 5280, 4.1). */
    static byte[] ofPublicRsa(byte[] key) {
        return Der.encode(
                Der.SEQUENCE,
                Der.encode(Der.SEQUENCE, Der.encode(Der.OBJECT_IDENTIFIER, RSA_ENCRYPTION), Der.encode(Der.NULL)),
                Der.encode(Der.BIT_STRING, new byte[] {0}, key));
    }

    private static byte[] of(byte[] key, byte[] algorithm, byte[] parameters) {
        return Der.encode(
                Der.SEQUENCE,
                Der.encode(Der.INTEGER, new byte[] {0}),
                Der.encode(Der.SEQUENCE, Der.encode(Der.OBJECT_IDENTIFIER, algorithm), parameters),
                Der.encode(Der.OCTET_STRING, key));
    }
}
