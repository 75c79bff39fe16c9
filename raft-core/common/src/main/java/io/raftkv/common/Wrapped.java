package io.raftkv.common;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Breaks text into lines between words, and within a word only if the word is longer than a line. */
public final class Wrapped {

    private static final Pattern BETWEEN_PARAGRAPHS = Pattern.compile("\\n\\s*\\n");

    private Wrapped() {}

    /** The lines of a text, none longer than {@code width}. Keeps the empty lines between paragraphs. */
    public static List<String> paragraphs(String text, int width) {
        var lines = new ArrayList<String>();
        for (String paragraph : BETWEEN_PARAGRAPHS.split(text.strip(), -1)) {
            if (!lines.isEmpty()) {
                lines.add("");
            }
            lines.addAll(lines(paragraph.replaceAll("\\s+", " ").strip(), width));
        }
        return lines;
    }

    /** The lines of one paragraph. Keeps repeated spaces. */
    public static List<String> lines(String text, int width) {
        var lines = new ArrayList<String>();
        String rest = text;
        while (rest.length() > width) {
            int blank = rest.lastIndexOf(' ', width);
            int end = blank > 0 ? blank : width;
            lines.add(rest.substring(0, end).stripTrailing());
            rest = rest.substring(end).strip();
        }
        lines.add(rest);
        return lines;
    }
}
