package io.raftkv.server.localcluster.live;

import static io.raftkv.server.localcluster.live.TracedStates.number;

import com.google.gson.JsonObject;
import io.raftkv.raft.core.Rule;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Tells the important steps of Raft in sentences, with the servers' names and the reasons. */
final class Narrator {

    /**
     * A sentence about an event.
     *
     * @param rule the one rule of its step that has caused the event; null for a fault
     */
    record Sentence(String text, @Nullable Rule rule) {}

    private final TracedStates states;
    private final Supplier<Duration> electionTimeout;

    /** By server. One that is cut off would otherwise repeat itself after each timeout. */
    private final Map<Long, List<Sentence>> lastTold = new HashMap<>();

    /** @param states the states before each line that is told */
    Narrator(TracedStates states, Supplier<Duration> electionTimeout) {
        this.states = states;
        this.electionTimeout = electionTimeout;
    }

    private String timeout() {
        long millis = electionTimeout.get().toMillis();
        return millis % 1000 == 0 ? millis / 1000 + " s" : millis + " ms";
    }

    /** The sentences about one step; none for most steps. */
    List<Sentence> tell(TraceLine line) {
        JsonObject before = states.stateOf(line.server()).orElse(null);
        if (before == null || line.isState()) {
            lastTold.remove(line.server());
            return List.of();
        }
        var told = new ArrayList<Sentence>();
        for (String rule : line.rules()) {
            String words = wordsFor(Rule.valueOf(rule), line, before);
            if (!words.isEmpty()) {
                told.add(new Sentence(words, Rule.valueOf(rule)));
            }
        }
        if (line.changesState()) {
            addLostEntries(line, before, told);
            addNewLeader(line, before, told);
        }
        if (told.isEmpty() || told.equals(lastTold.put(line.server(), told))) {
            return List.of();
        }
        return told.stream()
                .map(sentence -> new Sentence(states.nameOf(line.server()) + " " + sentence.text(), sentence.rule()))
                .toList();
    }

    private String wordsFor(Rule rule, TraceLine line, JsonObject before) {
        return switch (rule) {
            case ASK_BEFORE_ELECTION -> "hears from no leader, and asks whether it could win an election";
            case START_ELECTION -> "starts an election for term " + term(line, before);
            case GRANT_VOTE -> "votes for " + sender(line) + " in term " + term(line, before);
            case DENY_SECOND_VOTE ->
                "denies " + sender(line) + " its vote: it has already voted in term " + term(line, before);
            case DENY_OLD_LOG, REFUSE_PROMISE ->
                "denies " + sender(line) + " its vote: the log of " + sender(line) + " is behind";
            case WIN_ELECTION -> "leads term " + term(line, before) + ": a majority has voted for it";
            case LOSE_QUORUM -> "steps down: no majority for " + timeout();
            case LOSE_DISK -> "has had no answer from its disk for " + timeout();
            case SUSPECT_LEADER -> "cannot connect to the leader";
            case LEAVE_CLUSTER -> "steps down: it is no member any more";
            case HIGHER_TERM ->
                before.get("role").getAsString().equals("LEADER")
                        ? "steps down: " + sender(line) + " has the higher term " + term(line, before)
                        : "";
            case KEEP_VOTERS ->
                "appends a configuration with "
                        + listed(line, "learners", "joining")
                                .map(names -> "the learners " + names)
                                .orElse("no learners");
            case CAUGHT_UP -> "sees that a learner has caught up";
            case ENTER_JOINT ->
                "appends a joint configuration, which needs a majority of both "
                        + listed(line, "oldVoters").orElse("{}") + " and "
                        + listed(line, "voters").orElse("{}");
            case LEAVE_JOINT ->
                "appends the new configuration " + listed(line, "voters").orElse("{}");
            case START_TRANSFER -> "begins to transfer its leadership";
            case SEND_SNAPSHOT -> "sends a snapshot: a follower needs entries that it has compacted";
            default -> "";
        };
    }

    /** The servers in these lists of the configuration that a step has appended; empty if there are none. */
    private Optional<String> listed(TraceLine line, String... lists) {
        return Optional.ofNullable(line.after().getAsJsonObject("configuration"))
                .map(configuration -> states.names(configuration, lists))
                .filter(names -> !names.isEmpty())
                .map(names -> "{" + String.join(", ", names) + "}");
    }

    private void addNewLeader(TraceLine line, JsonObject before, List<Sentence> told) {
        var leader = line.after().get("leader");
        if (leader != null && leader.getAsLong() != 0 && leader.getAsLong() != line.server()) {
            Rule rule = line.rules().contains(Rule.FOLLOW_NEW_LEADER.name())
                    ? Rule.FOLLOW_NEW_LEADER
                    : Rule.RESET_ELECTION_TIMER;
            String words = "follows " + states.nameOf(leader.getAsLong()) + " in term " + term(line, before);
            told.addFirst(new Sentence(words, rule));
        }
    }

    /** Looks at the writes and not at the rules, because a student's core names no rules. */
    private void addLostEntries(TraceLine line, JsonObject before, List<Sentence> told) {
        for (JsonObject truncate : line.writes("Truncate")) {
            long count = number(before, "last", "index") - number(truncate, "fromIndex") + 1;
            String words = "discards " + count + " uncommitted " + (count == 1 ? "entry" : "entries") + ": the log of "
                    + sender(line) + " differs";
            told.add(new Sentence(words, Rule.APPEND_ENTRIES_3));
        }
        if (!line.writes("Reset").isEmpty()) {
            String words =
                    "installs a snapshot up to entry " + number(line.after(), "commitIndex") + " from " + sender(line);
            told.add(new Sentence(words, Rule.INSTALL_SNAPSHOT));
        }
    }

    private String sender(TraceLine line) {
        return line.message()
                .map(message -> states.nameOf(number(message, "from")))
                .orElse("another server");
    }

    private static long term(TraceLine line, JsonObject before) {
        JsonObject after = line.after();
        return number(after.has("currentTerm") ? after : before, "currentTerm");
    }
}
