package io.raftkv.raft.scenario.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.raft.mistake.ChangedProgram;
import io.raftkv.raft.mistake.Mistake;
import io.raftkv.raft.mistake.Mistakes;
import io.raftkv.raft.mistake.Replacement;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The changes of the core are model-written. */
@Tag("slow")
class CoreCheckTest {

    @Test
    void flexibleQuorumsPassIfTheyOverlap() throws IOException {
        assertThat(check(flexibleQuorums(4), 1_000)).isEqualTo("of 5 servers, 4 elect a leader and 2 commit an entry");
    }

    @Test
    void flexibleQuorumsThatDoNotOverlapFailInAShortScript() throws IOException {
        String verdict = check(flexibleQuorums(3), CoreCheck.RUNS);

        assertThat(verdict).contains("Leader Completeness is broken", "servers 5");
        assertThat(verdict.lines()).hasSizeLessThan(8);
    }

    @Test
    void simulationAsksTheCoreHowManyVotesItNeeds() throws IOException {
        assertThat(simulate(flexibleQuorums(4))).isEmpty();
        assertThat(simulate(flexibleQuorums(3))).contains("Leader Completeness");
    }

    @Test
    void coreThatIsSafeBecauseItNeverCommitsFails() throws IOException {
        var change =
                Replacement.ofCore("core.Leader", "if (majorityIndex <= raft.log().commitIndex()) {", "if (true) {");

        assertThat(check(List.of(change), CoreCheck.RUNS)).startsWith("fails");
    }

    @Test
    void coreThatIsSafeBecauseItServesNoReadFails() throws IOException {
        var change = Replacement.ofCore("core.ReadRounds", "confirmedRound >= confirmingRound &&", "false &&");

        assertThat(check(List.of(change), CoreCheck.RUNS)).contains("0 reads were served", "read 1");
    }

    @Test
    void readThatOnlyTheAskingFollowerConfirmsFailsSoon() throws IOException {
        var change = Replacement.ofCore(
                "core.ReadRounds",
                "isMajority(server -> server == raft.self() || server == read.from())",
                "isVoter(read.from())");

        assertThat(check(List.of(change), CoreCheck.RUNS / 10)).contains("Linearizable reads");
    }

    static Stream<Named<Mistake>> bugs() {
        return Mistakes.ALL.stream().filter(bug -> !bug.example().isEmpty()).map(bug -> Named.of(bug.id(), bug));
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void eachBugOfTheExplorerIsFound(Mistake bug) throws IOException {
        assertThat(check(bug.changes(), CoreCheck.RUNS)).startsWith("fails");
    }

    /** Five voters write with two. */
    private static List<Replacement> flexibleQuorums(int votes) {
        return List.of(
                Replacement.ofCore(
                        "core.Configuration",
                        "values[(values.length - 1) / 2]",
                        "values[values.length == 5 ? 3 : (values.length - 1) / 2]"),
                Replacement.ofCore(
                        "core.Configuration",
                        "return reachedByMajority(server -> agrees.test(server) ? 1 : 0) == 1;",
                        """
                        return java.util.stream.Stream.of(voters, oldVoters).allMatch(all -> all.isEmpty()
                                || all.stream().filter(agrees::test).count() >= (all.size() == 5 ? 3 : all.size() / 2 + 1));"""),
                Replacement.ofCore(
                        "core.Candidate", "raft.configuration().isMajority(votesGranted::contains)", """
                        raft.configuration().isMajority(votesGranted::contains)
                                && java.util.stream.Stream.of(raft.configuration().voters(), raft.configuration().oldVoters())
                                        .allMatch(all -> all.size() != 5 || all.stream().filter(votesGranted::contains).count() >= %d)""".formatted(
                                        votes)));
    }

    private static String check(List<Replacement> changes, int runs) throws IOException {
        return (String) programWith(changes)
                .create(CheckInside.class, IntFunction.class)
                .apply(runs);
    }

    private static String simulate(List<Replacement> changes) throws IOException {
        return (String) programWith(changes)
                .create(SimulationInside.class, Supplier.class)
                .get();
    }

    private static ChangedProgram programWith(List<Replacement> changes) throws IOException {
        return new ChangedProgram(Path.of("../.."), changes, name -> name.startsWith("io.raftkv.raft."));
    }
}
