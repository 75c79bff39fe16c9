package io.raftkv.client.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkv.client.ctl.format.GoString;
import io.raftkv.client.ctl.syntax.LineScanner;
import java.util.Random;
import org.junit.jupiter.api.Test;

class GoStringTest {

    @Test
    void escapesAreThoseOfEtcdctl() {
        assertThat(GoString.of(ByteString.fromHex("61ffc3a4001b7f070a22c285f09f9880e282")))
                .isEqualTo("\"a\\xffä\\x00\\x1b\\x7f\\a\\n\\\"\\u0085😀\\xe2\\x82\"");
    }

    @Test
    void invisibleCharactersAreEscaped() {
        assertThat(GoString.of(ByteString.fromHex("20c2a0efbbbfe280a8f3a08081")))
                .isEqualTo("\" \\u00a0\\ufeff\\u2028\\U000e0001\"");
    }

    @Test
    void anyBytesCanBeReadBack() throws Exception {
        var random = new Random(1);
        for (int i = 0; i < 2_000; i++) {
            var bytes = new byte[i % 20];
            random.nextBytes(bytes);
            var original = ByteString.copyFrom(bytes);

            assertThat(new LineScanner(GoString.of(original)).words()).containsExactly(original);
        }
    }
}
