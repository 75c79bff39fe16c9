package io.raftkv.jepsen.mutant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class MistakesToFindTest {

    @Test
    void mistakesFitTheSource() throws IOException {
        var changes = Mutants.byGroup().values().stream()
                .flatMap(List::stream)
                .flatMap(mutant -> mutant.bug().stream())
                .toList();
        assertThat(changes).allSatisfy(change -> {
            String source = change.source(Path.of("../.."));
            assertThatCode(() -> assertThat(change.applyTo(source)).isNotEqualTo(source))
                    .doesNotThrowAnyException();
        });
    }
}
