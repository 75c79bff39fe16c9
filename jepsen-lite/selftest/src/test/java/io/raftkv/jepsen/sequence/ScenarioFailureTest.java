package io.raftkv.jepsen.sequence;

import static io.raftkv.jepsen.sequence.ScenarioFailure.requireEqual;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ScenarioFailureTest {

    @Test
    void aFailureSaysWhereAndWhatWasExpectedAndSeen() {
        assertThatThrownBy(() ->
                        requireEqual("the keys of lease 7 at n2", List.of(), List.of(ByteString.copyFromUtf8("a"))))
                .hasMessage("the keys of lease 7 at n2\n  expected: [\"a\"]\n  seen:     []");
    }

    @Test
    void ofLongListsItShowsTheFirstDifference() {
        var all = IntStream.range(0, 1000).boxed().toList();
        assertThatThrownBy(() -> requireEqual("the writes", all.subList(0, 999), all))
                .hasMessage(
                        "the writes, item 1000 (1000 items expected, 999 seen)\n  expected: 999\n  seen:     nothing");
    }

    @Test
    void ofMapsItShowsTheKeyThatDiffers() {
        assertThatThrownBy(() -> requireEqual("the values", Map.of("a", 1, "b", 2), Map.of("a", 1)))
                .hasMessage("the values, for b\n  expected: nothing\n  seen:     2");
    }
}
