package io.raftkv.jepsen.sequence.worker;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.jepsen.run.TestSpec;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class SequenceKindTest {

    @ParameterizedTest
    @EnumSource
    void aSearchGivesEachKindSuccessiveSeeds(SequenceKind kind) {
        assertThat(LongStream.range(0, 100)
                        .mapToObj(turn -> SequenceKind.inTurn(SequenceKind.ROUND, 40, turn))
                        .filter(test -> SequenceKind.named(test.sequence()) == kind)
                        .map(TestSpec::seed))
                .startsWith(40L, 41L, 42L, 43L, 44L, 45L, 46L);
    }
}
