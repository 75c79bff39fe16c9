package io.raftkv.benchmarks.compare.pace;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PaceTest {

    @Test
    void requestsAreSentWithoutWaitingForAnswersAndFailedOnesAreErrors() throws InterruptedException {
        var sent = new ArrayList<CompletableFuture<?>>();

        var measured = Pace.keep(100, Duration.ofMillis(100), () -> {
            var answer = new CompletableFuture<>();
            sent.add(answer);
            if (sent.size() == 10) {
                sent.getFirst().completeExceptionally(new IllegalStateException());
                sent.forEach(each -> each.complete(null));
            }
            return answer;
        });

        assertThat(measured.operations()).isEqualTo(9);
        assertThat(measured.errors()).isEqualTo(1);
        assertThat(measured.nanos())
                .isGreaterThanOrEqualTo(Duration.ofMillis(90).toNanos());
    }
}
