package io.raftkv.server.auth;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSSigner;
import com.nimbusds.jose.JWSVerifier;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.crypto.MACVerifier;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.crypto.RSASSAVerifier;
import com.nimbusds.jose.crypto.opts.AllowWeakRSAKey;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.raftkv.common.tls.PemFile;
import io.raftkv.server.config.StartRefusedException;
import io.raftkv.server.config.TokenSettings;
import io.raftkv.server.mvcc.KvError;
import io.raftkv.server.mvcc.KvException;
import io.raftkv.server.permissions.AuthState;
import io.raftkv.server.permissions.Caller;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.EdECPrivateKey;
import java.security.interfaces.EdECPublicKey;
import java.security.interfaces.RSAKey;
import java.security.interfaces.RSAPrivateCrtKey;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.RSAPublicKeySpec;
import java.text.ParseException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Date;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * JSON web tokens with the claims of etcd: {@code username}, {@code revision} (the auth revision), and {@code exp}. All
 * members have the same keys, so each accepts the tokens of the others, and of any program with the private key.
 *
 * <p>All keyspaces have the same keys, too. So the tokens of a keyspace besides the first have the claim {@code
 * keyspace}, which is its cluster id in hexadecimal.
 */
final class JwtTokens implements Tokens {
    private static final Logger LOG = LoggerFactory.getLogger(JwtTokens.class);

    private static final String FLAG = "--auth-token";
    private static final String PUBLIC_KEY = "pub-key";
    private static final String PRIVATE_KEY = "priv-key";

    private static final int SAFE_SECRET_BYTES = 32;
    private static final int HMAC_BLOCK_BYTES = 64;

    /** etcd does not sign with shorter keys. */
    private static final int LEAST_RSA_BITS = 1024;

    private static final int SAFE_RSA_BITS = 2048;

    /** All methods of etcd. */
    private static final Set<JWSAlgorithm> SUPPORTED = new LinkedHashSet<>(List.of(
            JWSAlgorithm.RS256,
            JWSAlgorithm.RS384,
            JWSAlgorithm.RS512,
            JWSAlgorithm.PS256,
            JWSAlgorithm.PS384,
            JWSAlgorithm.PS512,
            JWSAlgorithm.ES256,
            JWSAlgorithm.ES384,
            JWSAlgorithm.ES512,
            JWSAlgorithm.EdDSA,
            JWSAlgorithm.HS256,
            JWSAlgorithm.HS384,
            JWSAlgorithm.HS512));

    private static final String USER = "username";
    private static final String REVISION = "revision";
    private static final String KEYSPACE = "keyspace";
    private static final int MAX_VERIFIED = 10_000;

    /** A token whose signature was valid, and the time at which it expires. */
    private record Verified(Caller caller, @Nullable String keyspace, long expiresAtMillis) {}

    private final JWSAlgorithm algorithm;
    private final Duration ttl;
    private final InstantSource clock;
    private final JWSVerifier verifier;

    /** Null if this member only checks tokens. */
    private final @Nullable JWSSigner signer;

    private final RecentTokens<Verified> verified;

    /**
     * Reads the keys.
     *
     * @throws StartRefusedException if a key is missing or does not fit
     */
    JwtTokens(TokenSettings.Jwt settings, InstantSource clock) {
        this.algorithm = JWSAlgorithm.parse(settings.method());
        this.ttl = settings.ttl();
        this.clock = clock;
        this.verified = new RecentTokens<>(MAX_VERIFIED, clock);
        try {
            if (JWSAlgorithm.Family.HMAC_SHA.contains(algorithm)) {
                byte[] secret = secret(required(PRIVATE_KEY, settings.privateKey()));
                this.verifier = new MACVerifier(secret);
                this.signer = new MACSigner(secret);
            } else if (SUPPORTED.contains(algorithm)) {
                var privateKey = settings.privateKey() == null
                        ? null
                        : new PemFile(setting(PRIVATE_KEY), settings.privateKey()).privateKey();
                this.signer = privateKey == null ? null : signer(privateKey);
                this.verifier = settings.publicKey() == null && signer instanceof Ed25519.Signer edwards
                        ? new Ed25519.Repeater(edwards)
                        : verifier(publicKey(settings, privateKey));
            } else {
                throw new StartRefusedException(
                        FLAG + ": sign-method '" + settings.method() + "' is not one of " + SUPPORTED);
            }
            checkPair();
        } catch (ClassCastException otherKind) {
            throw new StartRefusedException(
                    FLAG + ": sign-method " + settings.method() + " needs keys of another type", otherKind);
        } catch (IOException | GeneralSecurityException | JOSEException | IllegalArgumentException e) {
            throw new StartRefusedException(
                    FLAG + ": the keys for sign-method " + settings.method() + " cannot be used: " + e.getMessage(), e);
        }
    }

    private static String setting(String option) {
        return option + " of " + FLAG;
    }

    private static Path required(String option, @Nullable Path file) {
        if (file == null) {
            throw new StartRefusedException(FLAG + ": " + option + " is missing");
        }
        return file;
    }

    /** A short secret works, as in etcd. */
    private static byte[] secret(Path file) throws IOException {
        byte[] secret = Files.readAllBytes(file);
        if (secret.length == 0) {
            throw new StartRefusedException(FLAG + ": " + PRIVATE_KEY + " is " + file + ", which is empty");
        }
        if (secret.length < SAFE_SECRET_BYTES) {
            LOG.warn(
                    "the secret in {} ({}) has only {} bytes: anyone with a token could find it by trying, and log in as any user;"
                            + " use {} random bytes, on all members",
                    file,
                    setting(PRIVATE_KEY),
                    secret.length,
                    SAFE_SECRET_BYTES);
        }
        // The token library refuses it otherwise. The signatures are the same, because HMAC itself appends zeros (RFC
        // 2104).
        return secret.length < HMAC_BLOCK_BYTES ? Arrays.copyOf(secret, HMAC_BLOCK_BYTES) : secret;
    }

    /** The configured key. It may be missing beside a private key, from which it can be computed. */
    private static PublicKey publicKey(TokenSettings.Jwt settings, @Nullable PrivateKey privateKey)
            throws GeneralSecurityException {
        if (settings.publicKey() == null && privateKey instanceof RSAPrivateCrtKey rsa) {
            return KeyFactory.getInstance("RSA")
                    .generatePublic(new RSAPublicKeySpec(rsa.getModulus(), rsa.getPublicExponent()));
        }
        if (settings.publicKey() == null && privateKey instanceof ECPrivateKey elliptic) {
            return EllipticKeys.publicKeyOf(elliptic);
        }
        return new PemFile(setting(PUBLIC_KEY), required(PUBLIC_KEY, settings.publicKey())).publicKey();
    }

    private JWSVerifier verifier(PublicKey key) throws JOSEException {
        if (algorithm.equals(JWSAlgorithm.EdDSA)) {
            return new Ed25519.Verifier((EdECPublicKey) key);
        }
        if (JWSAlgorithm.Family.RSA.contains(algorithm)) {
            return new RSASSAVerifier((RSAPublicKey) key);
        }
        var elliptic = new ECDSAVerifier((ECPublicKey) key);
        if (!elliptic.supportedECDSAAlgorithm().equals(algorithm)) {
            throw new IllegalArgumentException("their curve is the one for " + elliptic.supportedECDSAAlgorithm());
        }
        return elliptic;
    }

    private JWSSigner signer(PrivateKey key) throws JOSEException {
        if (algorithm.equals(JWSAlgorithm.EdDSA)) {
            return new Ed25519.Signer((EdECPrivateKey) key);
        }
        if (!JWSAlgorithm.Family.RSA.contains(algorithm)) {
            return new ECDSASigner((ECPrivateKey) key);
        }
        int bits = ((RSAKey) key).getModulus().bitLength();
        if (bits < LEAST_RSA_BITS) {
            throw new IllegalArgumentException("the RSA key has only " + bits + " bits");
        }
        if (bits < SAFE_RSA_BITS) {
            LOG.warn(
                    "the RSA key of {} has only {} bits; use one of {} bits, on all members",
                    FLAG,
                    bits,
                    SAFE_RSA_BITS);
        }
        return new RSASSASigner(key, Set.of(AllowWeakRSAKey.getInstance()));
    }

    private void checkPair() throws JOSEException {
        if (signer != null && verify(sign(signer, "", 0, null)) == null) {
            throw new StartRefusedException(FLAG + ": pub-key and priv-key do not belong together");
        }
    }

    @Override
    public boolean needKey() {
        return false;
    }

    @Override
    public Tokens forKeyspace(long clusterId) {
        var keyspace = Long.toHexString(clusterId);
        return new Tokens() {
            @Override
            public Tokens forKeyspace(long other) {
                return JwtTokens.this.forKeyspace(other);
            }

            @Override
            public boolean needKey() {
                return false;
            }

            @Override
            public String issue(Caller user, AuthState state) throws KvException {
                return issueIn(keyspace, user);
            }

            @Override
            public @Nullable Caller read(String token, AuthState state) {
                return readIn(keyspace, token);
            }
        };
    }

    @Override
    public String issue(Caller user, AuthState state) throws KvException {
        return issueIn(null, user);
    }

    private String issueIn(@Nullable String keyspace, Caller user) throws KvException {
        if (signer == null) {
            throw new KvException(KvError.CANNOT_SIGN_TOKENS);
        }
        try {
            return sign(signer, user.user(), user.revision(), keyspace);
        } catch (JOSEException e) {
            throw new IllegalStateException("a token cannot be signed", e);
        }
    }

    private String sign(JWSSigner key, String user, long revision, @Nullable String keyspace) throws JOSEException {
        var claims = new JWTClaimsSet.Builder()
                .claim(USER, user)
                .claim(REVISION, revision)
                .claim(KEYSPACE, keyspace)
                .expirationTime(Date.from(clock.instant().plus(ttl)))
                .build();
        var token = new SignedJWT(new JWSHeader(algorithm), claims);
        token.sign(key);
        return token.serialize();
    }

    @Override
    public @Nullable Caller read(String token, AuthState state) {
        return readIn(null, token);
    }

    private @Nullable Caller readIn(@Nullable String keyspace, String token) {
        var known = verified.get(token);
        if (known == null) {
            known = verify(token);
            if (known == null || known.caller().user().isEmpty()) {
                return null;
            }
            verified.put(token, known, known.expiresAtMillis());
        }
        return Objects.equals(keyspace, known.keyspace()) && clock.millis() < known.expiresAtMillis()
                ? known.caller()
                : null;
    }

    @SuppressWarnings("JavaUtilDate") // the library returns it
    private @Nullable Verified verify(String token) {
        try {
            var parsed = SignedJWT.parse(token);
            if (!algorithm.equals(parsed.getHeader().getAlgorithm()) || !parsed.verify(verifier)) {
                return null;
            }
            var claims = parsed.getJWTClaimsSet();
            var user = claims.getStringClaim(USER);
            var revision = claims.getLongClaim(REVISION);
            var begin = claims.getNotBeforeTime();
            boolean hasBegun = begin == null || !clock.instant().isBefore(begin.toInstant());
            var end = claims.getExpirationTime();
            return user != null && revision != null && hasBegun
                    ? new Verified(
                            Caller.of(user, revision),
                            claims.getStringClaim(KEYSPACE),
                            end == null ? Long.MAX_VALUE : end.getTime())
                    : null;
        } catch (ParseException | JOSEException | RuntimeException malformed) {
            return null;
        }
    }
}
