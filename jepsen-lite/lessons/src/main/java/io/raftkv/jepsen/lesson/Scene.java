package io.raftkv.jepsen.lesson;

import io.raftkv.jepsen.checker.Checker;
import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.model.UnsuitableEventException;
import io.raftkv.jepsen.run.internal.Recorder;
import io.raftkv.jepsen.sim.Build;
import io.raftkv.raft.sim.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A scenario, one scene of a lesson: clusters, clients and their network in one simulation. Time advances only in {@link #pass} and
 * while a client waits for an answer.
 */
public final class Scene {

    private static final long SEED = 1;
    private static final long NOT_BEGUN = -1;
    private static final Pattern PROCESS = Pattern.compile("process (\\d+)");

    /** A step with the time at which it belongs into the scene. */
    private record Timed(long time, Step step) {}

    private record Interval(long from, long to) {
        boolean contains(long time) {
            return time >= from && time <= to;
        }
    }

    private final String title;
    private final Simulation simulation = new Simulation(SEED);
    private final Recorder recorder = new Recorder(simulation::now);
    private final Wires wires = new Wires(simulation, message -> addEvent(message.sent(), message));
    private final Set<String> processes = new LinkedHashSet<>();
    private final List<StoreCluster> clusters = new ArrayList<>();
    private final List<Timed> steps = new ArrayList<>();
    private final List<String> clients = new ArrayList<>();
    private final List<Interval> hidden = new ArrayList<>();
    private boolean isOffstage;

    /** When the first event that is shown began. */
    private long begin = NOT_BEGUN;

    Scene(String title) {
        this.title = title;
    }

    // The cast.

    /** Starts a cluster whose servers are S1, S2 and so on. S1 leads. */
    public StoreCluster cluster(int servers) {
        return cluster(servers, Build.CORRECT);
    }

    /** The same with another build of the servers. */
    public StoreCluster cluster(int servers, Build build) {
        var cluster = new StoreCluster(this, "", servers, build);
        clusters.add(cluster);
        cluster.servers().forEach(server -> processes.add(server.name()));
        return cluster;
    }

    /** Starts a cluster of three servers that the picture shows as one process. */
    public Server store(String name) {
        processes.add(name);
        return new StoreCluster(this, name, 3, Build.CORRECT).server(1);
    }

    /** Starts machines S1 to S4 with three partitions. */
    public PartitionedCluster partitions() {
        return new PartitionedCluster(this);
    }

    /** Adds a client. */
    public Client client(String name) {
        processes.add(name);
        return hiddenClient(name);
    }

    /** Adds a client that the picture does not show, because it only records operations for the checkers. */
    public Client hiddenClient(String name) {
        clients.add(name);
        return new Client(this, name, clients.size() - 1);
    }

    /** Adds a process that only exchanges messages with others through {@link #send}. */
    public void process(String name) {
        processes.add(name);
    }

    // What happens.

    /** Lets time pass. */
    public void pass(Duration time) {
        simulation.runFor(time);
    }

    /** Does something that the reader does not see. */
    public void offstage(Runnable action) {
        long from = simulation.now();
        boolean wasOffstage = isOffstage;
        isOffstage = true;
        action.run();
        isOffstage = wasOffstage;
        hidden.add(new Interval(from, simulation.now()));
    }

    /** Sends a message that takes as long as one between a client and a server. */
    public void send(String from, String to, String text, Runnable arrival) {
        wires.carry(from, to, text, arrival);
    }

    /** Loses the next message from one process to another. Not for messages within a cluster. */
    public void loseNext(String from, String to) {
        wires.loseNext(from, to);
    }

    /** Cuts these processes off from all others. */
    public void cutOff(String... side) {
        addEvent(simulation.now(), new Step.Partitioned(simulation.now(), List.of(side)));
        wires.cutOff(Set.of(side));
        clusters.forEach(cluster -> cluster.cutOff(Set.of(side)));
    }

    /** Ends the partition. */
    public void heal() {
        addEvent(simulation.now(), new Step.Partitioned(simulation.now(), List.of()));
        wires.cutOff(Set.of());
        clusters.forEach(StoreCluster::heal);
    }

    // What the reader sees.

    /** The narrator says something. */
    public void say(String text) {
        add(new Step.Said(text));
    }

    /** Shows that something happened at one process. */
    public void happened(String process, String text) {
        addEvent(simulation.now(), new Step.Happened(simulation.now(), process, text));
    }

    /** Asks the reader to predict what happens next. */
    public Prediction predict(String question, String... options) {
        add(new Step.Asked(question, List.of(options)));
        return new Prediction(this, List.of(options));
    }

    /** Shows a table of figures. */
    public void show(List<String> head, List<List<String>> rows) {
        add(new Step.Measured(head, rows));
    }

    /** Lets a checker judge the operations with these functions, and shows its verdict. */
    public void judge(Checker checker, String... functions) {
        Verdict verdict;
        try {
            verdict = checker.check(history(Set.of(functions)));
        } catch (UnsuitableEventException e) {
            throw new IllegalArgumentException(checker.name() + " cannot judge this history", e);
        }
        add(new Step.Judged(checker.name(), verdict.conclusion(), named(verdict.explanation())));
    }

    /** Replaces the numbers of processes by the names of the clients. */
    private String named(String explanation) {
        return PROCESS.matcher(explanation)
                .replaceAll(process -> clients.get(Integer.parseInt(process.group(1)) % Client.NEXT_PROCESS));
    }

    private History history(Set<String> functions) {
        return new History(recorder.history().events().stream()
                .filter(event -> functions.contains(event.function()))
                .toList());
    }

    /**
     * Asks the reader to find the injected bug in a class that has just been used.
     *
     * @param type has a line that ends with {@code // the mistake}
     * @param because what is wrong with that line
     */
    public void findMistake(Class<?> type, String because) {
        Excerpt code = Excerpt.aroundBug(type);
        add(new Step.Mistaken(code.unmarked(), code.bug(), because));
    }

    // For the other classes of this package.

    Simulation simulation() {
        return simulation;
    }

    Recorder recorder() {
        return recorder;
    }

    /** Lets time pass until a condition holds, but not longer than the limit. */
    boolean await(BooleanSupplier condition, Duration limit) {
        return simulation.runUntil(condition, limit);
    }

    private void addEvent(long began, Step event) {
        if (begin == NOT_BEGUN && !isOffstage) {
            begin = began;
        }
        add(event);
    }

    void add(Step step) {
        if (!isOffstage) {
            steps.add(new Timed(simulation.now(), step));
        }
    }

    /** What has happened so far, with the messages within the clusters. */
    Recording.Part recorded() {
        Stream<Timed> internal = clusters.stream()
                .flatMap(cluster -> cluster.messages().stream())
                .filter(message -> begin != NOT_BEGUN && message.sent() >= begin && !isHidden(message))
                .map(message -> new Timed(message.ended(), message));
        List<Step> inOrder = Stream.concat(internal, steps.stream())
                .sorted(Comparator.comparingLong(Timed::time))
                .map(timed -> sinceBegin(timed.step()))
                .toList();
        return new Recording.Part(title, List.copyOf(processes), inOrder);
    }

    private boolean isHidden(Step.Message message) {
        return hidden.stream()
                .anyMatch(interval -> interval.contains(message.sent()) || interval.contains(message.ended()));
    }

    private Step sinceBegin(Step step) {
        return switch (step) {
            case Step.Message(var sent, var ended, var from, var to, var text, var isLost, var isInternal) ->
                new Step.Message(sent - begin, ended - begin, from, to, text, isLost, isInternal);
            case Step.Happened(var time, var process, var text) -> new Step.Happened(time - begin, process, text);
            case Step.Partitioned(var time, var side) -> new Step.Partitioned(time - begin, side);
            default -> step;
        };
    }
}
