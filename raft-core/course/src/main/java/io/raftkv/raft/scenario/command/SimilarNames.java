package io.raftkv.raft.scenario.command;

import io.raftkv.common.EditDistance;
import io.raftkv.raft.scenario.Lesson;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/** Suggests names for a mistyped one. */
final class SimilarNames {

    private static final int MOST = 3;
    private static final int MAX_TYPOS = 3;
    private static final int SHORTEST_PART = 3;

    private SimilarNames() {}

    /** The names of up to three lessons that are most similar to {@code mistyped}. */
    static List<String> to(String mistyped, Collection<Lesson> lessons) {
        return lessons.stream()
                .filter(lesson -> isSimilar(mistyped, lesson))
                .map(Lesson::name)
                .sorted(Comparator.comparingInt(name -> EditDistance.between(mistyped, name)))
                .limit(MOST)
                .toList();
    }

    private static boolean isSimilar(String mistyped, Lesson lesson) {
        String words = lesson.name() + " " + lesson.title().toLowerCase(Locale.ROOT);
        boolean sharesWord = Arrays.stream(mistyped.split("-", -1))
                .anyMatch(word -> word.length() >= SHORTEST_PART && words.contains(word));
        return sharesWord || EditDistance.between(mistyped, lesson.name()) <= MAX_TYPOS;
    }
}
