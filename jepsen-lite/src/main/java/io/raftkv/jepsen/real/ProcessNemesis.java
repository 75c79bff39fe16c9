package io.raftkv.jepsen.real;

import io.raftkv.jepsen.nemesis.Step;
import io.raftkv.jepsen.nemesis.internal.FaultTraits;
import io.raftkv.jepsen.net.ProcessNetwork;
import io.raftkv.jepsen.os.ClockControl;
import io.raftkv.jepsen.os.LoopDisks;
import io.raftkv.jepsen.os.Poll;
import io.raftkv.jepsen.run.internal.ActiveFaults;
import io.raftkv.raft.sim.Cluster;
import io.raftkv.raft.sim.Fault;
import io.raftkv.raft.sim.Link;
import io.raftkv.raft.sim.Target;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/**
 * Injects the faults of a schedule into real servers. Everything runs on the executor's only thread. Failures that
 * happen later than the injection itself go to {@code onFailure}.
 */
public final class ProcessNemesis {

    private static final String ONLY_SIMULATED =
            "real disks cannot do this on demand: use --world sim for this project's server, or else power-loss or disk-full";
    /** Unless the kind of server objects. */
    private static final List<Class<? extends Fault>> ALWAYS_POSSIBLE = List.of(
            Fault.Kill.class,
            Fault.Restart.class,
            Fault.Pause.class,
            Fault.Resume.class,
            Fault.HealNetwork.class,
            Fault.HealClock.class,
            Fault.HealDisk.class,
            Fault.DiskCorrupt.class,
            Fault.Rebuild.class,
            Fault.Members.class,
            Fault.TransferLeadership.class,
            Fault.OfService.class);

    /** Long enough for a server to acknowledge a write whose fsync hangs, and shorter than most election timeouts. */
    private static final Duration HELD_BEFORE_CUT = Duration.ofMillis(300);

    private static final long STANDS_STILL = -1_000_000;

    private final ServerProcesses servers;
    private final ProcessNetwork network;
    private final ClockControl clocks;
    private final TargetFaults own;
    private final ScheduledExecutorService executor;
    private final Consumer<RuntimeException> onFailure;
    private final ActiveFaults active;
    private final Map<ActiveFaults.Cut, ScheduledFuture<?>> flapping = new HashMap<>();
    private final Map<Long, ScheduledFuture<?>> strobing = new HashMap<>();
    private volatile boolean isSilent;

    public ProcessNemesis(
            ServerProcesses servers,
            ProcessNetwork network,
            ClockControl clocks,
            TargetFaults own,
            ScheduledExecutorService executor,
            Consumer<RuntimeException> onFailure) {
        this.servers = servers;
        this.network = network;
        this.clocks = clocks;
        this.own = own;
        this.executor = executor;
        this.onFailure = onFailure;
        this.active = new ActiveFaults(servers, System::nanoTime);
    }

    /** The reason why a fault is impossible with these processes; empty if it is possible. */
    String problem(Fault fault) {
        String problem = own.problem(fault);
        if (!problem.isEmpty()) {
            return problem;
        }
        return switch (fault) {
            case Fault.OfKeyspaces any -> "faults of keyspaces need --world sim";
            case Fault.PowerLoss loss -> LoopDisks.whyImpossible(fault);
            case Fault.DiskFull full -> LoopDisks.whyImpossible(fault);
            case Fault.Links(var conditions) -> network.problem(conditions);
            case Fault.OneLink(var link, var conditions) -> network.problem(conditions);
            case Fault.ClockDrift drift -> clocks.problem();
            case Fault.ClockJump jump -> clocks.problem();
            case Fault.ClockFreeze freeze -> clocks.problem();
            case Fault.ClockStrobe strobe -> clocks.problem();
            case Fault.DiskSlow slow -> LoopDisks.whyImpossible(fault);
            case Fault.DiskError error -> ONLY_SIMULATED;
            case Fault.DiskErrorOnce error -> ONLY_SIMULATED;
            case Fault.DiskLie lie -> ONLY_SIMULATED;
            case Fault.TornWrite torn -> ONLY_SIMULATED;
            case Fault.SnapshotNow now -> "real servers decide themselves when to create snapshots: use --world sim";
            case Fault.ClientLinks links -> network.problemWithClientFaults();
            case Fault.Partition partition -> network.problemWithCuts();
            case Fault.Flapping flaps -> network.problemWithCuts();
            default -> ALWAYS_POSSIBLE.stream().anyMatch(kind -> kind.isInstance(fault)) ? "" : "it needs --world sim";
        };
    }

    /** Carries out a step now. {@code onHit} gets the name of a nemesis whose fault hits something, perhaps later and on any thread. */
    public void inject(Step step, Consumer<String> onHit) {
        for (Step due : active.apply(step)) {
            Runnable hit = due.canStrike() ? () -> onHit.accept(due.nemesis()) : () -> {};
            if (due.isAction()) {
                own.perform(due, hit);
            } else if (inject(due.fault(), hit)) {
                hit.run();
            }
        }
        own.afterStep(active);
    }

    /** Returns whether the fault hit anything. A fault that hits only later runs {@code onLateHit} then. */
    private boolean inject(Fault fault, Runnable onLateHit) {
        return switch (fault) {
            case Fault.Kill(var target) -> each(target, this::kill);
            case Fault.Restart(var target) -> each(target, id -> done(() -> servers.restart(id)));
            case Fault.Pause(var target) -> each(target, servers::pause);
            case Fault.Resume(var target) -> each(target, id -> done(() -> servers.resume(id)));
            case Fault.Partition partition -> startPartition();
            case Fault.Flapping flaps -> startPartition();
            case Fault.Links links -> done(this::updateLinks);
            case Fault.OneLink link -> done(this::updateLinks);
            case Fault.HealNetwork() -> done(this::updateLinks);
            case Fault.ClientLinks links -> done(this::updateClientLinks);
            case Fault.Silence() -> done(this::updateClientLinks);
            case Fault.HealClients() -> done(this::updateClientLinks);
            case Fault.ClockDrift(var target, var parts) ->
                setClocks(target, id -> clocks.drift(servers.place(id), parts));
            case Fault.ClockJump(var target, var by) -> setClocks(target, id -> clocks.jump(servers.place(id), by));
            case Fault.ClockFreeze(var target) ->
                setClocks(target, id -> clocks.drift(servers.place(id), STANDS_STILL));
            case Fault.ClockStrobe(var target, var by, var every) ->
                setClocks(target, id -> done(() -> strobe(id, by, every)));
            case Fault.DiskSlow(var target, var length) ->
                each(
                        target,
                        id -> own.disks().stall(servers.place(id).directory(), length)
                                && servers.table().isRunning(id));
            case Fault.HealClock(var target) -> healClocks(target);
            default -> own.inject(fault, onLateHit);
        };
    }

    /**
     * Describes what the clocks really do after a fault, as far as the fault does not say it; empty after a fault that
     * concerns no clock.
     */
    List<String> clocksAfter(Fault fault) {
        return ProcessNemesis.isOfClocks(fault) || fault instanceof Fault.HealClock
                ? servers.ids().stream()
                        .map(this::clockOf)
                        .filter(reading -> !reading.isEmpty())
                        .toList()
                : List.of();
    }

    Optional<String> effectOf(Step step) {
        return active.effectOf(step);
    }

    Set<Link> cutLinks() {
        return active.cutLinks();
    }

    private boolean kill(long id) {
        return own.disks().withoutStall(servers.place(id).directory(), () -> servers.kill(id));
    }

    private String clockOf(long id) {
        String reading = clocks.reading(servers.place(id));
        return reading.isEmpty()
                        || clocks.isObeyedBy(servers.place(id), servers.table().processesOf(id))
                ? reading
                : "S" + id + " does not count: the server does not run, or one of its processes ignores libfaketime";
    }

    private boolean setClocks(Target target, LongPredicate set) {
        // The check can be slow, so it must not come between two servers.
        var changed = new ArrayList<Long>();
        each(target, id -> set.test(id) && changed.add(id));
        return changed.stream()
                .anyMatch(id ->
                        clocks.isObeyedBy(servers.place(id), servers.table().processesOf(id)));
    }

    /** Heals everything: links, clocks and disks work, and every server runs. */
    void healAll() {
        active.clear();
        updateLinks();
        updateClientLinks();
        own.healAll();
        for (long id : servers.ids()) {
            servers.resume(id);
        }
        healClocks(Target.Group.ALL);
        servers.ids().forEach(servers::restart);
    }

    private boolean each(Target target, LongPredicate what) {
        return each(servers, target, what);
    }

    /** Does something to each server of a target, and returns whether that has hit any. */
    public static boolean each(Cluster servers, Target target, LongPredicate what) {
        boolean isHit = false;
        for (long id : target.in(servers)) {
            isHit |= what.test(id);
        }
        return isHit;
    }

    /** Cuts the power of all servers of a target at once. Returns whether that took effect at one that was running. */
    public static boolean cutPower(ServerProcesses servers, Target target, LoopDisks disks) {
        List<Long> ids = target.in(servers);
        var running = ids.stream()
                .filter(servers.table()::isRunning)
                .map(id -> servers.place(id).directory())
                .toList();
        List<Path> hit = disks.cutPower(
                ids.stream().map(id -> servers.place(id).directory()).toList(),
                () -> {
                    Poll.pause(HELD_BEFORE_CUT);
                    ids.forEach(servers.table()::beginKill);
                },
                () -> ids.forEach(servers::kill));
        return hit.stream().anyMatch(running::contains);
    }

    /** Does something that always hits. */
    public static boolean done(Runnable what) {
        what.run();
        return true;
    }

    /** Returns whether the latest partition cuts any link. */
    private boolean startPartition() {
        updateLinks();
        return !active.cuts().getLast().links().isEmpty();
    }

    private void updateLinks() {
        Runnable cut = () -> network.cut(active.cutLinks());
        flapping.forEach((links, timer) -> {
            if (!active.cuts().contains(links)) {
                timer.cancel(false);
            }
        });
        flapping.keySet().retainAll(active.cuts());
        active.cuts().stream()
                .filter(links -> links.every().isPositive())
                .forEach(links -> flapping.computeIfAbsent(links, absent -> again(links.every(), cut)));
        cut.run();
        network.setConditions(active::worstConditions);
    }

    /** Whether the clients must begin no operation. Any thread may ask. */
    boolean isSilent() {
        return isSilent;
    }

    private void updateClientLinks() {
        isSilent = active.isSilent();
        network.setClientFaults(active.of(Fault.ClientLinks.class).stream()
                .map(step -> (Fault.ClientLinks) step.fault())
                .toList());
    }

    private boolean healClocks(Target target) {
        for (long id : target.in(servers)) {
            endStrobe(id);
            clocks.heal(servers.place(id));
        }
        // No target names a server that has been removed.
        List.copyOf(strobing.keySet()).stream()
                .filter(id -> !servers.ids().contains(id))
                .forEach(this::endStrobe);
        return true;
    }

    private void strobe(long id, Duration by, Duration every) {
        endStrobe(id);
        var turn = new Object() {
            private boolean isBack;
        };
        strobing.put(id, again(every, () -> {
            clocks.jump(servers.place(id), turn.isBack ? by.negated() : by);
            turn.isBack = !turn.isBack;
        }));
    }

    private void endStrobe(long id) {
        ScheduledFuture<?> timer = strobing.remove(id);
        if (timer != null) {
            timer.cancel(false);
        }
    }

    /** Repeats an action until it fails, and reports the failure, which an executor would not. */
    private ScheduledFuture<?> again(Duration every, Runnable turn) {
        return executor.scheduleAtFixedRate(
                () -> {
                    try {
                        turn.run();
                    } catch (RuntimeException broken) {
                        onFailure.accept(broken);
                        throw broken;
                    }
                },
                0,
                every.toNanos(),
                TimeUnit.NANOSECONDS);
    }

    public static boolean isOfClocks(Fault fault) {
        return FaultTraits.of(fault).isOfClock();
    }
}
