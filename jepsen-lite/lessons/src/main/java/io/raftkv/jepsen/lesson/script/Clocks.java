package io.raftkv.jepsen.lesson.script;

import io.raftkv.jepsen.checker.Limits;
import io.raftkv.jepsen.checker.LinearizabilityChecker;
import io.raftkv.jepsen.lesson.Client;
import io.raftkv.jepsen.lesson.Lesson;
import io.raftkv.jepsen.lesson.Scene;
import io.raftkv.jepsen.lesson.Server;
import io.raftkv.jepsen.lesson.Stage;
import io.raftkv.jepsen.lesson.StoreCluster;
import io.raftkv.jepsen.lesson.clock.HybridClock;
import io.raftkv.jepsen.lesson.clock.LamportClock;
import io.raftkv.jepsen.lesson.clock.PhysicalClock;
import io.raftkv.jepsen.lesson.clock.StampingClock;
import io.raftkv.jepsen.lesson.clock.Timestamp;
import io.raftkv.jepsen.lesson.clock.VectorClock;
import io.raftkv.jepsen.lesson.mistake.ForgetfulHybridClock;
import io.raftkv.jepsen.model.RegisterModel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** The last write wins, but which one is the last? Physical, logical and hybrid clocks answer differently. */
public final class Clocks implements Lesson {

    private static final long PARTS_PER_MILLION = 200;
    private static final Duration SINCE_SET = Duration.ofMinutes(10);

    @Override
    public About about() {
        return new About(
                "clocks",
                "Which write was the last?",
                "chapters 8 and 9",
                """
                Some databases resolve conflicts with "last write wins": each write has a timestamp from its client, and
                the latest one is kept. In this lesson, clients use the store in this way.

                All clocks were set ten minutes ago. Anna's clock gains 200 microseconds per second, which is not unusual
                for a computer. By now it is 120 ms ahead of Ben's.
                """,
                """
                A physical clock shows when something happened, but it is not exact enough to order events. A logical
                clock orders an event after all events that it knew of, but does not show when they happened. A hybrid
                clock does both.

                Only a vector clock shows that two writes did not know of each other. With any other clock, one of the two
                is lost, and nobody notices.
                """,
                List.of(Clocks.class, LastWriteWins.class, LamportClock.class, VectorClock.class, HybridClock.class));
    }

    @Override
    public void play(Stage stage) {
        physical(stage.scene("Timestamps of physical clocks"));
        logical(stage.scene("Timestamps of logical clocks"));
        vector(stage.scene("Vector clocks"));
        hybrid(stage.scene("Timestamps of hybrid clocks"));
        bug(stage.scene("Find the mistake"));
    }

    private static void physical(Scene scene) {
        scene.say("Anna writes price = 1. Ben reads it and corrects it to 2.");
        var price = scene.predict("What is the price afterwards?", "1", "2");
        price.turnsOut(
                String.valueOf(correct(scene, PhysicalClock::new)),
                "Ben's clock is behind Anna's, so his write has the earlier timestamp. It was acknowledged and dropped.");
        judge(scene);
    }

    private static void logical(Scene scene) {
        scene.say(
                "The same with Lamport clocks, which count events. A client that reads a value sets its clock to the value's"
                        + " timestamp, unless its own is later.");
        var price = scene.predict("What is the price this time?", "1", "2");
        price.turnsOut(
                String.valueOf(correct(scene, _ -> new LamportClock())),
                "Ben has read Anna's value, so the timestamp of his own write is later than hers.");
        judge(scene);
    }

    private static void vector(Scene scene) {
        scene.process("Anna");
        scene.process("Ben");
        scene.process("Clara");
        scene.say(
                "Anna writes and tells Ben, who then writes, too. A minute later Clara writes. She has heard from neither.");
        var lamportOfBen = new LamportClock();
        Timestamp lamportOfAnna = new LamportClock().tick();
        VectorClock anna = VectorClock.ZERO.tick("Anna");
        scene.happened("Anna", "writes: Lamport " + lamportOfAnna + ", vector " + anna);
        scene.send("Anna", "Ben", "I have written", () -> lamportOfBen.observe(lamportOfAnna));
        scene.pass(Duration.ofMillis(5));
        Timestamp stampOfBen = lamportOfBen.tick();
        VectorClock ben = VectorClock.ZERO.merge(anna).tick("Ben");
        scene.happened("Ben", "writes: Lamport " + stampOfBen + ", vector " + ben);
        scene.pass(Duration.ofMinutes(1));
        Timestamp stampOfClara = new LamportClock().tick();
        VectorClock clara = VectorClock.ZERO.tick("Clara");
        scene.happened("Clara", "writes: Lamport " + stampOfClara + ", vector " + clara);
        var relation = scene.predict(
                "Clara's Lamport timestamp is before Ben's. What do the vector clocks say?",
                "Clara wrote before Ben",
                "Ben wrote before Clara",
                "neither knew of the other");
        relation.turnsOut(
                switch (clara.compare(ben)) {
                    case BEFORE -> "Clara wrote before Ben";
                    case AFTER -> "Ben wrote before Clara";
                    case CONCURRENT, SAME -> "neither knew of the other";
                },
                "Each vector counts an event that the other one lacks. The Lamport timestamps of such events say nothing.");
        scene.show(
                List.of("", "Anna", "Ben", "Clara"),
                List.of(
                        row("Anna's write is", anna, anna, ben, clara),
                        row("Ben's write is", ben, anna, ben, clara),
                        row("Clara's write is", clara, anna, ben, clara)));
    }

    private static List<String> row(String name, VectorClock clock, VectorClock... others) {
        var row = new ArrayList<String>();
        row.add(name);
        for (VectorClock other : others) {
            row.add(clock.compare(other).name().toLowerCase(Locale.ROOT));
        }
        return row;
    }

    private static void hybrid(Scene scene) {
        scene.say(
                "A hybrid clock shows the physical time, unless it has seen a later timestamp. Then it counts on from there.");
        var price = scene.predict("Anna writes 1, Ben reads it and corrects it to 2. What is the price?", "1", "2");
        price.turnsOut(
                String.valueOf(correct(scene, HybridClock::new)),
                "Ben's timestamp is Anna's, plus one. It is also close to the real time: no hybrid clock is further ahead"
                        + " than the fastest physical one.");
        judge(scene);
    }

    private static void bug(Scene scene) {
        scene.say("The same writes with another hybrid clock.");
        correct(scene, ForgetfulHybridClock::new);
        judge(scene);
        scene.findMistake(
                ForgetfulHybridClock.class,
                "The count is always 0. While Ben's physical clock is behind, his write has the same timestamp as the value"
                        + " that he has read, and not a later one.");
    }

    /** Anna writes 1, and Ben reads it and writes 2. Returns what Ben reads then. */
    private static long correct(Scene scene, Function<LongSupplier, StampingClock> clocks) {
        StoreCluster cluster = scene.cluster(3);
        Server fast = cluster.server(1);
        Server exact = cluster.server(2);
        LongSupplier timeOfAnna = millisSinceSet(fast);
        LongSupplier timeOfBen = millisSinceSet(exact);
        fast.clock().drift(PARTS_PER_MILLION);
        fast.clock().jump(SINCE_SET.multipliedBy(PARTS_PER_MILLION).dividedBy(1_000_000)); // gained until now
        Client anna = scene.client("Anna");
        Client ben = scene.client("Ben");
        var prices = new LastWriteWins("price");
        var clockOfBen = clocks.apply(timeOfBen);
        prices.write(anna, fast, clocks.apply(timeOfAnna), 1);
        prices.read(ben, exact, clockOfBen);
        prices.write(ben, exact, clockOfBen, 2);
        return prices.read(ben, exact, clockOfBen);
    }

    private static LongSupplier millisSinceSet(Server machine) {
        long set = machine.clock().nanoTime() - SINCE_SET.toNanos();
        return () -> Duration.ofNanos(machine.clock().nanoTime() - set).toMillis();
    }

    private static void judge(Scene scene) {
        scene.judge(new LinearizabilityChecker(new RegisterModel(), Limits.usual()), "write", "read");
    }
}
