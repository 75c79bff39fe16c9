package io.raftkv.jepsen.lesson.script;

import io.raftkv.jepsen.lesson.Lesson;
import java.util.List;

/** All lessons, in the best order for reading. */
public final class Lessons {

    /** The lessons; each can be played any number of times. */
    public static final List<Lesson> ALL = List.of(
            new ReplicationLag(),
            new ExactlyOnceDelivery(),
            new TwoStores(),
            new Clocks(),
            new MergeOrAgree(),
            new CapAndPacelc(),
            new Partitioning());

    private Lessons() {}
}
