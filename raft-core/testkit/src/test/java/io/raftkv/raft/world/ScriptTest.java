package io.raftkv.raft.world;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.raft.core.RaftConfig.Elections;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ScriptTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "servers 5; elect 1 2 3; partition 12",
                "servers 5\r\n\r\n\tELECT S1, S2, S3;\r\npartition\u00a012  \r\n",
                "Servers 5\relect 1 2 3\rpartition 12;;"
            })
    void spellingDoesNotMatter(String text) {
        Run run = play(text);

        assertThat(run.world().server(1).raft().isLeader()).isTrue();
        assertThat(run.world().isCut(2, 5)).isTrue();
    }

    @Test
    void commentsAreKeptWithTheirSemicolons() {
        var script = Script.parse("# One; two\n# three\npre-vote off\nelect 1 # four; five");

        assertThat(script).hasToString("servers 3\npre-vote off\n# One; two\n# three\n# four; five\nelect 1\n");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            elct 1                        | 'elct 1' is not a move; begin it with one of servers, pre-vote, elect,
            elect one                     | write 'elect A B…', where A and B are servers
            wait 99999999999999           | MS is from 1 to 60000
            servers 5                     | must come before the first move
            write 4                       | there is no S4, only 3 servers
            crash 1; write 1              | S1 is down; 'restart 1' starts it
            write leader                  | no server leads now
            deliver 1 2                   | no message is on its way from S1 to S2
            timeout 1; drop 1 2 number 2  | have the numbers 1 to 1
            partition 12 2                | S2 is named twice
            cut 1 1                       | name different ones
            """)
    void wrongLineIsNamedWithWhatToDo(String line, String help) {
        assertThatExceptionOfType(Script.Invalid.class)
                .isThrownBy(() -> play("show\n" + line))
                .withMessageContaining(help)
                .satisfies(wrong -> assertThat(wrong.line()).isEqualTo(2));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            leader 1    | leader 2   | the leader is S1
            leader 1    | no leader  | the leader is S1
            term 3 1    | term 3 2   | the term is 1
            commit 2 2  | commit 2 1 | the commit index is 2
            log 2 1 1   | log 2 1    | the entries have the terms [1, 1]
            reads 0     | reads 1    | 0 reads were served
            voters 2 1 2 3 | voters 2 1 2 | the members are [1, 2, 3]
            """)
    void wrongExpectationSaysWhatIsTrue(String right, String wrong, String instead) {
        String begin = "elect 1; write leader; sync 1; expect " + right;
        play(begin);

        assertThatThrownBy(() -> play(begin + "; expect " + wrong))
                .isInstanceOf(AssertionError.class)
                .hasMessageEndingWith(instead);
    }

    @Test
    void leaderThatIsCutOffDoesNotLearnOfTheNextElection() {
        play("elect 1; sync 1; partition 1; elect 2; expect leader 1; expect leader 2");
    }

    @Test
    void timePassesForAsLongAsTheScriptSays() {
        long begun = play("show").world().now();

        Run run = play("run 5000; write leader");

        assertThat((run.world().now() - begun) / 1e6).isBetween(4999.0, 5000.0);
    }

    @Test
    void oneServerStandsForAllThatItReaches() {
        play("elect 1; exchange 1; expect commit 1 1");
    }

    @Test
    void recoveryEndsWithItsTimeAndNotBefore() {
        play("elect 1; sync 1; recover 600");
        play("elect 1; sync 1; " + "write 1; ".repeat(30) + "drop; recover 1500");
    }

    @Test
    void clusterWithoutAMajorityDoesNotRecover() {
        play("elect 1; partition 1 2; slow 2; crash 3; recover");

        assertThatThrownBy(() -> play("crash 2; crash 3; recover")).hasMessageContaining("no leader is elected");
    }

    @Test
    void scriptOfAnyRunRepeatsItsActions() {
        for (int seed = 0; seed < 50; seed++) {
            var random = new SplittableRandom(seed);
            var run = new Run(4, _ -> {});
            var actions = new ArrayList<Action>();
            while (actions.size() < 150) {
                Action action = RandomActions.choose(run, 4, random);
                if (action.text().matches("[uj](\\d)-\\1")) {
                    continue; // nobody can cut a server off from itself
                }
                try {
                    run.act(action);
                    actions.add(action);
                } catch (IllegalArgumentException impossible) {
                    // Another one is drawn.
                }
            }
            var again = new ScriptedRun(new Run(4, _ -> {}));

            Script.parse(Script.of(4, Elections.WITH_PRE_VOTE, actions).toString())
                    .moves()
                    .forEach(again::play);

            assertThat(again.actions()).as("seed %d", seed).isEqualTo(actions);
        }
    }

    @Test
    void manualHasEachFormOfEachMove() {
        List<String> usages = Stream.of(Move.Verb.values())
                .flatMap(verb -> verb.usages().stream())
                .map(usage -> "`" + usage + "`")
                .toList();

        assertThat(Path.of("../docs/scripts.md")).content(UTF_8).contains(usages);
    }

    private static Run play(String text) {
        var script = Script.parse(text);
        var run = new Run(script.size(), script.elections(), _ -> {});
        script.moves().forEach(new ScriptedRun(run)::play);
        return run;
    }
}
