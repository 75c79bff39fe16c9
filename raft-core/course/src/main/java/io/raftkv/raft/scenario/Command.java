package io.raftkv.raft.scenario;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A command for a {@link Store}, as text:
 *
 * <ul>
 *   <li>{@code x=5} sets {@code x};
 *   <li>{@code x+=1} adds to it;
 *   <li>{@code x?=A} sets it only if it does not exist, for example to take a lock;
 *   <li>{@code x-} deletes it;
 *   <li>each of these can have the prefix {@code c7#2}, for the second request of client session {@code c7}.
 * </ul>
 *
 * @param session the client's session, empty for none
 * @param sequence number of the request in its session, 0 for none
 * @param key the key
 * @param operation {@code =}, {@code +=}, {@code ?=} or {@code -}
 * @param value the operand, empty for none
 */
record Command(String session, long sequence, String key, String operation, String value) {

    private static final Pattern TEXT = Pattern.compile(
            "(?:(?<session>\\w+)#(?<sequence>\\d+) )?(?<key>\\w+)(?<operation>\\?=|\\+=|=|-)(?<value>\\w*)");

    static Command parse(String text) {
        Matcher matcher = TEXT.matcher(text);
        if (!matcher.matches()) {
            throw new IllegalArgumentException("not a command: " + text);
        }
        String session = matcher.group("session");
        long sequence = session == null ? 0 : Long.parseLong(matcher.group("sequence"));
        return new Command(
                session == null ? "" : session,
                sequence,
                matcher.group("key"),
                matcher.group("operation"),
                matcher.group("value"));
    }

    boolean hasSession() {
        return !session.isEmpty();
    }
}
