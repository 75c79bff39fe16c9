package io.raftkv.jepsen.history;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads a text that holds values of EDN, one after the other. Numbers become Long, BigInteger or BigDecimal; lists and
 * sets become lists; and ratios, symbols and characters become text, because a history needs only to compare them. A
 * tag is skipped and its value kept.
 */
final class Edn {

    /** Deeper data is no event, and would end in a stack overflow. */
    private static final int DEEPEST = 256;

    private static final Pattern WHOLE = Pattern.compile("[+-]?(?:0|[1-9]\\d*)N?");
    private static final Pattern FRACTION = Pattern.compile("[+-]?(?:0|[1-9]\\d*)(?:\\.\\d*)?(?:[eE][+-]?\\d{1,9})?M?");

    /** Ratios, and the hexadecimal numbers with which Clojure prints objects. */
    private static final Pattern OTHER_NUMBER = Pattern.compile("[+-]?\\d+/\\d+|0[xX][0-9a-fA-F]+");

    private final String text;
    private int at;
    private int depth;
    private int failedAt = -1;

    Edn(String text) {
        this.text = text;
    }

    /** The one value that a text holds. */
    static @Nullable Object parse(String text) throws MalformedEventException {
        var edn = new Edn(text);
        Object value = edn.value("a value");
        edn.end();
        return value;
    }

    /** Where the next value begins, once {@link #isAtEnd} has been asked. */
    int position() {
        return at;
    }

    /** Skips blanks, comments and discarded values; then says whether there is nothing more. */
    boolean isAtEnd() throws MalformedEventException {
        skipBlanks();
        return isExhausted();
    }

    /**
     * Where an error is.
     *
     * @param start of the event that was being read, which is the place if the error is not one of syntax, or if
     *     something is missing at the end
     */
    int placeOfError(int start) {
        return failedAt < 0 || failedAt == text.length() ? start : failedAt;
    }

    /** Steps into a vector or a list, if one begins here. */
    boolean opensVector() throws MalformedEventException {
        skipBlanks();
        boolean begins = !isExhausted() && (text.charAt(at) == '[' || text.charAt(at) == '(');
        if (begins) {
            at++;
        }
        return begins;
    }

    /** Steps out of the vector or list, if it ends here. */
    boolean closesVector() throws MalformedEventException {
        return ends(']') || ends(')');
    }

    /** Reads the next value. */
    @Nullable
    Object next(String what) throws MalformedEventException {
        return value(what);
    }

    /** Checks that nothing follows on this line but blanks and a comment. */
    void endLine() throws MalformedEventException {
        while (!isExhausted() && text.charAt(at) != '\n' && isBlank(text.charAt(at))) {
            at++;
        }
        if (!isExhausted() && text.charAt(at) != '\n' && text.charAt(at) != ';') {
            throw expected("the end of the line");
        }
    }

    /** Checks that nothing follows. */
    void end() throws MalformedEventException {
        if (!isAtEnd()) {
            throw expected("the end of the line");
        }
    }

    private @Nullable Object value(String what) throws MalformedEventException {
        skipBlanks();
        if (isExhausted()) {
            throw expected(what);
        }
        char c = text.charAt(at);
        return switch (c) {
            case '"' -> string();
            case ':' -> {
                at++;
                yield new Keyword(word("the name of a keyword"));
            }
            case '[' -> list(']');
            case '(' -> list(')');
            case '{' -> map();
            case '#' -> tagged();
            case '\\' -> character();
            default -> atom(what);
        };
    }

    /** Sets, special numbers such as {@code ##Inf}, patterns, and values with a tag. */
    private @Nullable Object tagged() throws MalformedEventException {
        at++;
        char c = isExhausted() ? ' ' : text.charAt(at);
        if (c == '{') {
            var set = list('}');
            set.sort(Comparator.comparing(String::valueOf)); // equal sets may be printed in different orders
            return set;
        }
        if (c == '"') {
            return pattern();
        }
        if (c == '#') {
            at++;
            return word("Inf, -Inf or NaN");
        }
        word("a tag");
        enter();
        Object value = value("a value after its tag");
        depth--;
        return value;
    }

    private String character() throws MalformedEventException {
        int from = ++at;
        if (isExhausted()) {
            throw expected("a character");
        }
        at += Character.charCount(text.codePointAt(at));
        while (!isExhausted() && isOfWord(text.charAt(at))) {
            at++;
        }
        String name = text.substring(from, at);
        if (name.codePointCount(0, name.length()) == 1) {
            return name;
        }
        return switch (name) {
            case "newline" -> "\n";
            case "space" -> " ";
            case "tab" -> "\t";
            case "return" -> "\r";
            case "formfeed" -> "\f";
            case "backspace" -> "\b";
            default -> {
                if (name.matches("u[0-9a-fA-F]{4}")) {
                    yield Character.toString(Integer.parseInt(name.substring(1), 16));
                }
                at = from;
                throw expected("a character such as \\a, \\newline or \\u0041");
            }
        };
    }

    private @Nullable Object atom(String what) throws MalformedEventException {
        int from = at;
        String word = word(what);
        return switch (word) {
            case "nil" -> null;
            case "true" -> true;
            case "false" -> false;
            default -> {
                String meant = constantLike(word);
                if (meant != null) {
                    at = from;
                    throw expected(meant);
                }
                boolean isNumber = Character.isDigit(word.charAt(word.length() > 1 && isSign(word.charAt(0)) ? 1 : 0));
                Object value = isNumber ? number(word) : word;
                if (value == null) {
                    at = from;
                    throw expected(what);
                }
                yield value;
            }
        };
    }

    /**
     * The constant that a word such as {@code null} or {@code True} probably stands for, or null. EDN would read such a
     * word as a symbol, so a missing value would become a text.
     */
    private static @Nullable String constantLike(String word) {
        return switch (word.toLowerCase(Locale.ROOT)) {
            case "nil", "null", "none" -> "nil";
            case "true" -> "true";
            case "false" -> "false";
            default -> null;
        };
    }

    private static boolean isSign(char c) {
        return c == '+' || c == '-';
    }

    /** The number that a word stands for; null if it is none. */
    private static @Nullable Object number(String word) {
        if (WHOLE.matcher(word).matches()) {
            var number = new BigInteger(word.endsWith("N") ? word.substring(0, word.length() - 1) : word);
            return number.bitLength() < Long.SIZE ? (Object) number.longValue() : number;
        }
        if (FRACTION.matcher(word).matches()) {
            return new BigDecimal(word.endsWith("M") ? word.substring(0, word.length() - 1) : word)
                    .stripTrailingZeros();
        }
        return OTHER_NUMBER.matcher(word).matches() ? word : null;
    }

    private List<@Nullable Object> list(char end) throws MalformedEventException {
        at++;
        enter();
        var items = new ArrayList<@Nullable Object>();
        while (!ends(end)) {
            items.add(value("a value or " + end));
        }
        depth--;
        return items;
    }

    private Map<@Nullable Object, @Nullable Object> map() throws MalformedEventException {
        at++;
        enter();
        var entries = new LinkedHashMap<@Nullable Object, @Nullable Object>();
        while (!ends('}')) {
            skipBlanks();
            int from = at;
            Object key = value("a key or }");
            if (entries.containsKey(key)) {
                at = from;
                throw expected("each key of a map once");
            }
            Object value = value("a value");
            entries.put(key, value);
        }
        depth--;
        return entries;
    }

    private void enter() throws MalformedEventException {
        if (++depth > DEEPEST) {
            throw expected("data nested at most " + DEEPEST + " deep");
        }
    }

    private boolean ends(char end) throws MalformedEventException {
        skipBlanks();
        if (!isExhausted() && text.charAt(at) == end) {
            at++;
            return true;
        }
        return false;
    }

    private String string() throws MalformedEventException {
        int from = at;
        var string = new StringBuilder();
        for (at++; !isExhausted() && text.charAt(at) != '"'; at++) {
            char c = text.charAt(at);
            string.append(c == '\\' ? escaped() : c);
        }
        if (isExhausted()) {
            at = from;
            throw expected("the closing \" of a string");
        }
        at++;
        return string.toString();
    }

    /** A regular expression as it is written. Its backslashes are its own, and only keep a quotation mark from ending it. */
    private String pattern() throws MalformedEventException {
        int end = at + 1;
        while (end < text.length() && text.charAt(end) != '"') {
            end += text.charAt(end) == '\\' ? 2 : 1;
        }
        if (end >= text.length()) {
            throw expected("the closing \" of a regular expression");
        }
        String pattern = text.substring(at + 1, end);
        at = end + 1;
        return pattern;
    }

    private char escaped() throws MalformedEventException {
        at++;
        char c = isExhausted() ? 0 : text.charAt(at);
        if (c == 'u') {
            String digits = text.substring(at + 1, Math.min(at + 5, text.length()));
            if (digits.matches("[0-9a-fA-F]{4}")) {
                at += 4;
                return (char) Integer.parseInt(digits, 16);
            }
        }
        return switch (c) {
            case 'n' -> '\n';
            case 'r' -> '\r';
            case 't' -> '\t';
            case 'b' -> '\b';
            case 'f' -> '\f';
            case '"', '\\' -> c;
            default -> throw expected("an escape such as \\n, \\\" or \\u0041");
        };
    }

    private String word(String what) throws MalformedEventException {
        int from = at;
        while (!isExhausted() && isOfWord(text.charAt(at))) {
            at++;
        }
        if (from == at) {
            throw expected(what);
        }
        return text.substring(from, at);
    }

    private static boolean isOfWord(char c) {
        return Character.isLetterOrDigit(c)
                || Character.getType(c) == Character.NON_SPACING_MARK
                || "*+!-_?.<>=/$%&|':#@~^`".indexOf(c) >= 0;
    }

    static boolean isBlank(char c) {
        return c == ',' || Character.isWhitespace(c) || Character.isSpaceChar(c);
    }

    private void skipBlanks() throws MalformedEventException {
        while (!isExhausted()) {
            char c = text.charAt(at);
            if (c == ';') {
                int end = text.indexOf('\n', at);
                at = end < 0 ? text.length() : end;
            } else if (text.startsWith("#_", at)) {
                at += 2;
                enter();
                value("a value to discard");
                depth--;
            } else if (isBlank(c)) {
                at++;
            } else {
                return;
            }
        }
    }

    private boolean isExhausted() {
        return at >= text.length();
    }

    private MalformedEventException expected(String what) {
        failedAt = at;
        if (isExhausted()) {
            return MalformedEventException.expected(what, "");
        }
        int column = at - text.lastIndexOf('\n', at - 1);
        return MalformedEventException.expected(
                what + " in column " + column, text.substring(at, Math.min(at + 200, text.length())));
    }
}
