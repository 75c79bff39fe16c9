package io.raftkv.jepsen.system;

import io.raftkv.common.Internal;
import io.raftkv.jepsen.nemesis.Nemeses;
import io.raftkv.jepsen.net.Namespaces;
import io.raftkv.jepsen.os.FaketimeClocks;
import io.raftkv.jepsen.process.HarnessException;
import io.raftkv.jepsen.process.ProcessOptions.NetworkKind;
import io.raftkv.jepsen.real.RealRun;
import io.raftkv.jepsen.run.Plan;
import io.raftkv.jepsen.run.TestSpec;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs tests of a system that a file describes.
 *
 * @param connector makes clients in this JVM; null for the program that the file names
 */
@Internal
public record SystemWorld(SystemDescription system, NetworkKind network, SystemClient.@Nullable Connector connector) {

    /** The name of the finding that says which faults took effect. */
    public static final String FAULTS = "faults";

    /** The name of the finding about servers that did not answer. Most runs have none. */
    public static final String ANSWERS = "answers";

    /** A leader that is cut off, one that wakes up deposed, and the same with a server that forgets. */
    private static final List<List<String>> OPENING =
            List.of(List.of("primaries"), List.of(Nemeses.PAUSE_PRIMARIES), List.of("kill", Nemeses.PAUSE_PRIMARIES));

    /** A placeholder that leads to a server. The group is the server's name if the placeholder has one. */
    private static final Pattern OF_A_SERVER =
            Pattern.compile("(?<!\\$)\\$\\{\\s*(?:(n\\d+)\\.|name|number|address|port|peers|others)");

    private static final int SEEDS_PER_OPENING = 8;
    private static final int MOST_FAULTS = 2;

    /**
     * Chooses the network: namespaces where they are possible, and otherwise proxies if the file allows them.
     *
     * @param wanted null if the user has not chosen one
     * @throws HarnessException if no network is possible, or there is no client; the message says what is missing
     */
    public static SystemWorld of(
            SystemDescription system,
            @Nullable NetworkKind wanted,
            SystemClient.@Nullable Connector connector,
            Consumer<String> notes) {
        if (connector == null && system.client().isEmpty()) {
            throw new HarnessException(system.file() + " needs client: the command that starts one");
        }
        String only = connector == null ? onlyServerNamedIn(system.client()) : null;
        if (only != null && system.servers() > 1) {
            notes.accept(
                    "warning: client names only " + only + ", so what the other servers would answer is not tested;"
                            + " to give each its own clients, write ${address} and ${port}");
        }
        String objection = wanted == NetworkKind.PROXY ? "--network proxy was given" : Namespaces.objection();
        if (objection.isEmpty()) {
            return new SystemWorld(system, NetworkKind.NAMESPACES, connector);
        } else if (wanted == NetworkKind.NAMESPACES) {
            throw new HarnessException(objection);
        } else if (!system.allowsProxies()) {
            throw new HarnessException(objection
                    + ". If the servers take all their ports and each other's addresses from placeholders, and neither compare them nor pass them on as etcd does, add 'proxies: true' to "
                    + system.file());
        }
        if (wanted == null) {
            notes.accept("note: the servers run on loopback with proxies between them, because " + objection);
        }
        return new SystemWorld(system, NetworkKind.PROXY, connector);
    }

    /** The server that a command names as in <code>${n1.port}</code>; null if it names none, others too, or its own. */
    private static @Nullable String onlyServerNamedIn(List<String> command) {
        var named = OF_A_SERVER
                .matcher(String.join(" ", command))
                .results()
                .map(found -> Objects.requireNonNullElse(found.group(1), ""))
                .distinct()
                .toList();
        return named.size() == 1 && !named.getFirst().isEmpty() ? named.getFirst() : null;
    }

    /**
     * Checks the file's faults before several runs, which would otherwise break off at the first seed that draws an impossible one.
     *
     * @throws HarnessException if one of them is impossible here
     */
    public void requirePossibleFaults() {
        for (String fault : system.faults()) {
            String objection = SystemFile.CLOCK_FAULTS.contains(fault) ? new FaketimeClocks().objection() : "";
            if (SystemFile.LINK_FAULTS.contains(fault) && network != NetworkKind.PROXY) {
                objection = "it needs --network proxy";
            } else if (SystemFile.IMPOSSIBLE_FAULTS.contains(fault)) {
                objection = "no described system can get it, so remove it";
            }
            if (!objection.isEmpty()) {
                throw new HarnessException(
                        system.file() + ": faults has " + fault + ", which cannot be done here: " + objection);
            }
        }
    }

    /** The kinds of faults that a search owes: those of the file, or the usual ones that make a difference for so many servers. */
    public List<String> kinds(int servers) {
        if (!system.faults().isEmpty()) {
            return system.faults().stream()
                    .filter(name -> !name.equals("none"))
                    .distinct()
                    .toList();
        }
        return SystemFile.USUAL_FAULTS.stream()
                .filter(name -> whyOmitted(name, servers).isEmpty())
                .toList();
    }

    /** The usual kinds that {@link #kinds} omits although the file names none, each with the reason. */
    public List<String> omittedKinds(int servers) {
        return SystemFile.USUAL_FAULTS.stream()
                .filter(name ->
                        system.faults().isEmpty() && !whyOmitted(name, servers).isEmpty())
                .map(name -> name + " (" + whyOmitted(name, servers) + ")")
                .toList();
    }

    private String whyOmitted(String kind, int servers) {
        if (!Nemeses.canAffect(kind, servers)) {
            return "too few servers";
        }
        return switch (kind) {
            case Nemeses.ANY_PARTITION -> "a mix of other kinds";
            case "partition-half" -> servers <= 3 ? "the same as partition-one here" : "";
            case "primaries" -> system.leader() == null ? "the file has no leader" : "";
            default -> "";
        };
    }

    /**
     * The next faults of a search that still owes some. Those that most often show something come first. Later runs have one fault
     * of the network and one other, because two partitions could not be measured apart.
     */
    public List<String> nextKinds(List<String> owed, int servers) {
        return OPENING.stream()
                .filter(opening ->
                        owed.contains(opening.getFirst()) && kinds(servers).containsAll(opening))
                .findFirst()
                .orElseGet(() -> Stream.concat(
                                owed.stream().filter(SystemWorld::isOfNetwork).limit(1),
                                owed.stream().filter(kind -> !isOfNetwork(kind)).limit(1))
                        .toList());
    }

    private static boolean isOfNetwork(String kind) {
        return !Nemeses.canAffect(kind, 1) || SystemFile.LINK_FAULTS.contains(kind);
    }

    /** How many runs try all {@link #kinds}, if each takes effect at once. */
    public int runsForAllKinds(int servers) {
        var owed = new ArrayList<>(kinds(servers));
        int runs = 0;
        do {
            owed.removeAll(nextKinds(owed, servers));
            runs++;
        } while (!owed.isEmpty());
        return runs;
    }

    /** A random test. The first three of each eight seeds have the faults that most often show something. */
    public TestSpec draw(long seed, int servers) {
        var names = new ArrayList<>(kinds(servers));
        int turn = Math.floorMod(seed - 1, SEEDS_PER_OPENING);
        List<String> chosen = turn < OPENING.size() ? OPENING.get(turn) : List.of();
        if (chosen.isEmpty() || !names.containsAll(chosen)) {
            var random = new SplittableRandom(seed).split();
            Collections.shuffle(names, random);
            int count = Math.min(names.size(), random.nextInt(1, MOST_FAULTS + 1));
            chosen = names.subList(0, count);
        }
        return system.test(chosen.isEmpty() ? "none" : String.join("+", chosen), seed);
    }

    /**
     * The world for one run, which holds namespaces and files until it has been run.
     *
     * @throws HarnessException if the run is impossible
     */
    public RealRun open(Plan plan, Consumer<String> progress) {
        if (plan.spec().nodes() > SystemFile.MAX_SERVERS
                || !SystemFile.WORKLOADS.contains(plan.spec().workload())) {
            throw new HarnessException("a described system has at most " + SystemFile.MAX_SERVERS
                    + " servers, and one of the workloads " + String.join(", ", SystemFile.WORKLOADS));
        }
        return RealRun.open(plan, progress, run -> new SystemTarget(this, run));
    }
}
