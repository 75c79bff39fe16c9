package io.raftkv.raft.exercise.stage;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Repeats a scenario that begins with the move "faults KIND...", each time with one {@link MessageFault}. The faults hit each
 * type of message that the student's program has sent in that scenario, also the types that the judge does not know.
 *
 * <p>The moves "release" divide the scenario into parts, and its last part demands progress. To save time, a run leaves out the
 * parts that come long after its fault.
 *
 * <p>The name of a run describes it: SCENARIO.KIND.TYPE.N.PARTS, where PARTS is the number of parts before the last one.
 */
final class GeneratedRuns {

    private static final String FAULTS = "faults ";
    private static final String RELEASE = "release";

    /** A held message arrives at the end of its own part of the scenario, and at the ends of so many later parts. */
    private static final int LATER_PARTS = 2;

    /** A program may invent any number of types. */
    private static final int MAX_RUNS_PER_KIND = 24;

    /** The {@code number}-th message of its type, which was sent in that {@code part} of the scenario, counted from 1. */
    private record Target(String type, int number, int part) {}

    private GeneratedRuns() {}

    /** The runs for a scenario, given what the program has sent in it without a fault. */
    static List<Script> of(Script scenario, List<Network.Sent> sent) {
        if (scenario.moves().isEmpty() || !scenario.moves().getFirst().startsWith(FAULTS)) {
            return List.of();
        }
        int parts = releases(scenario).size();
        var random = new SplittableRandom(scenario.name().hashCode());
        var runs = new ArrayList<Script>();
        for (String word :
                scenario.moves().getFirst().substring(FAULTS.length()).split(" ", -1)) {
            var kind = MessageFault.Kind.of(word);
            for (List<Target> alike : targets(kind, sent, parts, scenario.stage())) {
                Target target = alike.get(kind == MessageFault.Kind.TWICE ? 0 : random.nextInt(alike.size()));
                int played = switch (kind) {
                    case TWICE -> parts;
                    case LATE -> Math.min(parts, target.part() + LATER_PARTS);
                    case RESTART_SENDER, RESTART_RECEIVER -> target.part();
                };
                runs.add(run(scenario, word, target.type(), target.number(), played));
            }
        }
        return List.copyOf(runs);
    }

    /**
     * Groups the messages, so that each group gets one run: by type, or for a delay by {@link Packet#shape}. The judge cannot know
     * which point of a student's own exchange matters, so each of those messages gets a run, as far as there is room.
     */
    private static List<List<Target>> targets(MessageFault.Kind kind, List<Network.Sent> sent, int parts, Stage stage) {
        var counts = new HashMap<String, Integer>();
        var groups = new LinkedHashMap<String, List<Target>>();
        var own = new ArrayList<List<Target>>();
        for (Network.Sent one : sent) {
            Packet packet = one.packet();
            String type = packet.typeAsWord();
            int number = counts.merge(type, 1, Integer::sum);
            if (one.releases() < parts && (kind != MessageFault.Kind.TWICE || packet.mayRepeatAt(stage))) {
                var target = new Target(type, number, one.releases() + 1);
                List<Target> alike = groups.computeIfAbsent(
                        kind == MessageFault.Kind.LATE ? packet.shape() : type, key -> new ArrayList<>());
                if (packet.kind() == Packet.Kind.OTHER && kind != MessageFault.Kind.TWICE && !alike.isEmpty()) {
                    own.add(List.of(target));
                } else {
                    alike.add(target);
                }
            }
        }
        return Stream.concat(groups.values().stream(), own.stream())
                .limit(MAX_RUNS_PER_KIND)
                .toList();
    }

    /** The run of this scenario that has the name, if any. */
    static Optional<Script> named(Script scenario, String name) {
        String[] words = name.split("\\.", -1);
        if (!name.matches("[\\w-]+\\.[\\w-]+\\.\\w+\\.\\d{1,6}\\.[1-9]\\d?")
                || !words[0].equals(scenario.name())
                || List.of(scenario.moves().getFirst().split(" ", -1)).indexOf(words[1]) < 1
                || Integer.parseInt(words[4]) > releases(scenario).size()) {
            return Optional.empty();
        }
        return Optional.of(run(scenario, words[1], words[2], Integer.parseInt(words[3]), Integer.parseInt(words[4])));
    }

    private static Script run(Script scenario, String kind, String type, int number, int parts) {
        List<String> moves = scenario.moves();
        List<Integer> releases = releases(scenario);
        return new Script(
                scenario.stage(),
                String.join(".", scenario.name(), kind, type, number + "." + parts),
                scenario.servers(),
                Stream.of(
                                List.of(String.join(" ", "fault", kind, type, String.valueOf(number))),
                                moves.subList(1, releases.get(parts - 1) + 1),
                                moves.subList(releases.getLast() + 1, moves.size()))
                        .flatMap(List::stream)
                        .toList());
    }

    private static List<Integer> releases(Script scenario) {
        return IntStream.range(0, scenario.moves().size())
                .filter(i -> scenario.moves().get(i).equals(RELEASE))
                .boxed()
                .toList();
    }
}
