package io.raftkv.jepsen.sequence.operator;

import static io.raftkv.jepsen.sequence.operator.Operator.DEFAULT;
import static io.raftkv.jepsen.sequence.operator.Reports.requireText;

import io.raftkv.client.Permission;
import io.raftkv.client.Put;
import io.raftkv.jepsen.sequence.KvCluster;
import io.raftkv.jepsen.sequence.SequenceRun;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;

/** The steps of {@code keyspaces-operation.md}. */
record KeyspaceSteps(Operator operator, SequenceRun run, KvCluster cluster, Reports reports) {

    void add(String name) {
        operator.kvctl(0, "keyspace add --copy-auth", name, operator.newSettings(name, Operator.SIZE));
        operator.models.put(name, new KeyspaceModel());
        operator.model(name).users.putAll(operator.model(DEFAULT).users);
        fill(name);
    }

    /** Adds a user, and enough keys for a tree of several pages in a backup. */
    void fill(String name) {
        var puts = IntStream.range(0, 100).mapToObj(i -> Put.of("many/" + i, name.repeat(i)));
        operator.use(name, client -> {
            operator.model(name).put(client, puts.toArray(Put[]::new));
            operator.model(name).addUser(client.auth(), run.pick(List.of(Permission.Type.values())));
        });
    }

    /** Writes until the last byte of the revision has changed its sign, because a backup is sorted by revision. */
    void advanceRevision(String name) {
        operator.use(name, client -> {
            while (operator.model(name).revision <= Byte.MAX_VALUE) {
                operator.model(name).put(client, Put.of("counter", ""));
            }
        });
    }

    /** Removes a keyspace and reuses its name. */
    void remove() {
        String name = operator.anyKeyspace();
        operator.kvctl(0, "keyspace remove --dry-run", name);
        operator.kvctl(1, "keyspace add", name);
        operator.kvctl(0, "keyspace remove", name, "--confirm", name);
        operator.settings.remove(name);
        reports.awaitReady();
        add(name);
    }

    void drain() {
        int drained = operator.anyServer();
        operator.kvctl(0, "keyspace drain --shrink n" + drained);
        String status = operator.kvctl(0, "keyspace status -w simple");
        for (int server : cluster.running()) {
            String rest = server == drained ? "true, [^,]*, 0, 0" : "false, [^,]*, " + operator.settings.size();
            requireText("kvctl keyspace status", status, "n" + server + ", up, , " + rest);
        }
        operator.work(3);
        operator.kvctl(0, "keyspace undrain n" + drained);
    }

    /** Replaces a keyspace by the snapshot of any keyspace. */
    void restore() {
        String source = run.pick(List.copyOf(operator.models.keySet()));
        var file = run.newPath("snapshot.db");
        operator.kvctl(0, "snapshot save", file, "--keyspace", source);
        var saved = operator.model(source).copy();
        operator.work(3);
        String name = operator.anyKeyspace();
        operator.kvctl(1, "keyspace restore", name, file);
        var bump = run.pick(List.of(List.of(), List.of("--bump-revision=0"), List.of("--bump-revision=1")));
        var settings = run.chance(50) ? operator.newSettings(name, Operator.SIZE) : List.of();
        var begun = Instant.now();
        operator.kvctl(0, "keyspace restore", name, file, "--replace", name, bump, settings);
        operator.models.put(name, saved);
        if (!bump.contains("--bump-revision=0")) {
            operator.expectRaised(name, begun);
        }
    }

    /** Recovers a keyspace from one of its two replicas. The machine of the other returns afterwards. */
    void recover() throws Exception {
        String name = operator.anyKeyspace();
        String resized = operator.kvctl(0, "keyspace set", name, operator.newSettings(name, 2));
        int lost = Integer.parseInt(resized.strip().replaceAll("(?s).*, n", ""));
        operator.kvctl(1, "keyspace recover", name, "--confirm", name);
        operator.kvctl(1, "member ok-to-stop n" + lost);
        operator.work(5);
        cluster.kill(lost);
        reports.awaitDiagnosis(name + " has lost its majority", "no_majority", "member_down", "keyspace_degraded");
        var begun = Instant.now();
        operator.kvctl(0, "keyspace recover", name, "--confirm", name);
        operator.expectRaised(name, begun);
        cluster.start(lost);
        reports.awaitReady();
        operator.resize(name, Operator.SIZE);
    }
}
