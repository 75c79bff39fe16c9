package io.raftkv.common.tls;

/** The types of keys that TLS supports, by their names in Java. */
enum KeyKind {
    EC("SHA256withECDSA"),
    RSA("SHA256withRSA"),
    EdDSA("EdDSA");

    private final String signature;

    KeyKind(String signature) {
        this.signature = signature;
    }

    /** An algorithm to check whether two keys belong together. */
    String signature() {
        return signature;
    }
}
