package io.raftkv.jepsen.lesson.script;

import io.raftkv.jepsen.checker.Limits;
import io.raftkv.jepsen.checker.LinearizabilityChecker;
import io.raftkv.jepsen.lesson.Client;
import io.raftkv.jepsen.lesson.Lesson;
import io.raftkv.jepsen.lesson.Reply;
import io.raftkv.jepsen.lesson.Scene;
import io.raftkv.jepsen.lesson.Server;
import io.raftkv.jepsen.lesson.Stage;
import io.raftkv.jepsen.lesson.StoreCluster;
import io.raftkv.jepsen.lesson.mistake.LocalReads;
import io.raftkv.jepsen.model.RegisterModel;
import io.raftkv.jepsen.sim.Build;
import io.raftkv.jepsen.workload.Store;
import io.raftkv.server.state.MvccStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** What consistency costs, measured: time without a partition, and availability during one. */
public final class CapAndPacelc implements Lesson {

    private static final Duration BETWEEN_REGIONS = Duration.ofMillis(30);
    private static final Duration TIME_TO_ELECT = Duration.ofSeconds(4);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(6);
    private static final int REPETITIONS = 5;
    private static final String KEY = "x";
    private static final String NO_ANSWER = "no answer";

    /** What is measured, at any server. */
    private enum Operation {
        SERIALIZABLE_READ("serializable read") {
            @Override
            Reply<Long> at(Server server, Client client) {
                return client.readSerializable(server, KEY);
            }
        },
        LINEARIZABLE_READ("linearizable read") {
            @Override
            Reply<Long> at(Server server, Client client) {
                return client.read(server, KEY);
            }
        },
        WRITE("write") {
            @Override
            Reply<Long> at(Server server, Client client) {
                return client.write(server, KEY, 1);
            }
        };

        private final String text;

        Operation(String text) {
            this.text = text;
        }

        abstract Reply<Long> at(Server server, Client client);
    }

    /** Three regions, far from each other, with a server and a client each. */
    private record World(Scene scene, StoreCluster cluster, List<Client> clients) {

        static World open(Scene scene, Build build) {
            StoreCluster cluster = scene.cluster(3, build);
            List<Client> clients =
                    Stream.of("Anna", "Ben", "Clara").map(scene::client).toList();
            cluster.setDelay(BETWEEN_REGIONS);
            scene.offstage(() -> {
                clients.getFirst().write(cluster.server(1), KEY, 1);
                scene.pass(Duration.ofSeconds(1));
            });
            return new World(scene, cluster, clients);
        }

        Reply<Long> measure(Operation operation, int region) {
            return operation.at(cluster.server(region), clients.get(region - 1));
        }

        /** The median latency of an operation in a region, or {@code no answer} if none of its repetitions had one. */
        String median(Operation operation, int region) {
            List<Long> millis = Stream.generate(() -> measure(operation, region))
                    .limit(REPETITIONS)
                    .filter(Reply::isAnswered)
                    .map(reply -> reply.latency().toMillis())
                    .sorted()
                    .toList();
            return millis.isEmpty() ? NO_ANSWER : millis.get(millis.size() / 2) + " ms";
        }

        /** Measures all operations in all regions, and shows the latencies. */
        Map<Operation, List<String>> measureAll() {
            var latencies = new EnumMap<Operation, List<String>>(Operation.class);
            scene.offstage(() -> {
                for (Operation operation : Operation.values()) {
                    latencies.put(operation, List.of(median(operation, 1), median(operation, 2), median(operation, 3)));
                }
                scene.pass(REQUEST_TIMEOUT); // the answers to clients that have stopped waiting
            });
            var rows = new ArrayList<List<String>>();
            latencies.forEach((operation, at) -> rows.add(List.of(operation.text, at.get(0), at.get(1), at.get(2))));
            scene.show(List.of("median of " + REPETITIONS, "at S1", "at S2", "at S3"), rows);
            return latencies;
        }
    }

    @Override
    public About about() {
        return new About(
                "cap-and-pacelc", "CAP and PACELC, measured", "chapter 9", """
                Three servers are in three regions, and a message from one to another takes 30 ms. S1 leads. In each
                region there is a client, 1 ms from its server: Anna at S1, Ben at S2, Clara at S3.

                CAP: during a partition (P), an operation is either available (A) or consistent (C). PACELC adds: else
                (E), it has either low latency (L) or consistency (C).
                """, """
                Without a partition, consistency costs time: a round trip between a majority of the servers. A write at
                a follower needs another one to the leader, and so does a read if there are more than three servers.
                During a partition, it costs availability, but only on the side of the minority.

                "Consistent" and "available" describe operations rather than whole databases. This store lets the client
                choose for each read.
                """, List.of(CapAndPacelc.class));
    }

    @Override
    public void play(Stage stage) {
        latency(stage.scene("Else: latency or consistency"));
        availability(stage.scene("Partition: availability or consistency"));
        bug(stage.scene("Find the mistake"));
    }

    private static void latency(Scene scene) {
        World world = World.open(scene, Build.CORRECT);
        world.cluster.showMessages();
        scene.say("Clara does a serializable read at S3.");
        world.measure(Operation.SERIALIZABLE_READ, 3);
        var latency = scene.predict(
                "Now she does a linearizable read. A message between two regions takes 30 ms. How long does she wait?",
                "about 30 ms",
                "about 60 ms",
                "about 120 ms");
        long millis = world.measure(Operation.LINEARIZABLE_READ, 3).latency().toMillis();
        latency.turnsOut(
                "about " + Math.round(millis / 30.0) * 30 + " ms",
                "S3 asks the leader, which is one round trip. The two are a majority, so no other server can lead."
                        + " Among five servers, the leader would have to ask others, too.");
        scene.say("All operations in all regions, measured in the same way:");
        world.measureAll();
    }

    private static void availability(Scene scene) {
        World world = World.open(scene, Build.CORRECT);
        scene.cutOff("S1", "Anna");
        var available = scene.predict(
                "The leader, S1, is cut off. Where are linearizable reads and writes available some seconds later?",
                "at S1",
                "at S2 and S3",
                "nowhere",
                "everywhere");
        scene.offstage(() -> scene.pass(TIME_TO_ELECT));
        List<String> reads = world.measureAll().getOrDefault(Operation.LINEARIZABLE_READ, List.of());
        available.turnsOut(
                places(reads),
                "S2 and S3 are a majority and have elected a new leader. S1 does not know what they write.");
        scene.say("Ben writes x = 2. Serializable reads are still available to Anna, but they are stale:");
        world.clients.get(1).write(world.cluster.server(2), KEY, 2);
        world.measure(Operation.SERIALIZABLE_READ, 1);
    }

    /** Where an operation had an answer. */
    private static String places(List<String> latencies) {
        var servers = new ArrayList<String>();
        for (int i = 0; i < latencies.size(); i++) {
            if (!latencies.get(i).equals(NO_ANSWER)) {
                servers.add("S" + (i + 1));
            }
        }
        return servers.isEmpty()
                ? "nowhere"
                : servers.size() == latencies.size() ? "everywhere" : "at " + String.join(" and ", servers);
    }

    private static void bug(Scene scene) {
        World world = World.open(scene, new Build() {
            @Override
            public Store frontEnd(Store usual, MvccStore store) {
                return new LocalReads(usual);
            }
        });
        scene.say("Another build of the servers has linearizable reads that are fast in all regions:");
        world.measureAll();
        scene.say("Anna writes x = 2. As soon as she has her answer, Clara does a linearizable read.");
        world.clients.getFirst().write(world.cluster.server(1), KEY, 2);
        world.measure(Operation.LINEARIZABLE_READ, 3);
        scene.judge(new LinearizabilityChecker(new RegisterModel(), Limits.usual()), "write", "read");
        scene.findMistake(
                LocalReads.class,
                "It makes every read serializable. A linearizable read needs a majority, and cannot be faster than the"
                        + " network to it.");
    }
}
