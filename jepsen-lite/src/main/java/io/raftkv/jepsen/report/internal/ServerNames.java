package io.raftkv.jepsen.report.internal;

import io.raftkv.jepsen.history.Event;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.report.Finding;
import io.raftkv.jepsen.report.ReportInput;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Gives each server one name in a report. Faults call the first one S1, but a process is named n1, or with Maelstrom's numbering n0. */
public record ServerNames(int first) {
    private static final Pattern OF_FAULTS = Pattern.compile("\\bS(\\d{1,3})\\b");
    private static final Set<String> OF_SERVERS = Set.of("recovery", "processes");

    /** The input with the names of the processes, if it has their logs. The operations of clients stay as they are. */
    static ReportInput unified(ReportInput input) {
        return of(input.logs()).map(names -> names.in(input)).orElse(input);
    }

    /** The names of the processes with these logs; empty if there are none. */
    static Optional<ServerNames> of(Map<String, String> logs) {
        return logs.keySet().stream().anyMatch(name -> name.matches("n\\d+"))
                ? Optional.of(new ServerNames(logs.containsKey("n0") ? 0 : 1))
                : Optional.empty();
    }

    private ReportInput in(ReportInput input) {
        return new ReportInput(
                in(input.title()),
                input.findings().stream().map(this::in).toList(),
                input.configuration(),
                input.reproduction(),
                input.furtherCommands(),
                new History(input.history().events().stream().map(this::in).toList()),
                input.messageDiagram(),
                input.recording(),
                input.logs(),
                input.versions());
    }

    public String in(String text) {
        return OF_FAULTS.matcher(text).replaceAll(server -> "n" + (Integer.parseInt(server.group(1)) - 1 + first));
    }

    /** A checker of the history that blames operations quotes their keys and values. */
    Finding in(Finding finding) {
        return finding.eventsAtFault().isEmpty() || OF_SERVERS.contains(finding.checker())
                ? new Finding(
                        finding.checker(),
                        finding.conclusion(),
                        in(finding.headline()),
                        finding.details().stream().map(this::in).toList(),
                        finding.eventsAtFault())
                : finding;
    }

    Event in(Event event) {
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
