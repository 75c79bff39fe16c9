package io.raftkv.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class BackoffTest {

    @Test
    void theBackoffDoublesWithinItsBoundsAndVariesByHalf() {
        var backoff = new Backoff(Duration.ofMillis(50), Duration.ofSeconds(1));
        for (long expected : new long[] {50, 100, 200, 400, 800, 1_000, 1_000}) {
            assertThat(backoff.nextNanos())
                    .isBetween(TimeUnit.MILLISECONDS.toNanos(expected) / 2, TimeUnit.MILLISECONDS.toNanos(expected));
        }
        backoff.reset();
        assertThat(backoff.nextNanos()).isLessThanOrEqualTo(TimeUnit.MILLISECONDS.toNanos(50));
    }

    @Test
    void aClientWaitsUpToHalfASecondAndRepeatsItsDelaysWithItsSeed() {
        var backoff = new Backoff(new SplittableRandom(1));
        var same = new Backoff(new SplittableRandom(1));
        for (long millis : new long[] {20, 40, 80, 160, 320, 500, 500}) {
            long ceiling = TimeUnit.MILLISECONDS.toNanos(millis);
            assertThat(backoff.nextNanos()).isBetween(ceiling / 2, ceiling).isEqualTo(same.nextNanos());
        }
    }
}
