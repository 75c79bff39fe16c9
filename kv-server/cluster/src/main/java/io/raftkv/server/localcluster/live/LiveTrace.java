package io.raftkv.server.localcluster.live;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.raftkv.common.RecentEvents;
import io.raftkv.raft.node.Recording;
import io.raftkv.server.localcluster.live.History.Event;
import io.raftkv.server.localcluster.live.Narrator.Sentence;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The steps of all servers in one order, as they happen, together with the faults. Under heavy load, it skips steps and
 * gives the servers' states once a second instead. Any thread may call any method.
 */
public final class LiveTrace implements AutoCloseable {

    /** More steps a second, besides heartbeats, would only keep a browser busy. */
    static final int MAX_STEPS = 600;

    private static final int LONGEST_LINE = 256 << 10;
    private static final long SECOND = 1_000_000_000;
    private static final Gson GSON = new Gson();

    private final List<TraceTail> tails = new ArrayList<>();
    private final LongSupplier clock;
    private final Consumer<String> terminal;
    private final TracedStates states = new TracedStates();
    private final Narrator narrator;
    private final History history = new History();
    private final RecentEvents recent = new RecentEvents();
    private final Set<String> stopped = new HashSet<>();

    /** By server, the term and index of its latest acknowledgement. */
    private final Map<JsonElement, List<JsonElement>> acknowledged = new HashMap<>();

    /** Lines that were read, but may come after one that another server has not written yet. */
    private final List<String> early = new ArrayList<>();

    /** The pages count their times from it. */
    private final long origin;

    private List<List<String>> lastCuts = List.of();
    private boolean hasGivenUp;
    private long secondBegan;
    private int stepsInSecond;
    private long skipped;
    private boolean isSkipping;
    private String present = "{}";

    /**
     * Must be created before the servers start.
     *
     * @param files their trace files
     * @param electionTimeout of the servers, in real time, to name it in sentences
     * @param clock the clock of the traces, {@link System#nanoTime}
     * @param terminal receives the sentences about important steps and faults
     */
    public LiveTrace(
            List<Path> files, Supplier<Duration> electionTimeout, LongSupplier clock, Consumer<String> terminal)
            throws IOException {
        for (Path file : files) {
            tails.add(new TraceTail(file));
        }
        this.narrator = new Narrator(states, electionTimeout);
        this.clock = clock;
        this.terminal = terminal;
        this.origin = clock.getAsLong();
        this.secondBegan = origin;
    }

    /** Reads and publishes what the servers have done since the last call. */
    public synchronized void poll() throws IOException {
        // A message is in its sender's trace before it is sent. So if it has arrived by now, that line is read below.
        long now = clock.getAsLong();
        for (TraceTail tail : tails) {
            tail.read(early::add);
        }
        record Timed(long now, String line) {}
        var due = early.stream()
                .map(line -> new Timed(TraceLine.nowOf(line), line))
                .sorted(Comparator.comparingLong(Timed::now))
                .toList();
        early.clear();
        for (Timed timed : due) {
            if (timed.now() <= now) {
                follow(new TraceLine(timed.line()));
            } else {
                early.add(timed.line());
            }
        }
        if (now - secondBegan >= SECOND) {
            endSecond(now);
        }
    }

    private void follow(TraceLine line) {
        if (states.learnNames(line)) {
            send(names());
        }
        List<Sentence> sentences = narrator.tell(line);
        states.apply(line);
        sentences.forEach(sentence -> terminal.accept(sentence.text()));
        if (line.isState()) {
            stopped.remove(states.nameOf(line.server()));
        } else if (isRoutine(line)) {
            if (!isSkipping) {
                send(json(Event.ofTrace(line.text())));
            }
            return;
        }
        stepsInSecond++;
        isSkipping |= stepsInSecond > MAX_STEPS || line.text().length() > LONGEST_LINE;
        if (!isSkipping || line.isState()) {
            publish(new Event(line.text(), sentences, ""));
        } else {
            skipped++;
            sentences.forEach(this::sayWhileSkipping);
        }
    }

    /** While steps are skipped, acknowledgements are not compared, because there are too many. */
    private boolean isRoutine(TraceLine line) {
        return (isSkipping || !isNewAcknowledgement(line)) && line.isHeartbeat();
    }

    /** Whether a server acknowledges entries for the first time, and does not only answer a heartbeat. */
    private boolean isNewAcknowledgement(TraceLine line) {
        return line.acceptance()
                .map(accepted -> {
                    var reached = List.of(accepted.get("term"), accepted.get("matchIndex"));
                    return !reached.equals(acknowledged.put(accepted.get("from"), reached));
                })
                .orElse(false);
    }

    private void endSecond(long now) {
        if (isSkipping) {
            sayWhileSkipping(new Sentence("Heavy load: " + skipped + " steps are left out.", null));
            states.names().stream()
                    .filter(name -> !stopped.contains(name))
                    .forEach(name -> publish(Event.ofTrace(states.line(name))));
        }
        isSkipping &= stepsInSecond > MAX_STEPS;
        skipped = 0;
        stepsInSecond = 0;
        secondBegan = now;
    }

    private void sayWhileSkipping(Sentence sentence) {
        publish(new Event(line(Map.of("said", sentence.text(), "skipped", skipped)), List.of(sentence), "skipped"));
    }

    private void say(Map<String, Object> fields, String sentence, String topic) {
        publish(new Event(line(fields), List.of(new Sentence(sentence, null)), topic));
    }

    /** A server's process has ended; {@code how} follows its name, such as "is killed". Only the first call counts. */
    public synchronized void stopped(String name, String how) throws IOException {
        poll();
        if (stopped.add(name)) {
            say(Map.of("server", idOrName(name), "stopped", how), name + " " + how, name);
        }
    }

    /** A server that has ended before its first step has no known id. */
    private Object idOrName(String name) {
        return states.idOf(name).<Object>map(id -> id).orElse(name);
    }

    /**
     * A server is no member any more, and has ended.
     *
     * @param cuts as for {@link #fault}
     */
    public synchronized void removed(String name, List<List<String>> cuts) throws IOException {
        poll();
        stopped.add(name);
        say(Map.of("server", idOrName(name), "stopped", "is removed", "removed", true), name + " is removed", name);
        if (!cuts.equals(lastCuts)) {
            fault("the cuts of " + name + " end with it", cuts);
        }
    }

    /** Gives a name to the member at this address, which others may mention before it has started. */
    public synchronized void nameAddress(String address, String name) {
        states.nameAddress(address, name);
    }

    /** The names of the members in the log of the server that has committed the most. */
    public synchronized List<String> members() {
        return states.members();
    }

    /** No more steps will be read, so the pages must not show the last ones as the present. */
    public synchronized void giveUp() {
        hasGivenUp = true;
    }

    /**
     * A fault has begun or ended.
     *
     * @param cuts the links that are cut from now on, each as the names of its sender and its receiver
     */
    public synchronized void fault(String sentence, List<List<String>> cuts) throws IOException {
        poll();
        lastCuts = cuts;
        say(Map.of("said", sentence, "cuts", cuts), sentence, "cuts");
    }

    /** A server has been paused, or is about to resume. */
    public synchronized void paused(String name, boolean isPaused, String sentence) throws IOException {
        poll();
        say(Map.of("said", sentence, "server", idOrName(name), "paused", isPaused), sentence, name);
    }

    private String line(Map<String, Object> fields) {
        JsonObject line = GSON.toJsonTree(fields).getAsJsonObject();
        line.addProperty("now", clock.getAsLong());
        return line.toString();
    }

    /** Tells the pages something that is only true now, such as which servers are paused, if it has changed. */
    public synchronized void setPresent(Map<String, Object> facts) {
        String next = GSON.toJson(Map.of("present", facts));
        if (!next.equals(present)) {
            present = next;
            send(next);
        }
    }

    /** Replaces the ids of members in a line of a server's log by their names. */
    public synchronized String withNames(String text) {
        String named = text;
        for (String name : states.names()) {
            named = named.replace(Long.toHexString(states.idOf(name).orElseThrow()), name);
        }
        return named;
    }

    private void publish(Event event) {
        history.add(event);
        send(json(event));
    }

    private static String json(Event event) {
        var texts = event.sentences().stream().map(Sentence::text).toList();
        var rules = event.sentences().stream()
                .map(sentence -> Objects.toString(sentence.rule(), ""))
                .toList();
        return "{\"line\":" + event.line() + ",\"sentences\":" + GSON.toJson(texts) + ",\"rules\":" + GSON.toJson(rules)
                + "}";
    }

    private void send(String json) {
        recent.add(json);
    }

    private String names() {
        return GSON.toJson(Map.of("names", states.namesById(), "origin", origin));
    }

    /**
     * The {@linkplain RecentEvents#after answer to a page}, whose events are JSON objects. A new page gets the servers' names by their
     * ids, the history, and the present. Empty after {@link #giveUp}.
     */
    synchronized Optional<String> eventsAfter(@Nullable String position) {
        if (hasGivenUp) {
            return Optional.empty();
        }
        return Optional.of(recent.after(position, () -> {
            var events = new ArrayList<>(List.of(names()));
            history.all().forEach(event -> events.add(json(event)));
            events.add(present);
            return events;
        }));
    }

    /** The history as a file for the explorer. */
    synchronized String recording() {
        var heading = new Recording.Heading("A local cluster", "", "The latest steps of its servers.", "");
        return history.all().stream()
                .map(event -> event.line() + "\n")
                .collect(Collectors.joining("", new Recording(heading).toString(), ""));
    }

    @Override
    public synchronized void close() throws IOException {
        for (TraceTail tail : tails) {
            tail.close();
        }
        tails.clear();
    }
}
