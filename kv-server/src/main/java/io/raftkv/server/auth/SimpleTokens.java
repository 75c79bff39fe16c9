package io.raftkv.server.auth;

import com.google.protobuf.ByteString;
import io.raftkv.server.permissions.AuthState;
import io.raftkv.server.permissions.Caller;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Base64;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Tokens that contain the user, the auth revision and the time of their creation, signed with a key that all members
 * have. So every member accepts a token at once, and a login writes nothing to the log.
 *
 * <p>A token is valid for the TTL after its creation, by the clock of the member that reads it. Each use at a member
 * extends this by the TTL, at that member.
 */
final class SimpleTokens implements Tokens {
    private static final String ALGORITHM = "HmacSHA256";
    private static final int SIGNATURE_BYTES = 32;
    private static final int HEADER_BYTES = 2 * Long.BYTES;
    private static final int MAX_IN_USE = 100_000;

    /** A token that was valid when it was last used, with the key that signed it. */
    private record Used(Caller caller, ByteString key) {}

    private final Duration ttl;
    private final InstantSource clock;
    private final RecentTokens<Used> inUse;

    SimpleTokens(Duration ttl, InstantSource clock) {
        this.ttl = ttl;
        this.clock = clock;
        this.inUse = new RecentTokens<>(MAX_IN_USE, clock);
    }

    /** Each keyspace has its own random key, so they can share the cache. */
    @Override
    public Tokens forKeyspace(long clusterId) {
        return this;
    }

    @Override
    public boolean needKey() {
        return true;
    }

    @Override
    public String issue(Caller user, AuthState state) {
        byte[] name = user.user().getBytes(StandardCharsets.UTF_8);
        byte[] content = ByteBuffer.allocate(HEADER_BYTES + name.length)
                .putLong(clock.millis())
                .putLong(user.revision())
                .put(name)
                .array();
        var token = ByteBuffer.allocate(content.length + SIGNATURE_BYTES)
                .put(content)
                .put(signature(content, state.tokenKey()));
        return Base64.getUrlEncoder().withoutPadding().encodeToString(token.array());
    }

    @Override
    public @Nullable Caller read(String token, AuthState state) {
        var key = state.tokenKey();
        if (key.isEmpty()) {
            return null;
        }
        var used = inUse.get(token);
        var caller = used != null && used.key().equals(key) ? used.caller() : check(token, key);
        if (caller != null) {
            long ttlMillis = Math.min(ttl.toMillis(), Long.MAX_VALUE / 2); // or the sum would overflow
            inUse.put(token, new Used(caller, key), clock.millis() + ttlMillis);
        }
        return caller;
    }

    private @Nullable Caller check(String token, ByteString key) {
        byte[] bytes;
        try {
            bytes = Base64.getUrlDecoder().decode(token);
        } catch (IllegalArgumentException malformed) {
            return null;
        }
        int size = bytes.length - SIGNATURE_BYTES;
        if (size <= HEADER_BYTES) {
            return null;
        }
        var content = new byte[size];
        var signature = new byte[SIGNATURE_BYTES];
        ByteBuffer.wrap(bytes).get(content).get(signature);
        var fields = ByteBuffer.wrap(content);
        boolean isValid = MessageDigest.isEqual(signature, signature(content, key))
                && clock.millis() - fields.getLong() < ttl.toMillis();
        return isValid
                ? Caller.of(
                        new String(content, HEADER_BYTES, size - HEADER_BYTES, StandardCharsets.UTF_8),
                        fields.getLong())
                : null;
    }

    private static byte[] signature(byte[] content, ByteString key) {
        try {
            var mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(key.toByteArray(), ALGORITHM));
            return mac.doFinal(content);
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException("every Java runtime has " + ALGORITHM, impossible);
        }
    }
}
