package io.raftkv.jepsen.run.internal;

import io.raftkv.jepsen.nemesis.Step;
import io.raftkv.raft.sim.Fault;
import io.raftkv.raft.sim.Link;
import io.raftkv.raft.sim.Target;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Describes the faults of a run for a person who watches it. */
public final class Narration {

    private Narration() {}

    /** One sentence for a step. {@code cut} has the links that are cut after it. */
    public static String of(Step step, Set<Link> cut) {
        return switch (step.fault()) {
            case Fault.Partition partition -> cut.isEmpty() ? "the partition cuts no link" : of(cut);
            case Fault.HealNetwork() -> cut.isEmpty() ? "the network is healed" : step.nemesis() + " ends; " + of(cut);
            case Fault.ClockDrift(var target, var partsPerMillion) ->
                String.format(
                        Locale.ROOT,
                        "%s %.1f %% too %s",
                        clockRuns(target),
                        Math.abs(partsPerMillion) / 1e4,
                        partsPerMillion < 0 ? "slowly" : "fast");
            case Fault.HealClock(var target) -> clockRuns(target) + " normally again";
            default -> step.nemesis() + (step.phase() == Step.Phase.START ? " begins: " : " ends: ") + step.faultText();
        };
    }

    private static String clockRuns(Target target) {
        if (target instanceof Target.Server) {
            return "the clock of " + target + " runs";
        }
        return target.equals(Target.Group.ALL) ? "all clocks run" : "the clocks of the " + target + " run";
    }

    /** Groups the senders by the servers that they cannot reach, and names a cut in both directions once. */
    static String of(Set<Link> cut) {
        boolean isMutual = cut.stream().allMatch(link -> cut.contains(new Link(link.to(), link.from())));
        var receivers = cut.stream()
                .collect(Collectors.groupingBy(
                        Link::from, TreeMap::new, Collectors.mapping(Link::to, Collectors.toCollection(TreeSet::new))));
        var senders = new LinkedHashMap<Set<Long>, Set<Long>>();
        receivers.forEach((from, to) ->
                senders.computeIfAbsent(to, none -> new TreeSet<>()).add(from));
        var sentences = new LinkedHashMap<Set<Set<Long>>, String>();
        senders.forEach((to, from) -> sentences.putIfAbsent(
                isMutual ? Set.of(from, to) : Set.of(from),
                isMutual
                        ? from.size() <= to.size() ? cutOff(from, to) : cutOff(to, from)
                        : "messages from " + names(from) + " to " + names(to) + " are lost"));
        return String.join("; ", sentences.values());
    }

    private static String cutOff(Set<Long> fewer, Set<Long> others) {
        return names(fewer) + (fewer.size() == 1 ? " is" : " are") + " cut off from " + names(others);
    }

    private static String names(Set<Long> servers) {
        return servers.stream().map(id -> "S" + id).collect(Collectors.joining(", "));
    }
}
