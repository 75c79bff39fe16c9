package io.raftkv.jepsen.lesson;

import io.raftkv.raft.core.AppendEntries;
import io.raftkv.raft.core.AppendEntriesResponse;
import io.raftkv.raft.core.ForwardedProposals;
import io.raftkv.raft.core.ForwardedRead;
import io.raftkv.raft.core.ForwardedReadResponse;
import io.raftkv.raft.core.Message;
import io.raftkv.raft.sim.Link;
import io.raftkv.raft.sim.Packet;
import io.raftkv.raft.sim.SimulatedCluster;
import io.raftkv.raft.sim.Simulation;
import io.raftkv.raft.sim.Trace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Selects the messages of a trace that tell the receiver something new: an entry, a commit, or a confirmation for reads.
 * Heartbeats would fill the picture. The trace knows only when a message arrived, so this class remembers how long each
 * link took.
 */
final class InternalMessages {

    /** How long messages take that are sent from a moment on. */
    private record Delay(long since, @Nullable Link link, long nanos) {}

    private final Simulation simulation;
    private final List<Delay> delays = new ArrayList<>();

    InternalMessages(Simulation simulation) {
        this.simulation = simulation;
    }

    /** All links take this long from now on. */
    void delayChanged(Duration delay) {
        delays.addFirst(new Delay(simulation.now(), null, delay.toNanos()));
    }

    /** One link takes this long from now on. */
    void delayChanged(Link link, Duration delay) {
        delays.addFirst(new Delay(simulation.now(), link, delay.toNanos()));
    }

    private long sentAt(Link link, long arrived) {
        return delays.stream()
                .filter(delay ->
                        (delay.link == null || delay.link.equals(link)) && arrived - delay.nanos >= delay.since)
                .mapToLong(delay -> arrived - delay.nanos)
                .findFirst()
                .orElse(arrived);
    }

    List<Step.Message> of(List<Trace.Event> events) {
        Map<Link, News> known = new HashMap<>();
        var messages = new ArrayList<Step.Message>();
        for (Trace.Event event : events) {
            if (event instanceof Trace.Event.Delivered(long time, Packet.OfMessage(Message message))) {
                var link = new Link(message.from(), message.to());
                String text = known.computeIfAbsent(link, _ -> new News()).in(message);
                if (!text.isEmpty()) {
                    messages.add(new Step.Message(
                            sentAt(link, time),
                            time,
                            SimulatedCluster.addressOf(message.from()),
                            SimulatedCluster.addressOf(message.to()),
                            text,
                            false,
                            true));
                }
            }
        }
        return messages;
    }

    /** What has been said on one link. */
    private static final class News {
        private long commit;
        private long round;
        private long match;

        /** What a message says that is new; empty if it is only a heartbeat or an answer to one. */
        String in(Message message) {
            return switch (message) {
                case AppendEntries append -> in(append);
                case AppendEntriesResponse.Accepted accepted -> in(accepted);
                case ForwardedProposals forwarded -> "forwards a write";
                case ForwardedRead read -> "may I read?";
                case ForwardedReadResponse.Granted granted -> "read when you have entry " + granted.readIndex();
                default -> "";
            };
        }

        private String in(AppendEntries append) {
            boolean commits = append.leaderCommit() > commit;
            boolean asks = append.round() > round;
            commit = Math.max(commit, append.leaderCommit());
            round = Math.max(round, append.round());
            if (!append.entries().isEmpty()) {
                return "entry " + append.entries().getLast().index();
            }
            return commits ? "entry " + commit + " is committed" : asks ? "do I still lead?" : "";
        }

        private String in(AppendEntriesResponse.Accepted accepted) {
            boolean stores = accepted.matchIndex() > match;
            boolean confirms = accepted.round() > round;
            match = Math.max(match, accepted.matchIndex());
            round = Math.max(round, accepted.round());
            return stores ? "I have entry " + match : confirms ? "you lead" : "";
        }
    }
}
