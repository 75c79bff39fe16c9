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
    private final ObjLongConsumer<Packet> departed;
    private final Consumer<Packet> arrived;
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
            ObjLongConsumer<Packet> departed,
            Consumer<Packet> arrived) {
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

    void send(Packet packet) {
        if (isCut()) {
            trace.lost(simulation.now(), packet, Loss.LINK_IS_CUT);
            return;
        }
        if (conditions.bytesPerSecond() == LinkConditions.UNLIMITED) {
            carry(packet, 0);
            return;
        }
        int lane = packet instanceof Packet.OfSnapshot ? 1 : 0;
        long nanosToWait = Math.max(0, laneFreeAt[lane] - simulation.now());
        if (nanosToWait > NANOS_PER_SECOND) {
            trace.lost(simulation.now(), packet, Loss.LINK_IS_FULL);
            return;
        }
        long nanosToSend = packet.bytes() * NANOS_PER_SECOND / conditions.bytesPerSecond();
        laneFreeAt[lane] = simulation.now() + nanosToWait + nanosToSend;
        carry(packet, nanosToWait + nanosToSend);
    }

    private void carry(Packet packet, long nanosToSend) {
        if (happens(conditions.lossPercent())) {
            trace.lost(simulation.now(), packet, Loss.BAD_LUCK);
            return;
        }
        arriveLater(packet, nanosToSend);
        if (happens(conditions.duplicatePercent())) {
            arriveLater(packet, nanosToSend);
        }
    }

    private boolean happens(int percent) {
        return percent > 0 && random.nextInt(100) < percent;
    }

    private void arriveLater(Packet packet, long nanosToSend) {
        long delay = random.nextLong(
                conditions.minDelay().toNanos(), conditions.maxDelay().toNanos() + 1);
        onTheWay++;
        long arrival = simulation.now() + nanosToSend + delay;
        if (!conditions.equals(LinkConditions.GOOD)) {
            badUntil = Math.max(badUntil, arrival);
        }
        departed.accept(packet, arrival);
        simulation.schedule(nanosToSend + delay, () -> {
            onTheWay--;
            arrive(packet);
        });
    }

    void arrive(Packet packet) {
        if (isCut()) {
            trace.lost(simulation.now(), packet, Loss.LINK_IS_CUT);
        } else {
            arrived.accept(packet);
        }
    }

    boolean isBusy() {
        return onTheWay > 0;
    }
}
