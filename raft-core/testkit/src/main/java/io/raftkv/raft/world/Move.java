package io.raftkv.raft.world;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * One statement of a {@link Script}: a verb and its arguments, such as {@code elect 1 2}.
 *
 * @param line where it stands in its file, from 1; 0 if it has no file
 * @param arguments the words after the verb, in lower case. A comment has one, which is its text
 */
public record Move(int line, Verb verb, List<String> arguments) {

    /** Stands for the server that leads the highest term. */
    static final String LEADER = "leader";

    /** The longest wait. */
    private static final int MAX_MILLIS = 60_000;

    /**
     * The verbs, each with the forms of its arguments. In a form, A and B are servers, a word in lower case stands for itself, and
     * a word that ends with an ellipsis may come any number of times. {@code raft-core/docs/scripts.md} says what they do.
     */
    public enum Verb {
        ELECT("A B…"),
        CAMPAIGN("A B…"),
        SYNC("A B…"),
        COMMIT("A B…"),
        EXCHANGE("A…"),
        RUN("MS"),
        RECOVER("", "MS"),
        WRITE("A"),
        READ("A"),
        ADD("A B"),
        REMOVE("A B"),
        TRANSFER("A", "A B"),
        COMPACT("A"),
        CRASH("A"),
        RESTART("A"),
        SLOW("A"),
        FSYNC("A"),
        PARTITION("GROUP GROUP…"),
        CUT("A B"),
        CONNECT("A B"),
        HEAL(""),
        TIMEOUT("A"),
        WAIT("MS"),
        DELIVER("A B", "A B number N"),
        COPY("A B", "A B number N"),
        DROP("", "A B", "A B number N"),
        SHOW(""),
        EXPECT("leader A", "no leader", "term A N", "commit A N", "log A N…", "voters A N…", "reads N"),
        COMMENT;

        @SuppressWarnings("ImmutableEnumChecker") // List.of
        private final List<String> forms;

        Verb(String... forms) {
            this.forms = List.of(forms);
        }

        /** The verb as a script spells it. */
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }

        /** The ways to write it, such as {@code transfer A B}; none for a comment. */
        public List<String> usages() {
            return forms.stream().map(form -> (word() + " " + form).strip()).toList();
        }
    }

    /** Copies the list. */
    public Move {
        arguments = List.copyOf(arguments);
    }

    /**
     * The move with this text.
     *
     * @throws Script.Invalid if there is none
     */
    public static Move parse(int line, String text) {
        List<String> words = wordsOf(text.toLowerCase(Locale.ROOT));
        List<String> arguments = words.subList(Math.min(1, words.size()), words.size());
        for (Verb verb : Verb.values()) {
            if (verb != Verb.COMMENT && words.indexOf(verb.word()) == 0) {
                if (verb.forms.stream().anyMatch(form -> fits(wordsOf(form), arguments))) {
                    return new Move(line, verb, arguments);
                }
                throw new Script.Invalid(line, "'" + text.strip() + "' is not a move; write " + helpFor(verb));
            }
        }
        List<String> known = Stream.of(Verb.values())
                .filter(verb -> verb != Verb.COMMENT)
                .map(Verb::word)
                .toList();
        throw new Script.Invalid(
                line,
                "'" + text.strip() + "' is not a move; begin it with one of servers, pre-vote, "
                        + String.join(", ", known) + ", or a comment with #");
    }

    private static String helpFor(Verb verb) {
        String forms = String.join(" ", verb.forms);
        return "'" + String.join("' or '", verb.usages()) + "'"
                + (forms.contains("B") ? ", where A and B are servers such as 1" : "")
                + (forms.contains("A") && !forms.contains("B") ? ", where A is a server such as 1" : "")
                + (forms.contains("MS") ? ", where MS is from 1 to " + MAX_MILLIS + " milliseconds" : "")
                + (forms.contains("GROUP") ? ", such as 'partition 12 3'" : "")
                + ". A ; comes before another move, and a # before a comment";
    }

    /** Splits at white space and commas. Regular expressions would make the explorer's page much larger. */
    static List<String> wordsOf(String text) {
        var words = new ArrayList<String>();
        int begin = 0;
        for (int at = 0; at <= text.length(); at++) {
            char sign = at < text.length() ? text.charAt(at) : ' ';
            if (Character.isWhitespace(sign) || Character.isSpaceChar(sign) || sign == ',') {
                if (at > begin) {
                    words.add(text.substring(begin, at));
                }
                begin = at + 1;
            }
        }
        return words;
    }

    private static boolean fits(List<String> form, List<String> arguments) {
        boolean repeats = !form.isEmpty() && form.getLast().endsWith("…");
        if (repeats ? arguments.size() < form.size() - 1 : arguments.size() != form.size()) {
            return false;
        }
        for (int at = 0; at < arguments.size(); at++) {
            String word = arguments.get(at);
            String wanted = form.get(Math.min(at, form.size() - 1)).replace("…", "");
            boolean isRight = switch (wanted) {
                case "A", "B" -> word.equals(LEADER) || serverOf(word) > 0;
                case "N" -> numberOf(word) >= 0;
                case "MS" -> numberOf(word) > 0 && numberOf(word) <= MAX_MILLIS;
                case "GROUP" -> numberOf(word) > 0 && !word.contains("0");
                default -> word.equals(wanted);
            };
            if (!isRight) {
                return false;
            }
        }
        return true;
    }

    /** The server that a word such as 1 or s1 names; negative or 0 for none. */
    static long serverOf(String word) {
        long server = numberOf(word.startsWith("s") ? word.substring(1) : word);
        return server <= 9 ? server : -1;
    }

    /** The value of up to nine digits; -1 for any other word. */
    static int numberOf(String word) {
        boolean isNumber =
                !word.isEmpty() && word.length() <= 9 && word.chars().allMatch(sign -> sign >= '0' && sign <= '9');
        return isNumber ? Integer.parseInt(word) : -1;
    }

    /** The move as a script has it. */
    @Override
    public String toString() {
        return verb == Verb.COMMENT
                ? "# " + arguments.getFirst().replace("\n", "\n# ")
                : (verb.word() + " " + String.join(" ", arguments)).strip();
    }
}
