package io.raftkv.raft.exercise.stage;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Shows why a rule exists: finds the faults after a broken rule that make a client get a wrong answer. */
final class Harm {
    /** What happens first, as {@link Moves}. G is the guilty server, B takes over, and C is cut off then. */
    private static final List<String> OPENINGS = List.of(
            // An answer came too early: what is still on its way is lost.
            "drop",
            // A wrong message takes effect.
            "exchange",
            // A wrong vote makes a second leader, which takes a write.
            "drop; heal; late G B RequestVoteReply; late G C RequestVoteReply; partition B; write C 1; exchange",
            // A write relies on something that G has not saved.
            "partition B; exchange; write C 1; exchange; restart G",
            // G forgets what it has just confirmed.
            "exchange; restart G");

    private static final String TAKEOVER = "; partition C; elect B; read B 1; read B 2; sync B";

    private Harm() {}

    /** The moves to try after a violation, the most promising first. */
    static List<List<String>> continuations(int servers, String guilty) {
        String guiltyNumber = guilty.substring(1);
        var numbers = IntStream.rangeClosed(1, servers)
                .mapToObj(String::valueOf)
                .sorted(Comparator.comparing(number -> !number.equals(guiltyNumber)))
                .toList();
        var all = new ArrayList<List<String>>();
        for (String opening : OPENINGS) {
            for (String cutOff : numbers) {
                numbers.stream()
                        .filter(successor -> !successor.equals(cutOff))
                        .map(successor -> (opening + TAKEOVER)
                                .replace("G", guiltyNumber)
                                .replace("B", successor)
                                .replace("C", cutOff))
                        .forEach(moves -> all.add(List.of(moves.split("; ", -1))));
            }
        }
        return all;
    }

    /**
     * A read that no single store could have answered so, judged only by what the clients sent and heard: its value was known,
     * then a later request saw another one, and only then did the read begin. No value is written twice.
     */
    static Optional<String> in(List<Clients.Request> requests) {
        for (var read : requests) {
            if (!read.type.equals("read") || read.seenValue == Clients.UNKNOWN) {
                continue;
            }
            var sameKey = requests.stream()
                    .filter(other -> other.key == read.key && other.seenValue != Clients.UNKNOWN)
                    .toList();
            int knownAt = read.seenValue == Clients.NO_VALUE
                    ? 0
                    : sameKey.stream()
                            .filter(other -> other.seenValue == read.seenValue)
                            .mapToInt(other -> other.heardAt)
                            .min()
                            .orElseThrow();
            for (var newer : sameKey.reversed()) {
                if (newer.seenValue != read.seenValue && knownAt < newer.sentAt && newer.heardAt < read.sentAt) {
                    return Optional.of(newer + " was answered with " + newer.heard + ", but afterwards " + read
                            + " finds "
                            + (read.seenValue == Clients.NO_VALUE ? "no such key" : "the older value " + read.seenValue)
                            + ".");
                }
            }
        }
        return Optional.empty();
    }
}
