package io.raftkv.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SortedPairsTest {
    @ParameterizedTest
    @ValueSource(longs = {1, 1_000, 1_000_000})
    void orderDoesNotDependOnTheMemory(long maxBytes) {
        var pairs = LongStream.range(0, 50)
                .mapToObj(i -> new KeyValue(
                        ByteString.copyFromUtf8("k" + i),
                        ByteString.copyFrom(new byte[(int) i * 7]),
                        1,
                        i * 37 % 50,
                        1,
                        0))
                .toList();

        var sorted = new SortedPairs(
                List.of(pairs.subList(0, 20), pairs.subList(20, 50)),
                Get.SortTarget.MOD,
                Get.SortOrder.ASCEND,
                maxBytes);

        assertThat(sorted)
                .toIterable()
                .extracting(KeyValue::modRevision)
                .containsExactlyElementsOf(LongStream.range(0, 50).boxed().toList());
    }
}
