package io.raftkv.jepsen.etcd;

import static io.raftkv.jepsen.real.ProcessNemesis.done;
import static io.raftkv.jepsen.real.ProcessNemesis.each;

import io.raftkv.jepsen.os.LoopDisks;
import io.raftkv.jepsen.process.Program;
import io.raftkv.jepsen.real.ProcessNemesis;
import io.raftkv.jepsen.real.TargetFaults;
import io.raftkv.raft.sim.Fault;
import io.raftkv.raft.storage.StorageOptions;

/** The faults of servers with etcd's flags and API, of which some need this project's server. */
record EtcdFaults(EtcdServers servers, LoopDisks disks, MembershipFaults members, ProcessServiceFaults service)
        implements TargetFaults {

    /** A full disk leaves a server its reserve. Without that, RocksDB rightly stops the server, and nothing is tested. */
    private static final long RESERVE_BYTES = StorageOptions.DEFAULTS.reserveBytes();

    @Override
    public String problem(Fault fault) {
        if (!servers.areOurs()) {
            return problemForForeignServers(fault);
        }
        return switch (fault) {
            case Fault.DiskFull full ->
                servers.program() instanceof Program.RaftKv
                        ? ""
                        : "only this project's server is known to refuse writes before its disk is completely full: use --system";
            case Fault.DiskCorrupt corrupt -> members.problemWithForeignServers();
            case Fault.Members(var change) -> members.problem(change);
            default -> "";
        };
    }

    /** Servers that the tester has not started, and that may run elsewhere, get only faults that a client can cause. */
    private static String problemForForeignServers(Fault fault) {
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
            case Fault.PowerLoss(var target) -> ProcessNemesis.cutPower(servers, target, disks);
            case Fault.DiskFull(var target, var free) ->
                each(servers, target, id -> disks.fill(servers.place(id).directory(), RESERVE_BYTES + free));
            case Fault.HealDisk(var target) ->
                each(
                        servers,
                        target,
                        id -> done(() -> disks.free(servers.place(id).directory())));
            default -> throw new IllegalStateException("objected to: " + fault.text());
        };
    }

    @Override
    public void healAll() {
        disks.freeAll();
        service.healAll();
    }
}
