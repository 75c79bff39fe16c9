package io.raftkv.jepsen.sim.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.run.TestResult;
import io.raftkv.jepsen.run.TestSpec;
import io.raftkv.jepsen.run.internal.TestGenerator;
import io.raftkv.jepsen.sim.PlantedMistakes;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import org.junit.jupiter.api.Test;

class SearchTest {

    private static final Duration LONG = Duration.ofHours(1);

    private final Set<Long> begun = new ConcurrentSkipListSet<>();

    @Test
    void endsWithTheLowestSeedThatFindsAViolation() throws InterruptedException {
        var search = new Search(seed -> result(seed, seed >= 20), 5, LONG, progress -> {});

        assertThat(search.run(4).orElseThrow().spec().seed()).isEqualTo(20);

        assertThat(search.progress().good()).isEqualTo(15);
        assertThat(begun).first().isEqualTo(5L);
        assertThat(begun).last().satisfies(seed -> assertThat(seed).isLessThan(24));
    }

    @Test
    void noRunBeginsAfterItsTime() throws InterruptedException {
        var search = new Search(seed -> result(seed, false), 1, Duration.ZERO, progress -> {});

        assertThat(search.run(2)).isEmpty();

        assertThat(begun).isEmpty();
    }

    @Test
    void runThatCannotBeCarriedOutIsNamedByItsSeed() {
        var search = new Search(
                seed -> {
                    throw new IllegalStateException("broken");
                },
                7,
                LONG,
                progress -> {});

        assertThatThrownBy(() -> search.run(1))
                .hasMessage("the test of seed 7 failed: java.lang.IllegalStateException: broken");
    }

    @Test
    void aMistakeIsFoundWithoutANameForIt() throws InterruptedException {
        var search = Search.of(
                new TestGenerator(null, null), PlantedMistakes.EARLY_ACKNOWLEDGEMENT, 1, LONG, progress -> {});

        assertThat(search.run(1)).isPresent();
    }

    private TestResult result(long seed, boolean isViolated) {
        begun.add(seed);
        TestSpec spec = TestSpec.of("set", "none", seed);
        Verdict verdict = isViolated ? new Verdict.Invalid("found") : new Verdict.Valid("good");
        return new TestResult(
                spec, spec.schedule(), new History(List.of()), List.of(new TestResult.Finding("check", verdict)));
    }
}
