package io.raftkv.raft.scenario;

import io.raftkv.raft.core.Message;
import io.raftkv.raft.node.StepObserver;
import io.raftkv.raft.sim.Link;
import io.raftkv.raft.sim.Packet;
import java.util.Collection;
import java.util.List;
import java.util.function.BiPredicate;

/** What an {@link Audience} observes. Times are in nanoseconds since the scenario began. */
public sealed interface Event {

    // Events on the servers and the network.

    /** The servers that take part from now on. New ones are not running yet. */
    record Cast(List<Long> servers) implements Event {}

    /** A server starts with the data on its disk. */
    record Started(long time, View view) implements Event {}

    /** A server has ended; {@code how} describes this in words. */
    record Ended(long time, long server, String how) implements Event {}

    /** A server has taken one step; {@code step.now()} is the time on its own clock. */
    record Stepped(long time, StepObserver.Step step, View before, View after) implements Event {}

    /** A snapshot message has arrived. */
    record PartArrived(long time, Packet part) implements Event {}

    /** A message is lost; {@code why} is the reason in a few words. */
    record Lost(long time, Packet packet, String why) implements Event {}

    /** From now on, these links and no others are cut in both directions. Each is named once. */
    record Partitioned(List<Link> links) implements Event {
        static Partitioned of(Collection<Long> servers, BiPredicate<Long, Long> isCut) {
            return new Partitioned(servers.stream()
                    .flatMap(from -> servers.stream()
                            .filter(to -> from < to && isCut.test(from, to) && isCut.test(to, from))
                            .map(to -> new Link(from, to)))
                    .toList());
        }
    }

    /** Something else happened on a server or to its client, in words. */
    record Noted(long time, long server, String text) implements Event {}

    /**
     * One of the paper's guarantees is violated, or a server has detected this and stopped; {@code what} describes it
     * in words.
     */
    record Broken(long time, String what) implements Event {}

    // Comments on the events.

    /** The following events are unimportant and summarized by {@code text}, until {@link CurtainRises}. */
    record CurtainFalls(String text) implements Event {}

    /** The following events matter again. */
    record CurtainRises() implements Event {}

    /** A comment by the narrator. */
    record Said(String text) implements Event {}

    /** The script has checked a claim, and it is true. */
    record Confirmed(String claim) implements Event {}

    /** Follows {@link Shown} for each message that has not arrived. {@code number} counts those of its link, from 1. */
    record OnItsWay(Message message, int number) implements Event {}

    /** The state of all running servers, ascending by id. */
    record Shown(long time, List<View> views) implements Event {}
}
