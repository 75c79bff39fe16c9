package io.raftkv.jepsen.report.internal;

import io.raftkv.jepsen.history.Event;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Pairs the events for the start and the end of each fault. Histories from other tools use various forms, so this class
 * searches for the phase in all of them and never fails. An event that it does not understand becomes a fault without
 * duration.
 */
final class FaultNotes {

    private static final String HEAL = "heal";

    private enum Phase {
        START,
        END,
        EVERYTHING_HEALED,
        MOMENT
    }

    /** One event. {@code identity} is what its start and end have in common besides the name; empty if nothing. */
    private record Note(String name, Phase phase, String identity, String target) {}

    private record Open(Note note, long from) {}

    private final List<FaultInterval> faults = new ArrayList<>();
    private final List<Open> open = new ArrayList<>();

    private FaultNotes() {}

    static List<FaultInterval> faults(List<Event> events, long[] times, long end) {
        var notes = new FaultNotes();
        for (int at = 0; at < times.length; at++) {
            if (events.get(at).isNemesis()) {
                notes.add(read(events.get(at)), times[at]);
            }
        }
        List.copyOf(notes.open).forEach(fault -> notes.end(fault, end));
        notes.faults.sort(Comparator.comparingLong(FaultInterval::from));
        return List.copyOf(notes.faults);
    }

    private void add(Note note, long time) {
        switch (note.phase()) {
            case START -> start(note, time);
            case END -> end(note, time);
            case EVERYTHING_HEALED -> {
                List.copyOf(open).forEach(fault -> end(fault, time));
                faults.add(new FaultInterval(note.name(), note.target(), time, time));
            }
            case MOMENT -> faults.add(new FaultInterval(note.name(), note.target(), time, time));
        }
    }

    /**
     * Starts a fault. If its start is reported twice, as at the beginning and the end of the injection, the first one
     * counts.
     */
    private void start(Note note, long time) {
        boolean told = open.stream().map(Open::note).anyMatch(other -> isSame(note, other));
        if (!told) {
            open.add(new Open(note, time));
        }
    }

    /**
     * Ends the fault with this identity. Without an identity, all faults of the name end; with an unknown one, the
     * oldest.
     */
    private void end(Note note, long time) {
        List<Open> ofName = open.stream()
                .filter(fault -> fault.note().name().equals(note.name()))
                .toList();
        if (note.identity().isEmpty()) {
            ofName.forEach(fault -> end(fault, time));
        } else if (!ofName.isEmpty()) {
            end(
                    ofName.stream()
                            .filter(fault -> isSame(fault.note(), note))
                            .findFirst()
                            .orElse(ofName.getFirst()),
                    time);
        }
        boolean known = faults.stream().anyMatch(fault -> fault.name().equals(note.name()));
        if (!known) {
            faults.add(new FaultInterval(note.name(), note.target(), 0, time));
        }
    }

    private void end(Open fault, long time) {
        open.remove(fault);
        faults.add(new FaultInterval(fault.note().name(), fault.note().target(), fault.from(), time));
    }

    private static boolean isSame(Note one, Note other) {
        return one.name().equals(other.name()) && one.identity().equals(other.identity());
    }

    private static Note read(Event event) {
        return switch (event.value()) {
            case Map<?, ?> map -> read(event.function(), map);
            case List<?> list
            when !list.isEmpty() ->
                read(event.function(), ValueText.value(list.getFirst()), texts(list.subList(1, list.size())));
            case String text -> {
                String[] words = text.strip().split("[\\s:,]+", 2);
                yield read(event.function(), words[0], words.length > 1 ? words[1] : "");
            }
            case null -> read(event.function(), "", "");
            default -> read(event.function(), "", ValueText.value(event.value()));
        };
    }

    /**
     * Reads the form of Jepsen's own nemeses, which put the phase into the function, such as {@code start-partition}.
     */
    private static Note read(String function, String phase, String target) {
        if (phase(phase) == Phase.MOMENT) {
            String[] words = function.split("-", 2);
            String all = (phase + " " + target).strip();
            return words.length == 2 && phase(words[0]) != Phase.MOMENT
                    ? new Note(words[1], phase(words[0]), "", all)
                    : new Note(function, Phase.MOMENT, all, all);
        }
        return new Note(function, phase(phase), target, target);
    }

    private static Note read(String function, Map<?, ?> value) {
        String phase = text(value.get("phase"));
        String fault = text(value.get("fault"));
        String target = text(firstOf(value, "servers", "nodes", "target", "targets"));
        if (value.get("effect") != null) {
            target = "(" + text(value.get("effect")) + ")";
        }
        if (target.isEmpty()) {
            target = (fault.replace(' ', '-') + "-").startsWith(function + "-")
                            && (fault + " ").charAt(function.length()) == ' '
                    ? fault.substring(function.length()).strip()
                    : fault;
        }
        if (phase(phase) == Phase.MOMENT && !phase.isEmpty()) {
            target = (target + " (" + phase + ")").strip();
        }
        // In our own histories, only the name distinguishes the healing of everything from the end of one fault.
        Phase told = function.equals(HEAL) && phase(phase) == Phase.END ? Phase.EVERYTHING_HEALED : phase(phase);
        return new Note(function, told, fault.isEmpty() ? target : fault, target);
    }

    private static @Nullable Object firstOf(Map<?, ?> value, String... names) {
        for (String name : names) {
            if (value.get(name) != null) {
                return value.get(name);
            }
        }
        return null;
    }

    private static Phase phase(String word) {
        return switch (word.toLowerCase(Locale.ROOT)) {
            case "start", "begin" -> Phase.START;
            case "end", "stop" -> Phase.END;
            case "healed" -> Phase.EVERYTHING_HEALED;
            default -> Phase.MOMENT;
        };
    }

    private static String text(@Nullable Object value) {
        return value instanceof List<?> list ? texts(list) : value == null ? "" : ValueText.value(value);
    }

    private static String texts(List<?> values) {
        return values.stream().filter(Objects::nonNull).map(ValueText::value).collect(Collectors.joining(", "));
    }
}
