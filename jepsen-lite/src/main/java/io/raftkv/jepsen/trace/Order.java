package io.raftkv.jepsen.trace;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The turns of one run, in an order in which they can have happened. The page's {@code order.js} follows the same rules.
 *
 * @param isByMessages whether the times and the order of the lines contradicted the messages
 */
record Order(List<Turn> turns, boolean isByMessages) {

    /** How often a message is sent in the whole run, and how often it has been sent and received so far. */
    private static final class Copies {
        int all;
        int sent;
        int received;
    }

    /** Merges the turns of files by their times, or by their messages if the times cannot be right. */
    static Order of(List<List<Turn>> files) {
        List<Turn> byTime = merged(files, Comparator.comparingDouble(Turn::now), turn -> {});
        return isImpossible(byTime) ? new Order(byMessages(byTime), true) : new Order(byTime, false);
    }

    /** Whether a message arrives before it is sent. */
    private static boolean isImpossible(List<Turn> turns) {
        Set<String> unsent = new HashSet<>();
        turns.forEach(turn -> unsent.addAll(turn.messages().sent()));
        for (Turn turn : turns) {
            turn.messages().sent().forEach(unsent::remove);
            if (unsent.contains(turn.messages().received()) && !turn.messages().mayBeRepeated()) {
                return true;
            }
        }
        return false;
    }

    /**
     * Each server keeps its order, and a message is sent before it arrives. Otherwise lower terms come first, then
     * arrivals.
     */
    private static List<Turn> byMessages(List<Turn> turns) {
        Map<String, Copies> messages = new HashMap<>();
        for (Turn turn : turns) {
            turn.messages().sent().forEach(message -> copiesOf(message, messages).all++);
        }
        Comparator<Turn> first = Comparator.comparingInt(
                        (Turn turn) -> waiting(copiesOf(turn.messages().received(), messages)))
                .thenComparingLong(Turn::term)
                .thenComparing(turn -> turn.messages().received().isEmpty());
        var servers =
                turns.stream().collect(Collectors.groupingBy(Turn::server, LinkedHashMap::new, Collectors.toList()));
        return merged(servers.values(), first, turn -> {
            turn.messages().sent().forEach(message -> copiesOf(message, messages).sent++);
            copiesOf(turn.messages().received(), messages).received++;
        });
    }

    private static Copies copiesOf(String message, Map<String, Copies> messages) {
        return messages.computeIfAbsent(message, _ -> new Copies());
    }

    /** 0 if a message can arrive now, 1 if only as a duplicate of a copy that has arrived, and 2 if it is not sent yet. */
    private static int waiting(Copies copies) {
        if (copies.sent > copies.received || copies.sent == copies.all) {
            return 0;
        }
        return copies.sent > 0 ? 1 : 2;
    }

    /** Each list keeps its order. If turns are equal, the earlier list comes first. */
    private static List<Turn> merged(Collection<List<Turn>> lists, Comparator<Turn> first, Consumer<Turn> taken) {
        List<Deque<Turn>> queues = new ArrayList<>();
        lists.stream().filter(list -> !list.isEmpty()).forEach(list -> queues.add(new ArrayDeque<>(list)));
        var merged = new ArrayList<Turn>();
        while (!queues.isEmpty()) {
            Turn next = Collections.min(queues, Comparator.comparing(Deque::getFirst, first))
                    .removeFirst();
            queues.removeIf(Deque::isEmpty);
            taken.accept(next);
            merged.add(next);
        }
        return merged;
    }
}
