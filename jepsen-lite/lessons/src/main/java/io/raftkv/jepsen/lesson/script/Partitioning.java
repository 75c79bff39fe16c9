package io.raftkv.jepsen.lesson.script;

import static io.raftkv.jepsen.lesson.PartitionedCluster.PARTITIONS;
import static io.raftkv.jepsen.lesson.script.PartitionMove.MOVED;
import static io.raftkv.jepsen.lesson.script.PartitionMove.OLD;
import static io.raftkv.jepsen.lesson.script.PartitionedClient.keyOf;

import io.raftkv.jepsen.checker.SetChecker;
import io.raftkv.jepsen.lesson.Lesson;
import io.raftkv.jepsen.lesson.PartitionedCluster;
import io.raftkv.jepsen.lesson.Prediction;
import io.raftkv.jepsen.lesson.Reply;
import io.raftkv.jepsen.lesson.Scene;
import io.raftkv.jepsen.lesson.Stage;
import io.raftkv.jepsen.lesson.mistake.ShortScans;
import io.raftkv.jepsen.lesson.partition.ByHash;
import io.raftkv.jepsen.lesson.partition.ByRange;
import io.raftkv.jepsen.lesson.partition.Partitioner;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Data that is divided among Raft groups: where keys go, where the load goes, and how a group moves. */
public final class Partitioning implements Lesson {

    private static final NavigableMap<String, Integer> FIRST_KEYS =
            Collections.unmodifiableNavigableMap(new TreeMap<>(Map.of("", 1, keyOf(11), 2, keyOf(21), 3)));
    private static final Partitioner BY_HASH = new ByHash(PARTITIONS.size());
    private static final Partitioner ALL_IN_ONE = new ByRange(new TreeMap<>(Map.of("", MOVED)));
    private static final int MONTH = 30;
    private static final int LIKES = 90;
    private static final int PIECES = 30;

    @Override
    public About about() {
        return new About(
                "partitioning",
                "More data than one machine can take",
                "chapter 6",
                """
                Replication gives every server all the data, and all writes pass through one leader. To grow, a store \
                divides its keys among partitions. Each partition is a Raft group with its own leader and log.

                Here four machines carry three partitions. P1 is on S1, S2 and S3, P2 on S2, S3 and S4, and P3 on S3, \
                S4 and S1. The first machine of each leads it. Anna's weather station writes one key for each day.
                """,
                """
                Ranges keep neighbouring keys together, so scans are cheap, but keys that grow with time all go to one \
                partition. Hashes spread such keys, but a scan must ask every partition. Neither helps with one hot key: \
                only the application can split that.

                To balance machines, move whole partitions and leave each key in its partition. A move is a change of \
                members, so Raft's guarantees hold throughout. A map that is out of date must cost no more than time: a \
                machine refuses requests for a partition that it does not have.

                The keyspaces of kv-server are partitions that clients choose by name. They move in the same way, and \
                any machine forwards requests for them.
                """,
                List.of(Partitioning.class, ByRange.class, ByHash.class, PartitionedCluster.class));
    }

    @Override
    public void play(Stage stage) {
        byRange(stage.scene("Keys by range"));
        byHash(stage.scene("Keys by hash"));
        hotKey(stage.scene("A hot key"));
        move(stage.scene("A partition moves while Anna writes"));
        routing(stage.scene("How a request finds its way"));
        bug(stage.scene("Find the mistake"));
    }

    private static PartitionedClient anna(Scene scene, Partitioner partitioner) {
        PartitionedCluster cluster = scene.partitions();
        return new PartitionedClient(scene.client("Anna"), cluster, partitioner);
    }

    private static void byRange(Scene scene) {
        scene.say("P1 has the keys up to day 10, P2 those up to day 20, and P3 all later ones.");
        twoMonths(
                scene,
                anna(scene, new ByRange(FIRST_KEYS)),
                "Neighbouring keys are in the same partition, and the client knows the boundaries.",
                "Each new key is greater than all others, so it belongs to the last range. The other leaders are idle.");
    }

    private static void byHash(Scene scene) {
        scene.say("Now a hash of the key determines its partition.");
        twoMonths(
                scene,
                anna(scene, BY_HASH),
                "A hash says nothing about the order of keys, so any partition may have some of the range.",
                "Similar keys have unrelated hashes.");
    }

    private static void twoMonths(Scene scene, PartitionedClient anna, String whyScan, String whyWrites) {
        List<Long> first = load(scene, anna, MONTH, day -> keyOf(day));
        var asked = scene.predict(
                "Anna has written days 1 to 30. She reads days 12 to 16. How many partitions must she ask?",
                "1",
                "2",
                "3");
        asked.turnsOut(Integer.toString(anna.scan(12, 16).partitions()), whyScan);

        var spread = predictLoad(scene, "She writes days 31 to 60. Which partitions get these writes?");
        List<Long> second = load(scene, anna, MONTH, day -> keyOf(MONTH + day));
        scene.show(head(), List.of(row("days 1 to 30", first), row("days 31 to 60", second)));
        spread.turnsOut(spreadOf(second), whyWrites);
    }

    private static void hotKey(Scene scene) {
        var anna = anna(scene, BY_HASH);
        scene.say("The keys are still hashed. A photo of Anna's becomes famous, and each like is a write to one key.");
        anna.write("likes");
        var hot = predictLoad(scene, "There are " + LIKES + " more likes. Which partitions get these writes?");
        List<Long> whole = load(scene, anna, LIKES, like -> "likes");
        hot.turnsOut(spreadOf(whole), "The same key always has the same hash. More partitions would not help.");

        scene.say("The application splits the key: each like goes to one of " + PIECES + " keys.");
        anna.write("likes-1");
        anna.write("likes-2");
        List<Long> split = load(scene, anna, LIKES, like -> "likes-" + like % PIECES);
        scene.show(head(), List.of(row("one key", whole), row(PIECES + " keys", split)));
        scene.say("Readers pay for this: they must add up all these keys, and no two partitions answer at the same"
                + " moment.");
    }

    /** Writes the keys with the numbers from 1 to {@code count}. Returns how many writes each partition executed. */
    private static List<Long> load(Scene scene, PartitionedClient client, int count, LongFunction<String> keys) {
        List<Long> before = PARTITIONS.stream().map(client.cluster()::writesOf).toList();
        scene.offstage(() -> LongStream.rangeClosed(1, count).mapToObj(keys).forEach(client::write));
        return PARTITIONS.stream()
                .map(partition -> client.cluster().writesOf(partition) - before.get(partition - 1))
                .toList();
    }

    private static Prediction predictLoad(Scene scene, String question) {
        return scene.predict(question, "only one", "two", "all three");
    }

    private static String spreadOf(List<Long> writes) {
        long busy = writes.stream().filter(count -> count > 0).count();
        return List.of("none", "only one", "two", "all three").get((int) busy);
    }

    private static List<String> head() {
        return List.of("writes", "P1", "P2", "P3");
    }

    private static List<String> row(String name, List<Long> figures) {
        return Stream.concat(Stream.of(name), figures.stream().map(String::valueOf))
                .toList();
    }

    private static void move(Scene scene) {
        var anna = anna(scene, ALL_IN_ONE);
        var move = new PartitionMove(scene, anna);
        scene.say("The disk of S3 is nearly full, so its replica of P1 moves to S4. In this scene"
                + " all of Anna's keys are in P1.");
        move.writeDuring("before", CompletableFuture.completedFuture(null));
        move.addLearner();

        scene.cutOff("S3", "S4");
        var available = scene.predict(
                "Two of the four replicas are cut off: the old one and the new one. What happens to Anna's next write?",
                "it is acknowledged",
                "it gets no answer");
        available.turnsOut(
                move.write().isAnswered() ? "it is acknowledged" : "it gets no answer",
                "A learner does not count, so S1 and S2 are still two of three voters. That is why a new replica gets"
                        + " its vote only when it has the data.");
        scene.heal();

        move.finish();
        scene.show(List.of("step", "voters", "learners", "acknowledged", "longest wait"), move.rows());
        var lost = scene.predict(
                "S4 now takes the lead, and Anna reads all her days there. Which are missing?",
                "none",
                "some that she wrote during the move");
        move.handOver();
        lost.turnsOut(
                anna.scan(1, move.days()).days().size() == move.days() ? "none" : "some that she wrote during the move",
                "All the data came through the log. S4 has received the old entries and the new ones in one order, like"
                        + " any follower that lags.");
        scene.judge(new SetChecker(), "add", "read");
    }

    private static void routing(Scene scene) {
        var anna = anna(scene, ALL_IN_ONE);
        var cluster = anna.cluster();
        scene.process("Router");
        scene.offstage(() -> {
            var move = new PartitionMove(scene, anna);
            move.addLearner();
            move.finish();
        });
        String key = keyOf(1);
        scene.say("P1 has moved from S3 to S4, and S1 leads it. Somebody must know that. First, every machine does:"
                + " Anna asks any of them, and S3 forwards her request.");
        Duration anyMachine = through("S3", anna, key);
        scene.say("Second, only a router knows the map, and all requests pass through it.");
        Duration router = through("Router", anna, key);
        scene.say("Third, Anna has a copy of the map.");
        Duration direct = anna.write(key).latency();

        var ben = new PartitionedClient(scene.client("Ben"), cluster, anna.partitioner());
        var stale = scene.predict(
                "Ben's copy of the map is from before the move, so he sends his write to S3. What happens?",
                "S3 executes it",
                "S3 refuses it",
                "it gets no answer");
        Reply<String> first = ben.write(key, OLD);
        stale.turnsOut(
                first.isAnswered() ? "S3 executes it" : first.isRefused() ? "S3 refuses it" : "it gets no answer",
                "The request names its partition, and S3 has no replica of it. A refused write had no effect, so Ben"
                        + " can fetch the map and safely send it again.");
        Reply<Long> map = ben.client()
                .ask(
                        "S3",
                        "where is P1?",
                        () -> CompletableFuture.completedFuture(cluster.leaderOf(MOVED)),
                        leader -> "S" + leader + " leads it");
        Duration again = ben.write(key, map.get()).latency();
        scene.show(
                List.of("who knows the map", "a write takes"),
                List.of(
                        timed("every machine", anyMachine),
                        timed("a router", router),
                        timed("the client", direct),
                        timed(
                                "the client, out of date",
                                first.latency().plus(map.latency()).plus(again))));
    }

    private static Duration through(String process, PartitionedClient anna, String key) {
        String text = "P" + MOVED + ": write " + key;
        return anna.client()
                .ask(
                        process,
                        "write " + key,
                        () -> anna.cluster().forward(process, MOVED, text, PartitionedClient.writing(key)),
                        said -> said)
                .latency();
    }

    private static List<String> timed(String name, Duration latency) {
        return List.of(name, latency.toMillis() + " ms");
    }

    private static void bug(Scene scene) {
        var anna = anna(scene, new ShortScans(FIRST_KEYS));
        scene.say("The keys are divided by range again, but Anna's client has another version of the code. She writes"
                + " days 10 and 11, and reads them.");
        anna.add(10);
        anna.add(11);
        anna.scan(10, 11);
        scene.judge(new SetChecker(), "add", "read");
        scene.findMistake(
                ShortScans.class,
                "It looks at where a partition begins, not at where it ends. So it skips the partition in which the"
                        + " scan starts.");
    }
}
