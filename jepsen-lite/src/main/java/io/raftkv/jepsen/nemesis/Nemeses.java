package io.raftkv.jepsen.nemesis;

import io.raftkv.jepsen.nemesis.internal.FlappingPrimaries;
import io.raftkv.jepsen.nemesis.internal.KeyspaceNemeses;
import io.raftkv.jepsen.nemesis.internal.NemesisCatalog;
import io.raftkv.jepsen.nemesis.internal.NemesisKind;
import io.raftkv.jepsen.nemesis.internal.NemesisKind.Family;
import io.raftkv.jepsen.nemesis.internal.NemesisKind.Mode;
import io.raftkv.jepsen.nemesis.internal.NemesisKind.Trait;
import java.util.ArrayList;
import java.util.List;

/** The list of all faults, each as a {@link Nemesis}. */
public final class Nemeses {

    /** The name of a nemesis that chooses among the kinds of partitions. It is not in the list. */
    public static final String ANY_PARTITION = "partition";

    /** The name of a nemesis that cuts off one leader after the other. It is made for programs, and is not in the list. */
    public static final String FLAPPING_PRIMARIES = FlappingPrimaries.NAME;

    /** The name of a nemesis that pauses each leader. It is made for described systems, and is not in the list. */
    public static final String PAUSE_PRIMARIES = "pause-primaries";

    /** The names of the nemeses that discard what servers have not made durable. */
    public static final List<String> POWER_LOSSES = NemesisCatalog.names(kind -> kind.family() == Family.POWER_LOSS);

    private Nemeses() {}

    /** The nemeses for every simulated test, in the order of the list. Adding one changes the test of each drawn seed. */
    public static List<Nemesis> all() {
        return NemesisCatalog.nemeses(kind -> kind.modes().contains(Mode.SIMULATION) && !kind.has(Trait.ON_REQUEST));
    }

    /** Other nemeses, which need the workload {@code keyspaces}. */
    public static List<Nemesis> ofKeyspaces() {
        return KeyspaceNemeses.ALL;
    }

    /** Other nemeses, which need real processes. */
    public static List<Nemesis> ofProcesses() {
        return NemesisCatalog.nemeses(kind -> kind.family() == Family.BAD_CLIENTS);
    }

    /**
     * The nemeses of a composition such as {@code partition-half+clock-drift+kill}; none for {@code none}.
     *
     * @throws IllegalArgumentException if a name is unknown; the message lists all names
     */
    public static List<Nemesis> parse(String composition) {
        if (composition.equals("none")) {
            return List.of();
        }
        var nemeses = new ArrayList<Nemesis>();
        for (String name : composition.split("\\+", -1)) {
            nemeses.add(named(name.strip()));
        }
        return List.copyOf(nemeses);
    }

    /** The names in a composition, as {@link #parse} reads it. */
    public static List<String> names(String composition) {
        return parse(composition).stream().map(Nemesis::name).toList();
    }

    /** False for a partition that cuts no link of so few servers. */
    public static boolean canAffect(String name, int servers) {
        return servers
                >= NemesisCatalog.find(name)
                        .filter(kind -> kind.family() == Family.PARTITION || kind.family() == Family.OUTAGE)
                        .map(NemesisKind::minServers)
                        .orElse(1);
    }

    private static Nemesis named(String name) {
        return NemesisCatalog.find(name)
                .map(NemesisKind::nemesis)
                .orElseThrow(() -> new IllegalArgumentException("there is no nemesis '" + name + "', only none, "
                        + String.join(", ", NemesisCatalog.names(any -> true)) + ", and several joined by +"));
    }
}
