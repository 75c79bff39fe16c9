package io.raftkv.raft.sim.internal;

import io.raftkv.raft.sim.Link;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The links to cut for partitions with well-known names in distributed systems testing. All methods are pure. Where the
 * order of the servers matters, another order gives another partition of the same kind.
 */
public final class Partitions {

    private Partitions() {}

    /** {@code partition-one}: one server cannot send to or hear from any other. */
    public static Set<Link> one(long isolated, Collection<Long> servers) {
        return groups(List.of(List.of(isolated), without(isolated, servers)));
    }

    /** {@code partition-half}: the first half, which is the smaller one, and the rest cannot reach each other. */
    public static Set<Link> half(List<Long> servers) {
        int middle = servers.size() / 2;
        return groups(List.of(servers.subList(0, middle), servers.subList(middle, servers.size())));
    }

    /** Servers of different groups cannot reach each other. Servers that are in no group are not affected. */
    public static Set<Link> groups(List<? extends Collection<Long>> groups) {
        Set<Link> cut = new LinkedHashSet<>();
        for (int one = 0; one < groups.size(); one++) {
            for (int other = 0; other < groups.size(); other++) {
                if (one != other) {
                    cut.addAll(oneWay(groups.get(one), groups.get(other)));
                }
            }
        }
        return cut;
    }

    /**
     * {@code majorities-ring}: every server hears a majority, including itself, and no two hear the same majority. With
     * the servers in a ring, each hears those around it.
     */
    public static Set<Link> majoritiesRing(List<Long> ring) {
        int size = ring.size();
        int majority = size / 2 + 1;
        Set<Link> cut = new LinkedHashSet<>();
        for (int i = 0; i < size; i++) {
            int firstHeard = i - majority / 2;
            for (int unheard = firstHeard + majority; unheard < firstHeard + size; unheard++) {
                cut.add(new Link(ring.get(Math.floorMod(unheard, size)), ring.get(i)));
            }
        }
        return cut;
    }

    /** {@code bridge}: two halves that cannot reach each other, and one server that is connected to both. */
    public static Set<Link> bridge(long bridge, List<Long> servers) {
        return half(without(bridge, servers));
    }

    /**
     * {@code one-way}: the {@code deaf} servers do not hear the {@code unheard} ones, which still hear the {@code deaf}
     * ones.
     */
    public static Set<Link> oneWay(Collection<Long> unheard, Collection<Long> deaf) {
        Set<Link> cut = new LinkedHashSet<>();
        for (long from : unheard) {
            for (long to : deaf) {
                if (from != to) {
                    cut.add(new Link(from, to));
                }
            }
        }
        return cut;
    }

    /** {@code primaries}: each server that considers itself the leader is isolated. */
    public static Set<Link> primaries(Collection<Long> primaries, Collection<Long> servers) {
        Set<Link> cut = new LinkedHashSet<>();
        primaries.forEach(primary -> cut.addAll(one(primary, servers)));
        return cut;
    }

    private static List<Long> without(long server, Collection<Long> servers) {
        List<Long> others = new ArrayList<>(servers);
        others.remove((Long) server);
        return others;
    }
}
