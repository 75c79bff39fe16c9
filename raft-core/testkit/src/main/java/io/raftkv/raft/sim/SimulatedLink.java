package io.raftkv.raft.sim;

import io.raftkv.raft.sim.Trace.Loss;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import java.util.random.RandomGenerator;

/** One direction between two servers. Messages on it are delayed, duplicated or lost. */
final class SimulatedLink {

    private static final long NEVER_UP_AND_DOWN = 0;
    private static final long NANOS_PER_SECOND = 1_000_000_000;

    private final Simulation simulation;
    private final Trace trace;
    private final RandomGenerator random;
    private final ObjLongConsumer<Parcel> departed;
    private final Consumer<Parcel> arrived;
    private LinkConditions conditions;
    private boolean cut;
    private int onTheWay;

    /** Until when the link counts as bad because of messages that it has carried. */
    private long badUntil;

    /** When periodic interruptions began, and how long each state lasts. */
    private long flapsSince;

    private long flapsEvery = NEVER_UP_AND_DOWN;

    /**
     * When everything sent so far has left the sender. Snapshots have their own lane, so they never delay a heartbeat.
     */
    private final long[] laneFreeAt = new long[2];

    /** A working link, which tells {@code departed} when each message will arrive, and then passes it to {@code arrived}. */
    SimulatedLink(
            Link link,
            Simulation simulation,
            Trace trace,
            LinkConditions conditions,
            ObjLongConsumer<Parcel> departed,
            Consumer<Parcel> arrived) {
        this.simulation = simulation;
        this.trace = trace;
        this.random = simulation.random(link.toString());
        this.conditions = conditions;
        this.departed = departed;
        this.arrived = arrived;
    }

    void setConditions(LinkConditions newConditions) {
        conditions = newConditions;
    }

    void cut() {
        cut = true;
    }

    void flap(Duration every) {
        flapsSince = simulation.now();
        flapsEvery = every.toNanos();
    }

    void heal() {
        cut = false;
        flapsEvery = NEVER_UP_AND_DOWN;
    }

    boolean isCut() {
        return cut || (flapsEvery != NEVER_UP_AND_DOWN && (simulation.now() - flapsSince) / flapsEvery % 2 == 0);
    }

    boolean isGood() {
        return !cut
                && flapsEvery == NEVER_UP_AND_DOWN
                && conditions.equals(LinkConditions.GOOD)
                && badUntil <= simulation.now();
    }

    void send(Parcel parcel) {
        if (isCut()) {
            trace.lost(simulation.now(), parcel, Loss.LINK_IS_CUT);
            return;
        }
        if (conditions.bytesPerSecond() == LinkConditions.UNLIMITED) {
            carry(parcel, 0);
            return;
        }
        int lane = parcel instanceof Parcel.OfSnapshot ? 1 : 0;
        long nanosToWait = Math.max(0, laneFreeAt[lane] - simulation.now());
        if (nanosToWait > NANOS_PER_SECOND) {
            trace.lost(simulation.now(), parcel, Loss.LINK_IS_FULL);
            return;
        }
        long nanosToSend = parcel.bytes() * NANOS_PER_SECOND / conditions.bytesPerSecond();
        laneFreeAt[lane] = simulation.now() + nanosToWait + nanosToSend;
        carry(parcel, nanosToWait + nanosToSend);
    }

    private void carry(Parcel parcel, long nanosToSend) {
        if (happens(conditions.lossPercent())) {
            trace.lost(simulation.now(), parcel, Loss.BAD_LUCK);
            return;
        }
        arriveLater(parcel, nanosToSend);
        if (happens(conditions.duplicatePercent())) {
            arriveLater(parcel, nanosToSend);
        }
    }

    private boolean happens(int percent) {
        return percent > 0 && random.nextInt(100) < percent;
    }

    private void arriveLater(Parcel parcel, long nanosToSend) {
        long delay = random.nextLong(
                conditions.minDelay().toNanos(), conditions.maxDelay().toNanos() + 1);
        onTheWay++;
        long arrival = simulation.now() + nanosToSend + delay;
        if (!conditions.equals(LinkConditions.GOOD)) {
            badUntil = Math.max(badUntil, arrival);
        }
        departed.accept(parcel, arrival);
        simulation.schedule(nanosToSend + delay, () -> {
            onTheWay--;
            arrive(parcel);
        });
    }

    void arrive(Parcel parcel) {
        if (isCut()) {
            trace.lost(simulation.now(), parcel, Loss.LINK_IS_CUT);
        } else {
            arrived.accept(parcel);
        }
    }

    boolean isBusy() {
        return onTheWay > 0;
    }
}
