package io.raftkv.common.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.RSAPrivateKey;
import java.util.Arrays;
import java.util.Base64;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeyOfCertificateTest {

    @TempDir
    Path directory;

    @Test
    void keysAreReadInAllThreeFormats() throws Exception {
        var rsa = keys("RSA", 1024);
        var ec = keys("EC", 256);

        assertThat(parse("PRIVATE KEY", rsa, 0)).isEqualTo(rsa.getPrivate());
        // The older formats are what PKCS #8 contains after its header.
        assertThat(((RSAPrivateKey) parse("RSA PRIVATE KEY", rsa, 26)).getPrivateExponent())
                .isEqualTo(((RSAPrivateKey) rsa.getPrivate()).getPrivateExponent());
        assertThat(((ECPrivateKey) parse("EC PRIVATE KEY", ec, 28)).getS())
                .isEqualTo(((ECPrivateKey) ec.getPrivate()).getS());
    }

    @Test
    void aKeyWithAPasswordOrOfAnotherKindIsRefused() throws Exception {
        var rsa = keys("RSA", 1024);

        assertThatThrownBy(() -> parse("ENCRYPTED PRIVATE KEY", rsa, 0))
                .hasMessageEndingWith("client.key has no private key in PEM without a password");
        assertThat(parse("EC PRIVATE KEY", rsa, 26)).isNull();
        assertThat(parse(
                        "PRIVATE KEY",
                        new KeyPair(rsa.getPublic(), keys("RSA", 1024).getPrivate()),
                        0))
                .isNull();
    }

    @Test
    void aKeyOfATypeThatServersDoNotSupportIsReadToo() throws Exception {
        var dsa = keys("DSA", 1024);

        assertThat(parse("PRIVATE KEY", dsa, 0)).isEqualTo(dsa.getPrivate());
    }

    @Test
    void anIncompleteKeyBelongsToNoCertificate() throws Exception {
        var ec = keys("EC", 256);

        for (int missing = 29; missing < ec.getPrivate().getEncoded().length; missing++) {
            assertThat(parse("EC PRIVATE KEY", ec, missing)).isNull();
        }
    }

    private static KeyPair keys(String kind, int bits) throws Exception {
        var generator = KeyPairGenerator.getInstance(kind);
        generator.initialize(bits);
        return generator.generateKeyPair();
    }

    private @Nullable PrivateKey parse(String format, KeyPair keys, int headerBytes) throws IOException {
        var encoded = keys.getPrivate().getEncoded();
        var text = Base64.getMimeEncoder().encodeToString(Arrays.copyOfRange(encoded, headerBytes, encoded.length));
        var pem = "-----BEGIN " + format + "-----\n" + text + "\n-----END " + format + "-----\n";
        return new PemFile("", Files.writeString(directory.resolve("client.key"), pem)).privateKeyOf(keys.getPublic());
    }
}
