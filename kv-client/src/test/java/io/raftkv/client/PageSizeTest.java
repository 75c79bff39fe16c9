package io.raftkv.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.LongPredicate;
import org.junit.jupiter.api.Test;

class PageSizeTest {
    private static final KvException TOO_LARGE = new RequestRefusedException("too large", "RESOURCE_EXHAUSTED", null);
    private static final KvException TIMEOUT = new UnavailableException("no answer", "DEADLINE_EXCEEDED", null);

    private final PageSize size = new PageSize(1_000, 10_000, Duration.ofMinutes(1));
    private final List<Long> requested = new ArrayList<>();

    @Test
    void pagesShrinkForLargeValuesAndGrowAgainForSmallOnes() {
        read(1_500_000, pairs -> pairs > 20, TOO_LARGE);
        for (int i = 0; i < 6; i++) {
            read(10, pairs -> false, TOO_LARGE);
        }

        assertThat(requested).containsExactly(1_000L, 125L, 15L, 2L, 16L, 128L, 1_024L, 8_192L, 10_000L);
    }

    @Test
    void mostPagesStayBelowASizeThatHasTimedOut() {
        for (int i = 0; i < 100; i++) {
            read(10, pairs -> pairs > 300, TIMEOUT);
        }

        assertThat(requested).filteredOn(pairs -> pairs > 300).hasSizeLessThan(12);
        assertThat(requested).filteredOn(pairs -> pairs > 100).hasSizeGreaterThan(70);
    }

    @Test
    void clusterThatIsDownCostsOnlyOneMoreTimeout() {
        assertThatThrownBy(() -> read(10, pairs -> true, TIMEOUT)).isSameAs(TIMEOUT);

        assertThat(requested).containsExactly(1_000L, 1L);
    }

    @Test
    void singlePairIsRequestedAgainWhileTheServerLacksMemory() {
        read(10, pairs -> requested.size() < 6, TOO_LARGE);

        assertThat(requested).endsWith(1L, 1L, 1L);
    }

    private void read(int valueBytes, LongPredicate fails, KvException failure) {
        var pair = new KeyValue(ByteString.EMPTY, ByteString.copyFrom(new byte[valueBytes]), 1, 1, 1, 0);
        size.read(pairs -> {
            requested.add(pairs);
            if (fails.test(pairs)) {
                throw failure;
            }
            return new GetResult(new Header(1, 1, 1, 1), Collections.nCopies((int) pairs, pair), true, 0);
        });
    }
}
