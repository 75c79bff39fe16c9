package io.raftkv.jepsen.run.internal;

import io.raftkv.jepsen.nemesis.Schedule;
import io.raftkv.jepsen.nemesis.Step;
import io.raftkv.raft.sim.Cluster;
import io.raftkv.raft.sim.Target;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Decides which server a {@link Target.Role} means, and remembers that for later steps. For one run, and one thread at a time. */
public final class Roles {

    private final Cluster cluster;

    /** The servers that {@code leader} and {@code follower} have meant last; 0 before that. */
    private long leader;

    private long follower;

    public Roles(Cluster cluster) {
        this.cluster = cluster;
    }

    /** The same step with a server in place of each role, so that the history says who was hit. */
    public Step cast(Step step) {
        String fault = step.faultText();
        String cast = Stream.of(fault.split(" "))
                .map(word -> Stream.of(Target.Role.values())
                        .filter(role -> role.toString().equals(word))
                        .findFirst()
                        .map(role -> new Target.Server(serverOf(role)).toString())
                        .orElse(word))
                .collect(Collectors.joining(" "));
        if (cast.equals(fault)) {
            return step;
        }
        Step parsed = Schedule.parse("0ms " + step.nemesis() + " " + step.phase() + " " + cast)
                .steps()
                .getFirst();
        return new Step(step.at(), step.moment(), step.nemesis(), step.phase(), parsed.fault());
    }

    private long serverOf(Target.Role role) {
        switch (role) {
            case LEADER -> leader = presentLeader();
            case FOLLOWER -> follower = after(presentLeader());
            case FORMER_LEADER -> leader = leader == 0 ? presentLeader() : leader;
            case FORMER_FOLLOWER -> follower = follower == 0 ? after(presentLeader()) : follower;
        }
        return cluster.identityOf(role == Target.Role.LEADER || role == Target.Role.FORMER_LEADER ? leader : follower);
    }

    /** A deposed leader may still believe that it leads. During an election, another server than the last leader is the best guess. */
    private long presentLeader() {
        return cluster.leaders().stream()
                .min(Comparator.comparing(id -> id == leader))
                .orElseGet(() -> after(leader));
    }

    private long after(long server) {
        List<Long> ids = cluster.ids();
        return ids.get((ids.indexOf(server) + 1) % ids.size());
    }
}
