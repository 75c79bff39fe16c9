package io.raftkv.jepsen.sim.invariant;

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
            case Fault.Kill(var target) -> hitsRunningServer(cluster, target);
            case Fault.PowerLoss(var target) -> hitsRunningServer(cluster, target);
            case Fault.TornWrite(var target) -> hitsRunningServer(cluster, target);
            case Fault.Pause(var target) -> hitsRunningServer(cluster, target);
            case Fault.SnapshotNow(var target) -> hitsRunningServer(cluster, target);
            case Fault.ClockDrift(var target, var parts) -> hits(cluster, target);
            case Fault.ClockJump(var target, var by) -> hits(cluster, target);
            case Fault.ClockFreeze(var target) -> hits(cluster, target);
            case Fault.ClockStrobe(var target, var by, var every) -> hits(cluster, target);
            case Fault.DiskSlow(var target, var perForce) -> hits(cluster, target);
            case Fault.DiskFull(var target, var freeBytes) -> hits(cluster, target);
            case Fault.DiskError(var target) -> hits(cluster, target);
            case Fault.DiskErrorOnce(var target) -> hits(cluster, target);
            case Fault.DiskLie(var target) -> hits(cluster, target);
            case Fault.DiskCorrupt(var target, var path) -> hits(cluster, target);
            case Fault.TransferLeadership transfer -> !cluster.leaders().isEmpty();
            case Fault.Members change -> members(cluster).isPresent();
            case Fault.Partition(var kind, var order) ->
                !kind.cut(cluster, order).isEmpty();
            case Fault.Flapping(var every, var kind, var order) ->
                !kind.cut(cluster, order).isEmpty();
            case Fault.Links links -> cluster.ids().size() > 1;
            case Fault.OneLink link -> true;
            case Fault.Restart restart -> false;
            case Fault.Resume resume -> false;
            case Fault.Rebuild rebuild -> false;
            case Fault.HealNetwork heal -> false;
            case Fault.HealClock heal -> false;
            case Fault.HealDisk heal -> false;
            case Fault.OfService service -> false;
        };
    }

    private static boolean hits(SimulatedCluster<?> cluster, Target target) {
        return !target.in(cluster).isEmpty();
    }

    private static boolean hitsRunningServer(SimulatedCluster<?> cluster, Target target) {
        return target.in(cluster).stream().anyMatch(cluster::isRunning);
    }
}
