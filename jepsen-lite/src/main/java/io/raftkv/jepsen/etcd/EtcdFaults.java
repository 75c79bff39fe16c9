package io.raftkv.jepsen.etcd;

import static io.raftkv.jepsen.real.ProcessNemesis.done;
import static io.raftkv.jepsen.real.ProcessNemesis.each;

import io.raftkv.jepsen.real.TargetFaults;
import io.raftkv.raft.sim.Fault;

/** The faults of servers with etcd's flags and API, of which some need this project's server. */
record EtcdFaults(EtcdServers servers, SmallDisks disks, MembershipFaults members, ProcessServiceFaults service)
        implements TargetFaults {

    @Override
    public String objection(Fault fault) {
        if (!servers.areOurs()) {
            return objectionForForeignServers(fault);
        }
        return switch (fault) {
            case Fault.DiskFull full -> SmallDisks.objection(servers.program());
            case Fault.DiskCorrupt corrupt -> members.objectionToForeigners();
            case Fault.Members(var change) -> members.objection(change);
            default -> "";
        };
    }

    /** Servers that the tester has not started, and that may run elsewhere, get only faults that a client can cause. */
    private static String objectionForForeignServers(Fault fault) {
        return switch (fault) {
            case Fault.OfService ofService -> "";
            case Fault.TransferLeadership transfer -> "";
            default ->
                "servers that are already running get no such faults: use --command, so that the tester starts them";
        };
    }

    @Override
    public boolean inject(Fault fault, Runnable onLateHit) {
        return switch (fault) {
            case Fault.Members(var change) -> members.change(change);
            case Fault.TransferLeadership(var to) -> members.transfer(to);
            case Fault.DiskCorrupt(var target, var path) -> each(servers, target, id -> servers.damage(id, path));
            case Fault.Rebuild(var target) -> each(servers, target, id -> done(() -> servers.restart(id)));
            case Fault.OfService ofService -> service.inject(ofService, onLateHit);
            case Fault.DiskFull(var target, var room) ->
                each(servers, target, id -> done(() -> disks.fill(servers.place(id), room)));
            case Fault.HealDisk(var target) -> each(servers, target, id -> done(() -> disks.heal(servers.place(id))));
            default -> throw new IllegalStateException("objected to: " + fault.text());
        };
    }

    @Override
    public void healAll() {
        disks.healAll();
        service.healAll();
    }
}
