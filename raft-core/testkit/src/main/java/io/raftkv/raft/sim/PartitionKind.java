package io.raftkv.raft.sim;

import io.raftkv.raft.sim.internal.Partitions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * The kinds of {@link Partitions partitions} that a fault can cause. The order of the servers determines which links
 * are cut.
 */
public enum PartitionKind {
    /** The first server is isolated. */
    PARTITION_ONE,

    /** The first half, which is the smaller one, and the rest cannot reach each other. */
    PARTITION_HALF,

    /** With all servers in a ring, each hears a majority around it, and no two hear the same majority. */
    MAJORITIES_RING,

    /** The first server is the only one that hears both halves of the others. */
    BRIDGE,

    /** The first server hears the others, but they do not hear it. */
    ONE_WAY_MUTE,

    /** The others hear the first server, but it does not hear them. */
    ONE_WAY_DEAF,

    /** Each of the chosen servers is isolated; meant for the leaders. */
    PRIMARIES,
    /** The chosen servers and the rest cannot reach each other. Only for written schedules. */
    PARTITION_GROUP;

    /** The links to cut now. The servers of {@code order} come first, followed by all others. */
    public Set<Link> cut(Cluster cluster, List<Target> order) {
        List<Long> chosen = order.stream()
                .flatMap(target -> target.in(cluster).stream())
                .distinct()
                .toList();
        List<Long> all = new ArrayList<>(chosen);
        cluster.ids().stream().filter(id -> !chosen.contains(id)).forEach(all::add);
        return switch (this) {
            case PARTITION_ONE -> Partitions.one(all.getFirst(), all);
            case PARTITION_HALF -> Partitions.half(all);
            case MAJORITIES_RING -> Partitions.majoritiesRing(all);
            case BRIDGE -> Partitions.bridge(all.getFirst(), all);
            case ONE_WAY_MUTE -> Partitions.oneWay(all.subList(0, 1), all);
            case ONE_WAY_DEAF -> Partitions.oneWay(all, all.subList(0, 1));
            case PRIMARIES -> Partitions.primaries(chosen, all);
            case PARTITION_GROUP -> {
                Set<Link> links = Partitions.primaries(chosen, all);
                links.removeIf(link -> chosen.contains(link.from()) && chosen.contains(link.to()));
                yield links;
            }
        };
    }

    /** The kinds among which random faults choose. */
    public static List<PartitionKind> drawn() {
        return List.copyOf(EnumSet.range(PARTITION_ONE, PRIMARIES));
    }

    static boolean isKind(String text) {
        return Arrays.stream(values()).anyMatch(kind -> kind.toString().equals(text));
    }

    static PartitionKind parse(String text) {
        return Arrays.stream(values())
                .filter(kind -> kind.toString().equals(text))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "unknown partition '" + text + "', expected one of " + Arrays.toString(values())));
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
