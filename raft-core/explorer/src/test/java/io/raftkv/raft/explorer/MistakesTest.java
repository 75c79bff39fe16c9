package io.raftkv.raft.explorer;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.raft.mistake.Mistake;
import io.raftkv.raft.mistake.Mistakes;
import java.io.IOException;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The page shows what each mistake leads to. If a change of the core makes an example impossible, {@link ExampleSearch}
 * finds another one.
 */
class MistakesTest {

    static List<Mistake> shown() {
        return Mistakes.ALL.stream().filter(bug -> !bug.example().isEmpty()).toList();
    }

    /** Three of them in each build, because each is compiled anew; all of them together with the tests of the page. */
    static List<Mistake> played() {
        return Boolean.getBoolean("raftkv.explorer.page") ? shown() : shown().subList(0, 3);
    }

    @ParameterizedTest
    @MethodSource("played")
    void exampleBreaksAGuaranteeOnlyWithTheMistake(Mistake bug) throws IOException {
        assertThat(ChangedCore.runs(bug.changes()).guaranteeBrokenBy(bug.example()))
                .isNotEmpty();
        assertThat(new RandomRuns().guaranteeBrokenBy(bug.example())).isEmpty();
    }

    @Test
    void runThatBreaksAGuaranteeIsShortenedToWhatMatters() throws IOException {
        RunFinder runs = ChangedCore.runs(Mistakes.VOTES_FOR_OLD_LOG.changes());
        String found = LongStream.range(0, 1000)
                .mapToObj(seed -> runs.find(3, seed))
                .filter(run -> !run.isEmpty())
                .findFirst()
                .orElseThrow();
        assertThat(runs.guaranteeBrokenBy(found)).isNotEmpty();
        assertThat(found.split("\\.")).hasSizeLessThan(60); // of 400
    }

    @Test
    void atLeastTenMistakesCanBeTried() {
        assertThat(shown()).hasSizeGreaterThanOrEqualTo(10);
    }

    @Test
    void idsAreUnique() {
        assertThat(Mistakes.ALL.stream().map(Mistake::id)).doesNotHaveDuplicates();
    }
}
