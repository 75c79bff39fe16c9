package io.raftkv.jepsen.lesson.script;

import io.raftkv.client.proto.etcdserverpb.RangeResponse;
import io.raftkv.jepsen.checker.StaleReadChecker;
import io.raftkv.jepsen.lesson.Client;
import io.raftkv.jepsen.lesson.Lesson;
import io.raftkv.jepsen.lesson.Reply;
import io.raftkv.jepsen.lesson.Scene;
import io.raftkv.jepsen.lesson.Server;
import io.raftkv.jepsen.lesson.Stage;
import io.raftkv.jepsen.lesson.StoreCluster;
import io.raftkv.jepsen.lesson.mistake.ForgetfulSession;
import io.raftkv.jepsen.lesson.session.LatestSeen;
import io.raftkv.jepsen.lesson.session.ReadSession;
import io.raftkv.jepsen.workload.internal.Etcd;
import java.time.Duration;
import java.util.List;

/** Reads at a follower that lags: what a client may see, and two ways to prevent it. */
public final class ReplicationLag implements Lesson {

    private static final Duration LAG = Duration.ofMillis(400);
    private static final Duration LONG_ENOUGH_FOR_S2 = Duration.ofMillis(150);
    private static final String KEY = "draft";

    @Override
    public About about() {
        return new About(
                "replication-lag",
                "Reads that go back in time",
                "chapter 5",
                """
                Three servers hold the same data, but not at the same moment. S1 leads. Its messages to S3 take 400 ms,
                because S3 is far away.

                A client can choose for each read. A linearizable read returns the latest value, whichever server it
                asks. A serializable read returns at once what the server has.
                """,
                """
                A replica that lags breaks two promises that users take for granted. Read your writes: after saving
                something, you see it. Monotonic reads: after seeing something, you do not see an older state.

                Linearizable reads keep both promises, but at S3 they take as long as S3 lags. A client can also keep
                them for itself: it remembers the latest revision that it has seen, and accepts no older answer. That
                needs no majority, only a replica that is new enough.
                """,
                List.of(ReplicationLag.class, LatestSeen.class, ReadSession.class));
    }

    @Override
    public void play(Stage stage) {
        ownWriteIsMissing(stage.scene("Anna saves her draft and opens it again"));
        readsGoBack(stage.scene("Ben reloads the page"));
        clientRemembers(stage.scene("A client that remembers what it has seen"));
        clientForgets(stage.scene("Find the mistake"));
    }

    private static void ownWriteIsMissing(Scene scene) {
        StoreCluster cluster = laggingCluster(scene);
        cluster.showMessages();
        Client anna = scene.client("Anna");
        scene.say("All servers have draft 1. Anna saves draft 2.");
        anna.write(cluster.server(1), KEY, 2);
        var seen = scene.predict(
                "Anna opens her draft at S3, with a serializable read. What does she see?",
                "draft 1",
                "draft 2",
                "no answer");
        Reply<Long> stale = anna.readSerializable(cluster.server(3), KEY);
        seen.turnsOut(
                "draft " + stale.get(),
                "The write was acknowledged as soon as S1 and S2 had it, because two of three are a majority.");
        var latency = scene.predict(
                "She asks S3 once more, now with a linearizable read. How long does it take?",
                "less than 10 ms",
                "about 400 ms",
                "it fails");
        Reply<Long> latest = anna.read(cluster.server(3), KEY);
        latency.turnsOut(
                latest.isAnswered() ? roughly(latest.latency()) : "it fails",
                "S3 asks S1 which entries it must have before it may answer. The reply takes 400 ms, and so does the entry"
                        + " with draft 2.");
    }

    private static String roughly(Duration latency) {
        long millis = latency.toMillis();
        return millis < 10 ? "less than 10 ms" : "about " + millis / 100 * 100 + " ms";
    }

    private static void readsGoBack(Scene scene) {
        StoreCluster cluster = laggingCluster(scene);
        Client ben = scene.client("Ben");
        scene.client("Anna").write(cluster.server(1), KEY, 2);
        scene.pass(LONG_ENOUGH_FOR_S2);
        scene.say("Anna has saved draft 2. Each request of Ben's goes to another server, first to S2.");
        ben.readSerializable(cluster.server(2), KEY);
        var seen = scene.predict(
                "Ben reloads the page, and is sent to S3. What does he see?", "draft 1", "draft 2", "no answer");
        Reply<Long> again = ben.readSerializable(cluster.server(3), KEY);
        seen.turnsOut(
                "draft " + again.get(), "Each server answers with what it has, and S3 does not have draft 2 yet.");
        scene.judge(new StaleReadChecker(), "write", "read");
    }

    private static void clientRemembers(Scene scene) {
        StoreCluster cluster = laggingCluster(scene);
        readTwice(scene, cluster, new LatestSeen());
        scene.say("The client refused both answers of S3, because it had seen revision 3 before.");
        scene.judge(new StaleReadChecker(), "write", "read");
    }

    private static void clientForgets(Scene scene) {
        StoreCluster cluster = laggingCluster(scene);
        scene.say("The same requests, but Ben's client has another version of the code.");
        readTwice(scene, cluster, new ForgetfulSession());
        scene.judge(new StaleReadChecker(), "write", "read");
        scene.findMistake(
                ForgetfulSession.class,
                "It remembers the revision of an answer that it refuses, too. When S3 repeats the answer, the client takes"
                        + " it for new enough.");
    }

    private static void readTwice(Scene scene, StoreCluster cluster, ReadSession session) {
        Client ben = scene.client("Ben");
        scene.say(
                "Ben saves draft 2 and reads it at S2. Then he reloads the page. His client tries S3 twice, then S2.");
        session.wrote(ben.write(cluster.server(1), KEY, 2).get());
        scene.pass(LONG_ENOUGH_FOR_S2);
        read(ben, session, List.of(cluster.server(2)));
        read(ben, session, List.of(cluster.server(3), cluster.server(3), cluster.server(2)));
    }

    /** Asks one server after the other until the session accepts the answer. */
    private static void read(Client client, ReadSession session, List<Server> servers) {
        var request = Etcd.get(KEY).toBuilder().setSerializable(true).build();
        client.operation(
                "read",
                KEY,
                null,
                () -> {
                    for (Server server : servers) {
                        Reply<RangeResponse> reply = client.ask(
                                server,
                                "read draft, serializable",
                                store -> store.range(request),
                                range -> "draft = " + Client.number(range) + " at revision "
                                        + range.getHeader().getRevision());
                        if (session.accept(reply.get().getHeader().getRevision())) {
                            return reply;
                        }
                    }
                    throw new IllegalStateException("no server was new enough");
                },
                Client::number);
    }

    /** All servers have draft 1, and from now on S3 lags. */
    private static StoreCluster laggingCluster(Scene scene) {
        StoreCluster cluster = scene.cluster(3);
        scene.offstage(() -> {
            scene.client("Anna").write(cluster.server(1), KEY, 1);
            scene.pass(Duration.ofSeconds(1));
            cluster.setDelay(cluster.server(1), cluster.server(3), LAG);
        });
        return cluster;
    }
}
