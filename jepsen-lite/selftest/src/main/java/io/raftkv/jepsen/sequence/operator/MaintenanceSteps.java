package io.raftkv.jepsen.sequence.operator;

import static io.raftkv.jepsen.sequence.ScenarioFailure.requireRefusal;
import static io.raftkv.jepsen.sequence.ScenarioFailure.requireThrows;
import static io.raftkv.jepsen.sequence.operator.Operator.DEFAULT;
import static io.raftkv.jepsen.sequence.operator.Reports.requireText;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.raftkv.client.Get;
import io.raftkv.client.Put;
import io.raftkv.jepsen.sequence.KvCluster;
import io.raftkv.jepsen.sequence.SequenceRun;
import io.raftkv.jepsen.sequence.VirtualTime;
import io.raftkv.server.config.StartRefusedException;
import io.raftkv.server.store.Space;
import io.raftkv.server.store.rocksdb.RocksStore;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The steps of {@code space.md}, and the alarms of {@code troubleshooting.md}. */
record MaintenanceSteps(Operator operator, SequenceRun run, KvCluster cluster, Reports reports) {

    private static final Put MARKED = Put.of("marked", "original value");

    /** Lets the only server keep a number of revisions. */
    void retainRevisions() throws Exception {
        var model = operator.model(DEFAULT);
        int kept = run.random().nextInt(1, 5);
        operator.restart(1, "--auto-compaction-mode=revision", "--auto-compaction-retention=" + kept);
        operator.use(DEFAULT, client -> IntStream.range(0, 2 * kept).forEach(i -> model.put(client, MARKED)));
        VirtualTime.sleep(Duration.ofMinutes(5).plusSeconds(1));
        model.compacted = model.revision - kept;
    }

    /** Lets the only server keep the history of a period, during one write a second. */
    void retainPeriod() throws Exception {
        var model = operator.model(DEFAULT);
        int seconds = run.random().nextInt(3, 7);
        operator.restart(1, "--auto-compaction-retention=" + seconds + "s");
        operator.use(DEFAULT, client -> {
            for (int i = 0; i < 3 * seconds; i++) {
                model.put(client, MARKED);
                VirtualTime.sleep(Duration.ofSeconds(1));
                long oldest = Math.max(1, model.revision - seconds + 1);
                run.note("read revision " + oldest + ", which the retention of " + seconds + " s keeps");
                client.get(Get.of(MARKED.key()).atRevision(oldest));
            }
        });
        VirtualTime.sleep(Duration.ofSeconds(3L * seconds));
        model.compacted = model.revision;
    }

    /** Lowers the quota of a member and of a keyspace below their sizes. The alarms must outlast their causes. */
    void exceedQuota() throws Exception {
        int server = operator.anyServer();
        String name = operator.anyKeyspace();
        operator.kvctl(0, "keyspace set --quota=1000B", name);
        operator.restart(server, "--quota-backend-bytes=1000");
        reports.awaitDiagnosis(name + " refuses puts", "alarm", "flags_differ");
        awaitAlarm(server, "NOSPACE");
        requireText("kvctl keyspace list", operator.kvctl(0, "keyspace list"), name + ", full");
        operator.resize(name, Operator.SIZE);
        operator.restart(server);
        reports.awaitDiagnosis("has reached its quota", "alarm");
        for (String keyspace : List.of(DEFAULT, name)) {
            operator.kvctl(0, "defrag --cluster --keyspace", keyspace);
            disarm(keyspace);
        }
    }

    /** Changes a value in the store of one member, which the corruption checks must then name. */
    void corrupt() {
        int server = operator.anyServer();
        String flag = "--rebuild-from-peers=" + operator.id(server);
        operator.use(DEFAULT, client -> operator.model(DEFAULT).put(client, MARKED));
        cluster.awaitService();
        cluster.stop(server);
        try (var store = RocksStore.open(cluster.dataOf(server).resolve("store"))) {
            Stream.of(Space.values()).forEach(space -> changeMarkedValues(store, space));
        }
        Runnable start = () -> operator.start(server, "--initial-corrupt-check");
        requireThrows("a checked start with wrong data", StartRefusedException.class, start);
        operator.start(server);
        reports.awaitDiagnosis(flag, "alarm", "data_differs");
        awaitAlarm(server, "CORRUPT");
        cluster.stop(server);
        operator.start(server, flag);
        cluster.awaitService();
        disarm(DEFAULT);
    }

    private static void changeMarkedValues(RocksStore store, Space space) {
        try (var view = store.view();
                var cursor = view.cursor(space);
                var changes = store.begin()) {
            for (boolean found = cursor.seekToFirst(); found; found = cursor.next()) {
                String changed = new String(cursor.value(), ISO_8859_1).replace("original value", "modified value");
                changes.put(space, cursor.key(), changed.getBytes(ISO_8859_1));
            }
            changes.commit();
        }
    }

    private void awaitAlarm(int server, String type) {
        long id = cluster.server(server).identity().memberId();
        reports.awaitRows("alarm list", List.of("memberID:" + Long.toUnsignedString(id) + " alarm:" + type + " ?"));
    }

    private void disarm(String keyspace) {
        operator.use(keyspace, it -> requireRefusal("a put during an alarm of " + keyspace, () -> it.put(MARKED)));
        operator.kvctl(1, "endpoint health --keyspace", keyspace);
        operator.kvctl(0, "alarm disarm --keyspace", keyspace);
    }
}
