package io.raftkv.server.localcluster.live;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.raftkv.common.Internal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Says why a starting cluster has no leader, by the furthest stage that any election has reached. It reads the messages in
 * the traces and not the rules, because a student's core names no rules. For use by one thread.
 *
 * @hidden
 */
@Internal
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden
public final class ElectionProgress implements AutoCloseable {

    private enum Stage {
        NOTHING("no server has asked for votes; an election should begin when a follower's timer runs out"),
        ASKED("servers ask for pre-votes, but no majority says yes"),
        PROMISED("a server has the pre-votes of a majority, but no RequestVote arrives anywhere"),
        REQUESTED("candidates ask for votes, but none gets the votes of a majority in one term"),
        VOTED("a candidate has received the votes of a majority in one term, but has not become the leader"),
        LED("a server was elected, but has not stayed the leader");

        private final String reason;

        Stage(String reason) {
            this.reason = reason;
        }
    }

    private record Election(Stage whenWon, long candidate, long term) {}

    private final List<TraceTail> tails = new ArrayList<>();
    private final Map<Election, Set<Long>> votes = new HashMap<>();
    private Stage furthest = Stage.NOTHING;

    /** Must be created before the servers start, with the trace file of each. */
    public ElectionProgress(List<Path> files) throws IOException {
        for (Path file : files) {
            tails.add(new TraceTail(file));
        }
    }

    /** The reason as far as the traces show it now. */
    public String whyNoLeader() {
        try {
            for (TraceTail tail : tails) {
                tail.read(this::follow);
            }
            return furthest.reason;
        } catch (IOException e) {
            return "cannot read the servers' traces: " + e.getMessage();
        }
    }

    private void follow(String line) {
        Stage stage = line.contains("\"role\":\"LEADER\"") ? Stage.LED : Stage.NOTHING;
        if (stage != Stage.LED
                && JsonParser.parseString(line).getAsJsonObject().get("input") instanceof JsonObject input
                && input.get("message") instanceof JsonObject message) {
            stage = switch (message.get("kind").getAsString()) {
                case "PreVote" -> Stage.ASKED;
                case "PreVoteResponse" -> count(message, Stage.PROMISED);
                case "RequestVote" -> Stage.REQUESTED;
                case "RequestVoteResponse" -> count(message, Stage.VOTED);
                default -> Stage.NOTHING;
            };
        }
        furthest = stage.compareTo(furthest) > 0 ? stage : furthest;
    }

    private Stage count(JsonObject response, Stage whenWon) {
        var election = new Election(
                whenWon, response.get("to").getAsLong(), response.get("term").getAsLong());
        Set<Long> voters = votes.computeIfAbsent(election, _ -> new HashSet<>());
        if (response.get("voteGranted").getAsBoolean()) {
            voters.add(response.get("from").getAsLong());
        }
        return 2 * voters.size() > tails.size() ? whenWon : Stage.NOTHING;
    }

    @Override
    public void close() throws IOException {
        for (TraceTail tail : tails) {
            tail.close();
        }
    }
}
