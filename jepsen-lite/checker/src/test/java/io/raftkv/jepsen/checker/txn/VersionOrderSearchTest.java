package io.raftkv.jepsen.checker.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.jepsen.checker.txn.Dependency.Kind;
import io.raftkv.jepsen.checker.txn.VersionOrderSearch.Write;
import io.raftkv.jepsen.history.Event;
import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.history.Operation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Small histories seldom make the search reverse more than one choice. These graphs do. */
class VersionOrderSearchTest {

    private static final int KEYS = 7;

    /** Each key has two writers, and each of these has one reader. */
    private static final int TRANSACTIONS = 4 * KEYS;

    private static final List<Write> WRITES = IntStream.range(0, 2 * KEYS)
            .mapToObj(writer -> new Write("k" + writer / 2, writer, List.of(2 * KEYS + writer)))
            .toList();

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void orderIsFoundExactlyWhenOneOfAllOrdersHasNoCycle(boolean hasSnapshots) {
        long graphs = Long.getLong("raftkv.jepsen.histories", 2_000) / 10;
        int found = 0;
        for (long seed = 1; seed <= graphs; seed++) {
            List<Dependency> known = randomDependencies(new Random(seed));
            boolean isPossible = IntStream.range(0, 1 << KEYS).anyMatch(orders -> fits(known, orders, hasSnapshots));
            found += isPossible ? 1 : 0;

            assertThat(search(known, hasSnapshots).run())
                    .as("seed %d", seed)
                    .isInstanceOf(isPossible ? VersionOrderSearch.Found.class : VersionOrderSearch.Refuted.class);
        }
        assertThat((long) found).as("graphs with an order").isBetween(graphs / 10, graphs * 9 / 10);
    }

    @Test
    void searchThatReachesItsLimitDecidesNothing() {
        assertThat(search(randomDependencies(new Random(1)), false).run(1))
                .isInstanceOfSatisfying(
                        VersionOrderSearch.Undecided.class,
                        result -> assertThat(result.reason()).contains("too many orders of the writes"));
    }

    @Test
    void searchThatIsInterruptedDecidesNothing() {
        Thread.currentThread().interrupt();
        VersionOrderSearch.Result result =
                search(randomDependencies(new Random(1)), false).run();

        assertThat(Thread.interrupted()).isTrue();
        assertThat(result).isInstanceOf(VersionOrderSearch.Undecided.class);
    }

    /** Writers precede their readers, and some readers of other keys. */
    private static List<Dependency> randomDependencies(Random random) {
        var known = new ArrayList<Dependency>();
        int percent = 30 + random.nextInt(30);
        for (Write write : WRITES) {
            for (Write read : WRITES) {
                if (write.equals(read) || (!write.key().equals(read.key()) && random.nextInt(100) < percent)) {
                    read.readers().forEach(reader -> known.add(new Dependency(write.writer(), reader, Kind.WR, "")));
                }
            }
        }
        Collections.shuffle(known, random);
        return known;
    }

    /** Each bit of {@code orders} tells which write to a key is the earlier. */
    private static boolean fits(List<Dependency> known, int orders, boolean hasSnapshots) {
        DependencyGraph graph = graph(known);
        for (int key = 0; key < KEYS; key++) {
            Write earlier = WRITES.get(2 * key + ((orders >> key) & 1));
            int later = earlier.writer() ^ 1;
            graph.add(earlier.writer(), later, Kind.WW, "");
            earlier.readers().forEach(reader -> graph.add(reader, later, Kind.RW, ""));
        }
        return (hasSnapshots ? graph.withoutAdjacentAntiDependencies() : graph).isAcyclic();
    }

    private static VersionOrderSearch search(List<Dependency> known, boolean hasSnapshots) {
        var invocation = new Event(0, 0, EventType.INVOKE, "txn", null, null, null);
        var operations = Collections.nCopies(TRANSACTIONS, new Operation(invocation, 0, null, Long.MAX_VALUE));
        return new VersionOrderSearch(operations, graph(known), WRITES, hasSnapshots);
    }

    private static DependencyGraph graph(List<Dependency> known) {
        var graph = new DependencyGraph(TRANSACTIONS);
        known.forEach(edge -> graph.add(edge.from(), edge.to(), edge.kind(), edge.reason()));
        return graph;
    }
}
