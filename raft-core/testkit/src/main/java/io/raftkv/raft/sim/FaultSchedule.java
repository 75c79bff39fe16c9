package io.raftkv.raft.sim;

import io.raftkv.raft.world.DeltaDebugging;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The faults of a simulation run with their times. It does not include what the clients do. As text it has one fault
 * per line, such as {@code 1500ms kill leaders}.
 *
 * @param faults in the order of time
 */
public record FaultSchedule(List<Timed> faults) {

    /**
     * A fault and its time.
     *
     * @param at time since the start of the run
     */
    public record Timed(Duration at, Fault fault) {
        @Override
        public String toString() {
            return FaultText.write(at) + " " + fault.text();
        }
    }

    /** Copies the list. */
    public FaultSchedule {
        faults = List.copyOf(faults);
    }

    /**
     * Parses the result of {@link #toString}. Ignores empty lines.
     *
     * @throws IllegalArgumentException with the invalid line and the reason
     */
    public static FaultSchedule parse(String text) {
        return new FaultSchedule(text.lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty())
                .map(FaultSchedule::parseLine)
                .toList());
    }

    private static Timed parseLine(String line) {
        String[] timeAndFault = line.split("\\s+", 2);
        if (timeAndFault.length < 2) {
            throw new IllegalArgumentException("'" + line + "' is not a time and a fault, such as 1500ms kill leaders");
        }
        return new Timed(FaultText.readTime(timeAndFault[0]), Fault.parse(timeAndFault[1]));
    }

    /**
     * Removes as many faults as possible while the run still fails, in smaller and smaller groups (ddmin, Zeller 1999).
     * In the result, no single fault can be omitted.
     *
     * @param stillFails whether a run with this schedule fails; it does with the complete schedule
     */
    public FaultSchedule shrink(Predicate<FaultSchedule> stillFails) {
        return new FaultSchedule(DeltaDebugging.minimize(faults, fewer -> stillFails.test(new FaultSchedule(fewer))));
    }

    @Override
    public String toString() {
        return faults.stream().map(Timed::toString).collect(Collectors.joining("\n"));
    }
}
