package io.raftkv.jepsen.nemesis.internal;

import io.raftkv.jepsen.nemesis.Nemesis;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * All that the tester knows about one nemesis.
 *
 * @param modes where it can be injected; {@link Mode#PROCESS} means this project's server with the default flags
 * @param minServers the smallest cluster in which it takes effect
 * @param positions its place in each pool. The order of a pool decides what a seed draws, so a new entry comes last
 */
public record NemesisKind(
        Nemesis nemesis,
        Family family,
        Set<Mode> modes,
        int minServers,
        Set<Trait> traits,
        Map<Pool, Integer> positions) {
    /** The kinds of tests. */
    public enum Mode {
        SIMULATION,
        PROCESS,
        SYSTEM,
        NODE
    }

    /** Nemeses of one family need the same from a mode, so a mode refuses them for the same reason. */
    public enum Family {
        PARTITION,
        /** Slow or lossy links, which a proxy can make. */
        LINK,
        /** Faults of links that a described system gets only in network namespaces. */
        PACKET,
        KILL,
        PAUSE,
        /** The loss of one server after the other. */
        OUTAGE,
        POWER_LOSS,
        CLOCK,
        DISK,
        /** Stops a server only to damage its files. */
        DAMAGE,
        /** Needs the server's API. */
        SERVICE,
        /** Bursts and silences of clients. */
        LOAD,
        BAD_CLIENTS,
        KEYSPACE,
        /** Runs commands from the file of a system. */
        OPERATOR;

        /** An entry for all modes and any number of servers. */
        NemesisKind of(Nemesis nemesis) {
            return new NemesisKind(nemesis, this, Set.of(Mode.values()), 1, Set.of(), Map.of());
        }
    }

    /** What else a search must know. */
    public enum Trait {
        /** A simulated search never draws it. Without this trait, a new entry changes the test of each seed. */
        ON_REQUEST,
        /** Together with other faults, it may keep clients from ever getting an answer. */
        STOPS_ALL,
        /** It can leave two groups of servers without any path between them. */
        SPLITS,
        /** It only chooses among other kinds. */
        MIXED,
        /** It differs from cutting off one server only if there are more than three. */
        HALVES,
        /** The file of a system must say who leads. */
        NEEDS_LEADER,
        /** The file of a system must have {@code upgrade}. */
        NEEDS_UPGRADE
    }

    /** The ordered lists from which searches draw. */
    public enum Pool {
        /** The default for a described system. It has no clock faults, because libfaketime stalls some programs and misses others. */
        SYSTEM_SEARCH,
        /** Reaches code that the simulation lacks: RocksDB, its snapshots, and the connections of peers. */
        BESIDE_SIMULATION,
        /** Needs a working cluster; see {@link FaultAim}. Those that leave it working come first. */
        WARM_UP
    }

    public String name() {
        return nemesis.name();
    }

    public boolean has(Trait trait) {
        return traits.contains(trait);
    }

    /** Whether real servers need a mounted disk for it, and so root. */
    public boolean needsRoot() {
        return modes.contains(Mode.PROCESS) && (family == Family.POWER_LOSS || family == Family.DISK);
    }

    NemesisKind onlyIn(Mode... some) {
        return new NemesisKind(nemesis, family, Set.of(some), minServers, traits, positions);
    }

    NemesisKind needs(int servers) {
        return new NemesisKind(nemesis, family, modes, servers, traits, positions);
    }

    NemesisKind with(Trait... all) {
        return new NemesisKind(nemesis, family, modes, minServers, Set.of(all), positions);
    }

    NemesisKind in(Pool pool, int position) {
        var more = new HashMap<>(positions);
        more.put(pool, position);
        return new NemesisKind(nemesis, family, modes, minServers, traits, Map.copyOf(more));
    }
}
