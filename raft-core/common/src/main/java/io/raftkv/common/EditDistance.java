package io.raftkv.common;

/** Measures how far a mistyped word is from a known one, for suggestions. */
public final class EditDistance {

    private EditDistance() {}

    /**
     * How many characters must be typed, deleted, replaced or swapped with the next to turn one word into the other
     * (Damerau).
     */
    public static int between(String one, String other) {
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
