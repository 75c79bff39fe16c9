package io.raftkv.jepsen.system;

import io.raftkv.jepsen.real.ProcessNemesis;
import io.raftkv.jepsen.real.TargetFaults;
import io.raftkv.raft.sim.Fault;
import io.raftkv.raft.sim.PartitionKind;

/** The faults that are possible with any described system. */
record SystemFaults(SystemDescription system) implements TargetFaults {

    @Override
    public String objection(Fault fault) {
        return switch (fault) {
            case Fault.Partition(var kind, var order)
            when kind == PartitionKind.PRIMARIES && system.leader() == null ->
                "the tester must know who leads: add leader to " + system.file();
            case Fault.Partition partition -> "";
            case Fault.Flapping flaps -> "";
            case Fault.HealNetwork heal -> "";
            case Fault.Links links -> "";
            case Fault.OneLink link -> "";
            case Fault.Kill kill -> "";
            case Fault.Restart restart -> "";
            case Fault.Pause pause -> "";
            case Fault.Resume resume -> "";
            case Fault.HealClock heal -> "";
            default ->
                ProcessNemesis.isOfClocks(fault)
                        ? ""
                        : "a described system gets only partitions, slow or lossy links, kills, pauses, restarts and faults of clocks";
        };
    }

    @Override
    public boolean inject(Fault fault, Runnable onLateHit) {
        throw new IllegalStateException("objected to: " + fault.text());
    }

    @Override
    public void healAll() {
        // All possible faults are those of ProcessNemesis.
    }
}
