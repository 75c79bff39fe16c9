package io.raftkv.jepsen.checker;

import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.history.History;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * Small histories of transactions on lists. The store that ran them makes mistakes: it loses or reorders an append,
 * reads an old state, or applies a transaction that it reported as failed. About half of the histories are strictly
 * serializable all the same.
 */
final class RandomTransactions {
    private static final List<String> KEYS = List.of("x", "y");

    private final Random random;
    private final Recorder recorder = new Recorder();
    private final List<Map<String, List<Long>>> states = new ArrayList<>(List.of(Map.of()));
    private long last;

    private RandomTransactions(Random random) {
        this.random = random;
    }

    static History of(Random random, int transactions) {
        return new RandomTransactions(random).run(transactions);
    }

    private History run(int transactions) {
        var underWay = new HashMap<Integer, List<List<Object>>>();
        int begun = 0;
        while (begun < transactions || (!underWay.isEmpty() && !happens(10))) {
            int process = random.nextInt(3);
            List<List<Object>> asked = underWay.remove(process);
            if (asked != null) {
                complete(process, asked);
            } else if (begun < transactions) {
                begun++;
                underWay.put(process, steps());
                recorder.invoke(process, "txn", underWay.get(process));
            }
        }
        return recorder.history();
    }

    private List<List<Object>> steps() {
        var steps = new ArrayList<List<Object>>();
        for (int i = 1 + random.nextInt(3); i > 0; i--) {
            String key = KEYS.get(random.nextInt(KEYS.size()));
            steps.add(random.nextBoolean() ? Recorder.append(key, ++last) : Recorder.read(key));
        }
        return steps;
    }

    private void complete(int process, List<List<Object>> asked) {
        boolean isKnown = !happens(3);
        boolean fails = isKnown && happens(6);
        List<List<Object>> answer =
                fails ? !happens(6) ? List.of() : run(asked) : isKnown || random.nextBoolean() ? run(asked) : List.of();
        recorder.event(
                process,
                fails ? EventType.FAIL : isKnown ? EventType.OK : EventType.INFO,
                "txn",
                isKnown && !fails ? answer : null);
    }

    private List<List<Object>> run(List<List<Object>> asked) {
        var lists = new HashMap<>(states.getLast());
        Map<String, List<Long>> seen = happens(10) ? new HashMap<>(states.get(random.nextInt(states.size()))) : lists;
        var answer = new ArrayList<List<Object>>();
        for (List<Object> step : asked) {
            String key = String.valueOf(step.get(1));
            if (step.getFirst().equals("append")) {
                var longer = new ArrayList<>(lists.getOrDefault(key, List.of()));
                if (!happens(12)) {
                    longer.add(happens(12) ? random.nextInt(longer.size() + 1) : longer.size(), (Long) step.getLast());
                }
                lists.put(key, longer);
                answer.add(step);
            } else {
                answer.add(Recorder.read(key, seen.getOrDefault(key, List.of()).toArray(Long[]::new)));
            }
        }
        states.add(lists);
        return answer;
    }

    private boolean happens(int oneIn) {
        return random.nextInt(oneIn) == 0;
    }
}
