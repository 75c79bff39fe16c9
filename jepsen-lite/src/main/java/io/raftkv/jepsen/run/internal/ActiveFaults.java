package io.raftkv.jepsen.run.internal;

import io.raftkv.jepsen.nemesis.Step;
import io.raftkv.jepsen.nemesis.internal.FaultTraits;
import io.raftkv.raft.sim.Cluster;
import io.raftkv.raft.sim.Fault;
import io.raftkv.raft.sim.Link;
import io.raftkv.raft.sim.LinkConditions;
import io.raftkv.raft.sim.Target;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The faults that are in force, by nemesis. In every world, this class decides what ends a network fault (a partition or a
 * bad link), a pause, and a fault of a clock, of a disk or of clients' links.
 *
 * <p>Faults add up. A repair such as {@link Fault.HealNetwork} in the phase {@code end} heals only the faults of its own
 * nemesis. In the phase {@code start} it is the action of an operator, and heals those of all.
 *
 * <p>Killed servers are not recorded: {@link Fault.Restart} starts every server that it names, because a server may also have
 * stopped by itself. For one thread at a time.
 */
public final class ActiveFaults {

    /**
     * The links of a partition.
     *
     * @param since the time of its start
     * @param every zero, or the links are cut only in every other period of this length
     */
    public record Cut(Set<Link> links, long since, Duration every) {
        boolean holdsAt(long time) {
            return every.isZero() || (time - since) / every.toNanos() % 2 == 0;
        }
    }

    /**
     * The start of a fault, with what it hit then. Who leads later does not matter.
     *
     * @param repair the kind of fault that heals it
     * @param server 0 for a fault of links
     */
    private record Active(
            Step step,
            Class<? extends Fault> repair,
            long server,
            @Nullable Cut cut) {}

    private final Cluster cluster;
    private final LongSupplier clock;
    private final List<Active> active = new ArrayList<>();

    /** Begins without faults. The {@code clock} counts nanoseconds. */
    public ActiveFaults(Cluster cluster, LongSupplier clock) {
        this.cluster = cluster;
        this.clock = clock;
    }

    /**
     * Records a step, and returns the steps that a world carries out for it. A repair spares the servers that only other
     * nemeses have hit, and is followed by the faults of clocks and disks that it would heal unintentionally. For links, the
     * step itself is returned, and the other methods say what they must be like after it.
     */
    public List<Step> apply(Step step) {
        switch (step.fault()) {
            case Fault.HealNetwork heal -> healNetwork(step);
            case Fault.HealClients heal -> healNetwork(step);
            case Fault.HealClock(var target) -> {
                return repair(step, target, Fault.HealClock::new);
            }
            case Fault.HealDisk(var target) -> {
                return repair(step, target, Fault.HealDisk::new);
            }
            case Fault.Resume(var target) -> {
                return repair(step, target, Fault.Resume::new);
            }
            case Fault.Partition(var kind, var order) -> cut(step, kind.cut(cluster, order), Duration.ZERO);
            case Fault.Flapping(var every, var kind, var order) -> cut(step, kind.cut(cluster, order), every);
            case Fault.Links links ->
                worsen(step, former -> former instanceof Fault.Links || former instanceof Fault.OneLink);
            case Fault.OneLink one ->
                worsen(
                        step,
                        former -> former instanceof Fault.OneLink other
                                && other.link().equals(one.link()));
            default -> begin(step);
        }
        return List.of(step);
    }

    /** Ends all faults. */
    public void clear() {
        active.clear();
    }

    /** Whether a repair heals the faults of a nemesis. */
    public static boolean ends(Step repair, String nemesis) {
        return repair.phase() == Step.Phase.START || repair.nemesis().equals(nemesis);
    }

    /** Ends the network faults that this step repairs: partitions and bad links, or those between clients and servers. */
    private void healNetwork(Step step) {
        active.removeIf(fault -> ends(step, fault));
    }

    private static boolean ends(Step repair, Active fault) {
        return fault.repair.isInstance(repair.fault()) && ends(repair, fault.step.nemesis());
    }

    private void cut(Step step, Set<Link> links, Duration every) {
        var cut = new Cut(links, clock.getAsLong(), every);
        active.add(new Active(step, Fault.HealNetwork.class, 0, cut));
    }

    /** New conditions replace those that the same nemesis has given the same links. */
    private void worsen(Step step, Predicate<Fault> isReplaced) {
        active.removeIf(former -> former.step.nemesis().equals(step.nemesis()) && isReplaced.test(former.step.fault()));
        active.add(new Active(step, Fault.HealNetwork.class, 0, null));
    }

    private void begin(Step step) {
        var traits = FaultTraits.of(step.fault());
        var repair = traits.repair();
        Target target = traits.target();
        if (repair != null) {
            for (long server : target == null ? List.of(0L) : target.in(cluster)) {
                active.add(new Active(step, repair, server, null));
            }
        }
    }

    private List<Step> repair(Step step, Target target, Function<Target, Fault> repair) {
        var steps = new ArrayList<Step>();
        boolean concernsOthers = false;
        for (long id : target.in(cluster)) {
            var server = new Target.Server(id);
            Predicate<Active> isHere =
                    fault -> fault.repair.isInstance(step.fault()) && cluster.identityOf(fault.server) == id;
            boolean endsAny = active.removeIf(isHere.and(fault -> ends(step, fault)));
            List<Active> others = active.stream().filter(isHere).toList();
            concernsOthers |= !others.isEmpty();
            if (others.isEmpty() || (endsAny && !(step.fault() instanceof Fault.Resume))) {
                steps.add(with(step, repair.apply(server)));
                others.forEach(other ->
                        again(other.step.fault(), server).ifPresent(fault -> steps.add(with(other.step, fault))));
            }
        }
        return concernsOthers ? steps : List.of(step);
    }

    private static Step with(Step step, Fault fault) {
        return new Step(step.at(), step.moment(), step.nemesis(), step.phase(), fault);
    }

    /** The fault that restores this one at a repaired server. */
    private static Optional<Fault> again(Fault fault, Target server) {
        return Optional.ofNullable(FaultTraits.of(fault).renewal()).map(renewal -> renewal.apply(server));
    }

    /** After {@link #apply}, who a partition has cut off from whom, which its text does not say; empty for other steps. */
    public Optional<String> effectOf(Step step) {
        return active.reversed().stream()
                .filter(fault -> fault.step.equals(step))
                .flatMap(fault -> Stream.ofNullable(fault.cut))
                .findFirst()
                .map(cut -> cut.links.isEmpty()
                        ? "no link is cut"
                        : Narration.of(cut.links) + (cut.every.isZero() ? "" : ", on and off"));
    }

    /** Whether the clients must begin no operation. */
    public boolean isSilent() {
        return active.stream().anyMatch(fault -> fault.step.fault() instanceof Fault.Silence);
    }

    /** The partitions in force, the oldest first. */
    public List<Cut> cuts() {
        return active.stream().map(Active::cut).filter(Objects::nonNull).toList();
    }

    /** The links that are cut now. */
    public Set<Link> cutLinks() {
        long now = clock.getAsLong();
        return cuts().stream()
                .filter(cut -> cut.holdsAt(now))
                .flatMap(cut -> cut.links.stream())
                .collect(Collectors.toSet());
    }

    /** The starts of the faults in force that are of this kind, the oldest first. */
    public List<Step> of(Class<? extends Fault> kind) {
        return active.stream()
                .map(Active::step)
                .filter(step -> kind.isInstance(step.fault()))
                .toList();
    }

    /** The conditions that each fault gives a link, the oldest first; for null, those that faults give all links. */
    public List<LinkConditions> conditions(@Nullable Link link) {
        var all = new ArrayList<LinkConditions>();
        for (Active fault : active) {
            switch (fault.step.fault()) {
                case Fault.Links(var conditions) -> all.add(conditions);
                case Fault.OneLink(var one, var conditions) when one.equals(link) -> all.add(conditions);
                default -> {}
            }
        }
        return all;
    }

    /** The worst of these {@link #conditions} in each respect, for a network whose links have only one. */
    public LinkConditions worstConditions(@Nullable Link link) {
        return conditions(link).stream().reduce(ActiveFaults::worse).orElse(LinkConditions.GOOD);
    }

    /** The delays span both ranges, so that messages still overtake each other. */
    private static LinkConditions worse(LinkConditions one, LinkConditions other) {
        return new LinkConditions(
                Collections.min(List.of(one.minDelay(), other.minDelay())),
                Collections.max(List.of(one.maxDelay(), other.maxDelay())),
                Math.max(one.lossPercent(), other.lossPercent()),
                Math.max(one.duplicatePercent(), other.duplicatePercent()),
                Math.min(one.bytesPerSecond(), other.bytesPerSecond()));
    }
}
