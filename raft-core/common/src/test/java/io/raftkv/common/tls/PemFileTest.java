package io.raftkv.common.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.interfaces.ECPrivateKey;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class PemFileTest {

    @TempDir
    Path directory;

    @Test
    void aKeyOfTheOlderRsaFormatIsRead() throws Exception {
        var generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(1024); // fast to create
        var keys = generator.generateKeyPair();

        assertThat(read("RSA PRIVATE KEY", insidePkcs8(keys)).getEncoded())
                .isEqualTo(keys.getPrivate().getEncoded());
    }

    @Test
    void aKeyOfTheOlderEcFormatIsReadIfItNamesItsCurve() throws Exception {
        var keys = ecKeys();
        var fields = Der.decode(insidePkcs8(keys)).getFirst().content();
        var curve = Der.decode(
                        Der.decode(keys.getPrivate().getEncoded()).getFirst().content())
                .get(1);
        var oid = Der.decode(curve.content()).get(1);
        var withCurve = Der.encode(
                Der.SEQUENCE, fields, Der.encode(Der.explicit(0), Der.encode(Der.OBJECT_IDENTIFIER, oid.content())));

        assertThat(((ECPrivateKey) read("EC PRIVATE KEY", withCurve)).getS())
                .isEqualTo(((ECPrivateKey) keys.getPrivate()).getS());
        assertThatThrownBy(() -> read("EC PRIVATE KEY", Der.encode(Der.SEQUENCE, fields)))
                .hasMessageContaining("has no key of a supported type");
    }

    @Test
    void aSelfSignedCertificateIsValidForItsHostsAndItsKeyIsSecret() throws Exception {
        var certificate = directory.resolve("cert.pem");
        var key = directory.resolve("key.pem");

        SelfSigned.create("O=raft-kv", List.of("localhost", "127.0.0.1", "::1"), Duration.ofDays(365))
                .write(certificate, key);

        var identity = Identity.read(new PemFile("cert", certificate), new PemFile("key", key));
        var written = identity.chain().getFirst();
        written.verify(written.getPublicKey());
        written.checkValidity();
        assertThat(written.getSubjectAlternativeNames())
                .extracting(name -> (Object) name.get(1))
                .containsExactly("localhost", "127.0.0.1", "0:0:0:0:0:0:0:1");
        if (!OS.WINDOWS.isCurrentOs()) {
            assertThat(Files.getPosixFilePermissions(key)).hasSize(2);
        }
    }

    @Test
    void oneFileMayContainTheKeyTheCertificateAndOtherBlocksWithTextAroundThem() throws Exception {
        var own = SelfSigned.create("CN=server", List.of("localhost"), Duration.ofDays(1));
        own.write(directory.resolve("cert.pem"), directory.resolve("key.pem"));
        var combined = """
                Bag Attributes
                    friendlyName: 0-server
                    localKeyID: 01 00 00 00
                Key Attributes: <No Attributes>
                %s
                -----BEGIN EC PARAMETERS-----
                BggqhkjOPQMBBw==
                -----END EC PARAMETERS-----
                Bag Attributes
                subject=CN = server
                %s
                -----BEGIN DH PARAMETERS-----
                MAYCAQUCAQI=
                -----END DH PARAMETERS-----
                """.formatted(
                Files.readString(directory.resolve("key.pem")), Files.readString(directory.resolve("cert.pem")));
        var windows = combined.replace("\n", "\r\n");

        for (var content : List.of(
                combined.getBytes(StandardCharsets.UTF_8),
                windows.getBytes(StandardCharsets.UTF_8),
                ("\ufeff" + Files.readString(directory.resolve("cert.pem")) + windows).getBytes(StandardCharsets.UTF_8),
                ("\ufeff" + windows).getBytes(StandardCharsets.UTF_16LE))) {
            var file = new PemFile("cert", Files.write(directory.resolve("combined.pem"), content));
            assertThat(Identity.read(file, file)).isEqualTo(own);
        }
    }

    @Test
    void aFileThatIsStillBeingWrittenIsRefused() throws Exception {
        var file = directory.resolve("cert.pem");
        SelfSigned.create("CN=server", List.of("localhost"), Duration.ofDays(1))
                .write(file, directory.resolve("key.pem"));
        var complete = Files.readString(file);
        Files.writeString(file, complete + complete.substring(0, 200));

        assertThatThrownBy(() -> new PemFile("--cert-file", file).certificates())
                .hasMessage("--cert-file is " + file + ", which has a damaged X.509 certificate: its end is missing");
    }

    private PrivateKey read(String kind, byte[] content) throws Exception {
        var text = Base64.getMimeEncoder().encodeToString(content);
        var file = Files.writeString(
                directory.resolve("key.pem"),
                "-----BEGIN " + kind + "-----\n" + text + "\n-----END " + kind + "-----\n",
                StandardCharsets.US_ASCII);
        return new PemFile("key", file).privateKey();
    }

    /** The key in the format that its algorithm had before PKCS #8. */
    private static byte[] insidePkcs8(KeyPair keys) {
        return Der.decode(Der.decode(keys.getPrivate().getEncoded()).getFirst().content())
                .get(2)
                .content();
    }

    private static KeyPair ecKeys() throws GeneralSecurityException {
        var generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp384r1"));
        return generator.generateKeyPair();
    }
}
