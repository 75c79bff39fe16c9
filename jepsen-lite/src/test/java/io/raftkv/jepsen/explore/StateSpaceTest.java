package io.raftkv.jepsen.explore;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.raft.core.RaftConfig.Elections;
import io.raftkv.raft.mistake.ChangedProgram;
import io.raftkv.raft.mistake.Mistake;
import io.raftkv.raft.mistake.Mistakes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

    @SuppressWarnings("unchecked")
    private static String search(Mistake mistake, int[] bounds, Duration within) throws IOException {
        BiFunction<int[], Duration, String> search = new ChangedProgram(
                        Path.of(".."),
                        mistake.changes(),
                        name -> CHANGED.stream().anyMatch(name::startsWith))
                .create(SearchInside.class, BiFunction.class);
        return search.apply(bounds, within);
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
        var renamings = new Renamings(3);
        var fingerprints = new Fingerprints(renamings);
        var states = new ServerStates(
                renamings, fingerprints, new Messages(renamings, fingerprints), Elections.WITH_PRE_VOTE);

        var first =
                states.after(states.start(renamings.id(0)), new Event.Timeout()).next();
        var second =
                states.after(states.start(renamings.id(1)), new Event.Timeout()).next();

        assertThat(first.hashes()).containsExactlyInAnyOrder(second.hashes()).isNotEqualTo(second.hashes());
    }

    @ParameterizedTest
    @CsvSource({"votes-for-old-log, Leader Completeness, 0", "vote-not-written, Election Safety, 1"})
    void shortestWayToABrokenGuaranteeIsFound(String id, String guarantee, int crashes) throws IOException {
        var mistake = Mistakes.ALL.stream()
                .filter(known -> known.id().equals(id))
                .findFirst()
                .orElseThrow();

        var found = search(mistake, new int[] {3, 2, 0, 0, crashes, 0}, Duration.ofDays(1))
                .split("\t");

        assertThat(found).startsWith(guarantee, "8");
    }

    @Test
    void wayCanBeRepeatedInTheExplorer() throws IOException {
        var found = search(Mistakes.VOTE_NOT_WRITTEN, new int[] {3, 2, 0, 0, 1, 0}, Duration.ofDays(1));

        assertThat(found.split("\t")[2]).startsWith("3.t1.");
    }

    /** Prints a table, and needs minutes for each mistake. Some need more than the bounds allow, such as snapshots. */
    @Test
    @EnabledIfSystemProperty(named = "raftkv.explore.seconds", matches = "\\d+")
    void printShortestWayToEachMistake() throws IOException {
        var within = Duration.ofSeconds(Long.getLong("raftkv.explore.seconds"));
        var found = new ArrayList<String>();
        for (Mistake mistake : Mistakes.ALL) {
            String way = "";
            for (int i = 0; i < BOUNDS.size() && way.isEmpty(); i++) {
                way = search(mistake, BOUNDS.get(i), within);
            }
            System.out.println("| " + mistake.id() + " | " + way.replace("\t", " | ") + " |");
            found.add(way);
        }
        assertThat(found).filteredOn(way -> !way.isEmpty()).hasSizeGreaterThanOrEqualTo(8);
    }
}
