package io.raftkv.client.ctl.kv;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.client.KeyRange;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UndoCommandTest {
    private static final String COMMAND = "undo --revision=6 --until=7";

    @ParameterizedTest
    @CsvSource({"/app/, /app0, /app/", "/app/000, /app/012, /app/0", "/app/x, /app0, /app/", "/ä, /ö, /"})
    void theUndoOfADeletionHasTheLongestPrefixThatCoversIt(String from, String to, String prefix) {
        var range = KeyRange.between(copyFromUtf8(from), copyFromUtf8(to));

        assertThat(UndoCommand.ofDeletion(range, 7)).isEqualTo(COMMAND + " --prefix='" + prefix + "'");
    }

    @Test
    void theUndoOfADeletionWithoutACommonPrefixHasNone() {
        assertThat(UndoCommand.ofDeletion(KeyRange.between(copyFromUtf8("a"), copyFromUtf8("c")), 7))
                .isEqualTo(COMMAND);
        assertThat(UndoCommand.ofDeletion(KeyRange.from(copyFromUtf8("/app/")), 7))
                .isEqualTo(COMMAND);
        assertThat(UndoCommand.ofDeletion(KeyRange.all(), 7)).isEqualTo(COMMAND);
    }

    @Test
    void onlyALargeDeletionWarnsOfCompactions() {
        assertThat(UndoCommand.warningFor(1_000)).isEmpty();
        assertThat(UndoCommand.warningFor(60_000)).contains("1875 revisions");
    }
}
