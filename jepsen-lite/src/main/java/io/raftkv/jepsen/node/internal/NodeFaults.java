package io.raftkv.jepsen.node.internal;

import io.raftkv.jepsen.nemesis.Nemeses;
import io.raftkv.jepsen.nemesis.Step;
import io.raftkv.jepsen.report.MessageRow;
import io.raftkv.jepsen.run.internal.ActiveFaults;
import io.raftkv.raft.sim.Cluster;
import io.raftkv.raft.sim.Fault;
import io.raftkv.raft.sim.Link;
import io.raftkv.raft.sim.LinkConditions;
import io.raftkv.raft.sim.PartitionKind;
import io.raftkv.raft.sim.Target;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * Injects faults into nodes, and tells the network what the {@link ActiveFaults} do to a link.
 *
 * <p>The tester cannot know who leads. Where a fault asks for the leaders, it takes the node that has sent the most messages
 * to others lately.
 */
public final class NodeFaults implements Cluster {

    /** The nemeses that kill no node, in groups of similar ones. A search draws at most one from each group. */
    static final List<List<String>> OF_NETWORK = List.of(
            List.of("partition-one", "partition-half", "majorities-ring", "bridge", "one-way", "primaries", "flapping"),
            List.of(Nemeses.FLAPPING_PRIMARIES),
            List.of("slow-link", "late-messages", "reorder", "lossy-link", "pause"),
            List.of("duplicate"));

    /** The last LATELY × nodes messages decide which node counts as the leader. */
    private static final int LATELY = 16;

    private final EventQueue events;
    private final List<Node> nodes;
    private final Consumer<MessageRow> picture;
    private final Predicate<Node> cutPower;
    private final ActiveFaults active;
    private final Map<String, LeaderIsolation> chases = new LinkedHashMap<>();
    private final RandomGenerator random;
    private final Deque<Long> senders = new ArrayDeque<>();
    private final Set<String> tookEffect = new HashSet<>();

    public NodeFaults(
            EventQueue events, List<Node> nodes, long seed, Consumer<MessageRow> picture, Predicate<Node> cutPower) {
        this.cutPower = cutPower;
        this.random = new SplittableRandom(~seed);
        this.events = events;
        this.nodes = nodes;
        this.picture = picture;
        this.active = new ActiveFaults(this, events::now);
    }

    public static boolean isPossible(Fault fault) {
        return fault instanceof Fault.Kill
                || fault instanceof Fault.PowerLoss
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

    public void noteSent(Node from) {
        senders.addLast(from.id());
        if (senders.size() > LATELY * nodes.size()) {
            senders.removeFirst();
        }
        chases.forEach((nemesis, chase) -> {
            if (chase.takesEffect(from.id(), events.now())) {
                note(from.id(), from.name() + " is cut off", MessageRow.Change.NONE);
                tookEffect.add(nemesis);
            }
        });
    }

    /** Carries out a step whose fault {@linkplain #isPossible is possible}. */
    public void inject(Step step) {
        if (step.fault() instanceof Fault.Flapping(var every, var kind, var order)
                && kind == PartitionKind.PRIMARIES
                && order.equals(List.of(Target.Group.LEADERS))) {
            note(0, step.nemesis() + " begins", MessageRow.Change.NONE);
            chases.put(step.nemesis(), new LeaderIsolation(random, nodes.size(), every.toNanos()));
        } else {
            active.apply(step).forEach(this::carryOut);
        }
    }

    /** See {@link ActiveFaults#effectOf}. */
    public Optional<String> effectOf(Step step) {
        return active.effectOf(step);
    }

    private void carryOut(Step step) {
        String nemesis = step.nemesis();
        switch (step.fault()) {
            case Fault.Kill(var target) -> affect(step, target, Node::kill, "killed", MessageRow.Change.STOPS);
            case Fault.PowerLoss(var target) -> losePower(step, select(target));
            case Fault.Pause(var target) -> affect(step, target, Node::pause, "paused", MessageRow.Change.NONE);
            case Fault.Restart(var target) -> restart(select(target));
            case Fault.Resume(var target) -> {
                note(0, step.fault().text(), MessageRow.Change.NONE);
                select(target).forEach(Node::resume);
            }
            case Fault.HealNetwork() -> {
                note(0, nemesis + " ends", MessageRow.Change.NONE);
                chases.keySet().removeIf(owner -> ActiveFaults.ends(step, owner));
            }
            default -> {
                note(0, nemesis + " begins", MessageRow.Change.NONE);
                boolean isCut = step.fault() instanceof Fault.Partition || step.fault() instanceof Fault.Flapping;
                if (step.canStrike()
                        && (!isCut || !active.cuts().getLast().links().isEmpty())) {
                    tookEffect.add(nemesis);
                }
            }
        }
    }

    private List<Node> select(Target target) {
        return target.in(this).stream().map(id -> nodes.get(id.intValue() - 1)).toList();
    }

    private void affect(Step step, Target target, Consumer<Node> fault, String what, MessageRow.Change change) {
        for (Node node : select(target)) {
            if (node.isRunning()) {
                note(node.id(), node.name() + " is " + what, change);
                fault.accept(node);
                if (step.canStrike()) {
                    tookEffect.add(step.nemesis());
                }
            }
        }
    }

    private void losePower(Step step, List<Node> chosen) {
        var running = chosen.stream().filter(Node::isRunning).toList();
        for (Node node : running) {
            note(node.id(), node.name() + " loses power", MessageRow.Change.STOPS);
            node.kill();
        }
        for (Node node : chosen) {
            if (cutPower.test(node) && running.contains(node) && step.canStrike()) {
                tookEffect.add(step.nemesis());
            }
        }
    }

    /** Starts the chosen nodes that are down. */
    public void restart(List<Node> chosen) {
        var down = chosen.stream().filter(node -> !node.isRunning()).toList();
        down.forEach(Node::start);
        for (Node node : down) {
            note(node.id(), node.name() + " starts", MessageRow.Change.STARTS);
            node.introduce();
        }
    }

    private void note(long node, String text, MessageRow.Change change) {
        picture.accept(new MessageRow.Note(events.now(), node, text, change));
    }

    public void healAll() {
        note(0, "all faults are healed", MessageRow.Change.NONE);
        active.clear();
        chases.clear();
        nodes.forEach(Node::resume);
        restart(nodes);
    }

    public boolean hasStruck(String nemesis) {
        return tookEffect.contains(nemesis);
    }

    public boolean isCut(Link link) {
        long now = events.now();
        return active.cutLinks().contains(link) || chases.values().stream().anyMatch(chase -> chase.cuts(link, now));
    }

    /** The delays, losses and duplicates that apply to a link. A node's messages to itself use no link. */
    public List<LinkConditions> conditions(Link link) {
        return link.from() == link.to() ? List.of() : active.conditions(link);
    }
}
