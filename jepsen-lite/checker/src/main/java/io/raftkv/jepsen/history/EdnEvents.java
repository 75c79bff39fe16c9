package io.raftkv.jepsen.history;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Maps of EDN, each on lines of its own, or all of them in one vector or list. */
final class EdnEvents implements EventFormat {
    private static final String EXAMPLE = "a map such as {:process 0, :type :invoke, :f :read}";

    @Override
    public void read(String text, EventReader events) throws MalformedEventException {
        var edn = new Edn(text);
        int start = 0;
        try {
            boolean isInVector = edn.opensVector();
            while (isInVector ? !edn.closesVector() : !edn.isAtEnd()) {
                start = edn.position();
                Event event = event(edn.next(isInVector ? "another event or ]" : EXAMPLE));
                if (!isInVector) {
                    edn.endLine();
                }
                events.at(start);
                events.add(event);
            }
            edn.end();
        } catch (MalformedEventException e) {
            events.at(edn.placeOfError(start));
            throw e;
        }
    }

    private static Event event(@Nullable Object value) throws MalformedEventException {
        if (!(value instanceof Map<?, ?> map)) {
            throw MalformedEventException.expected(EXAMPLE, String.valueOf(value));
        }
        var fields = new HashMap<String, @Nullable Object>();
        map.forEach((key, field) -> fields.put(key instanceof Keyword word ? word.name() : String.valueOf(key), field));
        return Fields.event(fields);
    }

    @Override
    public void write(Event event, StringBuilder to) {
        to.append('{');
        if (event.timeNanos() >= 0) {
            to.append(":time ").append(event.timeNanos()).append(", ");
        }
        to.append(":process ");
        if (event.isNemesis()) {
            to.append(':').append(Fields.NEMESIS);
        } else {
            to.append(event.process());
        }
        to.append(", :type :").append(event.type().text()).append(", :f ");
        EdnText.writeName(event.function(), to);
        if (event.key() != null) {
            EdnText.write(event.key(), to.append(", :key "));
        }
        EdnText.write(event.value(), to.append(", :value "));
        if (event.error() != null) {
            EdnText.write(event.error(), to.append(", :error "));
        }
        if (event.node() != null) {
            EdnText.write(event.node(), to.append(", :node "));
        }
        to.append('}');
    }
}
