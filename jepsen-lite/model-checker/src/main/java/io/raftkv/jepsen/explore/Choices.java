package io.raftkv.jepsen.explore;

import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.MembershipChange;
import io.raftkv.raft.core.MembershipChange.Step;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ObjLongConsumer;

/** What clients, operators, disks and a leader's timer can do to a server within the {@link Bounds}. */
final class Choices {

    /** Each of these counts one event in {@link GlobalState#used}, which has four bits for each kind. */
    private static final long COMMAND = 1;

    private static final long CRASH = 1 << 4;
    private static final long SLOW_DISK = 1 << 8;
    private static final long HEARTBEAT = 1 << 12;
    private static final long SNAPSHOT = 1 << 16;
    private static final long CHANGE = 1 << 20;
    private static final long TRANSFER = 1 << 24;
    static final long TICK = 1 << 28;

    /** Changes and commands must not share a number. */
    private static final int FIRST_CHANGE = 51;

    private final Bounds bounds;
    private final List<Long> ids;
    private final Map<Configuration, List<MembershipChange>> changes = new HashMap<>();

    Choices(Bounds bounds, Symmetry symmetry) {
        this.bounds = bounds;
        this.ids = symmetry.ids();
    }

    private static int count(GlobalState state, long kind) {
        return (int) (state.used() / kind) & Bounds.MAX;
    }

    boolean allowsTick(GlobalState state) {
        return count(state, TICK) < bounds.leaseTicks();
    }

    /** Offers each event that can happen to a server, with what it adds to {@link GlobalState#used}. */
    void offer(GlobalState state, LocalState server, ObjLongConsumer<ServerEvent> taker) {
        if (server.isLeader()) {
            offerToLeader(state, server, taker);
        } else if (bounds.hasLeases()) {
            // Without leases, a timer may run out at any moment, which leads to the same states as this hint.
            taker.accept(new ServerEvent.Suspect(), 0);
        }
        if (count(state, COMMAND) < bounds.commands()) {
            int inOpening = bounds.snapshots() > 0 ? 1 : 0;
            taker.accept(new ServerEvent.Propose(inOpening + count(state, COMMAND) + 1), COMMAND);
        }
        int reads = state.history().guarantees().reads();
        if (reads < bounds.reads()) {
            taker.accept(new ServerEvent.Read(reads + 1), 0);
        }
        if (count(state, CRASH) < bounds.crashes()) {
            taker.accept(new ServerEvent.Crash(), CRASH);
        }
        if (server.isSlow()) {
            taker.accept(new ServerEvent.Force(), 0);
        } else if (count(state, SLOW_DISK) < bounds.slowDisks()) {
            taker.accept(new ServerEvent.SlowDisk(), SLOW_DISK);
        }
        if (count(state, SNAPSHOT) < bounds.snapshots()) {
            taker.accept(new ServerEvent.Compact(), SNAPSHOT);
        }
    }

    private void offerToLeader(GlobalState state, LocalState leader, ObjLongConsumer<ServerEvent> taker) {
        if (!bounds.hasLeases()) {
            taker.accept(new ServerEvent.Silence(), 0);
        }
        if (count(state, HEARTBEAT) < bounds.heartbeats()) {
            taker.accept(new ServerEvent.Timeout(), HEARTBEAT);
        }
        for (var request : leader.snapshotsUnderWay()) {
            taker.accept(new ServerEvent.SnapshotEnds(request), 0);
        }
        Configuration members = leader.seen().members();
        if (count(state, CHANGE) < bounds.changes()) {
            for (var change : changes.computeIfAbsent(members, this::changesOf)) {
                taker.accept(new ServerEvent.Change(FIRST_CHANGE + count(state, CHANGE), change), CHANGE);
            }
        }
        if (count(state, TRANSFER) < bounds.transfers()) {
            members.voters().forEach(target -> taker.accept(new ServerEvent.Transfer(target), TRANSFER));
        }
    }

    /** Every change of one server, and the changes that remove two voters or replace one. */
    private List<MembershipChange> changesOf(Configuration members) {
        var all = new ArrayList<MembershipChange>();
        for (long id : ids) {
            if (!members.contains(id)) {
                all.add(MembershipChange.of(new Step.Join(id, "")));
                all.add(MembershipChange.of(new Step.AddLearner(id, "")));
                all.add(MembershipChange.of(new Step.AddVoter(id, "")));
                members.voters()
                        .forEach(voter ->
                                all.add(MembershipChange.of(new Step.AddVoter(id, ""), new Step.Remove(voter))));
                continue;
            }
            all.add(MembershipChange.of(new Step.Remove(id)));
            if (members.isVoter(id)) {
                members.voters().stream()
                        .filter(other -> other > id)
                        .forEach(other -> all.add(MembershipChange.of(new Step.Remove(id), new Step.Remove(other))));
            } else {
                all.add(MembershipChange.of(new Step.Promote(id)));
            }
        }
        return all;
    }
}
