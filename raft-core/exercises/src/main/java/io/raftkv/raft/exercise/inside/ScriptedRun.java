package io.raftkv.raft.exercise.inside;

import io.raftkv.raft.core.Message;
import io.raftkv.raft.core.PreVote;
import io.raftkv.raft.core.PreVoteResponse;
import io.raftkv.raft.core.Raft;
import io.raftkv.raft.core.RaftConfig.Elections;
import io.raftkv.raft.core.RequestVote;
import io.raftkv.raft.core.RequestVoteResponse;
import io.raftkv.raft.world.Action;
import io.raftkv.raft.world.ModelServer;
import io.raftkv.raft.world.Run;
import io.raftkv.raft.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Turns a script into the actions of a run with {@link Clients}. A script is the number of servers and moves, separated by
 * semicolons. A move is a verb and servers:
 *
 * <ul>
 *   <li>{@code elect}: the first server stands for election, and only votes among these servers arrive;
 *   <li>{@code campaign}: the same, with only one attempt;
 *   <li>{@code deliver}: all messages among them arrive, after a heartbeat if the first one leads;
 *   <li>{@code commit}: the same, but only until the first one commits something;
 *   <li>{@code next}, {@code copy}: the oldest message from the first to the second arrives, or a copy of each;
 *   <li>{@code write}, {@code read}, {@code crash}, {@code restart}, {@code slow}, {@code compact}: at that server;
 *   <li>{@code lose}: all messages on their way are lost;
 *   <li>{@code recover}: there are no more faults, and a client must get a write to all running servers.
 * </ul>
 */
final class ScriptedRun {

    /** Enough for the longest log of a script, also if the leader moves back by one entry at a time. */
    private static final int MAX_MESSAGES_IN_MOVE = 80;

    /** At least seven elections. */
    private static final Duration TIME_TO_RECOVER = Duration.ofSeconds(15);

    private static final int MAX_ACTIONS_TO_RECOVER = 400;

    private final Clients clients = new Clients();
    private final List<Action> actions = new ArrayList<>();
    private final List<String> moves;
    private final int size;
    private final Run run;

    ScriptedRun(String script, Elections elections) {
        List<String> parts = List.of(script.split("; "));
        this.size = Integer.parseInt(parts.getFirst());
        this.moves = parts.subList(1, parts.size());
        this.run = clients.runOf(size, elections);
    }

    int size() {
        return size;
    }

    /** The actions so far, with the one that has failed. */
    List<Action> actions() {
        return actions;
    }

    /**
     * Plays the script.
     *
     * @throws IllegalStateException if the clients notice a bug, or a server stops
     * @throws AssertionError if the cluster does not recover
     */
    void play() {
        for (String move : moves) {
            List<String> words = List.of(move.split(" "));
            play(words.getFirst(), words.stream().skip(1).map(Long::valueOf).toList());
        }
    }

    private void play(String verb, List<Long> servers) {
        long first = servers.isEmpty() ? 0 : servers.getFirst();
        switch (verb) {
            case "elect" -> elect(first, servers, 3);
            case "campaign" -> elect(first, servers, 1);
            case "deliver" -> replicate(servers, () -> false);
            case "commit" -> {
                long before = raft(first).log().commitIndex();
                replicate(servers, () -> raft(first).log().commitIndex() > before);
            }
            case "next" ->
                between(first, servers.get(1)).stream().limit(1).forEach(number -> act(new Action.Deliver(number)));
            case "copy" -> between(first, servers.get(1)).forEach(number -> act(new Action.Duplicate(number)));
            case "write" -> act(new Action.Propose(first));
            case "read" -> act(new Action.Read(first));
            case "crash" -> act(new Action.Crash(first));
            case "restart" ->
                List.of(new Action.Crash(first), new Action.Restart(first)).forEach(this::act);
            case "slow" -> act(new Action.SlowDisk(first));
            case "compact" -> act(new Action.Compact(first));
            case "lose" -> numbersOf(message -> true).forEach(number -> act(new Action.Lose(number)));
            case "recover" -> recover();
            default -> throw new IllegalArgumentException("not a move: " + verb);
        }
    }

    private void elect(long candidate, List<Long> voters, int attempts) {
        // The followers stop trusting their leader, and a leader among the voters steps down.
        act(new Action.Wait(raft(candidate).config().electionTimeout().toMillis()));
        voters.stream().filter(voter -> raft(voter).isLeader()).forEach(voter -> act(new Action.Timeout(voter)));
        for (int attempt = 0; attempt < attempts && !raft(candidate).isLeader(); attempt++) {
            act(new Action.Timeout(candidate));
            deliver(among(voters).and(ScriptedRun::isAboutVotes), () -> false);
        }
    }

    private static boolean isAboutVotes(Message message) {
        return message instanceof RequestVote
                || message instanceof RequestVoteResponse
                || message instanceof PreVote
                || message instanceof PreVoteResponse;
    }

    private void replicate(List<Long> servers, BooleanSupplier isEnough) {
        deliver(among(servers), isEnough);
        // A leader sends lost entries again only after a heartbeat.
        if (!isEnough.getAsBoolean() && raft(servers.getFirst()).isLeader()) {
            act(new Action.Timeout(servers.getFirst()));
            deliver(among(servers), isEnough);
        }
    }

    private void deliver(Predicate<Message> which, BooleanSupplier isEnough) {
        for (int count = 0; count < MAX_MESSAGES_IN_MOVE && !isEnough.getAsBoolean(); count++) {
            List<Long> numbers = numbersOf(which);
            if (numbers.isEmpty()) {
                return;
            }
            act(new Action.Deliver(numbers.getFirst()));
        }
    }

    private void recover() {
        World world = run.world();
        long end = world.now() + TIME_TO_RECOVER.toNanos();
        long termOfWrite = 0;
        for (int count = 0; count < MAX_ACTIONS_TO_RECOVER && world.now() < end; count++) {
            Optional<Raft> leader =
                    running().map(ModelServer::raft).filter(Raft::isLeader).findFirst();
            if (leader.isPresent() && leader.get().currentTerm() > termOfWrite) {
                termOfWrite = leader.get().currentTerm();
                act(new Action.Propose(leader.get().self()));
            } else if (termOfWrite > 0 && lackingLastWrite().isEmpty()) {
                return;
            } else {
                act(run.next().orElseThrow());
            }
        }
        List<String> lacking = lackingLastWrite();
        throw new AssertionError("a majority is running and all its messages arrive, but "
                + (termOfWrite == 0
                        ? "no leader is elected, so no client can write"
                        : lacking.size() == running().count()
                                ? "the client that sent " + clients.lastWrite() + " gets no answer"
                                : "clients of " + String.join(" and ", lacking) + " never see " + clients.lastWrite()));
    }

    private List<String> lackingLastWrite() {
        return running()
                .filter(server -> !Clients.has(server, clients.lastWrite()))
                .map(server -> "S" + server.id())
                .toList();
    }

    private Stream<ModelServer> running() {
        return run.world().servers().stream().filter(ModelServer::isRunning);
    }

    private static Predicate<Message> among(List<Long> servers) {
        return message -> servers.contains(message.from()) && servers.contains(message.to());
    }

    private List<Long> between(long from, long to) {
        return numbersOf(message -> message.from() == from && message.to() == to);
    }

    private List<Long> numbersOf(Predicate<Message> which) {
        return Stream.concat(run.world().messages().stream(), run.world().transfers().stream())
                .filter(sent -> which.test(sent.message()))
                .map(World.Sent::number)
                .toList();
    }

    private Raft raft(long server) {
        return run.world().server(server).raft();
    }

    private void act(Action action) {
        actions.add(action);
        run.act(action);
    }
}
