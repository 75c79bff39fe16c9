package io.raftkv.jepsen.lesson.show;

import java.util.ArrayList;
import java.util.List;

/** Breaks text into lines between words. */
final class Wrapped {

    private Wrapped() {}

    /** The lines of a text with paragraphs, which are separated by an empty line. */
    static List<String> paragraphs(String text, int width) {
        var lines = new ArrayList<String>();
        for (String paragraph : text.strip().split("\\n\\s*\\n", -1)) {
            if (!lines.isEmpty()) {
                lines.add("");
            }
            lines.addAll(line(paragraph.replaceAll("\\s+", " "), width));
        }
        return lines;
    }

    /** One long line, broken where necessary. A word that is longer than a line is not broken. */
    static List<String> line(String text, int width) {
        var lines = new ArrayList<String>();
        String rest = text;
        while (rest.length() > width) {
            int blank = rest.lastIndexOf(' ', width);
            int end = blank > 0 ? blank : rest.indexOf(' ', width);
            if (end < 0) {
                break;
            }
            lines.add(rest.substring(0, end));
            rest = rest.substring(end + 1);
        }
        lines.add(rest);
        return lines;
    }
}
