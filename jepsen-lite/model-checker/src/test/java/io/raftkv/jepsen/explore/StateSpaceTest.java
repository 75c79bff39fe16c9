package io.raftkv.jepsen.explore;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.LogEntry;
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
import java.util.function.Function;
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
                Path.of(".."), changes, name -> CHANGED.stream().anyMatch(name::startsWith));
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

    @SuppressWarnings("unchecked")
    private static List<String> searchFor(String subject, List<Replacement> changes) throws IOException {
        Function<String, List<String>> search = program(changes).create(SubjectInside.class, Function.class);
        return search.apply(subject);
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
        var found = search(MoreMistakes.named(id), new int[] {3, 2, 0, 0, crashes, 0}, Duration.ofDays(1))
                .split("\t");

        assertThat(found).startsWith(guarantee, "8");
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
    void clusterThatIsStuckIsAViolationWithAWay() throws IOException {
        assertThat(searchFor("a change", Mistakes.JOINT_CONFIGURATION_STAYS.changes()))
                .startsWith("Progress")
                .endsWith(
                        "server 1 is asked to remove server 1",
                        "server 1 hears from nobody for an election timeout",
                        "the messages on their way are lost; from now on everything works");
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
        assertThat(searchByDefault(MoreMistakes.named(id), Elections.WITH_PRE_VOTE))
                .isNotEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        leases and a crash    | Linearizable reads   | lease-too-long
        leases and a crash    | Linearizable reads   | lease-starts-late
        leases and a transfer | Linearizable reads   | lease-after-transfer
        leases and a crash    | Linearizable reads   | vote-despite-lease
        leases and a crash    | Linearizable reads   | lease-forgotten
        leases and a crash    | Linearizable reads   | lease-allows-for-one-clock
        leases and a crash    | Linearizable reads   | lease-without-majority
        leases and a transfer | Linearizable reads   | lease-renewed-after-transfer
        leases and a crash    | Linearizable reads   | trust-too-short
        a command             | Progress             | pre-vote-term-ignored
        a command             | Progress             | reads-dropped-silently
        a command             | Progress             | a new leader never resends
        a command             | Progress             | heartbeats do not reveal
        a command             | Progress             | a leader that hears from no majority
        a command             | Progress             | a server refuses its vote to a shorter log
        a transfer            | Progress             | a leadership transfer never ends
        a transfer            | Progress             | transfer-blocked-by-lease
        a snapshot            | Progress             | snapshot-not-forced
        a snapshot            | Progress             | lost-snapshot-never-resent
        a change              | Leader Completeness  | one-majority-of-two
        a change              | Leader Completeness  | no-joint-configuration
        a change              | Configuration        | members-survive-truncation
        a change              | Progress             | joint-configuration-stays
        a change              | Progress             | removed-leader-stays
        a spare               | Progress             | a server does not stand for election
        a spare               | Progress             | joining-server-never-promoted
        a spare               | Leader Completeness  | half of an even number
        a spare               | Configuration        | old-members-after-snapshot
        a spare               | State Machine Safety | uncommitted-members-in-snapshot
        """)
    @EnabledIfSystemProperty(named = "raftkv.explore.defaults", matches = "true")
    void eachLaterSearchFindsTheMistakesOfItsSubject(String subject, String guarantee, String mistake)
            throws IOException {
        var found = searchFor(subject, MoreMistakes.named(mistake));

        assertThat(found).as(mistake).startsWith(guarantee);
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
        for (Mistake mistake : Mistakes.ALL) {
            String way = "";
            for (int i = 0; i < BOUNDS.size() && way.isEmpty(); i++) {
                way = search(mistake.changes(), BOUNDS.get(i), within);
            }
            System.out.println("| " + mistake.id() + " | " + way.replace("\t", " | ") + " |");
            found.add(way);
        }
        assertThat(found).filteredOn(way -> !way.isEmpty()).hasSizeGreaterThanOrEqualTo(8);
    }
}
