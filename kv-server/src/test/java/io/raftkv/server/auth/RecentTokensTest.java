package io.raftkv.server.auth;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.Test;

class RecentTokensTest {
    private long now;
    private final RecentTokens<String> tokens = new RecentTokens<>(3, () -> Instant.ofEpochMilli(now));

    @Test
    void tokenIsUnknownFromTheMomentAtWhichItExpires() {
        tokens.put("a", "ann", 10);
        now = 9;
        assertThat(tokens.get("a")).isEqualTo("ann");
        now = 10;
        assertThat(tokens.get("a")).isNull();
    }

    @Test
    void tokenInUseOutlastsAnyNumberOfLogins() {
        tokens.put("a", "ann", 10);
        for (int i = 0; i < 100; i++) {
            tokens.put("login " + i, "bob", 10);
            assertThat(tokens.get("a")).isEqualTo("ann");
        }
        assertThat(tokens.size()).isEqualTo(3);
        assertThat(tokens.get("login 97")).isNull();
    }

    @Test
    void newTokenFreesThoseThatHaveExpired() {
        tokens.put("a", "ann", 10);
        tokens.put("b", "bob", 10);
        now = 10;
        tokens.put("c", "cay", 20);
        assertThat(tokens.size()).isEqualTo(1);
    }

    @Test
    void tokenThatHasExpiredAlreadyIsNotKept() {
        tokens.put("a", "ann", 0);
        assertThat(tokens.size()).isZero();
    }
}
