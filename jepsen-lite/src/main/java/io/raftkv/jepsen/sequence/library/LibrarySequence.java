package io.raftkv.jepsen.sequence.library;

import static io.raftkv.jepsen.sequence.ScenarioFailure.eventually;
import static io.raftkv.jepsen.sequence.ScenarioFailure.requireEqual;
import static io.raftkv.jepsen.sequence.library.CommandOrder.SMALL;
import static io.raftkv.jepsen.sequence.library.CommandOrder.check;
import static io.raftkv.jepsen.sequence.library.LibraryCluster.succeed;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.raftkv.jepsen.sequence.SequenceRun;
import io.raftkv.jepsen.sequence.library.CommandOrder.Call;
import io.raftkv.raft.service.RaftClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Executors;

/**
 * Runs a replicated list through all {@link Faults} and a restore. Each fault meets
 * concurrent requests, and lies between a lost answer and its retry. {@link CommandOrder} checks all answers.
 */
public final class LibrarySequence {

    private final SequenceRun run;
    private final LibraryCluster cluster;
    private final CommandOrder model;
    private final LossySession session;

    private LibrarySequence(SequenceRun run) throws IOException {
        this.run = run;
        this.cluster = new LibraryCluster(run);
        this.model = cluster.model;
        this.session = new LossySession(cluster);
    }

    public static void run(SequenceRun run) throws Exception {
        new LibrarySequence(run).runSteps();
    }

    private void runSteps() throws Exception {
        run.step("init", () -> cluster.create(builder -> builder.init(cluster.newState("the initial state"))));
        try (var client = cluster.client(cluster.address(1))) {
            var faults = new Faults(run, cluster, client);
            run.step("join", () -> underLoad(client, faults::grow));
            var steps = new HashMap<>(faults.all());
            steps.replaceAll((name, fault) -> () -> underLoad(client, fault));
            run.shuffled(1, steps);
        }
        run.step("restore", () -> beforeRetry(this::restore));
        try (var client = cluster.client(cluster.address(1))) {
            var faults = new Faults(run, cluster, client);
            run.step("join", () -> underLoad(client, faults::grow));
            run.step("crash", () -> underLoad(client, faults::crash));
        }
    }

    private void beforeRetry(SequenceRun.Step fault) throws Exception {
        var retry = session.loseAnswer();
        fault.run();
        cluster.byRole();
        session.replay();
        succeed("the retry of a command whose answer was lost before this step", retry.get());
        model.awaitAnswers();
        for (Member member : cluster.members()) {
            eventually(() -> cluster.requireService(member.toString(), member.server::propose, member.server::query));
        }
        if (!cluster.hasTls() || run.chance(20)) { // each comparison needs new handshakes
            requireComparison();
        }
    }

    private void underLoad(RaftClient client, SequenceRun.Step fault) throws Exception {
        var random = run.random().split();
        beforeRetry(() -> {
            try (var timer = Executors.newSingleThreadScheduledExecutor()) {
                var unused =
                        timer.scheduleWithFixedDelay(() -> check(() -> send(client, random)), 0, 250, MILLISECONDS);
                fault.run();
            }
        });
        cluster.requireService("the client", client::propose, client::query);
    }

    private void send(RaftClient client, SplittableRandom random) {
        send("the client", client::propose, client::query, random);
        cluster.members().forEach(each -> send(each.toString(), each.server::propose, each.server::query, random));
    }

    private void send(String caller, Call propose, Call query, SplittableRandom random) {
        for (int left = random.nextInt(3); left > 0; left--) {
            var unused = random.nextBoolean() ? model.write(caller, propose) : model.read(caller, query, SMALL, SMALL);
        }
    }

    private void requireComparison() {
        Member member = run.pick(cluster.members());
        eventually(() -> {
            var sums = succeed("compareStates", SequenceRun.inBackground(member.server::compareStates));
            requireEqual(
                    "the number of states in " + sums,
                    sums.checksums().size(),
                    cluster.members().size());
            requireEqual("the servers that " + member + " has not compared", sums.notCompared(), Set.of());
            check(() -> requireEqual("whether states or sessions differ in " + sums, sums.differ(), false));
        });
    }

    private void restore() {
        Member source = cluster.leader();
        Path file = run.newPath("backup");
        int before = model.size();
        succeed("a backup of " + source, source.server.backup(file));
        cluster.members().forEach(cluster::stop);
        cluster.create(builder -> {
            ListState restored = cluster.newState("the backup");
            builder.initFromBackup(restored, file);
            model.requireCurrent("the backup", restored.ids.size(), before);
            model.truncate(restored.ids.size());
        });
        cluster.byRole();
    }
}
