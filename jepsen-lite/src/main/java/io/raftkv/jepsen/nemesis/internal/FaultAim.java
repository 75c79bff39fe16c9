package io.raftkv.jepsen.nemesis.internal;

import io.raftkv.jepsen.nemesis.Nemesis;
import io.raftkv.jepsen.nemesis.Schedule;
import io.raftkv.jepsen.nemesis.Step;
import io.raftkv.jepsen.nemesis.internal.NemesisKind.Pool;
import io.raftkv.jepsen.nemesis.internal.NemesisKind.Trait;
import io.raftkv.raft.core.MembershipChange;
import io.raftkv.raft.sim.Fault;
import io.raftkv.raft.sim.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Aims the random faults of a simulated test so that each kind takes effect. Some kinds need a working cluster, which fast faults
 * of other kinds may never allow. Such a test begins with a warm-up, in which only the former happen. Afterwards all overlap.
 *
 * @param kinds the names of all nemeses of the test
 */
public record FaultAim(List<String> kinds) {

    /** The name of the nemesis that adds a learner. */
    public static final String LEARNER = Learner.NAME;

    /** By this time, a new cluster with the longest random election timeout usually has a leader. */
    static final Duration ELECTED = Duration.ofMillis(4_200);

    static final Duration WARM_UP = Duration.ofSeconds(5);

    private static final Duration BETWEEN_KINDS = Duration.ofMillis(200);

    /** The smallest cluster that a search draws for a kind of fault. It never insists on more than three servers. */
    public static int fewestServers(String kind) {
        return Math.min(
                3, NemesisCatalog.find(kind).map(NemesisKind::minServers).orElse(1));
    }

    /** The fewest clients with which every fault of clients finds one, and a learner has a client of its own. */
    public int fewestClients(int nodes) {
        return Math.max(
                kinds.contains(LEARNER) ? nodes + 1 : 1,
                kinds.stream().anyMatch(kind -> kind.startsWith("client-")) ? Episodes.CLIENTS : 1);
    }

    /** The number of servers among which a nemesis chooses, if the cluster begins with {@code nodes}. */
    public int targets(Nemesis nemesis, int nodes) {
        return kinds.contains(LEARNER) && !(nemesis instanceof Learner) ? nodes + 1 : nodes;
    }

    /** The length of the warm-up; zero if the faults may begin before the first election. */
    public Duration warmUp() {
        boolean isNeeded = kinds.contains(LEARNER)
                || !Collections.disjoint(kinds, NemesisCatalog.namesIn(Pool.WARM_UP))
                || (kinds.size() > 1 && kinds.stream().anyMatch(kind -> NemesisCatalog.has(kind, Trait.STOPS_ALL)));
        return isNeeded ? WARM_UP : Duration.ZERO;
    }

    /** Moves the steps of one nemesis to their time, and makes the first one possible in a new cluster of so many servers. */
    public Schedule aim(Schedule random, int servers) {
        if (random.steps().isEmpty() || warmUp().isZero()) {
            return random;
        }
        var steps = new ArrayList<>(random.steps());
        Step first = steps.getFirst();
        steps.set(0, new Step(first.at(), first.nemesis(), first.phase(), possible(first.fault(), servers)));
        int turn = NemesisCatalog.namesIn(Pool.WARM_UP).stream()
                .filter(kinds::contains)
                .toList()
                .indexOf(first.nemesis());
        return new Schedule(steps)
                .laterBy(
                        turn < 0
                                ? WARM_UP
                                : ELECTED.plus(BETWEEN_KINDS.multipliedBy(turn)).minus(first.at()));
    }

    private static Fault possible(Fault fault, int servers) {
        long id = servers + 1L;
        return switch (fault) {
            case Fault.Compact any -> new Fault.Compact(0);
            case Fault.Members(var change)
            when change.steps().size() > 2 -> // without the addition, a majority is left
                new Fault.Members(new MembershipChange(change.steps().subList(0, 2), change.safety()));
            case Fault.Members(var change)
            when servers <= 2 || addsMemberAgain(change, servers) ->
                new Fault.Members(
                        MembershipChange.of(new MembershipChange.Step.Join(id, SimulatedCluster.addressOf(id))));
            default -> fault;
        };
    }

    private static boolean addsMemberAgain(MembershipChange change, int servers) {
        return change.steps().stream()
                .anyMatch(step -> !(step instanceof MembershipChange.Step.Remove) && step.server() <= servers);
    }
}
