package io.raftkv.jepsen.run.internal;

import io.raftkv.jepsen.checker.Checker;
import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.history.Event;
import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.model.UnsuitableEventException;
import io.raftkv.jepsen.nemesis.Nemeses;
import io.raftkv.jepsen.nemesis.Nemesis;
import io.raftkv.jepsen.nemesis.Schedule;
import io.raftkv.jepsen.nemesis.Step;
import io.raftkv.jepsen.run.Operations;
import io.raftkv.jepsen.run.Plan;
import io.raftkv.jepsen.run.TestResult.Finding;
import io.raftkv.jepsen.run.TestSpec;
import io.raftkv.jepsen.workload.Generator;
import io.raftkv.raft.sim.Fault;
import io.raftkv.raft.sim.Target;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The final checks that every kind of run needs at its end. */
public final class Examination {

    /** The reads in our own workloads. Their other operations count as writes. */
    public static final Set<String> READS = Set.of("read", "Range", "RangeStream", "poll");

    private Examination() {}

    /**
     * Checks that something was tested: a run without a successful operation, or with a fault that never took effect,
     * is not good.
     *
     * @param hasStruck whether a nemesis has hit anything
     */
    public static Verdict happened(History history, Schedule schedule, Predicate<String> hasStruck) {
        var operations = history.operations();
        long ok = operations.stream()
                .filter(operation -> operation.outcome() == EventType.OK)
                .count();
        var missed = schedule.steps().stream()
                .map(Step::nemesis)
                .distinct()
                .filter(name -> !hasStruck.test(name))
                .toList();
        if (ok == 0) {
            return new Verdict.Unknown("no operation succeeded, of " + operations.size());
        }
        long healed = placeOfLastHealing(history);
        var writes = operations.stream()
                .filter(operation -> operation.invokedAt() < healed
                        && !READS.contains(operation.invocation().function()))
                .toList();
        if (!schedule.steps().isEmpty()
                && (writes.isEmpty() ? operations : writes)
                        .stream()
                                .noneMatch(operation ->
                                        operation.outcome() == EventType.OK && operation.completedAt() < healed)) {
            return Rounds.NOTHING_ENDANGERED;
        }
        if (!missed.isEmpty()) {
            return new Verdict.Unknown("these faults never took effect: " + String.join(", ", missed));
        }
        return new Verdict.Valid(operations.size() + " operations, " + ok + " of which succeeded, and "
                + faultsIn(history) + " starts and ends of faults");
    }

    /** The number of starts and ends of faults. It is lower than planned if the run ended early. */
    public static long faultsIn(History history) {
        return history.events().stream()
                .filter(event -> event.process() == Event.NEMESIS
                        && event.value() instanceof Map<?, ?> value
                        && value.containsKey("fault"))
                .count();
    }

    /** Checks that everything planned was done. */
    public static Verdict asPlanned(Plan plan, long idleClients) {
        TestSpec spec = plan.spec();
        // If the plan names the operations, clients without any are intended.
        if (plan.operations() instanceof Operations.All && idleClients > 0) {
            return new Verdict.Unknown(idleClients + " of " + spec.clients() + " clients never began an operation");
        }
        var fleeting = plan.schedule().nemesesWithoutTime(spec.time());
        if (!fleeting.isEmpty()) {
            return new Verdict.Unknown("these faults ended as soon as they began: " + String.join(", ", fleeting));
        }
        // A shrunk plan may lack faults of the whole run.
        return struckAll(
                Nemeses.parse(spec.nemesis()),
                plan.schedule().and(spec.schedule()),
                "the run is too short for a fault of ");
    }

    /**
     * Checks that each nemesis has a fault in the schedule. A nemesis without one was not tested.
     *
     * @param reason text before the names of the missing ones
     */
    public static Verdict struckAll(List<Nemesis> nemeses, Schedule schedule, String reason) {
        var tookEffect = schedule.steps().stream().map(Step::nemesis).collect(Collectors.toSet());
        String missing = nemeses.stream()
                .map(Nemesis::name)
                .filter(name -> !tookEffect.contains(name))
                .distinct()
                .collect(Collectors.joining(", "));
        return missing.isEmpty() ? new Verdict.Valid("as planned") : new Verdict.Unknown(reason + missing);
    }

    /** Whether all servers have lost power at once. After the loss of one replica, the others can hide a missing fsync. */
    public static boolean hadPowerLoss(TestSpec spec, Schedule schedule, Predicate<String> hasStruck) {
        return schedule.steps().stream()
                .anyMatch(step -> step.fault() instanceof Fault.PowerLoss(var target)
                        && (target.equals(Target.Group.ALL) || spec.nodes() == 1)
                        && hasStruck.test(step.nemesis()));
    }

    /** The first verdict that is not good; the first one if both are good. */
    public static Verdict both(Verdict first, Verdict second) {
        return !(first instanceof Verdict.Valid) || second instanceof Verdict.Valid ? first : second;
    }

    /** The verdict of the workload's checker on the history. */
    public static Finding checked(Generator<?> generator, History history) {
        return checked(generator.checker(), history);
    }

    /** The verdict of a checker that is known to fit the history. */
    public static Finding checked(Checker checker, History history) {
        try {
            return new Finding(checker.name(), checker.check(history));
        } catch (UnsuitableEventException wrong) {
            throw new IllegalStateException(
                    checker.name() + " does not fit the operations of the clients: " + wrong.getMessage(), wrong);
        }
    }

    /** The place of the last operation since everything was healed that one of these servers has not served, if there is one. */
    public static List<Integer> lastUnserved(History history, List<String> servers) {
        long healed = placeOfLastHealing(history);
        return history.operations().reversed().stream()
                .filter(operation -> operation.invokedAt() > healed && operation.outcome() != EventType.OK)
                .filter(operation ->
                        Stream.ofNullable(operation.invocation().node()).allMatch(servers::contains))
                .limit(1)
                .map(operation -> (int) operation.invokedAt())
                .toList();
    }

    /** The number of events if the faults were never healed. */
    private static long placeOfLastHealing(History history) {
        List<Event> events = history.events();
        return IntStream.range(0, events.size())
                .filter(at ->
                        events.get(at).isNemesis() && events.get(at).function().equals("heal"))
                .max()
                .orElse(events.size());
    }

    /** Why the operations at the end of a history did not succeed, after a colon; empty if they only timed out. */
    public static String lastError(History history) {
        return history.events().reversed().stream()
                .takeWhile(event -> event.type() != EventType.OK)
                .map(Event::error)
                .filter(error -> error != null && !error.equals(Recorder.TIMEOUT))
                .findFirst()
                .map(error -> ": " + error)
                .orElse("");
    }
}
