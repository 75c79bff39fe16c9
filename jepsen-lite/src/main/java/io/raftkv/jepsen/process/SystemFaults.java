package io.raftkv.jepsen.process;

import io.raftkv.jepsen.nemesis.Step;
import io.raftkv.jepsen.system.SystemDescription;
import io.raftkv.raft.sim.Fault;
import io.raftkv.raft.sim.PartitionKind;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** The faults that are possible with any described system, and the count of those that took effect. For the thread of the faults. */
final class SystemFaults implements OwnFaults {
    private final SystemDescription system;
    private final ProcessNetwork network;

    /** For each nemesis, whether each of its faults so far has taken effect. */
    private final Map<String, List<Boolean>> effects = new ConcurrentSkipListMap<>();

    /** The nemeses whose partitions are in force. */
    private final Set<String> cutting = new HashSet<>();

    /** The nemeses whose slow or lossy links are in force. */
    private final Set<String> degrading = new HashSet<>();

    SystemFaults(SystemDescription system, ProcessNetwork network) {
        this.system = system;
        this.network = network;
    }

    static boolean isOfClocks(Fault fault) {
        return fault instanceof Fault.ClockDrift
                || fault instanceof Fault.ClockJump
                || fault instanceof Fault.ClockFreeze
                || fault instanceof Fault.ClockStrobe;
    }

    @Override
    public String objection(Fault fault) {
        return switch (fault) {
            case Fault.Partition(var kind, var order)
            when kind == PartitionKind.PRIMARIES && system.leader() == null ->
                "the tester must know who leads: add leader to " + system.file();
            case Fault.Partition partition -> "";
            case Fault.Flapping flaps -> "";
            case Fault.HealNetwork heal -> "";
            case Fault.Links links -> "";
            case Fault.OneLink link -> "";
            case Fault.Kill kill -> "";
            case Fault.Restart restart -> "";
            case Fault.Pause pause -> "";
            case Fault.Resume resume -> "";
            case Fault.HealClock heal -> "";
            default ->
                isOfClocks(fault)
                        ? ""
                        : "a described system gets only partitions, slow or lossy links, kills, pauses, restarts and faults of clocks";
        };
    }

    @Override
    public boolean inject(Fault fault, Runnable onLateHit) {
        throw new IllegalStateException("objected to: " + fault.text());
    }

    @Override
    public void healAll() {
        // All possible faults are those of ProcessNemesis.
    }

    /** Carries out a step with {@code injection}, which reports the nemeses that hit something. */
    void count(Step step, Consumer<Consumer<String>> injection) {
        countTraffic();
        boolean isCut = step.fault() instanceof Fault.Partition || step.fault() instanceof Fault.Flapping;
        boolean isOfLinks = step.fault() instanceof Fault.Links || step.fault() instanceof Fault.OneLink;
        if (step.phase() == Step.Phase.END) {
            cutting.remove(step.nemesis());
            degrading.remove(step.nemesis());
        } else if (!(step.fault() instanceof Fault.Restart)) {
            effects.computeIfAbsent(step.nemesis(), name -> new CopyOnWriteArrayList<>())
                    .add(false);
        }
        injection.accept(nemesis -> {
            if (isCut) {
                cutting.add(nemesis);
            } else if (isOfLinks) {
                degrading.add(nemesis);
            } else if (nemesis.equals(step.nemesis()) && !(step.fault() instanceof Fault.Restart)) {
                hit(nemesis);
            }
        });
    }

    /** A fault of the network counts only if it meets traffic. Must be called before the last one is healed. */
    void countTraffic() {
        if (!cutting.isEmpty() && network.hasBlocked()) {
            cutting.forEach(this::hit);
        }
        if (network.hasDegraded()) {
            degrading.forEach(this::hit);
        }
    }

    private void hit(String nemesis) {
        List<Boolean> all = effects.get(nemesis);
        if (all != null) {
            all.set(all.size() - 1, true);
        }
    }

    boolean hasStruck(String nemesis) {
        return effects.getOrDefault(nemesis, List.of()).contains(true);
    }

    /** Such as {@code kill 2 of 2, partition 2 of 3}. */
    String summary() {
        return effects.isEmpty()
                ? "there were no faults"
                : effects.entrySet().stream()
                        .map(each -> each.getKey() + " " + Collections.frequency(each.getValue(), true) + " of "
                                + each.getValue().size())
                        .collect(Collectors.joining(", ", "took effect: ", ""));
    }
}
