package io.raftkv.server.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import at.favre.lib.crypto.bcrypt.BCrypt;
import com.google.protobuf.ByteString;
import io.raftkv.server.mvcc.KvException;
import java.security.SecureRandom;
import org.junit.jupiter.api.Test;

class PasswordsTest {
    /** The hash that an etcd 3.7 has stored for the password {@code rootPassword}. */
    private static final String OF_ETCD = "$2a$10$bmj7lK5NnV6mURBBwmM82e4TdE7QG8Bwa53u3GUwUcepZFjag.pAC";

    private final Passwords passwords = new Passwords(BCrypt.MIN_COST, new SecureRandom());

    @Test
    void hashesOfEtcdAreUnderstood() {
        assertThat(passwords.matches("rootPassword", ByteString.copyFromUtf8(OF_ETCD)))
                .isTrue();
        assertThat(passwords.matches("rootpassword", ByteString.copyFromUtf8(OF_ETCD)))
                .isFalse();
    }

    @Test
    void hashIsThatOfThePasswordAndDiffersEachTime() throws KvException {
        for (String password : new String[] {"", "p", "пароль", "x".repeat(72)}) {
            var hash = passwords.hash(password);
            assertThat(hash).startsWith("$2a$04$").hasSize(60).isNotEqualTo(passwords.hash(password));
            assertThat(passwords.matches(password, ByteString.copyFromUtf8(hash)))
                    .isTrue();
            assertThat(passwords.matches(password + "x", ByteString.copyFromUtf8(hash)))
                    .isEqualTo(password.length() == 72);
        }
        assertThatThrownBy(() -> passwords.hash("x".repeat(73))).hasMessageContaining("longer than 72 bytes");
    }

    @Test
    void nothingMatchesAUserWithoutAPassword() {
        assertThat(passwords.matches("", ByteString.EMPTY)).isFalse();
        assertThat(passwords.matches("p", ByteString.EMPTY)).isFalse();
    }
}
