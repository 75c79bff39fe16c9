package io.raftkv.server.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;
import io.raftkv.server.LoggedLines;
import io.raftkv.server.config.StartRefusedException;
import io.raftkv.server.config.TokenSettings;
import io.raftkv.server.mvcc.KvException;
import io.raftkv.server.permissions.AuthState;
import io.raftkv.server.permissions.Caller;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.interfaces.ECPrivateKey;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class JwtTokensTest {
    private static final Duration TTL = Duration.ofMinutes(5);
    private static final Caller ANN = Caller.of("ann", 7);

    /** In PKCS #8, the key itself follows these bytes if it is an RSA key of 2048 bits. */
    private static final int PKCS_8_HEADER_BYTES = 26;

    @TempDir
    static Path directory;

    private static KeyPair rsa;
    private static Path publicKey;
    private static Path privateKey;

    private Instant now = Instant.parse("2026-12-21T20:00:00Z");

    @BeforeAll
    static void createKeys() throws GeneralSecurityException, IOException {
        rsa = pair("RSA", 2048);
        publicKey = write("public", "PUBLIC KEY", rsa.getPublic().getEncoded());
        privateKey = write("private", "PRIVATE KEY", rsa.getPrivate().getEncoded());
    }

    private static KeyPair pair(String type, int bits) throws GeneralSecurityException {
        var generator = KeyPairGenerator.getInstance(type);
        generator.initialize(bits);
        return generator.generateKeyPair();
    }

    private static Path write(String name, String type, byte[] key) throws IOException {
        return Files.writeString(
                directory.resolve(name),
                "-----BEGIN " + type + "-----\n"
                        + Base64.getMimeEncoder().encodeToString(key)
                        + "\n-----END " + type + "-----\n");
    }

    private Tokens tokens(String method, Path publicKey, Path privateKey) {
        return new JwtTokens(new TokenSettings.Jwt(method, publicKey, privateKey, TTL), () -> now);
    }

    private static void isRefused(org.assertj.core.api.ThrowableAssert.ThrowingCallable start, String reason) {
        assertThatThrownBy(start).isInstanceOf(StartRefusedException.class).hasMessageContaining(reason);
    }

    @Test
    void everyMethodSignsAndChecks() throws Exception {
        var secret = Files.writeString(directory.resolve("secret"), "s".repeat(64));
        var elliptic = pair("EC", 256);
        var ecPublic = write("ec-public", "PUBLIC KEY", elliptic.getPublic().getEncoded());
        var ecPrivate = write("ec-private", "PRIVATE KEY", elliptic.getPrivate().getEncoded());
        var edwards = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
        var edPublic = write("ed-public", "PUBLIC KEY", edwards.getPublic().getEncoded());
        var edPrivate = write("ed-private", "PRIVATE KEY", edwards.getPrivate().getEncoded());
        for (var tokens : new Tokens[] {
            tokens("RS256", publicKey, privateKey),
            tokens("RS512", null, privateKey),
            tokens("PS384", publicKey, privateKey),
            tokens("ES256", ecPublic, ecPrivate),
            tokens("EdDSA", edPublic, edPrivate),
            tokens("HS256", null, secret)
        }) {
            assertThat(tokens.read(tokens.issue(ANN, AuthState.INITIAL), AuthState.INITIAL))
                    .isEqualTo(ANN);
        }
    }

    @Test
    void privateKeyIsEnoughToSignAndCheck() throws Exception {
        for (var curve : List.of("secp256r1", "secp384r1", "secp521r1")) {
            var generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec(curve));
            // Half of the keys have the other root of the curve's equation.
            for (int i = 0; i < 8; i++) {
                var keys = generator.generateKeyPair();
                assertThat(EllipticKeys.publicKeyOf((ECPrivateKey) keys.getPrivate()))
                        .isEqualTo(keys.getPublic());
            }
        }
        var elliptic = pair("EC", 256);
        var edwards = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
        isEnough("ES256", elliptic);
        isEnough("EdDSA", edwards);
        isEnough("RS256", pair("RSA", 1024));
    }

    private void isEnough(String method, KeyPair keys) throws Exception {
        var alone = write("alone", "PRIVATE KEY", keys.getPrivate().getEncoded());
        var open = write("open", "PUBLIC KEY", keys.getPublic().getEncoded());
        var tokens = tokens(method, null, alone);
        var token = tokens.issue(ANN, AuthState.INITIAL);

        assertThat(tokens.read(token, AuthState.INITIAL)).isEqualTo(ANN);
        assertThat(tokens(method, open, null).read(token, AuthState.INITIAL)).isEqualTo(ANN);
        int end = token.lastIndexOf('.') + 10;
        char other = token.charAt(end) == 'A' ? 'B' : 'A';
        var forged = token.substring(0, end) + other + token.substring(end + 1);
        assertThat(tokens.read(forged, AuthState.INITIAL)).isNull();
    }

    /** The token was created by another program, with this secret. */
    @Test
    void shortSecretIsAccepted() throws Exception {
        var secret = Files.writeString(directory.resolve("short"), "secret");

        var longer = Files.writeString(directory.resolve("longer"), "s".repeat(40));
        for (var method : List.of("HS256", "HS384", "HS512")) {
            assertThat(tokens(method, null, longer).issue(ANN, AuthState.INITIAL))
                    .isNotEmpty();
            var tokens = tokens(method, null, secret);
            assertThat(tokens.read(tokens.issue(ANN, AuthState.INITIAL), AuthState.INITIAL))
                    .isEqualTo(ANN);
        }
        assertThat(tokens("HS256", null, secret)
                        .read(
                                "eyJhbGciOiAiSFMyNTYiLCAidHlwIjogIkpXVCJ9."
                                        + "eyJ1c2VybmFtZSI6ICJhbm4iLCAicmV2aXNpb24iOiA3fQ."
                                        + "LHjHVRGSTSC4059pP8kbuLkNKUfs71YaGhgIufyXhUY",
                                AuthState.INITIAL))
                .isEqualTo(ANN);
    }

    @Test
    void onlyASecretBelow32BytesIsWarnedAbout() throws Exception {
        var weak = Files.writeString(directory.resolve("31-bytes"), "s".repeat(31));
        var strong = Files.writeString(directory.resolve("32-bytes"), "s".repeat(32));

        try (var log = new LoggedLines(JwtTokens.class)) {
            tokens("HS256", null, weak);
            tokens("HS256", null, strong);

            assertThat(log.lines())
                    .anyMatch(line -> line.contains(weak.toString()) && line.contains("only 31 bytes"))
                    .noneMatch(line -> line.contains(strong.toString()));
        }
    }

    @Test
    void keyInTheOldFormOfOpensslIsRead() throws Exception {
        byte[] pkcs8 = rsa.getPrivate().getEncoded();
        var old = write("old", "RSA PRIVATE KEY", Arrays.copyOfRange(pkcs8, PKCS_8_HEADER_BYTES, pkcs8.length));
        var token = tokens("RS256", publicKey, old).issue(ANN, AuthState.INITIAL);

        assertThat(tokens("RS256", publicKey, privateKey).read(token, AuthState.INITIAL))
                .isEqualTo(ANN);
    }

    @Test
    void memberWithoutThePrivateKeyOnlyChecksTokens() throws Exception {
        var checking = tokens("RS256", publicKey, null);
        var token = tokens("RS256", publicKey, privateKey).issue(ANN, AuthState.INITIAL);

        assertThat(checking.read(token, AuthState.INITIAL)).isEqualTo(ANN);
        assertThatThrownBy(() -> checking.issue(ANN, AuthState.INITIAL)).isInstanceOf(KvException.class);
        now = now.plus(TTL);
        assertThat(checking.read(token, AuthState.INITIAL)).isNull();
    }

    private static String signed(JWTClaimsSet.Builder claims) throws Exception {
        var token = new SignedJWT(new JWSHeader(JWSAlgorithm.RS256), claims.build());
        token.sign(new RSASSASigner(rsa.getPrivate()));
        return token.serialize();
    }

    /** Known bug 15676: tokens without user or revision ended the server. */
    @Test
    void tokensThatLackAClaimOrASignatureAreInvalid() throws Exception {
        var tokens = tokens("RS256", publicKey, privateKey);
        var complete = new JWTClaimsSet.Builder().claim("username", "ann").claim("revision", 7);
        assertThat(tokens.read(signed(complete), AuthState.INITIAL)).isEqualTo(ANN);

        assertThat(tokens.read(new PlainJWT(complete.build()).serialize(), AuthState.INITIAL))
                .isNull();
        for (var claims : new JWTClaimsSet.Builder[] {
            new JWTClaimsSet.Builder().claim("username", "ann"),
            new JWTClaimsSet.Builder().claim("revision", 7),
            new JWTClaimsSet.Builder().claim("username", 5).claim("revision", 7),
            new JWTClaimsSet.Builder().claim("username", "ann").claim("revision", "7"),
            new JWTClaimsSet.Builder().claim("username", "").claim("revision", 7),
            new JWTClaimsSet.Builder(complete.build()).notBeforeTime(Date.from(now.plusSeconds(1))),
            new JWTClaimsSet.Builder(complete.build()).expirationTime(Date.from(now))
        }) {
            assertThat(tokens.read(signed(claims), AuthState.INITIAL))
                    .as("%s", claims.build())
                    .isNull();
        }
        assertThat(tokens.read("a.b.c", AuthState.INITIAL)).isNull();
        var other = tokens("RS512", publicKey, privateKey).issue(ANN, AuthState.INITIAL);
        assertThat(tokens.read(other, AuthState.INITIAL)).isNull();
    }

    @Test
    void keysThatCannotBeUsedAreRefusedWhenTheServerStarts() throws Exception {
        var others = write("others", "PUBLIC KEY", pair("RSA", 2048).getPublic().getEncoded());

        isRefused(() -> tokens("RS256", others, privateKey), "do not belong together");
        isRefused(() -> tokens("RS256", null, null), "pub-key is missing");
        isRefused(() -> tokens("RS256", privateKey, null), "has no public key and no certificate in PEM");
        isRefused(() -> tokens("ES256", publicKey, privateKey), "sign-method ES256 needs keys of another type");
        isRefused(() -> tokens("HS256", null, null), "priv-key is missing");
        isRefused(() -> tokens("HS256", null, Files.writeString(directory.resolve("empty"), "")), "is empty");
        var curve = write("curve", "PRIVATE KEY", pair("EC", 384).getPrivate().getEncoded());
        isRefused(() -> tokens("ES256", null, curve), "cannot be used");
        var longer = write("longer", "PUBLIC KEY", pair("EC", 521).getPublic().getEncoded());
        isRefused(() -> tokens("ES256", longer, null), "for ES512");
        isRefused(() -> tokens("RS1", publicKey, privateKey), "sign-method 'RS1' is not one of");
        isRefused(() -> tokens("RS256", directory.resolve("absent"), null), "absent");
    }
}
