package io.raftkv.jepsen.nemesis.internal;

import io.raftkv.raft.sim.Fault;
import io.raftkv.raft.sim.LinkConditions;
import io.raftkv.raft.sim.Target;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What every mode must know about a fault. The switch in {@link #of} has no default, so the compiler asks for each new fault.
 *
 * @param target the servers that it hits; null for a repair, and for a fault of links or of the service
 * @param repair the kind of fault that ends it; null if it does not stay in force
 * @param changesNothing whether its size is zero
 * @param renewal makes the fault that restores this one at a server after the repair of another; null if none is needed
 */
public record FaultTraits(
        @Nullable Target target,
        @Nullable Class<? extends Fault> repair,
        boolean changesNothing,
        Effect effect,
        @Nullable Function<Target, Fault> renewal) {
    /** When a fault leaves a trace. */
    public enum Effect {
        AT_ONCE,
        /** At once, but only at a server that runs. */
        IF_RUNNING,
        /** Not if it is healed at once. */
        OVER_TIME
    }

    private static final FaultTraits WITHOUT_TARGET = new FaultTraits(null, null, false, Effect.AT_ONCE, null);

    public static FaultTraits of(Fault fault) {
        return switch (fault) {
            case Fault.Kill(var target) -> once(target, Effect.IF_RUNNING);
            case Fault.PowerLoss(var target) -> once(target, Effect.IF_RUNNING);
            case Fault.TornWrite(var target) -> once(target, Effect.IF_RUNNING);
            case Fault.SnapshotNow(var target) -> once(target, Effect.IF_RUNNING);

            case Fault.Pause(var target) -> new FaultTraits(target, Fault.Resume.class, false, Effect.OVER_TIME, null);
            case Fault.Partition partition -> ofLinks(false);
            case Fault.Flapping flapping -> ofLinks(false);
            case Fault.Links(var conditions) -> ofLinks(areGood(conditions));
            case Fault.OneLink(var link, var conditions) -> ofLinks(link.from() == link.to() || areGood(conditions));
            case Fault.ClientLinks links ->
                new FaultTraits(
                        null,
                        Fault.HealClients.class,
                        links.delay().isZero() && links.lossPercent() == 0,
                        Effect.OVER_TIME,
                        null);
            case Fault.Silence() -> new FaultTraits(null, Fault.HealClients.class, false, Effect.OVER_TIME, null);
            // A clock keeps its reading, so it does not jump again.
            case Fault.ClockJump(var target, var by) -> ofClock(target, by.isZero(), Effect.AT_ONCE, null);
            case Fault.ClockDrift(var target, long parts) ->
                ofClock(target, parts == 0, Effect.OVER_TIME, at -> new Fault.ClockDrift(at, parts));
            case Fault.ClockFreeze(var target) -> ofClock(target, false, Effect.OVER_TIME, Fault.ClockFreeze::new);
            case Fault.ClockStrobe(var target, var by, var every) ->
                ofClock(target, by.isZero(), Effect.AT_ONCE, at -> new Fault.ClockStrobe(at, by, every));
            case Fault.DiskSlow(var target, var delay) ->
                new FaultTraits(
                        target,
                        Fault.HealDisk.class,
                        delay.isZero(),
                        Effect.OVER_TIME,
                        at -> new Fault.DiskSlow(at, delay));
            case Fault.DiskFull(var target, long room) -> ofDisk(target, at -> new Fault.DiskFull(at, room));
            case Fault.DiskError(var target) -> ofDisk(target, Fault.DiskError::new);
            case Fault.DiskLie(var target) -> ofDisk(target, Fault.DiskLie::new);
            case Fault.DiskErrorOnce(var target) -> once(target, Effect.AT_ONCE);
            case Fault.DiskCorrupt corrupt -> once(corrupt.target(), Effect.AT_ONCE);
            case Fault.Restart restart -> WITHOUT_TARGET;
            case Fault.Resume resume -> WITHOUT_TARGET;
            case Fault.Rebuild rebuild -> WITHOUT_TARGET;
            case Fault.HealNetwork heal -> WITHOUT_TARGET;
            case Fault.HealClock heal -> WITHOUT_TARGET;
            case Fault.HealDisk heal -> WITHOUT_TARGET;
            case Fault.Members change -> WITHOUT_TARGET;
            case Fault.TransferLeadership transfer -> WITHOUT_TARGET;
            case Fault.OfService service -> WITHOUT_TARGET;
        };
    }

    public boolean isOfClock() {
        return repair == Fault.HealClock.class;
    }

    /** Whether it also hits a server that is down. */
    public boolean isOfMachine() {
        return effect != Effect.IF_RUNNING && repair != Fault.Resume.class;
    }

    private static FaultTraits once(Target target, Effect effect) {
        return new FaultTraits(target, null, false, effect, null);
    }

    private static FaultTraits ofLinks(boolean changesNothing) {
        return new FaultTraits(null, Fault.HealNetwork.class, changesNothing, Effect.OVER_TIME, null);
    }

    private static FaultTraits ofClock(
            Target target, boolean changesNothing, Effect effect, @Nullable Function<Target, Fault> renewal) {
        return new FaultTraits(target, Fault.HealClock.class, changesNothing, effect, renewal);
    }

    private static FaultTraits ofDisk(Target target, Function<Target, Fault> renewal) {
        return new FaultTraits(target, Fault.HealDisk.class, false, Effect.AT_ONCE, renewal);
    }

    private static boolean areGood(LinkConditions conditions) {
        return conditions.maxDelay().compareTo(LinkConditions.GOOD.maxDelay()) <= 0
                && conditions.equals(LinkConditions.GOOD.withDelays(conditions.minDelay(), conditions.maxDelay()));
    }
}
