package io.raftkv.jepsen.report.internal;

import io.raftkv.jepsen.history.Event;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.report.Finding;
import io.raftkv.jepsen.report.ReportInput;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Gives each server one name in a report. Faults call the first one S1, but a process is named n1, or with Maelstrom's numbering n0. */
record ServerNames(int first) {
    private static final Pattern OF_FAULTS = Pattern.compile("\\bS(\\d{1,3})\\b");

    /** The input with the names of the processes, if it has their logs. The operations of clients stay as they are. */
    static ReportInput unified(ReportInput input) {
        if (input.logs().keySet().stream().noneMatch(name -> name.matches("n\\d+"))) {
            return input;
        }
        var names = new ServerNames(input.logs().containsKey("n0") ? 0 : 1);
        return new ReportInput(
                names.in(input.title()),
                input.findings().stream().map(names::in).toList(),
                input.configuration(),
                input.reproduction(),
                input.furtherCommands(),
                new History(input.history().events().stream().map(names::in).toList()),
                input.messageDiagram(),
                input.recording(),
                input.logs(),
                input.versions());
    }

    private String in(String text) {
        return OF_FAULTS.matcher(text).replaceAll(server -> "n" + (Integer.parseInt(server.group(1)) - 1 + first));
    }

    /** One that blames operations quotes their keys and values. */
    private Finding in(Finding finding) {
        return finding.eventsAtFault().isEmpty()
                ? new Finding(
                        finding.checker(),
                        finding.conclusion(),
                        in(finding.headline()),
                        finding.details().stream().map(this::in).toList(),
                        List.of())
                : finding;
    }

    private Event in(Event event) {
        return event.isNemesis()
                ? new Event(
                        event.timeNanos(),
                        event.process(),
                        event.type(),
                        event.function(),
                        event.key(),
                        inValue(event.value()),
                        event.error())
                : event;
    }

    private @Nullable Object inValue(@Nullable Object value) {
        if (value instanceof Map<?, ?> fields) {
            var renamed = new LinkedHashMap<Object, @Nullable Object>();
            fields.forEach((name, field) -> renamed.put(name, inValue(field)));
            return renamed;
        }
        return value instanceof String text ? in(text) : value;
    }
}
