package io.raftkv.jepsen.lesson.clock;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.jepsen.lesson.clock.VectorClock.Order;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

/** Clocks in random runs of a few processes, compared with what each event could really know of. */
class ClocksTest {

    private static final int PROCESSES = 3;

    /**
     * An event of a process, which first hears of the latest event of another one.
     *
     * @param hearsFrom may be the process itself, which then hears of nothing
     * @param millis how much time has passed since the last event
     */
    record Event(int process, int hearsFrom, int millis) {}

    @Provide
    Arbitrary<List<Event>> runs() {
        var process = Arbitraries.integers().between(0, PROCESSES - 1);
        return Combinators.combine(process, process, Arbitraries.integers().between(0, 3))
                .as(Event::new)
                .list()
                .ofMaxSize(12);
    }

    @Property(tries = 300)
    void vectorClocksShowExactlyWhichEventsKnewOfEachOther(@ForAll("runs") List<Event> run) {
        var latest = new VectorClock[PROCESSES];
        Arrays.fill(latest, VectorClock.ZERO);
        var clocks = new ArrayList<VectorClock>();
        for (Event event : run) {
            latest[event.process] =
                    latest[event.process].merge(latest[event.hearsFrom]).tick("P" + event.process);
            clocks.add(latest[event.process]);
        }
        List<Set<Integer>> causes = causes(run);
        for (int one = 0; one < run.size(); one++) {
            for (int other = 0; other < run.size(); other++) {
                Order expected = one == other
                        ? Order.SAME
                        : causes.get(other).contains(one)
                                ? Order.BEFORE
                                : causes.get(one).contains(other) ? Order.AFTER : Order.CONCURRENT;
                assertThat(clocks.get(one).compare(clocks.get(other))).isEqualTo(expected);
            }
        }
    }

    @Property(tries = 300)
    void effectHasALaterLamportTimestampThanItsCause(@ForAll("runs") List<Event> run) {
        assertCausesAreEarlier(run, stamps(run, _ -> new LamportClock()));
    }

    @Property(tries = 300)
    void effectHasALaterHybridTimestampThanItsCause(@ForAll("runs") List<Event> run) {
        assertCausesAreEarlier(run, stamps(run, HybridClock::new));
    }

    @Property(tries = 300)
    void hybridTimestampIsNeverBehindItsMachineNorAheadOfAllOthers(@ForAll("runs") List<Event> run) {
        List<Timestamp> hybrid = stamps(run, HybridClock::new);
        List<Timestamp> physical = stamps(run, PhysicalClock::new);
        long fastest = 0;
        for (int i = 0; i < run.size(); i++) {
            fastest = Math.max(fastest, physical.get(i).time());
            assertThat(hybrid.get(i).time()).isBetween(physical.get(i).time(), fastest);
        }
    }

    @Property(tries = 300)
    void sortedTextsHaveTheOrderOfTheirTimestamps(
            @ForAll("timestamps") Timestamp one, @ForAll("timestamps") Timestamp other) {
        assertThat(Integer.signum(one.sortable().compareTo(other.sortable())))
                .isEqualTo(Integer.signum(one.compareTo(other)));
        assertThat(Timestamp.parse(one.sortable())).isEqualTo(one);
    }

    @Provide
    Arbitrary<Timestamp> timestamps() {
        return Combinators.combine(
                        Arbitraries.longs().between(0, 1_000_000),
                        Arbitraries.integers().between(0, 9_999))
                .as(Timestamp::new);
    }

    /** The timestamps of a run. The machine of process 2 is 2 ms ahead of that of process 1, and so on. */
    private static List<Timestamp> stamps(List<Event> run, Function<LongSupplier, StampingClock> clocks) {
        var now = new long[1];
        List<StampingClock> ofProcess = IntStream.range(0, PROCESSES)
                .mapToObj(process -> clocks.apply(() -> now[0] + 2 * process))
                .toList();
        var latest = new Timestamp[PROCESSES];
        Arrays.fill(latest, Timestamp.ZERO);
        var stamps = new ArrayList<Timestamp>();
        for (Event event : run) {
            now[0] += event.millis;
            ofProcess.get(event.process).observe(latest[event.hearsFrom]);
            latest[event.process] = ofProcess.get(event.process).tick();
            stamps.add(latest[event.process]);
        }
        return stamps;
    }

    private static void assertCausesAreEarlier(List<Event> run, List<Timestamp> stamps) {
        List<Set<Integer>> causes = causes(run);
        for (int effect = 0; effect < run.size(); effect++) {
            for (int cause : causes.get(effect)) {
                assertThat(stamps.get(cause)).isLessThan(stamps.get(effect));
            }
        }
    }

    /** For each event, all events that it knows of. */
    private static List<Set<Integer>> causes(List<Event> run) {
        var known = new ArrayList<Set<Integer>>();
        IntStream.range(0, PROCESSES).forEach(process -> known.add(new HashSet<>()));
        var causes = new ArrayList<Set<Integer>>();
        for (int i = 0; i < run.size(); i++) {
            Set<Integer> ofProcess = known.get(run.get(i).process);
            ofProcess.addAll(known.get(run.get(i).hearsFrom));
            causes.add(Set.copyOf(ofProcess));
            ofProcess.add(i);
        }
        return causes;
    }
}
