package io.raftkv.common.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SimilarWordTest {

    private static final List<String> KNOWN = List.of(
            "put",
            "get",
            "del",
            "txn",
            "status",
            "member",
            "move-leader",
            "--name",
            "--endpoints",
            "--command-timeout");

    @ParameterizedTest
    @CsvSource({
        "pit, put",
        "gte, get",
        "delete, del",
        "stauts, status",
        "--naem, --name",
        "-name, --name",
        "--endpoint, --endpoints",
        "--timeout, --command-timeout"
    })
    void aMistypedWordIsRecognized(String mistyped, String meant) {
        assertThat(SimilarWord.to(mistyped, KNOWN)).contains(meant);
    }

    @ParameterizedTest
    @CsvSource({"auth", "frobnicate", "--quota", "x", "''"})
    void aWordThatIsLikeNoneIsNotGuessed(String word) {
        assertThat(SimilarWord.to(word, KNOWN)).isEmpty();
    }
}
