package io.raftkv.common.command;

import io.raftkv.common.EditDistance;
import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;

/** Finds the flag, command or variable that a mistyped word was probably meant to be. */
public final class SimilarWord {

    private static final int MAX_TYPOS = 3;

    /** With more, every short word would be similar to every other. */
    private static final int CHARACTERS_PER_TYPO = 3;

    /** Shorter parts occur in too many words to be a hint. */
    private static final int SHORTEST_PART = 3;

    private SimilarWord() {}

    /** The word of {@code known} that {@code mistyped} was most likely meant to be; nothing if none is similar. */
    public static Optional<String> to(String mistyped, Collection<String> known) {
        return known.stream()
                .filter(word -> isSimilar(mistyped, word))
                .min(Comparator.comparingInt((String word) -> EditDistance.between(mistyped, word))
                        .thenComparing(Comparator.naturalOrder()));
    }

    private static boolean isSimilar(String mistyped, String word) {
        String one = withoutDashes(mistyped);
        String other = withoutDashes(word);
        boolean isPart =
                Math.min(one.length(), other.length()) >= SHORTEST_PART && (one.contains(other) || other.contains(one));
        int typos = Math.clamp(one.length() / CHARACTERS_PER_TYPO, 1, MAX_TYPOS);
        return isPart || EditDistance.between(one, other) <= typos;
    }

    private static String withoutDashes(String word) {
        return word.replaceFirst("^-+", "");
    }
}
