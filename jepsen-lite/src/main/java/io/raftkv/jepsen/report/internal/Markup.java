package io.raftkv.jepsen.report.internal;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Builds HTML that is also well-formed XML, because every element is closed and all text is escaped here. Attributes
 * are given as alternating names and values.
 */
final class Markup {

    private final StringBuilder out = new StringBuilder();
    private final Deque<String> openElements = new ArrayDeque<>();

    /** A page of HTML. */
    Markup() {
        this("<!DOCTYPE html>\n");
    }

    /** Another document, which begins with {@code prolog}. */
    Markup(String prolog) {
        out.append(prolog);
    }

    Markup open(String element, String... attributes) {
        startTag(element, attributes).append('>');
        openElements.push(element);
        return this;
    }

    /** Closes the element opened last. */
    Markup close() {
        out.append("</").append(openElements.pop()).append(">\n");
        return this;
    }

    Markup text(String text) {
        escape(text);
        return this;
    }

    Markup element(String element, String text, String... attributes) {
        return open(element, attributes).text(text).close();
    }

    /** Adds an element that never has content, such as {@code meta} or {@code path}. */
    Markup empty(String element, String... attributes) {
        startTag(element, attributes).append("/>\n");
        return this;
    }

    /**
     * Adds the content of {@code style} or {@code script}, which HTML does not unescape. It is our own and contains no
     * markup characters.
     */
    Markup verbatim(String text) {
        if (text.indexOf('<') >= 0 || text.indexOf('&') >= 0) {
            throw new IllegalArgumentException("a style sheet or script with < or & would not be well-formed XML");
        }
        out.append(text);
        return this;
    }

    /** Adds one of our own scripts, which may contain any sign. HTML takes the marks around it for comments. */
    Markup script(String code) {
        open("script");
        out.append("//<![CDATA[\n").append(code).append("\n//]]>");
        return close();
    }

    private StringBuilder startTag(String element, String... attributes) {
        out.append('<').append(element);
        for (int at = 0; at < attributes.length; at += 2) {
            out.append(' ').append(attributes[at]).append("=\"");
            escape(attributes[at + 1]);
            out.append('"');
        }
        return out;
    }

    private void escape(String text) {
        text.codePoints().forEach(this::escape);
    }

    private void escape(int character) {
        switch (character) {
            case '<' -> out.append("&lt;");
            case '>' -> out.append("&gt;");
            case '&' -> out.append("&amp;");
            case '"' -> out.append("&quot;");
            case '\'' -> out.append("&#39;");
            case '\n', '\t' -> out.appendCodePoint(character);
            default -> out.appendCodePoint(visible(character));
        }
    }

    /** Replaces control characters by their symbols, because XML does not allow them, not even escaped. */
    private static int visible(int character) {
        if (character < ' ') {
            return 0x2400 + character;
        }
        boolean allowed = character < Character.MIN_SURROGATE || character > Character.MAX_SURROGATE;
        return allowed && character != 0x7f && character != 0xfffe && character != 0xffff ? character : 0xfffd;
    }

    /** The complete document. All elements must be closed. */
    @Override
    public String toString() {
        if (!openElements.isEmpty()) {
            throw new IllegalStateException("not closed: " + openElements);
        }
        return out.toString();
    }
}
