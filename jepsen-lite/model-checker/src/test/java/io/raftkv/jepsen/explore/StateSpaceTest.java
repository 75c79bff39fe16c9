package io.raftkv.jepsen.explore;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.raft.core.AppendEntries;
import io.raftkv.raft.core.AppendEntriesResponse.Accepted;
import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.core.LogPosition;
import io.raftkv.raft.core.RaftConfig;
import io.raftkv.raft.core.RaftConfig.Elections;
import io.raftkv.raft.mistake.ChangedProgram;
import io.raftkv.raft.mistake.Mistake;
import io.raftkv.raft.mistake.Mistakes;
import io.raftkv.raft.mistake.Replacement;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class StateSpaceTest {

    private static final List<String> CHANGED =
            List.of("io.raftkv.raft.core.", "io.raftkv.raft.world.", "io.raftkv.jepsen.explore.");

    /** Servers, terms, commands, reads, crashes and slow disks. */
    private static final List<int[]> BOUNDS = List.of(
            new int[] {3, 2, 0, 0, 1, 0},
            new int[] {3, 3, 0, 0, 0, 0},
            new int[] {3, 2, 0, 1, 0, 0},
            new int[] {3, 2, 1, 0, 0, 0},
            new int[] {3, 2, 0, 0, 1, 1});

    private static ChangedProgram program(List<Replacement> changes) throws IOException {
        return new ChangedProgram(
                Path.of("../.."), changes, name -> CHANGED.stream().anyMatch(name::startsWith));
    }

    @SuppressWarnings("unchecked")
    private static String search(List<Replacement> changes, int[] bounds, Duration within) throws IOException {
        BiFunction<int[], Duration, String> search = program(changes).create(SearchInside.class, BiFunction.class);
        return search.apply(bounds, within);
    }

    @SuppressWarnings("unchecked")
    private static String searchByDefault(List<Replacement> changes, Elections elections) throws IOException {
        UnaryOperator<String> search = program(changes).create(DefaultsInside.class, UnaryOperator.class);
        return search.apply(elections.name());
    }

    private static List<Replacement> bug(String id) {
        return Mistakes.ALL.stream()
                .filter(known -> known.id().equals(id))
                .findFirst()
                .orElseThrow()
                .changes();
    }

    @Test
    void everyStateWithinTheBoundsIsVisitedAndKeepsTheGuarantees() {
        var progress = new ArrayList<StateSpace.Progress>();

        var violation = new StateSpace(new Bounds(3, 1, 1, 0, 0, 0)).search(progress::add);

        assertThat(violation).isEmpty();
        assertThat(progress.getLast().isComplete()).isTrue();
        assertThat(progress.getLast().states()).isGreaterThan(2_000);
    }

    @Test
    void serversWithExchangedNamesMakeNoOtherState() {
        var symmetry = new Symmetry(3);
        var fingerprints = new Fingerprints(symmetry, false);
        var states = new LocalStates(
                new Bounds(3, 1, 0, 0, 0, 0),
                Elections.WITH_PRE_VOTE,
                symmetry,
                fingerprints,
                new MessageNumbers(symmetry, fingerprints));

        var first = states.after(states.start(symmetry.id(0)), new ServerEvent.Timeout())
                .next();
        var second = states.after(states.start(symmetry.id(1)), new ServerEvent.Timeout())
                .next();

        assertThat(first.hashes()).containsExactlyInAnyOrder(second.hashes()).isNotEqualTo(second.hashes());
    }

    @ParameterizedTest
    @CsvSource({"votes-for-old-log, Leader Completeness, 0", "vote-not-written, Election Safety, 1"})
    void shortestWayToABrokenGuaranteeIsFound(String id, String guarantee, int crashes) throws IOException {
        var found = search(bug(id), new int[] {3, 2, 0, 0, crashes, 0}, Duration.ofDays(1))
                .split("\t");

        assertThat(found).startsWith(guarantee, "8");
    }

    @Test
    void followerWithASlowDiskConfirmsARoundButNoEntry() {
        var symmetry = new Symmetry(2);
        long leader = symmetry.id(0);
        long self = symmetry.id(1);
        var follower = new IsolatedServer(RaftConfig.of(self, Configuration.of(symmetry.ids())), symmetry);

        follower.happen(new ServerEvent.SlowDisk());
        follower.happen(new ServerEvent.Receive(
                new AppendEntries(leader, self, 1, new LogPosition(0, 0), List.of(LogEntry.noOp(1, 1)), 0, 7)));

        assertThat(follower.sent()).containsExactly(new Accepted(self, leader, 1, 7, 0));
    }

    @Test
    @Tag("slow")
    void readsStayLinearizableWithEarlyConfirmations() {
        assertThat(new StateSpace(new Bounds(2, 2, 0, 1, 1, 1)).search(progress -> progress.steps() < 13))
                .isEmpty();
    }

    @Test
    void wayCanBeRepeatedInTheExplorer() throws IOException {
        var found = search(Mistakes.VOTE_NOT_WRITTEN.changes(), new int[] {3, 2, 0, 0, 1, 0}, Duration.ofDays(1));

        assertThat(found.split("\t")[2]).startsWith("3.t1.");
    }

    @Test
    void lookingAheadFindsTheElectionThatLosesAnEntry() throws IOException {
        assertThat(searchByDefault(Mistakes.ACKNOWLEDGES_EARLY.changes(), Elections.WITHOUT_PRE_VOTE))
                .isEqualTo("Leader Completeness");
    }

    @Test
    void anyExceptionOfTheCoreIsAViolationWithAWay() throws IOException {
        var change = Replacement.ofCore(
                "core.Candidate", "votesGranted.add(response.from());", "throw new ArithmeticException();");

        assertThat(searchByDefault(List.of(change), Elections.WITHOUT_PRE_VOTE)).isEqualTo("an exception");
    }

    @Test
    void realCoreKeepsAllGuaranteesWithEveryKindOfEvent() {
        var bounds = new Bounds(3, 2, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 2);

        assertThat(new StateSpace(bounds).search(progress -> progress.steps() < 2))
                .isEmpty();
    }

    /** Its old core would act on the message, and the search would take the result for a state of a real server. */
    @Test
    void crashedServerIsNotAskedWhetherItIgnoresAMessage() {
        var bounds = new Bounds(2, 2, 0, 0, 1, 0).withSnapshots(1);

        assertThat(new StateSpace(bounds).search(progress -> progress.steps() < 7))
                .isEmpty();
    }

    @Test
    void membersInAnEntryAreRenamedLikeAllOtherIds() {
        var symmetry = new Symmetry(3);
        var fingerprints = new Fingerprints(symmetry, false);

        long[] first = fingerprints.of(LogEntry.configuration(1, 1, 0, 0, Configuration.of(symmetry.id(0))));
        long[] second = fingerprints.of(LogEntry.configuration(1, 1, 0, 0, Configuration.of(symmetry.id(1))));

        assertThat(first).containsExactlyInAnyOrder(second).isNotEqualTo(second);
    }

    @Test
    void fieldsOfAnyKindArePartOfAState() {
        record Fields(long[] numbers, Optional<Long> vote, List<Object> others) {}
        var fields = new Fields(new long[1], Optional.of(1L), new ArrayList<>(List.of(System.out)));
        fields.others().add(fields);
        var fingerprints = new Fingerprints(new Symmetry(3), false);
        long[] before = fingerprints.of(fields);

        fields.numbers()[0]++;

        assertThat(fingerprints.of(fields)).isNotEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "acknowledges-early",
                "acknowledges-too-much",
                "applied-twice",
                "commits-too-much",
                "counts-own-copy-early",
                "old-request-truncates",
                "old-term-commit",
                "prev-log-unchecked",
                "read-without-round",
                "vote-not-forced",
                "vote-not-written",
                "votes-for-old-log"
            })
    @EnabledIfSystemProperty(named = "raftkv.explore.defaults", matches = "true")
    void defaultSearchesFindEveryUnsafeElectionAndReplication(String id) throws IOException {
        assertThat(searchByDefault(bug(id), Elections.WITH_PRE_VOTE)).isNotEmpty();
    }

    @Test
    @EnabledIfSystemProperty(named = "raftkv.explore.defaults", matches = "true")
    void fourServersElectALeaderAlthoughThatNeedsTwoPreVotes() throws IOException {
        var change = Replacement.ofCore("core.Leader", "raft.fired(Rule.WIN_ELECTION);", "raft.log().termAt(99);");

        assertThat(search(List.of(change), new int[] {4, 1, 0, 0, 0, 0}, Duration.ofDays(1)))
                .startsWith("A server's own check");
    }

    @Test
    @EnabledIfSystemProperty(named = "raftkv.explore.defaults", matches = "true")
    void defaultSearchesFindNothingInTheRealCore() {
        assertThat(new DefaultsInside().apply(Elections.WITH_PRE_VOTE.name())).isEmpty();
    }

    /** Prints a table, and needs minutes for each mistake. These bounds allow only elections and replication. */
    @Test
    @EnabledIfSystemProperty(named = "raftkv.explore.seconds", matches = "\\d+")
    void printShortestWayToEachMistake() throws IOException {
        var within = Duration.ofSeconds(Long.getLong("raftkv.explore.seconds"));
        var found = new ArrayList<String>();
        for (Mistake bug : Mistakes.ALL) {
            String way = "";
            for (int i = 0; i < BOUNDS.size() && way.isEmpty(); i++) {
                way = search(bug.changes(), BOUNDS.get(i), within);
            }
            System.out.println("| " + bug.id() + " | " + way.replace("\t", " | ") + " |");
            found.add(way);
        }
        assertThat(found).filteredOn(way -> !way.isEmpty()).hasSizeGreaterThanOrEqualTo(8);
    }
}
