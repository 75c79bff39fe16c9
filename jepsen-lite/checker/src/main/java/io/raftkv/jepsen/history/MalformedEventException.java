package io.raftkv.jepsen.history;

/** A part of a file is not an event. The message says what was expected; the {@link EventReader} knows the line. */
final class MalformedEventException extends Exception {
    private static final long serialVersionUID = 1;
    private static final int SHOWN = 40;

    /** Joins characters in emoji, so it is not an error. */
    private static final int ZERO_WIDTH_JOINER = 0x200D;

    private MalformedEventException(String message) {
        super(message);
    }

    /**
     * Makes the message "expected this, but found that".
     *
     * @param found what is there instead; only the beginning of its first line is shown
     */
    static MalformedEventException expected(String what, String found) {
        String line = found.lines().findFirst().orElse("").strip();
        String shown = line.length() <= SHOWN ? line : line.substring(0, SHOWN) + "...";
        return new MalformedEventException("expected " + what + ", but found "
                + (shown.isEmpty() ? "the end of the line" : shown) + invisibleIn(line));
    }

    /** Names the first invisible character, because it may be the cause and the reader cannot see it. */
    private static String invisibleIn(String line) {
        return line.codePoints()
                .filter(MalformedEventException::isInvisible)
                .mapToObj(c -> ", with the invisible character U+%04X (%s)".formatted(c, Character.getName(c)))
                .findFirst()
                .orElse("");
    }

    private static boolean isInvisible(int c) {
        return c != ' '
                && c != '\t'
                && c != ZERO_WIDTH_JOINER
                && (Character.isISOControl(c) || Character.isSpaceChar(c) || Character.getType(c) == Character.FORMAT);
    }
}
