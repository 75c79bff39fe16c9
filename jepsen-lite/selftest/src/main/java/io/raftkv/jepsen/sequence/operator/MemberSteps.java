package io.raftkv.jepsen.sequence.operator;

import static io.raftkv.jepsen.sequence.ScenarioFailure.await;
import static io.raftkv.jepsen.sequence.ScenarioFailure.eventually;
import static io.raftkv.jepsen.sequence.ScenarioFailure.requireEqual;
import static io.raftkv.jepsen.sequence.ScenarioFailure.requireThrows;
import static io.raftkv.jepsen.sequence.operator.Reports.requireProblems;
import static io.raftkv.jepsen.sequence.operator.Reports.requireText;

import io.raftkv.jepsen.sequence.KvCluster;
import io.raftkv.jepsen.sequence.SequenceRun;
import io.raftkv.jepsen.sequence.VirtualTime;
import io.raftkv.server.config.StartRefusedException;
import io.raftkv.server.store.rocksdb.DirectoryTree;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;

/** The steps of {@code members.md} and {@code replace-member.md}. */
record MemberSteps(Operator operator, SequenceRun run, KvCluster cluster, Reports reports) {

    /** Adds a member, moves a replica to it, and retires another member. */
    void exchange() throws IOException {
        int leaving = run.chance(50) ? cluster.leader() : operator.anyServer();
        int joining = operator.unusedServer();
        String added = operator.kvctl(0, "member add --learner n" + joining, "--peer-urls", cluster.peerUrl(joining));
        String id = added.split(" ", -1)[1];
        operator.kvctl(1, "member promote", id);
        operator.start(joining, "--initial-cluster-state=existing");
        eventually(() -> operator.kvctl(0, "member promote", id));
        reports.awaitReady();
        String move = "keyspace move %s --from=n%d --to=n%d".formatted(operator.anyKeyspace(), leaving, joining);
        eventually(() -> operator.kvctl(0, move, "--dry-run"));
        var staying = except(leaving).stream().map(it -> "n" + it);
        requireText(move, operator.kvctl(0, move), "serves on " + String.join(", ", staying.toList()) + "\n");
        operator.work(3);
        operator.kvctl(0, "keyspace drain n" + leaving);
        operator.checkContents(); // the drained machine forwards the calls
        var remove = List.of("member", "remove", operator.id(leaving));
        cluster.kvctl(except(leaving), "", remove).require(0);
        await("the removal of n" + leaving, cluster.server(leaving).removal().toCompletableFuture());
        cluster.stop(leaving);
        operator.moveAside(leaving);
    }

    /** Replaces a lost machine by one at another address. */
    void replace() throws Exception {
        int lost = operator.anyServer();
        int next = operator.unusedServer();
        String id = operator.id(lost);
        cluster.kill(lost);
        operator.moveAside(lost);
        operator.work(3);
        operator.kvctl(0, "member update", id, "--peer-urls", cluster.peerUrl(next));
        operator.start(next, "--rebuild-from-peers=" + id);
    }

    /** Rebuilds a member whose data lacks a part, which the server and both diagnoses must notice. */
    void rebuild() throws Exception {
        int server = operator.anyServer();
        String flag = "--rebuild-from-peers=" + operator.id(server);
        cluster.kill(server);
        DirectoryTree.delete(cluster.dataOf(server).resolve("raft"));
        var refusal = requireThrows("a start without a log", StartRefusedException.class, () -> cluster.start(server));
        var log = Files.writeString(run.newPath("log"), "kv-server: " + refusal.getMessage());
        requireProblems(operator.kvutl("diagnose -o json --log", log), "has lost its data", "data_lost");
        requireProblems(operator.kvutl("diagnose -o json --data-dir", cluster.dataOf(server)), flag, "data_damaged");
        operator.work(3);
        operator.start(server, flag);
    }

    /** Keeps a member down until the others have discarded the entries that it needs. */
    void catchUp() throws Exception {
        int absent = operator.anyServer();
        operator.kvctl(0, "member ok-to-stop --wait=30s n" + absent);
        String advice = "--rebuild-from-peers=" + operator.id(absent);
        cluster.kill(absent);
        operator.work(3 * OperatorSequence.SNAPSHOT_COUNT);
        reports.awaitDiagnosis(advice, "member_down", "keyspace_degraded");
        operator.kvctl(1, "member ok-to-stop n" + operator.anyServer());
        operator.kvctl(1, "member remove", operator.id(operator.anyServer()));
        operator.kvctl(1, "endpoint health --cluster --command-timeout=1s");
        operator.start(absent, "--initial-corrupt-check");
        operator.restart(absent);
    }

    /** Cuts off a member while the others work on. No other one may then be stopped or removed. */
    void partition() {
        int isolated = run.chance(50) ? cluster.leader() : operator.anyServer();
        var majority = except(isolated);
        run.note("isolate n" + isolated);
        run.network().isolate(isolated);
        VirtualTime.sleep(Duration.ofSeconds(5)); // a write to a leader that is cut off would have an unknown outcome
        operator.work(OperatorSequence.SNAPSHOT_COUNT, majority);
        cluster.kvctl(majority, "", Operator.words("diagnose --interval=1s --command-timeout=2s"))
                .require(1);
        cluster.kvctl(majority, "", Operator.words("member ok-to-stop n" + majority.getFirst()))
                .require(1);
        cluster.kvctl(majority, "", Operator.words("member remove", operator.id(majority.getLast())))
                .require(1);
        run.network().heal();
    }

    void moveLeader() {
        int target = run.pick(except(cluster.leader()));
        operator.kvctl(0, "move-leader", operator.id(target));
        requireEqual("the leader after move-leader", cluster.leader(), target);
    }

    private List<Integer> except(int server) {
        return cluster.running().stream().filter(it -> it != server).toList();
    }
}
