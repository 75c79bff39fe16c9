package io.raftkv.jepsen.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.raft.sim.LinkConditions;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LinkQueueTest {

    private static final long MILLI = 1_000_000;

    /** Sends 1,000 packets of 100 bytes at the time 0. */
    private static List<Long> arrivals(LinkConditions conditions) {
        var queue = new LinkQueue(new SplittableRandom(1));
        return Stream.generate(() -> queue.arrivals(0, 100, conditions))
                .limit(1_000)
                .flatMap(List::stream)
                .toList();
    }

    @Test
    void packetsOvertakeEachOtherOnlyIfDelaysBeginAtZero() {
        assertThat(arrivals(LinkConditions.GOOD.withDelays(Duration.ofMillis(5), Duration.ofMillis(50))))
                .hasSize(1_000)
                .isSorted()
                .allMatch(time -> time >= 5 * MILLI && time < 51 * MILLI);
        List<Long> reordered = arrivals(LinkConditions.GOOD.withDelays(Duration.ZERO, Duration.ofMillis(50)));
        assertThat(reordered).isNotEqualTo(reordered.stream().sorted().toList());
    }

    @Test
    void theGivenShareIsLostOrDuplicated() {
        assertThat(arrivals(LinkConditions.GOOD.withLoss(30))).hasSizeBetween(650, 750);
        assertThat(arrivals(LinkConditions.GOOD.withLoss(100))).isEmpty();
        assertThat(arrivals(LinkConditions.GOOD.withDuplicates(30))).hasSizeBetween(1_250, 1_350);
    }

    @Test
    void aThrottledLinkDropsWhatItCannotSendWithinTwoSeconds() {
        List<Long> arrivals = arrivals(LinkConditions.GOOD.withBytesPerSecond(1_000));

        assertThat(arrivals).hasSize(21);
        assertThat(arrivals.getLast()).isBetween(2_100 * MILLI, 2_101 * MILLI);
    }
}
