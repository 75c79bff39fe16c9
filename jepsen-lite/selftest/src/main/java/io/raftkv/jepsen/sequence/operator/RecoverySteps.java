package io.raftkv.jepsen.sequence.operator;

import static io.raftkv.jepsen.sequence.ScenarioFailure.eventually;
import static io.raftkv.jepsen.sequence.ScenarioFailure.require;
import static io.raftkv.jepsen.sequence.ScenarioFailure.requireThrows;
import static io.raftkv.jepsen.sequence.operator.Operator.DEFAULT;
import static io.raftkv.jepsen.sequence.operator.Reports.requireProblems;
import static io.raftkv.jepsen.sequence.operator.Reports.requireText;

import io.raftkv.jepsen.sequence.CommandResult;
import io.raftkv.jepsen.sequence.KvCluster;
import io.raftkv.jepsen.sequence.ScenarioFailure;
import io.raftkv.jepsen.sequence.SequenceRun;
import io.raftkv.jepsen.sequence.VirtualTime;
import io.raftkv.server.config.StartRefusedException;
import io.raftkv.server.store.rocksdb.DirectoryTree;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** The steps of {@code backup.md}, {@code restore.md}, {@code recovery.md} and {@code split-brain.md}. Each creates a new cluster. */
record RecoverySteps(Operator operator, SequenceRun run, KvCluster cluster, Reports reports) {

    /** Restores a backup that has replaced an earlier one. */
    void restore() throws Exception {
        String small = operator.anyKeyspace();
        Path backup = run.newPath("daily.backup");
        operator.kvctl(0, "snapshot save --all-keyspaces", backup);
        operator.resize(small, run.random().nextInt(1, Operator.SIZE));
        operator.work(5);
        operator.kvctl(0, "snapshot save --all-keyspaces", backup);
        checkBackup(backup, "current");
        long formerId = cluster.server(operator.anyServer()).identity().clusterId();
        for (int server : operator.killAll()) {
            operator.moveAside(server);
        }
        var begun = Instant.now();
        int server = create("snapshot restore", List.of(backup));
        operator.models.keySet().forEach(name -> operator.expectRaised(name, begun));
        require(cluster.server(server).identity().clusterId() != formerId, "a restored cluster has the former id");
        operator.grow();
        reports.awaitReady();
        operator.resize(small, Operator.SIZE);
    }

    private void checkBackup(Path backup, String state) {
        String status = operator.kvutl("snapshot status", backup).require(state.equals("current") ? 0 : 1);
        operator.models.forEach((name, model) -> {
            int keys = model.keysAt(model.revision).size();
            // As in etcd, a raised revision is stored as an event of the empty key, which may be counted.
            String row = "%s: %s\n\\w+, %d, (%d|%d), "
                    .formatted(name, state, model.revision, keys, model.wasRaised ? keys + 1 : keys);
            requireText("kvutl snapshot status", status, row);
        });
    }

    /** Recovers from a directory that lags, one that is current, and one that is damaged, in any order. */
    void recover() throws Exception {
        int lagging = operator.anyServer();
        cluster.kill(lagging);
        operator.work(6);
        var current = operator.killAll();
        Path intact = operator.moveAside(current.getFirst());
        Path damaged = operator.moveAside(current.getLast());
        Path behind = operator.moveAside(lagging);
        var diagnosis = operator.kvutl("diagnose -o json --data-dir", intact, "--data-dir", behind);
        requireProblems(diagnosis, "a majority of the 3 voters has intact data");
        DirectoryTree.delete(damaged.resolve(run.pick(List.of("store", "raft", "keyspaces/store"))));
        var survivors = Arrays.asList(intact, damaged, behind);
        Collections.shuffle(survivors, run.random());
        var begun = Instant.now();
        if (run.chance(50)) {
            create("recover", survivors);
        } else {
            Path backup = run.newPath("recovered.backup");
            operator.kvutl("recover", survivors, "--save", backup).require(0);
            checkBackup(backup, "stale");
            create("snapshot restore", List.of(backup));
        }
        operator.models.keySet().forEach(name -> operator.expectRaised(name, begun));
        operator.grow();
    }

    /** Runs a command that writes a data directory, repeats it after an interruption, and starts the server. */
    private int create(String command, List<Path> sources) {
        int server = operator.unusedServer();
        Supplier<CommandResult> write = () -> operator.kvutl(command, sources, cluster.memberFlags(server));
        var results = new ArrayList<CommandResult>();
        interrupt(run.pick(List.of(10, 60, 250)), cluster.dataOf(server), () -> results.add(write.get()));
        String report = (results.getFirst().status() == 0 ? results.getFirst() : write.get()).require(0);
        requireText(command, report, " and " + operator.model(DEFAULT).leases.size() + " leases");
        write.get().require(1); // the directory has data now
        operator.start(server);
        return server;
    }

    /** Recovers the last survivor in place. The flag must act once, and again after a start without it. */
    void forceNewCluster() throws Exception {
        while (cluster.running().size() > 1) {
            operator.work(4);
            int lost = operator.anyServer();
            cluster.kill(lost);
            operator.moveAside(lost);
        }
        if (!operator.hasAuth) { // a login needs a majority
            Path backup = run.newPath("stale");
            reports.awaitDiagnosis("2 of 3 voters are down", "no_majority", "member_down", "no_leader");
            operator.kvctl(1, "snapshot save --all-keyspaces --command-timeout=1s", backup);
            checkBackup(Path.of(backup + ".incomplete"), "stale");
            operator.restart(operator.anyServer()); // the latest writes are now only in its log
            Path file = run.newPath("stale.db");
            operator.kvctl(1, "snapshot save --command-timeout=1s", file);
            String status = operator.kvutl("snapshot status", Path.of(file + ".incomplete"))
                    .require(0);
            requireText("the snapshot of a survivor", status, "^\\w+, " + operator.model(DEFAULT).revision + ",");
        }
        int server = operator.killAll().getFirst();
        var diagnosis = operator.kvutl("diagnose -o json --data-dir", cluster.dataOf(server));
        requireProblems(diagnosis, "the best member to recover from is n" + server);
        force(server, List.of("recovering", "recovered", "replacing"));
        operator.restart(server, "--force-new-cluster");
        operator.checkContents();
        operator.restart(server);
        cluster.kill(server);
        force(server, List.of());
        operator.grow();
    }

    /** Recovers one member while the majority is away, and then keeps the majority's side. */
    void splitBrain() throws Exception {
        int lone = operator.anyServer();
        String id = operator.id(lone);
        var majority = operator.killAll().stream().filter(it -> it != lone).toList();
        operator.start(lone, "--force-new-cluster");
        var abandoned = new AtomicLong();
        operator.use(
                DEFAULT,
                client -> abandoned.set(client.put("abandoned", "").header().revision()));
        cluster.start(majority);
        for (var side : List.of(List.of(lone), majority)) {
            var diagnose = Operator.words("diagnose --output=json --command-timeout=2s");
            eventually(() ->
                    requireText("diagnose", cluster.kvctl(side, "", diagnose).require(1), "other_cluster"));
            Path backup = run.newPath("side.backup");
            cluster.kvctl(side, "", Operator.words("snapshot save --all-keyspaces", backup))
                    .require(0);
            operator.kvutl("snapshot status", backup).require(0);
        }
        cluster.stop(lone);
        operator.moveAside(lone);
        operator.work(3);
        operator.start(lone, "--rebuild-from-peers=" + id);
        reports.awaitReady();
        var watch = SequenceRun.inBackground(
                () -> cluster.kvctl(List.of(lone), "", Operator.words("watch abandoned --rev", abandoned.get() + 1)));
        requireText(
                "a watch of the discarded side",
                ScenarioFailure.await("its end", watch).toString(),
                "compacted|future revision");
    }

    /** The start is interrupted in each of these directories first. */
    private void force(int server, List<String> directories) {
        var begun = Instant.now();
        Runnable start = () -> operator.start(server, "--force-new-cluster");
        for (String directory : directories) {
            Runnable failing = () -> requireThrows("an interrupted start", StartRefusedException.class, start);
            int changes = directory.equals("replacing") ? 3 : 6;
            interrupt(changes, cluster.dataOf(server).resolve(directory), failing);
        }
        start.run();
        operator.models.keySet().forEach(name -> operator.expectRaised(name, begun));
        operator.work(3);
    }

    private void interrupt(int maxChanges, Path directory, Runnable action) {
        int changes = run.random().nextInt(1, maxChanges);
        run.note("interrupt after " + changes + " changes in " + directory.getFileName());
        VirtualTime.interruptAfter(changes, directory, action);
    }
}
