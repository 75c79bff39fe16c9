package io.raftkv.jepsen.lesson.script;

import io.raftkv.jepsen.checker.SessionChecker;
import io.raftkv.jepsen.checker.SetChecker;
import io.raftkv.jepsen.lesson.Client;
import io.raftkv.jepsen.lesson.Lesson;
import io.raftkv.jepsen.lesson.Reply;
import io.raftkv.jepsen.lesson.Scene;
import io.raftkv.jepsen.lesson.Server;
import io.raftkv.jepsen.lesson.Stage;
import io.raftkv.jepsen.lesson.StoreCluster;
import io.raftkv.jepsen.lesson.crdt.Counter;
import io.raftkv.jepsen.lesson.crdt.GrowingCounter;
import io.raftkv.jepsen.lesson.crdt.Mergeable;
import io.raftkv.jepsen.lesson.crdt.ObservedRemoveSet;
import io.raftkv.jepsen.lesson.mistake.AddingCounter;
import io.raftkv.jepsen.workload.internal.Etcd;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A counter and a set, once replicated by consensus and once merged, under the same partition. */
public final class MergeOrAgree implements Lesson {

    private static final Duration A_MOMENT = Duration.ofMillis(5);

    @Override
    public About about() {
        return new About(
                "merge-or-agree",
                "Merge afterwards, or agree before",
                "chapters 5 and 9",
                """
                Users at three sites click Like, and each site shows the number of likes. Then a partition separates the
                third site from the others.

                With consensus, a majority of the sites agrees on each click before it counts. With a conflict-free
                replicated data type (CRDT), each site counts by itself, and the counters are merged later.
                """,
                """
                A value that can be merged stays available at every site. But during a partition no site knows the whole
                value, so none can enforce a limit: two sites could both sell the last seat.

                Merging must give the same result in any order, and if a message arrives twice. A plain number or list
                is not enough for that: the counter keeps a number for each site, and the set keeps a tag for each
                addition.
                """,
                List.of(MergeOrAgree.class, GrowingCounter.class, ObservedRemoveSet.class, Mergeable.class));
    }

    @Override
    public void play(Stage stage) {
        agree(stage.scene("A counter that is replicated by consensus"));
        merge(stage.scene("A counter that is merged"));
        mergeSets(stage.scene("A shopping cart that is merged"));
        bug(stage.scene("Find the mistake"));
    }

    private static void agree(Scene scene) {
        StoreCluster cluster = scene.cluster(3);
        Client anna = scene.client("Anna");
        Client eve = scene.client("Eve");
        scene.cutOff("S3", eve.name());
        like(anna, cluster.server(1));
        var click = scene.predict(
                "Eve is on the side of S3 and clicks Like. What does she see?",
                "it counts at once",
                "it does not count");
        Reply<?> reply = like(eve, cluster.server(3));
        click.turnsOut(
                reply.isAnswered() ? "it counts at once" : "it does not count",
                "S3 cannot reach a majority, so it must not count the click. On the other side, Anna's click counted.");
        scene.heal();
        scene.pass(Duration.ofSeconds(2));
        like(eve, cluster.server(3));
        count(eve, cluster.server(3));
    }

    private static Reply<?> like(Client client, Server server) {
        return client.ask(server, "like", store -> store.put(Etcd.put("likes", client.name())), put -> "counted");
    }

    private static void count(Client client, Server server) {
        client.ask(
                server,
                "how many?",
                store -> store.range(Etcd.get("likes")),
                range -> String.valueOf(range.getKvs(0).getVersion()));
    }

    private static <T extends Mergeable<T>> List<CrdtReplica<T>> sites(Scene scene, T value) {
        return Stream.of("Site 1", "Site 2", "Site 3")
                .map(name -> new CrdtReplica<>(scene, name, value))
                .toList();
    }

    private static void merge(Scene scene) {
        List<CrdtReplica<GrowingCounter>> sites = sites(scene, GrowingCounter.ZERO);
        Client users = scene.hiddenClient("Users");
        clickDuringPartition(scene, sites, users);
        var sum = scene.predict(
                "The partition ends. Sites 1 and 3 tell the others, and site 2 hears from site 1 twice."
                        + " How many likes does site 2 count?",
                "2",
                "3",
                "4",
                "5");
        tellEachOther(scene, sites);
        sum.turnsOut(
                String.valueOf(sites.get(1).value().value()),
                "The counter has a number for each site, and merging keeps the greater one. So it makes no difference that"
                        + " a message arrives twice.");
        judge(scene, sites, users);
    }

    /** Two likes at site 1, one of which site 2 has heard of, and one like at site 3, which is cut off. */
    private static <T extends Counter<T>> void clickDuringPartition(
            Scene scene, List<CrdtReplica<T>> sites, Client users) {
        scene.cutOff(sites.get(2).name());
        like(scene, sites.get(0), users, 1);
        sites.get(0).tell(sites);
        scene.pass(A_MOMENT);
        like(scene, sites.get(2), users, 2);
        like(scene, sites.get(0), users, 3);
    }

    private static <T extends Counter<T>> void like(Scene scene, CrdtReplica<T> site, Client users, long number) {
        site.change("like", counter -> counter.increment(site.name()));
        record(users, "increment", "likes", number);
        scene.pass(A_MOMENT);
    }

    /** Compares the likes that site 2 counts with the clicks. */
    private static <T extends Counter<T>> void judge(Scene scene, List<CrdtReplica<T>> sites, Client users) {
        Map<String, Long> likes = Map.of("likes", sites.get(1).value().value());
        users.operation("read", null, null, () -> Reply.atOnce(likes), read -> read);
        scene.judge(new SessionChecker(), "increment", "read");
    }

    private static <T extends Mergeable<T>> void tellEachOther(Scene scene, List<CrdtReplica<T>> sites) {
        scene.heal();
        sites.get(0).tell(sites.subList(1, 2));
        scene.pass(A_MOMENT);
        sites.get(0).tell(sites);
        sites.get(2).tell(sites);
        scene.pass(A_MOMENT);
    }

    private static void mergeSets(Scene scene) {
        List<CrdtReplica<ObservedRemoveSet>> sites = sites(scene, ObservedRemoveSet.EMPTY.add("Site 1", "milk"));
        Client anna = scene.hiddenClient("Anna");
        Client eve = scene.hiddenClient("Eve");
        scene.say(
                "At all sites, there is milk in the shopping cart. Its tag is Site 1:1. Then a partition separates site 3.");
        scene.cutOff(sites.get(2).name());
        record(eve, "add", "cart", "milk"); // the one that is there from the beginning
        sites.get(0).change("remove milk", cart -> cart.remove("milk"));
        record(anna, "remove", "cart", "milk");
        scene.pass(A_MOMENT);
        sites.get(2).change("add milk", cart -> cart.add("Site 3", "milk"));
        record(eve, "add", "cart", "milk");
        scene.pass(A_MOMENT);
        var milk = scene.predict(
                "Anna removes the milk at site 1, and Eve adds milk at site 3. What is in the cart after merging?",
                "milk",
                "nothing");
        recordRead(anna, sites.get(0));
        tellEachOther(scene, sites);
        recordRead(anna, sites.get(0));
        milk.turnsOut(
                sites.get(0).value().elements().isEmpty() ? "nothing" : "milk",
                "A removal applies only to the tags that the site knows. Anna's site did not know the tag of Eve's milk.");
        scene.judge(new SetChecker(), "add", "remove", "read");
        scene.say(
                "This checker demands a linearizable set. Anna read the cart after Eve had added milk, and before the merge,"
                        + " so she did not see it.");
    }

    /** Records an operation at a site for the checker. The site answers at once. */
    private static void record(Client client, String function, String key, Object value) {
        client.operation(function, key, value, () -> Reply.atOnce(value), done -> done);
    }

    private static void recordRead(Client client, CrdtReplica<ObservedRemoveSet> site) {
        client.operation("read", "cart", null, () -> Reply.atOnce(site.value().elements()), List::copyOf);
    }

    private static void bug(Scene scene) {
        scene.say("The same clicks and messages with another counter.");
        List<CrdtReplica<AddingCounter>> sites = sites(scene, AddingCounter.ZERO);
        Client users = scene.hiddenClient("Users");
        clickDuringPartition(scene, sites, users);
        tellEachOther(scene, sites);
        judge(scene, sites, users);
        scene.findMistake(
                AddingCounter.class,
                "It adds up two numbers of the same site, so clicks count again with each message. The greater number"
                        + " already includes the smaller one.");
    }
}
