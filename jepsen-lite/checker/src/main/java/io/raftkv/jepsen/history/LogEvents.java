package io.raftkv.jepsen.history;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Jepsen's log, in which operations stand between the messages of other loggers, some of them several lines long. A
 * line that could be a damaged operation is an error, because a history without it would still be judged.
 */
final class LogEvents implements EventFormat {
    private static final String EXPECTED =
            "a line of a log, and of jepsen.util a process, :invoke, :ok, :fail or :info, a function and a value";

    /** Process, type, function, value and perhaps an error. */
    private static final String OPERATION = ":?(\\w+)\\s+:(\\w+)\\s+:([^\\s:]+)\\s+(\\S.*)";

    /** The loggers that report operations, with {@code " - "}, {@code ": "} or a space before the message. */
    private static final Pattern OF_OPERATIONS = line("\\bjepsen\\.(?:util|print)\\b(?::|\\s+-)?(?:\\s+|$)(.*)");

    private static final Pattern LOGGED = line(OPERATION);

    /** What the message of an operation begins with, even if it is damaged later on. */
    private static final Pattern BEGINS_LIKE_ONE = line("(?:\\d+|:?nemesis)(?:\\s+:.*)?|:?\\w+\\s+:\\w.*|");

    /** An operation without a logger, as in {@code history.txt}. */
    private static final Pattern BARE = line("\\s*(?:\\d+|:?nemesis)\\s+:(?:invoke|ok|fail|info)\\s+:.*");

    /** An operation that has lost what stood before it, or that another logger seems to report. */
    private static final Pattern CONTAINS_ONE =
            line("(?:^|.*\\s)(?:\\d+|:?nemesis)\\s+:(?:invoke|ok|fail|info)\\s+:\\S+\\s.*");

    /** The start of an operation within a line, if the line break before it has been lost. */
    private static final Pattern START_OF_ONE = line("(?:\\d|nemesis)\\s+:(?:invoke|ok|fail|info)\\s+:\\S");

    /** The first line of a message: a level, and then a logger that ends with a dash or a colon. */
    private static final Pattern MESSAGE =
            line(".*\\b(?:TRACE|DEBUG|INFO|WARN|ERROR|FATAL)\\b.*(?:\\s-\\s.*|\\s[\\w.$-]+:(?:\\s.*|$))");

    /** A line of a stack trace. */
    private static final Pattern STACK_TRACE =
            line("(?:\\s+at .*)|(?:\\s*\\.\\.\\. \\d+ (?:more|common frames omitted))"
                    + "|(?:Caused by: .*)|(?:[\\w.$]+(?:Exception|Error)\\b.*)");

    /** The colours of a terminal, as in a copy of what Jepsen has printed. */
    private static final Pattern COLOUR = Pattern.compile("\u001B\\[[0-9;]*m");

    /** What the lines before mean for the next one. */
    private enum Before {
        NOTHING,
        BARE_OPERATION,
        LOGGED_OPERATION,
        OTHER_MESSAGE
    }

    /**
     * Compiles a pattern in which a dot matches all characters of a line. By default, Java treats some rare ones, such
     * as U+2028, as line ends.
     */
    private static Pattern line(String regex) {
        return Pattern.compile(regex, Pattern.UNIX_LINES);
    }

    @Override
    public void read(String text, EventReader events) throws MalformedEventException {
        Before before = Before.NOTHING;
        for (int from = 0; from < text.length(); ) {
            int end = text.indexOf('\n', from);
            int to = end < 0 ? text.length() : end;
            String line = COLOUR.matcher(text.substring(from, to)).replaceAll("");
            if (!line.isBlank()) {
                events.at(from);
                before = read(line, before, events);
            }
            from = to + 1;
        }
    }

    private static Before read(String line, Before before, EventReader events) throws MalformedEventException {
        Matcher ofOperations = OF_OPERATIONS.matcher(line);
        if (ofOperations.find()) {
            String message = ofOperations.group(1).strip();
            Matcher operation = LOGGED.matcher(message);
            if (operation.matches()) {
                events.add(event(operation));
                return Before.LOGGED_OPERATION;
            }
            if (BEGINS_LIKE_ONE.matcher(message).matches()) {
                throw MalformedEventException.expected(EXPECTED, line.substring(ofOperations.start()));
            }
            return Before.OTHER_MESSAGE;
        }
        if (BARE.matcher(line).matches() && (before == Before.NOTHING || before == Before.BARE_OPERATION)) {
            Matcher operation = LOGGED.matcher(line.strip());
            if (!operation.matches()) {
                throw MalformedEventException.expected(EXPECTED, line);
            }
            events.add(event(operation));
            return Before.BARE_OPERATION;
        }
        boolean isOther =
                MESSAGE.matcher(line).matches() || STACK_TRACE.matcher(line).matches();
        if (CONTAINS_ONE.matcher(line).matches() || (!isOther && before != Before.OTHER_MESSAGE)) {
            throw MalformedEventException.expected(EXPECTED, line);
        }
        return Before.OTHER_MESSAGE;
    }

    @Override
    public void write(Event event, StringBuilder to) {
        if (event.key() != null) {
            throw new IllegalArgumentException("Jepsen's log has no place for key " + event.key() + ": write EDN");
        }
        to.append("INFO  jepsen.util - ");
        if (event.isNemesis()) {
            to.append(':').append(Fields.NEMESIS);
        } else {
            to.append(event.process());
        }
        to.append("\t:").append(event.type().text()).append('\t');
        to.append(':').append(event.function()).append('\t');
        String error = event.error();
        if (error != null && event.value() == null && isWithoutValue(event.type())) {
            to.append(':').append(error.replaceAll("[^\\w.-]+", "-"));
        } else {
            EdnText.write(event.value(), to);
        }
    }

    private static Event event(Matcher operation) throws MalformedEventException {
        EventType type = Fields.type(operation.group(2));
        String valueAndReason = operation.group(4);
        if (START_OF_ONE.matcher(valueAndReason).find()) {
            throw MalformedEventException.expected("one operation in a line", "another one in " + valueAndReason);
        }
        var edn = new Edn(valueAndReason);
        Object first = edn.next("a value");
        String rest = valueAndReason.substring(edn.position());
        if (!rest.isEmpty() && !Edn.isBlank(rest.charAt(0))) {
            throw MalformedEventException.expected("a blank after the value", rest);
        }
        boolean isReason = first instanceof Keyword && isWithoutValue(type);
        Object error = isReason ? first : reason(rest);
        return new Event(
                -1,
                Fields.process(operation.group(1)),
                type,
                operation.group(3),
                null,
                isReason ? null : Fields.plain(first),
                Fields.text(error));
    }

    /**
     * The reason after the value, or null if there is none. Jepsen writes it as plain text, which may not be valid EDN.
     */
    private static @Nullable Object reason(String text) {
        if (text.isBlank()) {
            return null;
        }
        try {
            return Edn.parse(text);
        } catch (MalformedEventException plainText) {
            return text.strip();
        }
    }

    /** Whether a keyword in place of the value may say why there is none. */
    private static boolean isWithoutValue(EventType type) {
        return type == EventType.INFO || type == EventType.FAIL;
    }
}
