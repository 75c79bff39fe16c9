package io.raftkv.client.ctl.apply;

import io.raftkv.client.Alarm;
import io.raftkv.client.Get;
import io.raftkv.client.KvClient;
import io.raftkv.client.Member;
import io.raftkv.client.RequestRefusedException;
import java.util.ArrayList;
import java.util.List;

/** The steps to the declared history, quota and alarms. */
record SpacePlan(Declaration declared, ManagedCluster cluster) {

    /** The history may grow by a tenth before it is compacted, so that a few writes do not make a compaction due. */
    private static final int SLACK = 10;

    private static final Get ANY_KEY = Get.of("\0");

    List<PlannedChange> steps() {
        var steps = new ArrayList<PlannedChange>();
        var kept = declared.keptRevisions();
        if (kept != null) {
            planCompaction(kept, cluster.client(), steps);
        }
        if (declared.clearsAlarms()) {
            planAlarms(steps);
        }
        var quota = declared.quota();
        if (quota != null) {
            planQuota(quota, steps);
        }
        return steps;
    }

    private void planCompaction(long kept, KvClient client, List<PlannedChange> steps) {
        long oldest = client.get(ANY_KEY).header().revision() - kept;
        long tooOld = oldest - kept / SLACK - 1;
        if (tooOld > 0 && isStored(tooOld, client)) {
            steps.add(PlannedChange.maintenance(
                    "compact the history to its last " + kept + " revisions", () -> cluster.compactPhysically(oldest)));
        }
    }

    private static boolean isStored(long revision, KvClient client) {
        try {
            client.get(ANY_KEY.atRevision(revision));
            return true;
        } catch (RequestRefusedException refused) {
            if (refused.code().equals("OUT_OF_RANGE")) {
                return false;
            }
            throw refused;
        }
    }

    /** Only a lack of space can be cured here. A member whose data differs must stay marked until it is replaced. */
    private void planAlarms(List<PlannedChange> steps) {
        var client = cluster.client();
        var alarms = client.alarmList().alarms();
        var others = alarms.stream()
                .filter(alarm -> alarm.type() != Alarm.Type.NOSPACE)
                .map(alarm -> PlannedChange.byHand("member " + Long.toHexString(alarm.memberId()) + " has the alarm "
                        + alarm.type() + "; replace it, then run " + disarm()))
                .toList();
        steps.addAll(others);
        if (alarms.isEmpty() || !others.isEmpty()) {
            return;
        }
        var members = cluster.list();
        var states = cluster.states(members);
        boolean hasSpace = true;
        for (var member : silent(members, states)) {
            if (alarms.stream().anyMatch(alarm -> alarm.memberId() == member.id())) {
                hasSpace = false;
                steps.add(PlannedChange.byHand("the alarm NOSPACE stays while member " + Long.toHexString(member.id())
                        + " " + silence(member) + "; if it has free space or is down, run " + disarm()));
            }
        }
        for (var state : states) {
            var status = state.status();
            if (status.dbSizeQuota() > 0 && status.dbSize() >= status.dbSizeQuota()) {
                hasSpace = false;
                String name = state.member().name();
                if (status.dbSizeInUse() < status.dbSizeQuota()) {
                    steps.add(PlannedChange.maintenance("defragment " + name, () -> cluster.defragment(state)));
                }
                steps.add(PlannedChange.byHand("the alarm NOSPACE stays while " + name
                        + " is over its quota; delete keys, keep fewer revisions, or raise "
                        + (isFirstKeyspace() ? "--quota-backend-bytes" : "it with " + setQuota("SIZE"))));
            }
        }
        if (hasSpace) {
            steps.add(PlannedChange.decisive("disarm the alarm NOSPACE", () -> client.alarmDisarm(Alarm.Type.NOSPACE)));
        }
    }

    /** The quota is a flag of each server, or a setting of the keyspace that its own users may not change. */
    private void planQuota(long quota, List<PlannedChange> steps) {
        var members = cluster.list();
        var states = cluster.states(members);
        if (!isFirstKeyspace() && !states.isEmpty()) { // all its replicas have the same one
            long present = Math.max(0, states.getFirst().status().dbSizeQuota());
            if (present != quota) {
                steps.add(PlannedChange.byHand("run " + setQuota(Long.toString(quota)) + "; it has " + present));
            }
            return;
        }
        for (var member : silent(members, states)) {
            steps.add(PlannedChange.byHand(
                    "check the quota of member " + Long.toHexString(member.id()) + ", which " + silence(member)));
        }
        for (var state : states) {
            long present = Math.max(0, state.status().dbSizeQuota());
            if (present != quota) {
                steps.add(PlannedChange.byHand("restart " + state.member().name() + " with --quota-backend-bytes="
                        + quota + "; it has " + present));
            }
        }
    }

    private boolean isFirstKeyspace() {
        return cluster.keyspace().isEmpty();
    }

    private String disarm() {
        return "'kvctl " + (isFirstKeyspace() ? "" : "--keyspace " + cluster.keyspace() + " ") + "alarm disarm'";
    }

    private String setQuota(String size) {
        return "'kvctl keyspace set " + cluster.keyspace() + " --quota " + size + "'";
    }

    private String silence(Member member) {
        return isFirstKeyspace() || member.endpoint().isPresent()
                ? "does not answer this client"
                : "answers at none of --endpoints (its machine is " + member.name() + ")";
    }

    private static List<Member> silent(List<Member> members, List<ManagedCluster.State> states) {
        return members.stream()
                .filter(member ->
                        states.stream().noneMatch(state -> state.member().equals(member)))
                .toList();
    }
}
