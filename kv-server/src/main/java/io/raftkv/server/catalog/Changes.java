package io.raftkv.server.catalog;

import io.raftkv.server.proto.CatalogChange;
import io.raftkv.server.proto.CatalogChange.Report;
import io.raftkv.server.proto.StoredMachine;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The commands that change a {@link Catalog}. Replicas are named by server id, and machines by member id. */
public final class Changes {

    private static final int MAX_TROUBLE_CHARS = 300;

    private Changes() {}

    /** Adds a keyspace, which the controller then places. */
    public static CatalogChange add(String name, int replicas, long quotaBytes) {
        var add = CatalogChange.Add.newBuilder()
                .setName(name)
                .setReplicas(replicas)
                .setQuotaBytes(quotaBytes);
        return CatalogChange.newBuilder().setAdd(add).build();
    }

    /** Like {@link #add(String, int, long)}, with a rate. With a rate of 0, members without rates can apply it. */
    public static CatalogChange add(String name, int replicas, long quotaBytes, int rate) {
        var plain = add(name, replicas, quotaBytes);
        var withRate =
                CatalogChange.AddWithRate.newBuilder().setAdd(plain.getAdd()).setRate(rate);
        return rate == 0
                ? plain
                : CatalogChange.newBuilder().setAddWithRate(withRate).build();
    }

    /** Like {@link #add(String, int, long, int)}, for a keyspace that begins with the users of the first one. */
    public static CatalogChange addWithAuth(String name, int replicas, long quotaBytes, int rate) {
        var add = CatalogChange.AddWithRate.newBuilder()
                .setAdd(add(name, replicas, quotaBytes).getAdd())
                .setRate(rate);
        return CatalogChange.newBuilder().setAddWithAuth(add).build();
    }

    /** Adds a keyspace whose replicas on these machines begin with data. The caller may set the other fields. */
    public static CatalogChange.Restore.Builder restore(
            String name, int replicas, long quotaBytes, int rate, List<Long> machines) {
        return CatalogChange.Restore.newBuilder()
                .setAdd(addWithAuth(name, replicas, quotaBytes, rate).getAddWithAuth())
                .addAllMachines(machines);
    }

    /** Changes those settings of a keyspace that are not null. */
    public static CatalogChange configure(
            long group, @Nullable Integer replicas, @Nullable Long quotaBytes, @Nullable Integer rate) {
        var wanted = CatalogChange.Configure.newBuilder().setGroup(group);
        Optional.ofNullable(replicas).ifPresent(wanted::setReplicas);
        Optional.ofNullable(quotaBytes).ifPresent(wanted::setQuotaBytes);
        Optional.ofNullable(rate).ifPresent(wanted::setRate);
        return CatalogChange.newBuilder().setConfigure(wanted).build();
    }

    /** Removes a keyspace. */
    public static CatalogChange remove(long group) {
        return CatalogChange.newBuilder().setRemove(group).build();
    }

    /** Places the first replicas of a keyspace. The one on the first machine should lead. */
    public static CatalogChange found(long group, List<Long> machines) {
        var found = CatalogChange.Found.newBuilder().setGroup(group).addAllMachines(machines);
        return CatalogChange.newBuilder().setFound(found).build();
    }

    /**
     * Replaces a replica by a new one. If one is still leaving the machine {@code to}, that one stays instead.
     *
     * @param server 0 to add a replica that is missing
     * @param to 0 to give up a lost or surplus replica without a successor
     */
    public static CatalogChange move(long group, long server, long to, String reason) {
        var move = CatalogChange.Move.newBuilder()
                .setGroup(group)
                .setServer(server)
                .setTo(to)
                .setReason(reason);
        return CatalogChange.newBuilder().setMove(move).build();
    }

    /** Like {@link #move}, at the request of an operator. */
    public static CatalogChange moveByHand(long group, long server, long to) {
        var change = move(group, server, to, "an operator has moved it").toBuilder();
        change.getMoveBuilder().setByHand(true);
        return change.build();
    }

    /** Reports an event that has no details. */
    public static CatalogChange report(long group, long server, Report.Event event) {
        return report(group, server, Report.newBuilder().setEvent(event));
    }

    private static CatalogChange report(long group, long server, Report.Builder report) {
        return CatalogChange.newBuilder()
                .setReport(report.setGroup(group).setServer(server))
                .build();
    }

    /** Reports that a replica leads. */
    public static CatalogChange leads(long group, long server, long term) {
        return report(
                group, server, Report.newBuilder().setEvent(Report.Event.LEADS).setTerm(term));
    }

    /** Reports why a replica cannot run. A long text is cut off. */
    public static CatalogChange lost(long group, long server, String trouble) {
        String text = trouble.substring(0, Math.min(trouble.length(), MAX_TROUBLE_CHARS));
        return report(
                group, server, Report.newBuilder().setEvent(Report.Event.LOST).setTrouble(text));
    }

    /** Asks a replica to take over the leadership; with 0, withdraws that request. */
    public static CatalogChange prefer(long group, long server) {
        var prefer = CatalogChange.Prefer.newBuilder().setGroup(group).setServer(server);
        return CatalogChange.newBuilder().setPrefer(prefer).build();
    }

    /** Records what a machine says about itself. */
    public static CatalogChange describe(long machine, String failureDomain, long roomBytes) {
        var told = machine(machine).setFailureDomain(failureDomain).setRoomBytes(roomBytes);
        return CatalogChange.newBuilder().setDescribe(told).build();
    }

    /** Records whether a machine answers. */
    public static CatalogChange judge(long machine, Machine.Health health) {
        var told = machine(machine).setHealth(StoredMachine.Health.valueOf(health.name()));
        return CatalogChange.newBuilder().setJudge(told).build();
    }

    /** Asks that a machine has no replicas. */
    public static CatalogChange drain(long machine) {
        return CatalogChange.newBuilder()
                .setDrain(machine(machine).setDraining(true))
                .build();
    }

    /** Like {@link #drain}, even if keyspaces then have fewer replicas. */
    public static CatalogChange shrink(long machine) {
        return CatalogChange.newBuilder().setShrink(machine).build();
    }

    /** Lets a machine have replicas again. */
    public static CatalogChange undrain(long machine) {
        return CatalogChange.newBuilder().setDrain(machine(machine)).build();
    }

    /** Deletes the record of a machine that is no longer a member. */
    public static CatalogChange forget(long machine) {
        return CatalogChange.newBuilder().setForget(machine).build();
    }

    private static StoredMachine.Builder machine(long id) {
        return StoredMachine.newBuilder().setId(id);
    }
}
