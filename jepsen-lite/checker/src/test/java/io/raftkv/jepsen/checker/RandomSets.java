package io.raftkv.jepsen.checker;

import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.history.History;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * Small histories of a set to which each element is added once, by a store that sometimes loses, repeats or delays an
 * element.
 */
final class RandomSets {

    /** The argument that stands for a read. */
    private static final long READ = 0;

    private RandomSets() {}

    static History of(Random random, int operations) {
        var recorder = new Recorder();
        List<Long> set = new ArrayList<>();
        Map<Integer, Long> underWay = new HashMap<>();
        int begun = 0;
        while (begun < operations || (!underWay.isEmpty() && random.nextInt(10) > 0)) {
            int process = random.nextInt(3);
            Long element = underWay.remove(process);
            if (element == null && begun < operations) {
                begun++;
                underWay.put(process, random.nextBoolean() ? READ : begun);
                boolean isRead = underWay.get(process) == READ;
                recorder.invoke(process, isRead ? "read" : "add", isRead ? null : underWay.get(process));
                if (!isRead && random.nextInt(3) == 0) {
                    set.add(underWay.get(process));
                }
            } else if (element != null && element == READ) {
                recorder.ok(process, "read", shown(set, random));
            } else if (element != null) {
                EventType type = EventType.values()[1 + random.nextInt(3)];
                if (type != EventType.FAIL && !set.contains(element) && random.nextInt(6) > 0) {
                    set.add(element);
                }
                recorder.event(process, type, "add", null);
            }
        }
        return recorder.history();
    }

    private static List<Long> shown(List<Long> set, Random random) {
        var shown = new ArrayList<>(set);
        if (!set.isEmpty() && random.nextInt(6) == 0) {
            shown.remove(random.nextInt(shown.size()));
        }
        if (!set.isEmpty() && random.nextInt(20) == 0) {
            shown.add(set.getFirst());
        }
        return shown;
    }
}
