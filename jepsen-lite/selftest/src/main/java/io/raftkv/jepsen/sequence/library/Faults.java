package io.raftkv.jepsen.sequence.library;

import static io.raftkv.jepsen.sequence.ScenarioFailure.await;
import static io.raftkv.jepsen.sequence.ScenarioFailure.eventually;
import static io.raftkv.jepsen.sequence.ScenarioFailure.require;
import static io.raftkv.jepsen.sequence.ScenarioFailure.requireEqual;
import static io.raftkv.jepsen.sequence.ScenarioFailure.until;
import static io.raftkv.jepsen.sequence.library.LibraryCluster.refuse;
import static io.raftkv.jepsen.sequence.library.LibraryCluster.succeed;

import io.raftkv.jepsen.net.ProxyNetwork;
import io.raftkv.jepsen.sequence.SequenceRun;
import io.raftkv.jepsen.sequence.VirtualTime;
import io.raftkv.raft.core.MembershipChange;
import io.raftkv.raft.core.MembershipChange.Step;
import io.raftkv.raft.core.Refusal;
import io.raftkv.raft.node.RaftException.ChangeRefused;
import io.raftkv.raft.node.RaftException.Removed;
import io.raftkv.raft.node.RaftException.TransferFailed;
import io.raftkv.raft.node.RaftStatus;
import io.raftkv.raft.service.RaftClient;
import io.raftkv.raft.sim.Link;
import io.raftkv.raft.sim.LinkConditions;
import io.raftkv.raft.sim.internal.Partitions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** The faults and the changes of members. Each begins and ends with three voters and a learner that run. */
record Faults(SequenceRun run, LibraryCluster cluster, RaftClient client) {
    private static final Duration RECONNECTION = Duration.ofSeconds(2);

    Map<String, SequenceRun.Step> all() {
        return Map.of(
                "crash", this::crash,
                "partitions", this::partitions,
                "deposed leader with learner", this::deposedLeader,
                "bad links", this::badLinks,
                "stalled and failed state", this::failedState,
                "snapshot", this::snapshot,
                "snapshot during a stalled log", this::stalledLog,
                "transfer", this::transfer,
                "replace members", this::replaceMembers);
    }

    private void pause() {
        VirtualTime.sleep(Duration.ofMillis(run.random().nextInt(1_000, 3_500)));
    }

    void crash() throws Exception {
        List<Member> all = cluster.byRole();
        for (Member member : all) {
            cluster.kill(member);
        }
        all.forEach(member -> cluster.start(member.id));
    }

    /** The shapes treat the first server specially, and the roles take turns at that place. */
    private void partitions() {
        List<Function<List<Long>, Set<Link>>> shapes = List.of(
                ids -> Partitions.one(ids.getFirst(), ids),
                ids -> Partitions.oneWay(ids, ids.subList(0, 1)),
                ids -> Partitions.oneWay(ids.subList(0, 1), ids),
                ids -> Partitions.bridge(ids.getFirst(), ids),
                Partitions::majoritiesRing);
        for (int i = 0; i < shapes.size(); i++) {
            var ids = new ArrayList<>(
                    cluster.byRole().stream().map(each -> (long) each.id).toList());
            Collections.rotate(ids, i - (int) run.seed());
            Set<Link> cut = shapes.get(i).apply(ids);
            run.note("cut " + cut);
            cut.forEach(link ->
                    run.network().wire((int) link.from(), (int) link.to()).cut());
            pause();
            run.network().heal();
        }
    }

    private void deposedLeader() {
        List<Member> roles = cluster.byRole();
        Member first = run.pick(List.of(roles.getFirst(), roles.getLast()));
        run.network().isolate(List.of(roles.getFirst().id, roles.getLast().id));
        var timed =
                cluster.model.write(first.toString(), command -> first.server.propose(command, Duration.ofMillis(300)));
        VirtualTime.sleep(Duration.ofMillis(500));
        requireEqual("whether a command with a timeout of 0.3 s has ended after 0.5 s", timed.isDone(), true);
        until(
                first + " is cut off, but still knows a leader",
                () -> first.status().leader() == 0);
        try (var stranded = cluster.client(cluster.address(first.id))) {
            cluster.requireService("a client of " + first + ", which is cut off", stranded::propose, stranded::query);
            var _ = cluster.model.write("a client that closes", stranded::propose);
        }
        run.network().heal();
    }

    private void badLinks() {
        var bad = LinkConditions.GOOD
                .withDelays(Duration.ZERO, Duration.ofMillis(400))
                .withLoss(30);
        List<Member> all = cluster.members();
        all.forEach(
                from -> all.forEach(to -> run.network().wire(from.id, to.id).setConditions(ProxyNetwork.onWire(bad))));
        pause();
        run.network().reconnect(run.pick(all).id);
        pause();
        run.network().heal();
    }

    /** The stalled leader commits commands without answering them, so the client sends them again. */
    private void failedState() {
        Member leader = cluster.leader();
        try (var direct = cluster.client(cluster.address(leader.id))) {
            cluster.requireService("a client of " + leader, direct::propose, direct::query);
            leader.stall(Duration.ofSeconds(3));
            eventually(() -> {
                RaftStatus status = succeed("the status", direct.status());
                requireEqual("the status at a client", status, cluster.leader().status());
            });
            cluster.requireService("a client of the stalled " + leader, direct::propose, direct::query);
        }
        Member victim = run.pick(cluster.members());
        victim.state.fault.set(() -> {
            victim.state.ids.add(0); // a half-applied command, which must not be saved
            throw new IllegalStateException("injected: the state fails");
        });
        var failure = victim.server.node().failure().toCompletableFuture();
        until(victim + " still runs, although its state has thrown", failure::isCompletedExceptionally);
        cluster.stop(victim);
        cluster.start(victim.id);
    }

    void snapshot() throws Exception {
        Member behind = run.pick(cluster.members());
        cluster.kill(behind);
        new LossySession(cluster).write(2 * LibraryCluster.RETAINED_ENTRIES);
        long needed = compactBeyond(behind);
        Member back = cluster.start(behind.id);
        until(back + " has received no snapshot", () -> back.status().firstLogIndex() > needed);
        cluster.kill(back);
        cluster.start(back.id);
    }

    /** A restarted server must read committed entries from its log, and a snapshot overtakes that read. */
    private void stalledLog() throws Exception {
        Member leader = cluster.leader();
        Member former = cluster.byRole().get(run.random().nextInt(1, 4));
        cluster.kill(former);
        run.network().isolate(former.id);
        Member slow = cluster.start(former.id);
        Runnable resume = slow.stallLog();
        run.network().heal();
        VirtualTime.sleep(RECONNECTION);
        run.network().isolate(slow.id);
        for (int i = 0; i < 2 * LibraryCluster.RETAINED_ENTRIES; i++) {
            var _ = cluster.model.write(leader.toString(), leader.server::propose);
        }
        compactBeyond(slow);
        run.network().reconnect(slow.id);
        VirtualTime.sleep(RECONNECTION);
        resume.run();
    }

    /** Lets the others compact the next entry that a server needs, and returns its index. */
    private long compactBeyond(Member behind) {
        long needed = behind.status().lastLogIndex() + 1;
        var others =
                cluster.members().stream().filter(each -> each.id != behind.id).toList();
        for (Member member : others) {
            until(member + " has not compacted entry " + needed, () -> {
                member.makeDurable();
                return member.status().firstLogIndex() > needed;
            });
        }
        return needed;
    }

    private void transfer() {
        List<Member> roles = cluster.byRole();
        refuse("a transfer to a learner", TransferFailed.class, client.transferLeadership(roles.getLast().id));
        Member next = roles.get(run.random().nextInt(1, 3));
        requireEqual(
                "the result of a transfer", succeed("a transfer", client.transferLeadership(next.id)), (long) next.id);
        requireEqual("the leader after a transfer", cluster.leader(), next);
        long term = next.status().term();
        cluster.stop(next);
        require(next.status().term() > term, "expected a transfer at the close of " + next + ", but saw no new term");
        cluster.start(next.id);
    }

    private void replaceMembers() {
        List<Member> roles = cluster.byRole();
        Member leaving = roles.get(run.seed() % 2 == 0 ? 0 : 1);
        var change = MembershipChange.of(new Step.Remove(leaving.id), new Step.Promote(roles.getLast().id));
        succeed(change.toString(), client.changeMembers(change.forced()));
        await("the event of the removal of " + leaving, leaving.removal);
        String name = "the removed " + leaving;
        refuse("a command of " + name, Removed.class, leaving.server.propose(cluster.model.forbidden(name)));
        cluster.stop(leaving);
        var refused = refuse("a repeated change", ChangeRefused.class, client.changeMembers(change));
        requireEqual("the refusal of a repeated change", refused.refusal(), Refusal.IMPOSSIBLE_CHANGE);
        grow();
    }

    /** Lets servers join until there are three voters, and adds a learner. */
    void grow() {
        while (cluster.members().size() < 3) {
            cluster.start(cluster.unusedId());
        }
        var voters = cluster.members().stream().map(each -> (long) each.id).toList();
        eventually(() -> requireEqual(
                "the voters", succeed("the members", client.members()).voters(), voters));
        int id = cluster.unusedId();
        var change = MembershipChange.of(new Step.AddLearner(id, cluster.address(id)));
        var members = succeed(change.toString(), client.changeMembers(change));
        requireEqual("the learners after " + change, members.learners(), List.of((long) id));
        cluster.start(id);
    }
}
