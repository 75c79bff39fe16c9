package io.raftkv.jepsen.real;

import io.raftkv.jepsen.nemesis.Step;
import io.raftkv.jepsen.nemesis.internal.NemesisCatalog;
import io.raftkv.jepsen.nemesis.internal.NemesisKind.Family;
import io.raftkv.jepsen.net.ProcessNetwork;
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

/** Counts the faults of a run that had a measured effect. For the thread of the faults. */
final class FaultEffects {

    private final ProcessNetwork network;

    /** For each nemesis, whether each of its faults so far has taken effect. */
    private final Map<String, List<Boolean>> effects = new ConcurrentSkipListMap<>();

    /** The nemeses whose partitions are in force. */
    private final Set<String> cutting = new HashSet<>();

    /** The nemeses whose slow or lossy links are in force. */
    private final Set<String> degrading = new HashSet<>();

    /** The same for links between clients and servers. */
    private final Set<String> disturbingClients = new HashSet<>();

    FaultEffects(ProcessNetwork network) {
        this.network = network;
    }

    /** Carries out a step with {@code injection}, which reports the nemeses that hit something. */
    void count(Step step, Consumer<Consumer<String>> injection) {
        if (!(step.fault() instanceof Fault.Overload) && !step.isAction()) {
            countTraffic(); // that takes time, and these steps must meet a leader that has not noticed its partition
            // yet
        }
        boolean isCut = step.fault() instanceof Fault.Partition || step.fault() instanceof Fault.Flapping;
        boolean isOfLinks = step.fault() instanceof Fault.Links || step.fault() instanceof Fault.OneLink;
        if (step.phase() == Step.Phase.END) {
            cutting.remove(step.nemesis());
            degrading.remove(step.nemesis());
            disturbingClients.remove(step.nemesis());
        } else if (counts(step) && !isFurtherGroup(step)) {
            effects.computeIfAbsent(step.nemesis(), name -> new CopyOnWriteArrayList<>())
                    .add(false);
        }
        List<Boolean> own = effects.getOrDefault(step.nemesis(), List.of());
        int index = own.size() - 1; // a hit may be reported after the next step
        injection.accept(nemesis -> {
            if (isCut) {
                cutting.add(nemesis);
            } else if (isOfLinks) {
                degrading.add(nemesis);
            } else if (step.fault() instanceof Fault.ClientLinks) {
                disturbingClients.add(nemesis);
            } else if (nemesis.equals(step.nemesis()) && counts(step) && index >= 0) {
                own.set(index, true);
            }
        });
    }

    /** The groups of one partition count as one fault. */
    private boolean isFurtherGroup(Step step) {
        return step.fault() instanceof Fault.Partition cut
                && cut.kind() == PartitionKind.PARTITION_GROUP
                && cutting.contains(step.nemesis());
    }

    /** False for steps that only prepare a fault or repair it. */
    private static boolean counts(Step step) {
        return !(step.fault() instanceof Fault.Restart)
                && !(step.fault() instanceof Fault.Kill && NemesisCatalog.isOf(step.nemesis(), Family.DAMAGE));
    }

    /** A fault of the network counts only if it meets traffic. Must be called before the last one is healed. */
    void countTraffic() {
        if (!cutting.isEmpty() && network.hasBlocked()) {
            cutting.forEach(this::hit);
        }
        if (network.hasDegraded()) {
            degrading.forEach(this::hit);
        }
        if (network.hasDisturbedClients()) {
            disturbingClients.forEach(this::hit);
        }
    }

    private void hit(String nemesis) {
        List<Boolean> all = effects.get(nemesis);
        if (all != null) {
            all.set(all.size() - 1, true);
        }
    }

    boolean tookEffect(String nemesis) {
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
