package io.raftkv.jepsen.lesson.script;

import io.raftkv.jepsen.lesson.Scene;
import io.raftkv.jepsen.lesson.crdt.Mergeable;
import java.util.List;
import java.util.function.UnaryOperator;

/** A process with a copy of a mergeable value. It answers by itself, and tells the others when it can reach them. */
final class CrdtReplica<T extends Mergeable<T>> {

    private final Scene scene;
    private final String name;
    private T value;

    CrdtReplica(Scene scene, String name, T value) {
        this.scene = scene;
        this.name = name;
        this.value = value;
        scene.process(name);
    }

    String name() {
        return name;
    }

    T value() {
        return value;
    }

    /** A user changes the value here. */
    void change(String what, UnaryOperator<T> change) {
        value = change.apply(value);
        scene.happened(name, what + ": " + value);
    }

    /** Sends the value to others, which merge it with theirs. */
    void tell(List<CrdtReplica<T>> others) {
        T told = value;
        for (CrdtReplica<T> other : others) {
            if (other != this) {
                scene.send(name, other.name, String.valueOf(told), () -> other.value = other.value.merge(told));
            }
        }
    }
}
