package io.raftkv.jepsen.node;

import io.raftkv.jepsen.nemesis.Nemeses;
import io.raftkv.jepsen.nemesis.Step;
import io.raftkv.jepsen.report.MessageRow;
import io.raftkv.raft.sim.Cluster;
import io.raftkv.raft.sim.Fault;
import io.raftkv.raft.sim.Link;
import io.raftkv.raft.sim.LinkConditions;
import io.raftkv.raft.sim.PartitionKind;
import io.raftkv.raft.sim.Target;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * The faults that are in force. Each lasts until its own nemesis heals it.
 *
 * <p>The tester cannot know who leads. Where a fault asks for the leaders, it takes the node that has sent the most messages
 * to others lately.
 */
final class NodeFaults implements Cluster {

    /** The nemeses that kill no node, in groups of similar ones. A search draws at most one from each group. */
    static final List<List<String>> OF_NETWORK = List.of(
            List.of("partition-one", "partition-half", "majorities-ring", "bridge", "one-way", "primaries", "flapping"),
            List.of(Nemeses.FLAPPING_PRIMARIES),
            List.of("slow-link", "late-messages", "reorder", "lossy-link", "pause"),
            List.of("duplicate"));

    static final List<String> OF_KILLS = List.of("kill", "restart", "rolling-restart", "kill-all");

    /** The last LATELY × nodes messages decide which node counts as the leader. */
    private static final int LATELY = 16;

    /** Links that are cut; if {@code everyNanos} is positive, only every other period of that length. */
    private record Cut(Set<Link> links, long since, long everyNanos) {
        boolean cuts(Link link, long now) {
            return links.contains(link) && (everyNanos == 0 || (now - since) / everyNanos % 2 == 0);
        }
    }

    private final Agenda agenda;
    private final List<Node> nodes;
    private final Consumer<MessageRow> picture;
    private final Map<String, Cut> cuts = new LinkedHashMap<>();
    private final Map<String, List<Fault>> badLinks = new LinkedHashMap<>();
    private final Map<String, Chase> chases = new LinkedHashMap<>();
    private final RandomGenerator random;
    private final Deque<Long> senders = new ArrayDeque<>();
    private final Set<String> struck = new HashSet<>();

    NodeFaults(Agenda agenda, List<Node> nodes, long seed, Consumer<MessageRow> picture) {
        this.random = new SplittableRandom(~seed);
        this.agenda = agenda;
        this.nodes = nodes;
        this.picture = picture;
    }

    static boolean isPossible(Fault fault) {
        return fault instanceof Fault.Kill
                || fault instanceof Fault.Restart
                || fault instanceof Fault.Pause
                || fault instanceof Fault.Resume
                || fault instanceof Fault.Partition
                || fault instanceof Fault.Flapping
                || fault instanceof Fault.HealNetwork
                || (fault instanceof Fault.Links(var all) && all.bytesPerSecond() == LinkConditions.UNLIMITED)
                || (fault instanceof Fault.OneLink one
                        && one.conditions().bytesPerSecond() == LinkConditions.UNLIMITED);
    }

    @Override
    public List<Long> ids() {
        return nodes.stream().map(Node::id).toList();
    }

    @Override
    public List<Long> leaders() {
        return nodes.stream()
                .filter(Node::isRunning)
                .map(Node::id)
                .max(Comparator.comparingInt(id -> Collections.frequency(senders, id)))
                .stream()
                .toList();
    }

    void noteSent(Node from) {
        senders.addLast(from.id());
        if (senders.size() > LATELY * nodes.size()) {
            senders.removeFirst();
        }
        chases.forEach((nemesis, chase) -> {
            if (chase.strikes(from.id(), agenda.now())) {
                note(from.id(), from.name() + " is cut off", MessageRow.Change.NONE);
                struck.add(nemesis);
            }
        });
    }

    /** Carries out a step whose fault {@linkplain #isPossible is possible}. */
    void inject(Step step) {
        String nemesis = step.nemesis();
        switch (step.fault()) {
            case Fault.Kill(var target) -> strike(nemesis, target, Node::kill, "killed", MessageRow.Change.STOPS);
            case Fault.Pause(var target) -> strike(nemesis, target, Node::pause, "paused", MessageRow.Change.NONE);
            case Fault.Restart(var target) -> restart(select(target));
            case Fault.Resume(var target) -> {
                note(0, step.fault().text(), MessageRow.Change.NONE);
                select(target).forEach(Node::resume);
            }
            case Fault.Partition(var kind, var order) -> cut(nemesis, kind.cut(this, order), 0);
            case Fault.Flapping(var every, var kind, var order)
            when kind == PartitionKind.PRIMARIES && order.equals(List.of(Target.Group.LEADERS)) -> {
                note(0, nemesis + " begins", MessageRow.Change.NONE);
                chases.put(nemesis, new Chase(random, nodes.size(), every.toNanos()));
            }
            case Fault.Flapping(var every, var kind, var order) -> cut(nemesis, kind.cut(this, order), every.toNanos());
            case Fault.HealNetwork() -> {
                note(0, nemesis + " ends", MessageRow.Change.NONE);
                cuts.remove(nemesis);
                chases.remove(nemesis);
                badLinks.remove(nemesis);
            }
            default -> {
                note(0, nemesis + " begins", MessageRow.Change.NONE);
                badLinks.computeIfAbsent(nemesis, none -> new ArrayList<>()).add(step.fault());
                struck.add(nemesis);
            }
        }
    }

    private List<Node> select(Target target) {
        return target.in(this).stream().map(id -> nodes.get(id.intValue() - 1)).toList();
    }

    private void strike(String nemesis, Target target, Consumer<Node> fault, String what, MessageRow.Change change) {
        for (Node node : select(target)) {
            if (node.isRunning()) {
                note(node.id(), node.name() + " is " + what, change);
                fault.accept(node);
                struck.add(nemesis);
            }
        }
    }

    /** Starts the chosen nodes that are down. */
    void restart(List<Node> chosen) {
        var down = chosen.stream().filter(node -> !node.isRunning()).toList();
        down.forEach(Node::start);
        for (Node node : down) {
            note(node.id(), node.name() + " starts", MessageRow.Change.STARTS);
            node.introduce();
        }
    }

    private void cut(String nemesis, Set<Link> links, long everyNanos) {
        note(0, nemesis + " begins", MessageRow.Change.NONE);
        cuts.put(nemesis, new Cut(links, agenda.now(), everyNanos));
        if (!links.isEmpty()) {
            struck.add(nemesis);
        }
    }

    private void note(long node, String text, MessageRow.Change change) {
        picture.accept(new MessageRow.Note(agenda.now(), node, text, change));
    }

    void healAll() {
        note(0, "all faults are healed", MessageRow.Change.NONE);
        cuts.clear();
        chases.clear();
        badLinks.clear();
        nodes.forEach(Node::resume);
        restart(nodes);
    }

    boolean hasStruck(String nemesis) {
        return struck.contains(nemesis);
    }

    boolean isCut(Link link) {
        long now = agenda.now();
        return cuts.values().stream().anyMatch(cut -> cut.cuts(link, now))
                || chases.values().stream().anyMatch(chase -> chase.cuts(link, now));
    }

    /** The delays, losses and duplicates that apply to a link. A node's messages to itself use no link. */
    List<LinkConditions> conditions(Link link) {
        var all = new ArrayList<LinkConditions>();
        for (List<Fault> faults : badLinks.values()) {
            for (Fault fault : faults) {
                if (fault instanceof Fault.Links(var conditions)) {
                    all.add(conditions);
                } else if (fault instanceof Fault.OneLink(var one, var conditions) && one.equals(link)) {
                    all.add(conditions);
                }
            }
        }
        return link.from() == link.to() ? List.of() : all;
    }
}
