package io.raftkv.common;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class UnicodeTextTest {

    @Test
    void aFileWithAByteOrderMarkIsReadLikeACleanOne() throws IOException {
        for (String text : List.of("", "a", "f\u00FCr\r\nmich")) {
            assertThat(UnicodeText.decode(text.getBytes(UTF_8))).isEqualTo(text);
            for (var encoding : List.of(UTF_8, UTF_16LE, UTF_16BE)) {
                assertThat(UnicodeText.decode(("\uFEFF" + text).getBytes(encoding)))
                        .isEqualTo(text);
            }
        }
    }

    @Test
    void anotherEncodingIsRefusedAtItsLine() {
        assertThatThrownBy(() -> UnicodeText.decode("a\n\u00FCb\nc".getBytes(ISO_8859_1)))
                .isInstanceOfSatisfying(UnicodeText.Malformed.class, malformed -> {
                    assertThat(malformed.line()).isEqualTo(2);
                    assertThat(malformed.isCutOff()).isFalse();
                })
                .hasMessageEndingWith("save the file as UTF-8");
    }

    @Test
    void aFileThatEndsWithinACharacterKeepsTheTextBeforeIt() {
        for (var encoding : List.of(UTF_8, UTF_16LE, UTF_16BE)) {
            byte[] whole = "\uFEFFa\n\u20AC".getBytes(encoding);
            assertThatThrownBy(() -> UnicodeText.decode(Arrays.copyOf(whole, whole.length - 1)))
                    .isInstanceOfSatisfying(UnicodeText.Malformed.class, malformed -> {
                        assertThat(malformed.isCutOff()).isTrue();
                        assertThat(malformed.textBefore()).isEqualTo("a\n");
                    });
        }
    }
}
