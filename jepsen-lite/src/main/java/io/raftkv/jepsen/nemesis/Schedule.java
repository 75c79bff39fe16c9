package io.raftkv.jepsen.nemesis;

import io.raftkv.raft.sim.Fault;
import io.raftkv.raft.sim.Target;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The starts and ends of faults. The text form has one step on each line, such as {@code 1500ms kill start kill
 * leaders}, or {@code 1500ms@election kill start kill leaders} for a step that waits for a {@link Moment} from then on.
 * Lines that begin with {@code #} are comments.
 *
 * @param steps in the order of time
 */
public record Schedule(List<Step> steps) {

    /** A schedule without faults. */
    public static final Schedule NONE = new Schedule(List.of());

    /** The prefix of a client's name, before its number. */
    private static final String CLIENT = "C";

    /** The simulation has to wait for its end. */
    private static final Duration LONGEST_DEFRAGMENTATION = Duration.ofHours(1);

    /** Copies the list. */
    public Schedule {
        steps = List.copyOf(steps);
    }

    /** Merges both schedules in the order of time. */
    public Schedule and(Schedule other) {
        return new Schedule(Stream.concat(steps.stream(), other.steps.stream())
                .sorted(Comparator.comparing(Step::at))
                .toList());
    }

    /**
     * Parses the text that {@link #toString} returns.
     *
     * @throws IllegalArgumentException if a line is wrong; the message names the line and the reason
     */
    public static Schedule parse(String text) {
        var steps = new ArrayList<Step>();
        int number = 0;
        for (String line : text.lines().map(String::strip).toList()) {
            number++;
            if (line.isEmpty() || line.startsWith("#")) {
                continue;
            }
            try {
                expandGroups(line).map(Step::parse).forEach(steps::add);
            } catch (IllegalArgumentException malformed) {
                throw new IllegalArgumentException("line " + number + ": " + malformed.getMessage(), malformed);
            }
        }
        return new Schedule(steps);
    }

    /**
     * Checks that every step can happen in a run. A step after its end, or one that hits nothing, would test nothing
     * although it looks like a test.
     *
     * @param nodes the number of servers at the start, with ids from 1
     * @param clients the number of clients, numbered from 1
     * @param length of the run
     * @throws IllegalArgumentException if a step cannot happen; the message names the first one and what is possible
     */
    public void requireToFit(int nodes, int clients, Duration length) {
        Set<String> servers = names(Target.PREFIX, servers(nodes).stream());
        Set<String> askers = names(CLIENT, IntStream.rangeClosed(1, clients).boxed());
        for (Step step : steps) {
            if (step.at().compareTo(length) > 0) {
                throw new IllegalArgumentException(
                        "step '" + step + "' comes after the end of the run, which takes " + length.toMillis() + "ms");
            }
            if (step.fault() instanceof Fault.Defragment(var target, var lasts)
                    && lasts.compareTo(LONGEST_DEFRAGMENTATION) > 0) {
                throw new IllegalArgumentException("step '" + step + "' cannot be healed, so it may last at most "
                        + LONGEST_DEFRAGMENTATION.toMillis() + "ms");
            }
            requireToNameOnly(servers, names(Target.PREFIX, step.serversNamed().stream()), step);
            requireToNameOnly(askers, names(CLIENT, step.clientsNamed().stream()), step);
        }
    }

    private static Set<String> names(String prefix, Stream<? extends Number> numbers) {
        return numbers.map(number -> prefix + number).collect(Collectors.toCollection(LinkedHashSet::new));
    }

    private static void requireToNameOnly(Set<String> existing, Set<String> named, Step step) {
        for (String name : named) {
            if (!existing.contains(name)) {
                throw new IllegalArgumentException(
                        "step '" + step + "' names " + name + ", but there is only " + String.join(", ", existing));
            }
        }
    }

    /** The same steps, each after a {@code times}th of its time. */
    public Schedule fasterBy(int times) {
        return at(time -> time.dividedBy(times));
    }

    /** The same steps, each after {@code factor} times its time, in whole milliseconds. */
    public Schedule stretchedBy(double factor) {
        return at(time -> Duration.ofMillis(Math.round(time.toMillis() * factor)));
    }

    /** The same steps, none of which waits for a {@link Moment}. */
    public Schedule withoutMoments() {
        return new Schedule(steps.stream()
                .map(step -> new Step(step.at(), step.nemesis(), step.phase(), step.fault()))
                .toList());
    }

    /** The same steps, unless all pauses are for servers that are down then. In that case, each is for the next server instead. */
    public Schedule withEffectivePauses(int nodes) {
        var down = new HashSet<Target>();
        var moved = new ArrayList<Step>();
        for (Step step : steps) {
            Fault fault = step.fault();
            switch (step.fault()) {
                case Fault.Kill(var target) -> down.add(target);
                case Fault.PowerLoss(var target) -> down.add(target);
                case Fault.Restart(var target) ->
                    down.removeIf(one -> target == Target.Group.ALL || target.equals(one));
                case Fault.Pause(Target.Server server)
                when down.contains(server) -> fault = new Fault.Pause(new Target.Server(server.id() % nodes + 1));
                case Fault.Pause effective -> {
                    return this;
                }
                default -> {}
            }
            moved.add(new Step(step.at(), step.moment(), step.nemesis(), step.phase(), fault));
        }
        return new Schedule(moved);
    }

    /** The same steps, each later by this time. */
    public Schedule laterBy(Duration delay) {
        return at(time -> time.plus(delay));
    }

    private Schedule at(UnaryOperator<Duration> time) {
        return new Schedule(steps.stream()
                .map(step -> new Step(time.apply(step.at()), step.moment(), step.nemesis(), step.phase(), step.fault()))
                .toList());
    }

    /** Whether the step of the same nemesis that follows one of these steps is due at this time. */
    public boolean isOver(Step step, Duration time) {
        return steps.stream()
                .skip(steps.indexOf(step) + 1L)
                .anyMatch(later ->
                        later.nemesis().equals(step.nemesis()) && later.at().compareTo(time) <= 0);
    }

    /** The nemeses all of whose faults need time to have an effect, but get none in a run of this length. */
    public List<String> nemesesWithoutTime(Duration length) {
        var starts =
                steps.stream().filter(step -> step.phase() == Step.Phase.START).toList();
        var effective = starts.stream()
                .filter(step -> !step.needsTime() || (step.at().compareTo(length) < 0 && !endsAtOnce(step)))
                .map(Step::nemesis)
                .collect(Collectors.toSet());
        return starts.stream()
                .map(Step::nemesis)
                .distinct()
                .filter(name -> !effective.contains(name))
                .toList();
    }

    private boolean endsAtOnce(Step start) {
        return steps.stream()
                .skip(steps.indexOf(start) + 1L)
                .anyMatch(later -> later.nemesis().equals(start.nemesis())
                        && later.phase() == Step.Phase.END
                        && later.moment() == Moment.AT_ONCE
                        && later.at().equals(start.at()));
    }

    /** The same without the steps after this time. */
    public Schedule until(Duration end) {
        return new Schedule(
                steps.stream().filter(step -> step.at().compareTo(end) <= 0).toList());
    }

    /**
     * Removes servers from partitions that cannot exist if the cluster begins with this number of servers. Nothing else
     * changes.
     */
    public Schedule withServersOf(int nodes) {
        Set<Long> servers = servers(nodes);
        return new Schedule(steps.stream().map(step -> step.among(servers)).toList());
    }

    /** The servers at the start, and those that become members later. */
    private Set<Long> servers(int nodes) {
        var servers = new TreeSet<>(LongStream.rangeClosed(1, nodes).boxed().toList());
        steps.forEach(step -> servers.addAll(step.serversAdded()));
        return servers;
    }

    @Override
    public String toString() {
        return steps.stream().map(Step::toString).collect(Collectors.joining("\n"));
    }

    /** Turns {@code partition S1,S2 S3,S4} into one line for each group, which cuts it off from all other servers. */
    private static Stream<String> expandGroups(String line) {
        var words = List.of(line.replaceAll("\\s*,\\s*", ",").split("\\s+"));
        if (words.size() < 5 || !words.get(3).equals("partition")) {
            return Stream.of(line);
        }
        var groups = words.subList(4, words.size());
        var named = List.of(String.join(",", groups).split(",", -1));
        if (Set.copyOf(named).size() < named.size()) {
            throw new IllegalArgumentException("'" + line + "' names a server twice; put each into one group");
        }
        return groups.stream()
                .map(group -> String.join(" ", words.subList(0, 3)) + " partition-group " + group.replace(',', ' '));
    }
}
