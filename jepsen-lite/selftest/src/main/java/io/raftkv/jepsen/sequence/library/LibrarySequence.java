package io.raftkv.jepsen.sequence.library;

import static io.raftkv.jepsen.sequence.ScenarioFailure.eventually;
import static io.raftkv.jepsen.sequence.ScenarioFailure.requireEqual;
import static io.raftkv.jepsen.sequence.ScenarioFailure.until;
import static io.raftkv.jepsen.sequence.library.CommandOrder.SMALL;
import static io.raftkv.jepsen.sequence.library.CommandOrder.check;
import static io.raftkv.jepsen.sequence.library.LibraryCluster.succeed;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.raftkv.jepsen.sequence.SequenceRun;
import io.raftkv.jepsen.sequence.library.CommandOrder.Call;
import io.raftkv.raft.node.RaftException;
import io.raftkv.raft.service.RaftClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Executors;

/**
 * Runs a replicated list through all {@link Faults} and {@link Limits}, a restore and a recovery. Each fault meets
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
        var limits = new Limits(cluster, model);
        run.step("init", () -> cluster.create(builder -> builder.init(cluster.newState("the initial state"))));
        run.step("limits of calls", limits::calls);
        run.step("eviction by size", limits::evictBySize);
        try (var client = cluster.client(cluster.address(1))) {
            var faults = new Faults(run, cluster, client);
            run.step("join", () -> underLoad(client, faults::grow));
            var steps = new HashMap<>(faults.all());
            steps.replaceAll((name, fault) -> () -> underLoad(client, fault));
            steps.put("different states", this::differentStates);
            steps.put("slow query", () -> beforeRetry(limits::slowQuery));
            run.shuffled(1, steps);
        }
        run.step("recover", () -> beforeRetry(this::recover));
        run.step("eviction by number", limits::evictByNumber);
        run.step("restore", () -> beforeRetry(this::restore));
        try (var client = cluster.client(cluster.address(1))) {
            var faults = new Faults(run, cluster, client);
            run.step("join", () -> underLoad(client, faults::grow));
            run.step("crash", () -> underLoad(client, faults::crash));
            if (!cluster.hasTls()) { // which would make the large transfers too expensive
                var disks = new SmallDisks(run, cluster, faults);
                run.step("small disks", disks::shrink);
                run.step("three times the state", () -> beforeRetry(disks::enough));
                run.step("too small disks", () -> beforeRetry(disks::tooSmall));
            }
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
            eventually(() -> requireEqual("the backlog of " + member, member.meter("raft.sessions.pending.bytes"), 0L));
        }
        if (!cluster.hasTls() || run.chance(20)) { // each comparison needs new handshakes
            requireComparison(false);
        }
    }

    private void underLoad(RaftClient client, SequenceRun.Step fault) throws Exception {
        var random = run.random().split();
        beforeRetry(() -> {
            try (var timer = Executors.newSingleThreadScheduledExecutor()) {
                var _ = timer.scheduleWithFixedDelay(() -> check(() -> send(client, random)), 0, 250, MILLISECONDS);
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
            var _ = random.nextBoolean() ? model.write(caller, propose) : model.read(caller, query, SMALL, SMALL);
        }
    }

    private void requireComparison(boolean differ) {
        Member member = run.pick(cluster.members());
        eventually(() -> {
            var sums = succeed("compareStates", SequenceRun.inBackground(member.server::compareStates));
            requireEqual(
                    "the number of states in " + sums,
                    sums.checksums().size(),
                    cluster.members().size());
            requireEqual("the servers that " + member + " has not compared", sums.notCompared(), Set.of());
            check(() -> requireEqual("whether states or sessions differ in " + sums, sums.differ(), differ));
        });
    }

    private void differentStates() {
        Member odd = run.pick(cluster.members());
        odd.state.differs = true;
        until(
                "the leader has not noticed that " + odd + " differs",
                () -> cluster.members().stream().anyMatch(each -> each.meter("raft.state.differences") > 0));
        requireComparison(true);
        eventually(() -> LibraryCluster.refuse(
                "a read at " + odd + ", which differs",
                RaftException.Stopped.class,
                odd.server.node().read()));
        odd.state.differs = false;
        requireComparison(false);
        eventually(() -> succeed(
                "a read at " + odd + ", which is equal again", odd.server.node().read()));
    }

    /** One survivor is outdated. The other is the last leader, so the new cluster must have every command. */
    private void recover() throws Exception {
        Member outdated = run.pick(cluster.members());
        cluster.kill(outdated);
        session.write(3);
        List<Member> rest = cluster.byRole();
        for (Member member : rest.reversed()) {
            cluster.kill(member);
        }
        Path[] survivors = {cluster.dataOf(outdated.id), cluster.dataOf(rest.getFirst().id)};
        Collections.rotate(Arrays.asList(survivors), (int) run.seed());
        cluster.create(builder -> builder.initFromSurvivors(() -> cluster.newState("a survivor"), survivors));
    }

    /** The restored cluster gives the id of a lost session to another one, and must not confuse the two. */
    private void restore() {
        Member source = cluster.leader();
        Path file = run.newPath("backup");
        int before = model.size();
        succeed("a backup of " + source, source.server.backup(file));
        var lost = new LossySession(cluster);
        lost.write(10);
        cluster.stop(source);
        cluster.create(builder -> {
            ListState restored = cluster.newState("the backup");
            builder.initFromBackup(restored, file);
            model.requireCurrent("the backup", restored.ids.size(), before);
            model.truncate(restored.ids.size());
        });
        cluster.byRole();
        lost.registerOthers(1);
        lost.replay();
        lost.write(1);
    }
}
