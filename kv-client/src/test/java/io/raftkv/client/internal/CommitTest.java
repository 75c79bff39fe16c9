package io.raftkv.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CommitTest {

    @ParameterizedTest
    @CsvSource({
        "40c4a84f3b21, 40c4a84f3b21",
        "40c4a84f3b21-dirty, 40c4a84f3b21-dirty",
        "'', unknown",
        "${raftkv.commit}, unknown",
    })
    void commitIsUnknownInABuildWithoutHistory(String filledIn, String commit) {
        assertThat(Commit.parse(filledIn)).isEqualTo(commit);
    }
}
