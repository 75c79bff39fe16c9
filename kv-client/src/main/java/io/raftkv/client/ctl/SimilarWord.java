package io.raftkv.client.ctl;

import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;

/** Finds the flag, command or variable that a mistyped word was probably meant to be. */
public final class SimilarWord {

    private static final int MOST_MISTAKES = 3;

    /** With more, every short word would be similar to every other. */
    private static final int CHARACTERS_PER_MISTAKE = 3;

    /** Shorter parts occur in too many words to be a hint. */
    private static final int SHORTEST_PART = 3;

    private SimilarWord() {}

    /** The word of {@code known} that {@code mistyped} was most likely meant to be; nothing if none is similar. */
    public static Optional<String> to(String mistyped, Collection<String> known) {
        return known.stream()
                .filter(word -> isSimilar(mistyped, word))
                .min(Comparator.comparingInt((String word) -> distance(mistyped, word))
                        .thenComparing(Comparator.naturalOrder()));
    }

    private static boolean isSimilar(String mistyped, String word) {
        String one = withoutDashes(mistyped);
        String other = withoutDashes(word);
        boolean isPart =
                Math.min(one.length(), other.length()) >= SHORTEST_PART && (one.contains(other) || other.contains(one));
        int mistakes = Math.clamp(one.length() / CHARACTERS_PER_MISTAKE, 1, MOST_MISTAKES);
        return isPart || distance(one, other) <= mistakes;
    }

    private static String withoutDashes(String word) {
        return word.replaceFirst("^-+", "");
    }

    /**
     * How many characters must be typed, deleted, replaced or swapped with the next to turn one word into the other
     * (Damerau).
     */
    private static int distance(String one, String other) {
        var distances = new int[one.length() + 1][other.length() + 1];
        for (int i = 0; i <= one.length(); i++) {
            for (int j = 0; j <= other.length(); j++) {
                distances[i][j] = Math.max(i, j); // Exact if one of the words is empty, otherwise an upper bound.
                if (i > 0 && j > 0) {
                    int replaced = distances[i - 1][j - 1] + (one.charAt(i - 1) == other.charAt(j - 1) ? 0 : 1);
                    int typed = 1 + Math.min(distances[i - 1][j], distances[i][j - 1]);
                    distances[i][j] = Math.min(replaced, typed);
                }
                if (i > 1
                        && j > 1
                        && one.charAt(i - 1) == other.charAt(j - 2)
                        && one.charAt(i - 2) == other.charAt(j - 1)) {
                    distances[i][j] = Math.min(distances[i][j], distances[i - 2][j - 2] + 1);
                }
            }
        }
        return distances[one.length()][other.length()];
    }
}
