package io.raftkv.jepsen.sim.invariant;

import io.raftkv.jepsen.nemesis.internal.FaultTraits;
import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.sim.Fault;
import io.raftkv.raft.sim.SimulatedCluster;
import io.raftkv.raft.sim.Target;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Finds out whether a fault takes effect. Most faults do if they hit a server, and some only if a later event triggers
 * them.
 */
public final class TookEffect {

    /** The members before each change of them, or rebuild, that has been injected. */
    private final List<Optional<Configuration>> membersBefore = new ArrayList<>();

    /** Must be called before the fault is injected. The result can be asked at any time afterwards. */
    public BooleanSupplier on(SimulatedCluster<?> cluster, Fault fault) {
        return switch (fault) {
            case Fault.TornWrite(var target) -> {
                List<Long> hit = target.in(cluster);
                long before = tornWrites(cluster, hit);
                yield () -> tornWrites(cluster, hit) > before;
            }
            case Fault.DiskCorrupt corrupt -> {
                long before = cluster.refusedStarts();
                yield () -> cluster.refusedStarts() > before;
            }
            case Fault.Members change -> {
                var before = members(cluster);
                membersBefore.add(before);
                int next = membersBefore.size();
                yield () -> {
                    var after = next < membersBefore.size() ? membersBefore.get(next) : members(cluster);
                    return before.isPresent() && after.isPresent() && !after.equals(before);
                };
            }
            case Fault.Rebuild rebuild -> {
                membersBefore.add(members(cluster));
                yield () -> false;
            }
            default -> {
                boolean finds = hitsAnyServer(cluster, fault);
                yield () -> finds;
            }
        };
    }

    /** Whether a fault that stops or cuts off servers would find none now, for example because nobody leads. */
    public static boolean wouldMiss(SimulatedCluster<?> cluster, Fault fault) {
        boolean needsVictim = fault instanceof Fault.Kill
                || fault instanceof Fault.PowerLoss
                || fault instanceof Fault.Pause
                || fault instanceof Fault.Partition
                || fault instanceof Fault.TransferLeadership;
        return needsVictim && !hitsAnyServer(cluster, fault);
    }

    /** As a leader knows them, or else any running server. */
    private static Optional<Configuration> members(SimulatedCluster<?> cluster) {
        return Stream.concat(cluster.leaders().stream(), cluster.ids().stream())
                .filter(cluster::isRunning)
                .findFirst()
                .map(id -> cluster.node(id).status().configuration());
    }

    private static long tornWrites(SimulatedCluster<?> cluster, List<Long> servers) {
        return servers.stream()
                .filter(cluster.ids()::contains)
                .mapToLong(id -> cluster.disk(id).tornWrites())
                .sum();
    }

    private static boolean hitsAnyServer(SimulatedCluster<?> cluster, Fault fault) {
        return switch (fault) {
            case Fault.TransferLeadership transfer -> !cluster.leaders().isEmpty();
            case Fault.Members change -> members(cluster).isPresent();
            case Fault.Partition(var kind, var order) ->
                !kind.cut(cluster, order).isEmpty();
            case Fault.Flapping(var every, var kind, var order) ->
                !kind.cut(cluster, order).isEmpty();
            case Fault.Links links -> cluster.ids().size() > 1;
            case Fault.OneLink link -> true;
            default -> {
                var traits = FaultTraits.of(fault);
                Target target = traits.target();
                yield target != null
                        && target.in(cluster).stream().anyMatch(id -> traits.isOfMachine() || cluster.isRunning(id));
            }
        };
    }
}
