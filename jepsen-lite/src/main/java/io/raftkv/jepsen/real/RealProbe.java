package io.raftkv.jepsen.real;

import io.raftkv.jepsen.os.Poll;
import io.raftkv.jepsen.recovery.RecoveryProbe;
import java.time.Duration;

/** What the probes of all real servers share: real time, with limits that allow for TCP and for a busy machine. */
public abstract class RealProbe implements RecoveryProbe {

    /** How long servers that may lag behind have to agree, once they serve again. */
    protected static final Duration TO_CATCH_UP = Poll.LIMIT.dividedBy(3);

    private static final Duration INTERVAL = Duration.ofMillis(100);

    protected final RunContext run;
    private final ProcessTable processes;

    protected RealProbe(RunContext run, ProcessTable processes) {
        this.run = run;
        this.processes = processes;
    }

    @Override
    public final Limits limits() {
        Duration delay = run.retransmissionDelay();
        return new Limits(Poll.LIMIT.plus(delay), TO_CATCH_UP.plus(delay), INTERVAL);
    }

    @Override
    public final long now() {
        return run.timer().now();
    }

    @Override
    public final void pause(Duration time) {
        Poll.pause(time);
    }

    @Override
    public final boolean isBusy() {
        return processes.isBusy();
    }

    @Override
    public final int crashes() {
        return processes.crashes().size();
    }

    @Override
    public final void report(String progress) {
        run.progress().accept(progress);
    }
}
