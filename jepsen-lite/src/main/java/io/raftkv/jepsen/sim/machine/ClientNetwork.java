package io.raftkv.jepsen.sim.machine;

import io.raftkv.raft.sim.Fault;
import io.raftkv.raft.sim.Fault.ClientLinks.Way;
import io.raftkv.raft.sim.Simulation;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/**
 * The links between clients and servers. On a good link each message arrives once; on a bad link it may be late or
 * lost.
 */
public final class ClientNetwork {

    private static final long MIN_DELAY_NANOS = 100_000;
    private static final long MAX_DELAY_NANOS = 1_000_000;
    private static final int ALL_CLIENTS = 0;
    private static final int HUNDRED_PERCENT = 100;

    private final Simulation simulation;

    /**
     * Random numbers for the effects of faults. Clients draw the normal delays themselves, so a fault does not change
     * these.
     */
    private final RandomGenerator random;

    private final List<Harm> harms = new ArrayList<>();

    /** A fault that is in force. */
    private static final class Harm {
        private final Fault.ClientLinks fault;
        private boolean tookEffect;

        Harm(Fault.ClientLinks fault) {
            this.fault = fault;
        }

        boolean isOn(int client, Way way) {
            return (fault.client() == ALL_CLIENTS || fault.client() == client)
                    && (fault.way() == Way.BOTH || fault.way() == way);
        }
    }

    public ClientNetwork(Simulation simulation) {
        this.simulation = simulation;
        this.random = simulation.random("bad links of clients");
    }

    /** Makes links bad. The result says later whether a message has been delayed or lost because of that. */
    public BooleanSupplier begin(Fault.ClientLinks fault) {
        var harm = new Harm(fault);
        harms.add(harm);
        return () -> harm.tookEffect;
    }

    /** Makes all links work well. {@link io.raftkv.jepsen.run.internal.ActiveFaults} decides when a network fault ends. */
    public void heal() {
        harms.clear();
    }

    /**
     * Carries a message.
     *
     * @param client number of the client, from 1
     * @param way from or to the client, never {@link Way#BOTH}
     * @param usual random numbers for the normal delay
     */
    public void carry(int client, Way way, RandomGenerator usual, Runnable arrival) {
        long delay = usual.nextLong(MIN_DELAY_NANOS, MAX_DELAY_NANOS);
        boolean isLost = false;
        for (Harm harm : harms) {
            if (harm.isOn(client, way)) {
                long longer = random.nextLong(harm.fault.delay().toNanos() + 1);
                boolean loses = random.nextInt(HUNDRED_PERCENT) < harm.fault.lossPercent();
                harm.tookEffect |= loses || longer > 0;
                delay += longer;
                isLost |= loses;
            }
        }
        if (!isLost) {
            simulation.schedule(delay, arrival);
        }
    }
}
