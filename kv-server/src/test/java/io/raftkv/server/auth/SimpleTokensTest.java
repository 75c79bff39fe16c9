package io.raftkv.server.auth;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkv.server.permissions.AuthState;
import io.raftkv.server.permissions.Caller;
import io.raftkv.server.proto.AuthSettings;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class SimpleTokensTest {
    private static final Duration TTL = Duration.ofMinutes(5);
    private static final Caller ANN = Caller.of("ann", 7);

    private Instant now = Instant.parse("2026-12-21T20:00:00Z");
    private final InstantSource clock = () -> now;
    private final Tokens one = new SimpleTokens(TTL, clock);
    private final Tokens other = new SimpleTokens(TTL, clock);
    private final AuthState state = withKey("key");

    private static AuthState withKey(String key) {
        return new AuthState(
                AuthSettings.newBuilder()
                        .setTokenKey(ByteString.copyFromUtf8(key))
                        .build(),
                new TreeMap<>(),
                new TreeMap<>());
    }

    private void letPass(Duration time) {
        now = now.plus(time);
    }

    @Test
    void tokenOfOneMemberIsValidOnAllOthersAtOnce() throws Exception {
        assertThat(other.read(one.issue(ANN, state), state)).isEqualTo(ANN);
    }

    @Test
    void tokenExpiresUnlessItIsUsed() throws Exception {
        var token = one.issue(ANN, state);
        for (int i = 0; i < 5; i++) {
            letPass(TTL.minusSeconds(1));
            assertThat(one.read(token, state)).isEqualTo(ANN);
        }
        assertThat(other.read(token, state)).isNull();
        letPass(TTL);
        assertThat(one.read(token, state)).isNull();
    }

    @Test
    void forgedTokensAndThoseOfAnotherKeyAreInvalid() throws Exception {
        var token = one.issue(ANN, state);
        assertThat(one.read(token, state)).isEqualTo(ANN);
        assertThat(one.read(token, withKey("another"))).isNull();
        assertThat(one.read(token, withKey(""))).isNull();
        for (int i = 0; i < token.length() - 1; i++) { // the last character also has unused bits
            char changed = token.charAt(i) == 'A' ? 'B' : 'A';
            assertThat(one.read(token.substring(0, i) + changed + token.substring(i + 1), state))
                    .isNull();
        }
        for (String malformed : new String[] {"", "A", "x.1", "?", token.substring(4), token + token}) {
            assertThat(one.read(malformed, state)).isNull();
        }
    }
}
