package io.raftkv.raft.exercise.stage;

import io.raftkv.jepsen.history.PlainJson;
import io.raftkv.jepsen.node.internal.Body;
import io.raftkv.jepsen.node.internal.SteppedNode;
import io.raftkv.raft.node.Recording;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** What happened in a run. It becomes a recording for the explorer, or one server's input for a debugger. */
final class Journal {

    private static final long NANOS_PER_MILLI = 1_000_000;

    /** One step, which is filled in while it is checked. */
    static final class Step {
        final Server server;
        final @Nullable Packet received;
        final List<Packet> sent = new ArrayList<>();
        final List<String> answers = new ArrayList<>();

        /** The lines of source that ran, each as "file:line". */
        List<?> ran = List.of();

        List<String> printed = List.of();

        private final int number;
        private final long now;
        private final SteppedNode.@Nullable Message message;
        private final String event;

        Step(Server server, long now, SteppedNode.@Nullable Message message, @Nullable Packet received, String event) {
            this.server = server;
            this.number = server.lastStep;
            this.now = now;
            this.message = message;
            this.received = received;
            this.event = event;
        }

        /** Go visits a map of peers in another order each time. */
        List<Packet> sentInOrder() {
            return sent.stream()
                    .sorted(Comparator.comparing(packet -> packet.to().name))
                    .toList();
        }

        /** The request of this step, if the packet is the reply to it. */
        @Nullable
        Packet answeredBy(Packet packet) {
            return received != null && packet.answers(received) ? received : null;
        }

        boolean isTimer() {
            return message == null;
        }

        String input(Map<String, Object> moreInTick) {
            var tick = new HashMap<>(moreInTick);
            tick.putAll(Map.of("type", "tick", "now", now));
            return SteppedNode.input(server.name, message, new Body(tick));
        }
    }

    private sealed interface Line {}

    private record Remark(Map<String, Object> fields) implements Line {}

    /** A step with the state after it. */
    private record Taken(
            Step step,
            String role,
            int term,
            String votedFor,
            int commitIndex,
            int snapshot,
            Log log,
            List<String> clients)
            implements Line {}

    private final List<Line> lines = new ArrayList<>();

    void add(Step step, List<String> clients) {
        Server server = step.server;
        String role = server.leads() || step.sent.stream().anyMatch(Packet::isFromLeader)
                ? "leader"
                : server.electionTerm == server.term && !server.trustsLeader ? "candidate" : "follower";
        lines.add(new Taken(
                step,
                role,
                server.term,
                server.votedFor,
                server.commitIndex,
                server.snapshotIndex,
                server.log,
                clients));
    }

    void say(long now, String text) {
        lines.add(new Remark(Map.of("now", now * NANOS_PER_MILLI, "said", text)));
    }

    void crash(long now, Server server) {
        lines.add(new Remark(Map.of("now", now * NANOS_PER_MILLI, "server", server.name, "stopped", "crashes")));
    }

    void partition(long now, List<Server> servers) {
        var cuts = servers.stream()
                .flatMap(from ->
                        servers.stream().filter(to -> to.side != from.side).map(to -> List.of(from.name, to.name)))
                .toList();
        var sides = servers.stream()
                .collect(Collectors.groupingBy(
                        server -> server.side,
                        LinkedHashMap::new,
                        Collectors.mapping(Server::toString, Collectors.joining(" "))));
        String text = cuts.isEmpty() ? "All links work." : "The network splits: " + String.join(" | ", sides.values());
        lines.add(new Remark(Map.of("now", now * NANOS_PER_MILLI, "said", text, "cuts", cuts)));
    }

    /** All that a server has read. A debugger stops at the step that is to blame, or else at the first. */
    String inputOf(String server, Optional<Violation> violation) {
        Optional<Integer> blamed =
                violation.filter(broken -> broken.server().equals(server)).map(Violation::step);
        var input = new StringBuilder();
        for (Line line : lines) {
            if (line instanceof Taken taken && taken.step().server.name.equals(server)) {
                boolean isMarked =
                        blamed.map(number -> number == taken.step().number).orElse(input.isEmpty());
                input.append(taken.step().input(isMarked ? Map.of("break", true) : Map.of()))
                        .append('\n');
            }
        }
        return input.toString();
    }

    /** In the format of docs/recordings.md. */
    String recording(Script script, Clients clients, SourceLines source, Optional<Violation> violation) {
        var all = new ArrayList<Map<String, ?>>();
        all.add(
                Map.of(
                        "recording",
                        Recording.VERSION,
                        "order",
                        "lines",
                        "title",
                        script.name() + " (" + script.stage() + ")",
                        "introduction",
                        "The logs and votes are those that the servers have saved. Roles and terms follow from their messages."
                                + " The commit index of a follower is the one that it should have; the judge cannot see its own."));
        all.addAll(lines(clients, source, violation));
        Harm.in(clients.all()).ifPresent(harm -> all.add(Map.of("broken", "A promise to a client is broken: " + harm)));
        return all.stream().map(line -> PlainJson.write(line) + "\n").collect(Collectors.joining());
    }

    /** Removes what has happened so far, and returns it as lines of a recording. */
    List<Map<String, ?>> take(Clients clients, SourceLines source, Optional<Violation> violation) {
        var taken = lines(clients, source, violation);
        lines.clear();
        return taken;
    }

    private List<Map<String, ?>> lines(Clients clients, SourceLines source, Optional<Violation> violation) {
        var all = new ArrayList<Map<String, ?>>();
        List<String> shownClients = List.of();
        for (Line line : lines) {
            switch (line) {
                case Remark remark -> all.add(remark.fields());
                case Taken taken -> {
                    Step step = taken.step();
                    var about = new HashMap<String, Object>(
                            Map.of("place", "step " + step.number, "ran", source.methods(step.ran)));
                    if (!step.printed.isEmpty()) {
                        about.put("printed", step.printed);
                    }
                    if (!taken.clients().equals(shownClients)) {
                        shownClients = taken.clients();
                        about.put("clients", shownClients);
                    }
                    violation
                            .filter(broken -> broken.step() == step.number)
                            .ifPresent(broken -> about.put(
                                    "suspect",
                                    broken.text() + ". " + broken.rule().sentence()));
                    all.addAll(List.of(fields(taken, clients), about));
                }
            }
        }
        return all;
    }

    private static Map<String, Object> fields(Taken taken, Clients clients) {
        Step step = taken.step();
        var fields = new HashMap<String, Object>(Map.of(
                "server", step.server.name,
                "now", step.now * NANOS_PER_MILLI,
                "role", taken.role(),
                "term", taken.term(),
                "votedFor", taken.votedFor().matches("n\\d") ? taken.votedFor() : "",
                "commitIndex", Math.min(taken.commitIndex(), taken.log().lastIndex()),
                "snapshot",
                        Map.of("index", taken.snapshot(), "term", taken.log().termAt(taken.snapshot())),
                "log", entries(taken.log().after(taken.snapshot()), clients),
                "sent",
                        step.sent.stream()
                                .map(packet -> message(packet, clients))
                                .toList()));
        var events = new ArrayList<String>();
        step.answers.forEach(answer -> events.add(asTyped(answer, clients)));
        if (step.received != null) {
            fields.put("received", message(step.received, clients));
        }
        if (!step.event.isEmpty()) {
            events.addFirst(step.event);
        } else if (step.received != null && !events.isEmpty()) {
            events.addFirst("receives " + step.received.type() + " from " + step.received.from());
        }
        if (!events.isEmpty()) {
            fields.put("event", String.join("; ", events));
        }
        return fields;
    }

    /** The program knows only integers, but a person on the live page has typed words. */
    private static String asTyped(String answer, Clients clients) {
        return clients.all().stream()
                .filter(request -> request.type.equals("write") && !request.label.isEmpty())
                .filter(write -> answer.endsWith(" the value " + write.value))
                .map(write -> answer.substring(0, answer.lastIndexOf("the value ")) + write.label)
                .findAny()
                .orElse(answer);
    }

    /** A field that the page would refuse, because it knows that name with another type, is shown under a name in brackets. */
    private static Map<String, Object> message(Packet packet, Clients clients) {
        var fields = new HashMap<String, Object>(
                Map.of("type", packet.type(), "from", packet.from().name, "to", packet.to().name));
        packet.fields().values().forEach((key, value) -> {
            String name = key.toString();
            try {
                fields.put(
                        name,
                        switch (name.replace("_", "").toLowerCase(Locale.ROOT)) {
                            case "entries" -> entries(packet.fields().entries(name), clients);
                            case "term", "prevlogindex" -> packet.fields().number(name);
                            case "success", "votegranted" -> packet.fields().truth(name);
                            case "from", "to", "type" -> throw packet.fields().wrong(name, "");
                            default -> value;
                        });
            } catch (Violation ofAnotherType) {
                fields.put("(" + name + ")", value);
            }
        });
        fields.remove("(type)");
        return fields;
    }

    private static List<?> entries(List<Entry> entries, Clients clients) {
        return entries.stream()
                .map(entry -> Map.of(
                        "term",
                        entry.term(),
                        "command",
                        clients.in(entry).stream().map(Clients.Request::command).collect(Collectors.joining(" "))))
                .toList();
    }
}
