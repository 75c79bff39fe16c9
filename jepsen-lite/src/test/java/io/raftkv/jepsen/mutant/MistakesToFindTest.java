package io.raftkv.jepsen.mutant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.raftkv.raft.mistake.Replacement;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

class MistakesToFindTest {

    private static final List<Replacement> CHANGES = Stream.of(
                    ConsensusMistakes.ALL, StoreMistakes.ALL, ProcessMistakes.ALL)
            .flatMap(List::stream)
            .flatMap(mutant -> mutant.mistake().stream())
            .toList();

    @Test
    void mistakesFitTheSource() throws IOException {
        var ofServices = ServiceMistakes.ALL.stream().flatMap(mutant -> mutant.mistake().stream());
        for (Replacement change : Stream.concat(CHANGES.stream(), ofServices).toList()) {
            String source = change.source(Path.of(".."));
            assertThat(change.applyTo(source)).isNotEqualTo(source);
        }
    }

    /** Takes several seconds, so it runs only together with {@link SearchForMistakesTest}. */
    @Test
    @EnabledIfSystemProperty(named = "raftkv.jepsen.search-seconds", matches = "\\d+")
    void mistakesCompile() {
        assertThatCode(() -> new MutatedBuild(CHANGES)).doesNotThrowAnyException();
    }
}
