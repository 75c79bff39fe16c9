package io.raftkv.jepsen.lesson.script;

import io.raftkv.jepsen.lesson.PartitionedCluster;
import io.raftkv.jepsen.lesson.Reply;
import io.raftkv.jepsen.lesson.Scene;
import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.MembershipChange;
import io.raftkv.raft.core.MembershipChange.Step;
import io.raftkv.raft.host.RaftHost;
import io.raftkv.raft.sim.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The steps of a move, during each of which a client goes on writing. */
final class PartitionMove {

    /** The partition that moves, and the machines between which it does. */
    static final int MOVED = 1;

    static final long OLD = 3;
    static final long NEW = 4;

    private static final int LEAST_WRITES = 10;

    private final Scene scene;
    private final PartitionedClient anna;
    private final PartitionedCluster cluster;
    private final List<List<String>> rows = new ArrayList<>();
    private long day;

    PartitionMove(Scene scene, PartitionedClient anna) {
        this.scene = scene;
        this.anna = anna;
        this.cluster = anna.cluster();
    }

    /** The days that the client has written, from 1. */
    long days() {
        return day;
    }

    /** One row of a table for each step so far. */
    List<List<String>> rows() {
        return List.copyOf(rows);
    }

    Reply<String> write() {
        return anna.add(++day);
    }

    void addLearner() {
        cluster.create(MOVED, NEW);
        scene.happened("S4", "gets an empty replica of P1, as a learner");
        change("add learner S4", new Step.AddLearner(NEW, RaftHost.addressOf(NEW)));
    }

    void finish() {
        long committed = cluster.leader(MOVED).status().commitIndex();
        while (cluster.node(MOVED, NEW).status().appliedIndex() < committed) {
            scene.pass(Duration.ofMillis(10));
        }
        scene.happened("S4", "has caught up, and becomes a voter");
        change("promote S4", new Step.Promote(NEW));
        change("remove S3", new Step.Remove(OLD));
        cluster.delete(MOVED, OLD);
        scene.happened("S3", "is removed from P1, and deletes its replica");
    }

    void handOver() {
        var _ = cluster.leader(MOVED).transferLeadership(NEW);
        scene.pass(Duration.ofMillis(100));
    }

    private void change(String name, Step step) {
        writeDuring(name, cluster.leader(MOVED).changeMembers(MembershipChange.of(step)));
    }

    void writeDuring(String step, CompletableFuture<?> change) {
        var replies = new ArrayList<Reply<String>>();
        scene.offstage(() -> {
            while (!change.isDone() || replies.size() < LEAST_WRITES) {
                replies.add(write());
            }
        });
        var _ = change.join(); // throws if the leader has refused
        Configuration members = cluster.leader(MOVED).status().configuration();
        long longest = replies.stream()
                .mapToLong(reply -> reply.latency().toMillis())
                .max()
                .orElseThrow();
        rows.add(List.of(
                step,
                names(members.members().stream().filter(members::isVoter)),
                names(members.members().stream().filter(id -> !members.isVoter(id))),
                replies.stream().filter(Reply::isAnswered).count() + " of " + replies.size(),
                longest + " ms"));
    }

    private static String names(Stream<Long> machines) {
        String names = machines.map(SimulatedCluster::addressOf).collect(Collectors.joining(" "));
        return names.isEmpty() ? "none" : names;
    }
}
