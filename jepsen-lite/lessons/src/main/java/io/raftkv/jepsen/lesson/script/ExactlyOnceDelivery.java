package io.raftkv.jepsen.lesson.script;

import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.TxnRequest;
import io.raftkv.jepsen.checker.SessionChecker;
import io.raftkv.jepsen.lesson.Client;
import io.raftkv.jepsen.lesson.Lesson;
import io.raftkv.jepsen.lesson.Reply;
import io.raftkv.jepsen.lesson.Scene;
import io.raftkv.jepsen.lesson.Server;
import io.raftkv.jepsen.lesson.Stage;
import io.raftkv.jepsen.lesson.StoreCluster;
import io.raftkv.jepsen.lesson.delivery.AtLeastOnce;
import io.raftkv.jepsen.lesson.delivery.AtMostOnce;
import io.raftkv.jepsen.lesson.delivery.Delivery;
import io.raftkv.jepsen.lesson.delivery.ExactlyOnce;
import io.raftkv.jepsen.lesson.mistake.RenumberedWrites;
import io.raftkv.jepsen.workload.internal.Etcd;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;

/** A request or its answer gets lost: never, once or twice. */
public final class ExactlyOnceDelivery implements Lesson {

    private static final String COFFEE = "coffee";

    @Override
    public About about() {
        return new About(
                "exactly-once",
                "Never, once or twice",
                "chapters 11 and 12",
                """
                A machine makes one coffee for each write to the key "coffee". The store counts the writes: their number
                is the version of the key.

                The network sometimes loses messages. A client without an answer does not know whether the request was
                lost, or only the answer.
                """,
                """
                If the client never repeats a request, it is executed at most once. If the client repeats it until there
                is an answer, it is executed at least once. Exactly once needs both: the client repeats, and the store
                recognizes the repetition.

                For this, the request has a number, which the store remembers together with the data, on every server.
                Or the request is idempotent: repeating it changes nothing. In both cases, the number or the name
                belongs to what the user wants, not to the attempt.
                """,
                List.of(ExactlyOnceDelivery.class, AtMostOnce.class, AtLeastOnce.class, ExactlyOnce.class));
    }

    @Override
    public void play(Stage stage) {
        atMostOnce(stage.scene("At most once: send the request once"));
        atLeastOnce(stage.scene("At least once: repeat the request until there is an answer"));
        exactlyOnce(stage.scene("Exactly once: number the requests"));
        idempotent(stage.scene("Idempotent: name the result, not the action"));
        bug(stage.scene("Find the mistake"));
    }

    private static void atMostOnce(Scene scene) {
        StoreCluster cluster = scene.cluster(3);
        Client dora = scene.client("Dora");
        Client emil = scene.client("Emil");
        scene.say("Dora and Emil order a coffee. Dora's request gets lost.");
        scene.loseNext(dora.name(), "S1");
        order(dora, new AtMostOnce(), List.of(cluster.server(1)));
        long coffeesForDora = count(dora, cluster.server(1));
        scene.say("Emil's request arrives, but the answer gets lost.");
        var coffee = scene.predict(
                "Neither Dora nor Emil gets an answer. Who gets a coffee?", "nobody", "Dora", "Emil", "both");
        scene.loseNext("S1", emil.name());
        order(emil, new AtMostOnce(), List.of(cluster.server(1)));
        long coffees = count(emil, cluster.server(1));
        boolean dorasIsMade = coffeesForDora == 1;
        boolean emilsIsMade = coffees > coffeesForDora;
        coffee.turnsOut(
                dorasIsMade ? (emilsIsMade ? "both" : "Dora") : emilsIsMade ? "Emil" : "nobody",
                "To Dora and Emil, both cases look the same. Neither knows whether to order again.");
    }

    private static void atLeastOnce(Scene scene) {
        StoreCluster cluster = scene.cluster(3);
        Client emil = scene.client("Emil");
        scene.loseNext("S1", emil.name());
        var coffees = scene.predict(
                "The answer to Emil gets lost. His client tries again at S2. How many coffees?", "0", "1", "2");
        order(emil, new AtLeastOnce(), List.of(cluster.server(1), cluster.server(2)));
        coffees.turnsOut(
                String.valueOf(count(emil, cluster.server(1))),
                "The store cannot know that the second request repeats the first one.");
        scene.judge(new SessionChecker(), "increment", "read");
    }

    private static void exactlyOnce(Scene scene) {
        StoreCluster cluster = scene.cluster(3);
        Client emil = scene.client("Emil");
        scene.say("Emil's client opens a session and numbers its requests. A repetition has the same number.");
        Delivery delivery = inSession(emil, cluster.server(1), ExactlyOnce::new);
        scene.loseNext("S1", emil.name());
        var coffees = scene.predict(
                "Again the answer of S1 gets lost, and the client repeats the request at S2. How many coffees?",
                "0",
                "1",
                "2");
        order(emil, delivery, List.of(cluster.server(1), cluster.server(2)));
        coffees.turnsOut(
                String.valueOf(count(emil, cluster.server(1))),
                "All servers remember that number 1 of this session has been executed. So S2 only repeated the answer.");
        scene.judge(new SessionChecker(), "increment", "read");
    }

    private static void idempotent(Scene scene) {
        StoreCluster cluster = scene.cluster(3);
        Client emil = scene.client("Emil");
        scene.say("Emil's order has a name, order-17. The request says: if order-17 has no coffee yet, make one.");
        scene.loseNext("S1", emil.name());
        var wanted = TxnRequest.newBuilder()
                .addCompare(Etcd.modRevisionIs("order-17", 0))
                .addSuccess(Etcd.op(Etcd.put("order-17", COFFEE)))
                .build();
        for (long id : List.of(1L, 2L)) {
            emil.ask(
                    cluster.server(id),
                    "a coffee for order-17",
                    store -> store.txn(wanted),
                    txn -> txn.getSucceeded() ? "done" : "it has one");
        }
        scene.say(
                "Repeating this request is safe without a session, because the name tells the store what is already there.");
    }

    private static void bug(Scene scene) {
        StoreCluster cluster = scene.cluster(3);
        Client emil = scene.client("Emil");
        scene.say("Another client numbers its requests, too. Again the answer of S1 gets lost.");
        Delivery delivery = inSession(emil, cluster.server(1), RenumberedWrites::new);
        scene.loseNext("S1", emil.name());
        order(emil, delivery, List.of(cluster.server(1), cluster.server(2)));
        count(emil, cluster.server(1));
        scene.judge(new SessionChecker(), "increment", "read");
        scene.findMistake(
                RenumberedWrites.class,
                "Each attempt has a number of its own, so the store takes the second one for a new order. The client must"
                        + " choose the number once, before the first attempt.");
    }

    private static Delivery inSession(Client client, Server server, LongFunction<Delivery> delivery) {
        Reply<Long> session =
                client.ask(server, "open a session", store -> store.openSession(), id -> "session is open");
        return delivery.apply(session.get());
    }

    private static void order(Client client, Delivery delivery, List<Server> servers) {
        PutRequest write = Etcd.put(COFFEE, client.name());
        client.operation("increment", COFFEE, 1L, () -> delivery.send(client, servers, write), answer -> 1L);
    }

    /** Asks the machine how many coffees it has made. */
    private static long count(Client client, Server server) {
        return client.operation(
                        "read",
                        null,
                        null,
                        () -> client.ask(
                                server,
                                "how many?",
                                store -> store.range(Etcd.get(COFFEE))
                                        .thenApply(range -> range.getKvsCount() == 0
                                                ? 0L
                                                : range.getKvs(0).getVersion()),
                                String::valueOf),
                        coffees -> Map.of(COFFEE, coffees))
                .get();
    }
}
