package io.raftkv.jepsen.history;

/**
 * A keyword of EDN.
 *
 * @param name without its colon
 */
record Keyword(String name) {

    /** Whether a text could be read back if it were written as a keyword. */
    static boolean fits(String name) {
        return !name.isEmpty()
                && name.chars().allMatch(c -> Character.isLetterOrDigit(c) || "*+!-_?.<>=/$%&".indexOf(c) >= 0);
    }

    @Override
    public String toString() {
        return ':' + name;
    }
}
