package io.raftkv.server.localcluster.live;

import static io.raftkv.server.localcluster.live.TracedStates.number;

import com.google.gson.JsonObject;
import io.raftkv.raft.core.Rule;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Tells the important steps of Raft in sentences, with the servers' names and the reasons. */
final class Narrator {

    private final TracedStates states;
    private final String electionTimeout;

    /** By server. One that is cut off would otherwise repeat itself after each timeout. */
    private final Map<Long, List<String>> lastTold = new HashMap<>();

    /** @param states the states before each line that is told */
    Narrator(TracedStates states, Duration electionTimeout) {
        this.states = states;
        long millis = electionTimeout.toMillis();
        this.electionTimeout = millis % 1000 == 0 ? millis / 1000 + " s" : millis + " ms";
    }

    /** The sentences about one step; none for most steps. */
    List<String> tell(TraceLine line) {
        JsonObject before = states.stateOf(line.server()).orElse(null);
        if (before == null || line.isState()) {
            lastTold.remove(line.server());
            return List.of();
        }
        var told = new ArrayList<String>();
        for (String rule : line.rules()) {
            String words = wordsFor(Rule.valueOf(rule), line, before);
            if (!words.isEmpty()) {
                told.add(words);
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
                .map(words -> states.nameOf(line.server()) + " " + words)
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
            case LOSE_QUORUM -> "steps down: no majority for " + electionTimeout;
            case LOSE_DISK -> "steps down: its disk has not answered for " + electionTimeout;
            case LEAVE_CLUSTER -> "steps down: it is no member any more";
            case HIGHER_TERM ->
                before.get("role").getAsString().equals("LEADER")
                        ? "steps down: " + sender(line) + " has the higher term " + term(line, before)
                        : "";
            case START_TRANSFER -> "begins to transfer its leadership";
            case SEND_SNAPSHOT -> "sends a snapshot: a follower needs entries that it has compacted";
            default -> "";
        };
    }

    private void addNewLeader(TraceLine line, JsonObject before, List<String> told) {
        var leader = line.change().getAsJsonObject("after").get("leader");
        if (leader != null && leader.getAsLong() != 0 && leader.getAsLong() != line.server()) {
            told.addFirst("follows " + states.nameOf(leader.getAsLong()) + " in term " + term(line, before));
        }
    }

    /** Looks at the writes and not at the rules, because a student's core names no rules. */
    private void addLostEntries(TraceLine line, JsonObject before, List<String> told) {
        for (JsonObject truncate : line.writes("Truncate")) {
            long count = number(before, "last", "index") - number(truncate, "fromIndex") + 1;
            told.add("discards " + count + " uncommitted " + (count == 1 ? "entry" : "entries") + ": the log of "
                    + sender(line) + " differs");
        }
        if (!line.writes("Reset").isEmpty()) {
            told.add("installs a snapshot up to entry " + number(line.change(), "after", "commitIndex") + " from "
                    + sender(line));
        }
    }

    private String sender(TraceLine line) {
        var input = line.parse().get("input");
        return input.isJsonObject() && input.getAsJsonObject().has("message")
                ? states.nameOf(number(input, "message", "from"))
                : "another server";
    }

    private static long term(TraceLine line, JsonObject before) {
        JsonObject after = line.change().getAsJsonObject("after");
        return number(after.has("currentTerm") ? after : before, "currentTerm");
    }
}
