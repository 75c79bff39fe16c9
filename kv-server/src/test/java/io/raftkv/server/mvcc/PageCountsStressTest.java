package io.raftkv.server.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkv.server.Race;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.parallel.Isolated;

@EnabledIfSystemProperty(named = Race.SECONDS, matches = "\\d+")
@Isolated
class PageCountsStressTest {

    private static final Interval ALL = new Interval(ByteString.copyFromUtf8("a"), ByteString.copyFromUtf8("z"));

    @Test
    void countIsFoundWhileAnotherOneIsRemembered() {
        new Race<>(
                        () -> {
                            var counts = new PageCounts();
                            counts.remember(ALL, 1, 10);
                            counts.remember(ALL, 2, 20);
                            return counts;
                        },
                        counts -> counts.remember(ALL, 3, 30),
                        counts -> assertThat(counts.nearest(ALL, 1)).isEqualTo(new PageCounts.Known(ALL.key(), 1, 10)))
                .check(counts -> assertThat(counts.tail(ALL, 4, 1)).isEqualTo(new PageCounts.Known(ALL.key(), 3, 30)));
    }
}
