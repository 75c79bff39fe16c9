package io.raftkv.jepsen.history;

import com.google.gson.JsonParseException;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonWriter;
import com.google.gson.stream.MalformedJsonException;
import java.io.EOFException;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.Map;

/** JSON objects with the names that Jepsen uses in EDN, each on lines of its own, or all of them in one array. */
final class JsonEvents implements EventFormat {
    private static final String EXAMPLE =
            "a JSON object such as {\"process\":0,\"type\":\"invoke\",\"f\":\"read\",\"value\":null}";

    @Override
    public void read(String text, EventReader events) throws MalformedEventException {
        int at = afterBlanks(text, 0);
        boolean isInArray = text.startsWith("[", at);
        boolean isClosed = false;
        if (isInArray) {
            at = afterBlanks(text, at + 1);
            isClosed = text.startsWith("]", at);
        }
        while (at < text.length() && !isClosed) {
            events.at(at);
            int end = endOfObject(text, at);
            events.add(event(text.substring(at, end)));
            at = end;
            if (isInArray) {
                at = afterBlanks(text, at);
                isClosed = text.startsWith("]", at);
                if (!isClosed && !text.startsWith(",", at)) {
                    events.at(at);
                    throw MalformedEventException.expected(", or ] after an event", text.substring(at));
                }
                at = isClosed ? at : afterBlanks(text, at + 1);
            } else {
                at = afterLine(text, at);
            }
        }
        if (isInArray) {
            at = afterBlanks(text, Math.min(text.length(), at + 1));
            if (!isClosed || at < text.length()) {
                events.at(at);
                throw MalformedEventException.expected(
                        isClosed ? "nothing after the array" : "the closing ] of the array", text.substring(at));
            }
        }
    }

    private static int afterBlanks(String text, int from) {
        int at = from;
        while (at < text.length() && Character.isWhitespace(text.charAt(at))) {
            at++;
        }
        return at;
    }

    /** The next event, on a later line. */
    private static int afterLine(String text, int from) throws MalformedEventException {
        int at = afterBlanks(text, from);
        if (at < text.length() && text.substring(from, at).indexOf('\n') < 0) {
            throw MalformedEventException.expected("the end of the line after the object", text.substring(at));
        }
        return at;
    }

    /** Where the brackets that open here are closed; the end of the text if they are not. */
    private static int endOfObject(String text, int from) throws MalformedEventException {
        if (!text.startsWith("{", from)) {
            throw MalformedEventException.expected(EXAMPLE, text.substring(from));
        }
        int depth = 0;
        boolean isInString = false;
        for (int at = from; at < text.length(); at++) {
            char c = text.charAt(at);
            if (isInString) {
                at += c == '\\' ? 1 : 0;
                isInString = c != '"';
            } else if (c == '"') {
                isInString = true;
            } else if (c == '{' || c == '[') {
                depth++;
            } else if ((c == '}' || c == ']') && --depth == 0) {
                return at + 1;
            }
        }
        return text.length();
    }

    private static Event event(String text) throws MalformedEventException {
        try (var json = new JsonReader(new StringReader(text))) {
            json.setStrictness(Strictness.STRICT);
            if (!(PlainJson.value(json) instanceof Map<?, ?> fields)) {
                throw MalformedEventException.expected(EXAMPLE, text);
            }
            return Fields.event(fields);
        } catch (EOFException e) {
            throw MalformedEventException.expected("the rest of a JSON object", "");
        } catch (MalformedJsonException | JsonParseException | IllegalStateException e) {
            throw MalformedEventException.expected(EXAMPLE, text);
        } catch (IOException e) {
            throw new UncheckedIOException("a string cannot fail to be read", e);
        }
    }

    @Override
    public void write(Event event, StringBuilder to) {
        var text = new StringWriter();
        try (var json = new JsonWriter(text)) {
            json.beginObject();
            if (event.timeNanos() >= 0) {
                json.name(Fields.TIME).value(event.timeNanos());
            }
            json.name(Fields.PROCESS);
            if (event.isNemesis()) {
                json.value(Fields.NEMESIS);
            } else {
                json.value(event.process());
            }
            json.name(Fields.TYPE).value(event.type().text());
            json.name(Fields.FUNCTION).value(event.function());
            if (event.key() != null) {
                json.name(Fields.KEY).value(event.key());
            }
            json.name(Fields.VALUE);
            PlainJson.write(event.value(), json);
            if (event.error() != null) {
                json.name(Fields.ERROR).value(event.error());
            }
            if (event.node() != null) {
                json.name(Fields.NODE).value(event.node());
            }
            json.endObject();
        } catch (IOException e) {
            throw new UncheckedIOException("a string cannot fail to be written", e);
        }
        to.append(text);
    }
}
