package io.raftkv.jepsen.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The verdicts on the Raft in {@code examples/go}. The long tests print the figures for {@code docs/injected-bugs.md}. */
class GoRaftExampleTest {
    private static final String LIN_KV = "--workload lin-kv --seed 1 ";

    private static final int TRIES = 5;

    @TempDir
    private Path directory;

    /** Keeps the mistakes in step with the example, without compiling it. */
    @ParameterizedTest
    @EnumSource
    void eachMistakeHasOnePlaceInTheSource(GoRaftMistake bug) throws Exception {
        bug.plantIn(Example.copy("go", directory));
    }

    @Test
    @EnabledIfSystemProperty(named = Example.ALL, matches = "true")
    void correctRaftPassesTenMinutesOfDrawnFaults() throws Exception {
        ExampleRun search = ExampleRun.of(Example.copy("go", directory).go(), LIN_KV + "--within 10m");
        System.out.println(search.output());
        search.assertGood();
    }

    /** {@code docs/injected-bugs.md} says what is known of the others. */
    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"REPEATED_VOTE_COUNTS_TWICE", "VOTE_IS_NOT_SAVED"})
    @EnabledIfSystemProperty(named = Example.ALL, matches = "true")
    void mistakeIsFoundWithinTwoMinutesAndItsSeedRepeatsIt(GoRaftMistake bug) throws Exception {
        ExampleRun search = search(bug, "");
        ExampleRun again = search.again();
        again.assertViolation();
        assertThat(again.violations()).isNotEmpty().isEqualTo(search.violations());
    }

    /** In real time nothing promises that a failure comes again, so this test only counts how often it does. */
    @ParameterizedTest
    @EnumSource(names = {"NO_PERSISTENCE", "LOST_UPDATE_ON_FAILOVER", "IDS_REPEAT_AFTER_A_RESTART"})
    @EnabledIfSystemProperty(named = Example.ALL, matches = "true")
    void mistakeIsAlsoFoundInRealTime(GoRaftMistake bug) throws Exception {
        ExampleRun search = search(bug, " -own-timers");
        int repeated = 0;
        for (int i = 0; i < TRIES; i++) {
            if (search.again().exitCode() == JepsenLite.VIOLATION) {
                repeated++;
            }
        }
        System.out.printf("%s -own-timers: repeated %d times of %d%n", bug, repeated, TRIES);
    }

    private ExampleRun search(GoRaftMistake bug, String nodeFlags) throws Exception {
        String node = bug.plantIn(Example.copy("go", directory)).go() + nodeFlags;
        ExampleRun search = ExampleRun.of(node, LIN_KV + "--within 2m --no-shrink");
        System.out.println(bug + nodeFlags + ":\n" + search.output());
        search.assertViolation();
        return search;
    }
}
