package io.raftkv.jepsen.nemesis.internal;

import io.raftkv.raft.sim.Target;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;

/**
 * Chooses the servers that a fault hits. Leaders are chosen more often than others, because most bugs are there.
 *
 * @param nodes the number of servers at the start
 */
record Victims(RandomGenerator random, int nodes) {

    /** The leaders in one of three cases, otherwise any server. */
    Target oneOrLeaders() {
        return random.nextInt(3) == 0 ? Target.Group.LEADERS : one();
    }

    /** Any server. */
    Target one() {
        return new Target.Server(id());
    }

    /** The id of any server. */
    long id() {
        return random.nextLong(1, nodes + 1L);
    }

    /** All servers, in the order of their ids. */
    List<Target> each() {
        return LongStream.rangeClosed(1, nodes)
                .<Target>mapToObj(Target.Server::new)
                .toList();
    }

    /** All servers in random order, or with the leaders first. */
    List<Target> order() {
        if (random.nextInt(3) == 0) {
            return List.of(Target.Group.LEADERS);
        }
        var order = new ArrayList<>(each());
        Collections.shuffle(order, random);
        return List.copyOf(order);
    }
}
