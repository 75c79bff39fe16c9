package io.raftkv.raft.world;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.Log;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.core.Message;
import io.raftkv.raft.core.PreVote;
import io.raftkv.raft.core.PreVoteResponse;
import io.raftkv.raft.core.Raft;
import io.raftkv.raft.core.RequestVote;
import io.raftkv.raft.core.RequestVoteResponse;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Turns the moves of a {@link Script} into the actions of a {@link Run}. A move such as {@code elect} says what to attempt, and not
 * which messages to expect, so a script fits any core.
 */
public final class ScriptedRun {

    /** So many messages for each server end a move, because servers may keep answering each other. */
    private static final int MAX_MESSAGES_PER_SERVER = 200;

    private static final int MAX_ACTIONS = 20_000;
    private static final int MAX_ELECTIONS = 3;

    /** At least seven elections. */
    private static final int MILLIS_TO_RECOVER = 15_000;

    private static final long NANOS_PER_MILLI = 1_000_000;

    private final Run run;
    private final World world;
    private final Consumer<Action> perform;
    private final List<Action> actions = new ArrayList<>();
    private int line;

    /** Plays moves in this run. */
    public ScriptedRun(Run run) {
        this(run, run::act);
    }

    /** The same for a caller that watches: {@code perform} must pass each action on to the run. */
    public ScriptedRun(Run run, Consumer<Action> perform) {
        this.run = run;
        this.world = run.world();
        this.perform = perform;
    }

    /** The actions so far, with the one that has failed. */
    public List<Action> actions() {
        return Collections.unmodifiableList(actions);
    }

    /** Like {@link #play}, but leaves out a move that is impossible with this core. */
    public void playIfPossible(Move move) {
        try {
            play(move);
        } catch (Script.Invalid impossible) {
            // Another core, or a shortened script, need not have each leader and each message.
            if (actions.size() >= MAX_ACTIONS) {
                throw new AssertionError(
                        "the servers do not come to rest within " + MAX_ACTIONS + " events", impossible);
            }
        }
    }

    /**
     * Plays a move, and throws what {@link Run#act} throws if the servers fail.
     *
     * @throws Script.Invalid if the move is impossible now
     * @throws AssertionError if an expectation is wrong, or the cluster does not recover
     */
    public void play(Move move) {
        line = move.line();
        List<String> words = move.arguments();
        switch (move.verb()) {
            case ELECT -> elect(running(words.getFirst()), group(words), MAX_ELECTIONS);
            case CAMPAIGN -> elect(running(words.getFirst()), group(words), 1);
            case SYNC -> replicate(running(words.getFirst()), group(words), () -> false);
            case COMMIT -> {
                Log log = raft(running(words.getFirst())).log();
                long before = log.commitIndex();
                replicate(running(words.getFirst()), group(words), () -> log.commitIndex() > before);
            }
            case EXCHANGE -> exchange(words.isEmpty() ? _ -> true : among(group(words)), () -> false);
            case RUN -> runFor(Move.numberOf(words.getFirst()));
            case RECOVER -> recover(words.isEmpty() ? MILLIS_TO_RECOVER : Move.numberOf(words.getFirst()));
            case WRITE -> act(new Action.Propose(running(words.getFirst())));
            case READ -> act(new Action.Read(running(words.getFirst())));
            case ADD -> act(new Action.Add(running(words.getFirst()), idOf(words.getLast())));
            case REMOVE -> act(new Action.Remove(running(words.getFirst()), server(words.getLast())));
            case TRANSFER ->
                act(new Action.Transfer(running(words.getFirst()), words.size() > 1 ? server(words.getLast()) : 0));
            case COMPACT -> act(new Action.Compact(running(words.getFirst())));
            case CRASH -> act(new Action.Crash(running(words.getFirst())));
            case RESTART -> restart(server(words.getFirst()));
            case SLOW -> act(new Action.SlowDisk(running(words.getFirst())));
            case FSYNC -> act(new Action.Force(running(words.getFirst())));
            case PARTITION, HEAL -> partition(words);
            case CUT -> act(new Action.Cut(server(words.getFirst()), other(words)));
            case CONNECT -> act(new Action.Connect(server(words.getFirst()), other(words)));
            case TIMEOUT -> act(new Action.Timeout(running(words.getFirst())));
            case WAIT -> act(new Action.Wait(Move.numberOf(words.getFirst())));
            case DELIVER -> arrive(words, Action.Deliver::new);
            case COPY -> arrive(words, Action.Duplicate::new);
            case DROP -> lose(words.isEmpty() ? run.messages(_ -> true) : named(words));
            case EXPECT -> expect(words);
            case SHOW, COMMENT -> {}
        }
    }

    // Elections and replication.

    private void elect(long candidate, List<Long> voters, int attempts) {
        // The followers stop trusting their leader, and a leader among the voters steps down.
        act(new Action.Wait(raft(candidate).config().electionTimeout().toMillis()));
        voters.stream().filter(this::leads).forEach(voter -> act(new Action.Timeout(voter)));
        for (int attempt = 0; attempt < attempts && !leads(candidate); attempt++) {
            act(new Action.Timeout(candidate));
            exchange(among(voters).and(ScriptedRun::isAboutVotes), () -> false);
        }
    }

    private static boolean isAboutVotes(Message message) {
        return message instanceof RequestVote
                || message instanceof RequestVoteResponse
                || message instanceof PreVote
                || message instanceof PreVoteResponse;
    }

    private void replicate(long leader, List<Long> servers, BooleanSupplier isEnough) {
        exchange(among(servers), isEnough);
        // A leader sends lost entries again only after a heartbeat.
        if (!isEnough.getAsBoolean() && leads(leader)) {
            act(new Action.Timeout(leader));
            exchange(among(servers), isEnough);
        }
    }

    private void exchange(Predicate<Message> which, BooleanSupplier isEnough) {
        int most = MAX_MESSAGES_PER_SERVER * world.servers().size();
        for (int count = 0; count < most && !isEnough.getAsBoolean(); count++) {
            List<World.Sent> due = run.messages(which);
            if (due.isEmpty()) {
                return;
            }
            act(run.arrivalOf(due.getFirst()));
        }
    }

    // Time.

    private void runFor(int millis) {
        long end = world.now() + millis * NANOS_PER_MILLI;
        while (run.timeOfNext() <= end) {
            act(run.next().orElseThrow());
        }
        if (end - world.now() >= NANOS_PER_MILLI) {
            act(new Action.Wait((end - world.now()) / NANOS_PER_MILLI));
        }
    }

    /** Ends all faults but crashes. Then a write must reach each running member. */
    private void recover(int millis) {
        partition(List.of());
        running().filter(ModelServer::isSlow).toList().forEach(server -> act(new Action.Force(server.id())));
        exchange(_ -> true, () -> false); // a timer that is overdue would otherwise beat each message
        long end = world.now() + millis * NANOS_PER_MILLI;
        long termOfWrite = 0;
        List<Long> members = List.of();
        int most = eventsToRecover(millis);
        for (int count = 0; count < most; count++) {
            Optional<Raft> leader = leader().filter(raft -> !raft.isHandingOver());
            if (leader.isPresent() && leader.get().currentTerm() > termOfWrite) {
                termOfWrite = leader.get().currentTerm();
                members = List.copyOf(leader.get().configuration().members());
                act(new Action.Propose(leader.get().self()));
            } else if (termOfWrite > 0 && lackingLastWrite(members).isEmpty()) {
                return;
            } else if (run.timeOfNext() <= end) {
                act(run.next().orElseThrow());
            } else {
                break;
            }
        }
        List<String> lacking = lackingLastWrite(members);
        if (termOfWrite == 0 || !lacking.isEmpty()) {
            long count = running().count();
            throw new AssertionError(
                    "for " + millis + " ms, " + count + " of " + world.servers().size()
                            + " servers are running and all their messages arrive, but "
                            + (termOfWrite == 0
                                    ? "no leader is elected, so no client can write"
                                    : lacking.size() == count
                                            ? "the client that sent " + run.lastCommand() + " gets no answer"
                                            : "clients of " + String.join(" and ", lacking) + " never see "
                                                    + run.lastCommand()));
        }
    }

    /** Several times what elections, heartbeats and the repair of all logs need. It ends a run whose servers keep answering each other. */
    private int eventsToRecover(int millis) {
        int size = world.servers().size();
        int entries = running()
                .mapToInt(server -> server.written().log().size())
                .max()
                .orElse(0);
        return (millis / 300 + 4) * size * size + 12 * size * (entries + 1);
    }

    private List<String> lackingLastWrite(List<Long> members) {
        var command = ByteBuffer.wrap(run.lastCommand().getBytes(UTF_8));
        return running()
                .filter(server -> members.contains(server.id())
                        && !server.appliedCommands().contains(command))
                .map(server -> "S" + server.id())
                .toList();
    }

    // Faults.

    private void restart(long server) {
        if (world.server(server).isRunning()) {
            act(new Action.Crash(server));
        }
        act(new Action.Restart(server));
    }

    /** The servers in no group form one more. Messages on their way between groups are lost. */
    private void partition(List<String> groups) {
        var sides = new HashMap<Long, Integer>();
        for (int side = 0; side < groups.size(); side++) {
            for (char digit : groups.get(side).toCharArray()) {
                require(sides.put(server(String.valueOf(digit)), side) == null, "S" + digit + " is named twice");
            }
        }
        for (ModelServer one : world.servers()) {
            for (ModelServer other : world.servers()) {
                boolean isApart = !Objects.equals(sides.get(one.id()), sides.get(other.id()));
                if (one.id() < other.id() && isApart != world.isCut(one.id(), other.id())) {
                    act(isApart ? new Action.Cut(one.id(), other.id()) : new Action.Connect(one.id(), other.id()));
                }
            }
        }
        lose(run.messages(message -> world.isCut(message.from(), message.to())));
    }

    // Single messages.

    private void arrive(List<String> words, LongFunction<Action> how) {
        var _ = running(words.get(1));
        named(words).forEach(sent -> act(how.apply(sent.number())));
    }

    private void lose(List<World.Sent> messages) {
        messages.forEach(sent -> act(new Action.Lose(sent.number())));
    }

    /** The messages that the words "A B" or "A B number N" mean. */
    private List<World.Sent> named(List<String> words) {
        long from = server(words.getFirst());
        long to = server(words.get(1));
        List<World.Sent> all = run.messages(message -> message.from() == from && message.to() == to);
        String link = " from S" + from + " to S" + to;
        require(!all.isEmpty(), "no message is on its way" + link + "; 'show' lists those that are");
        if (words.size() == 2) {
            return all;
        }
        int number = Move.numberOf(words.getLast());
        require(number >= 1 && number <= all.size(), "the messages" + link + " have the numbers 1 to " + all.size());
        return List.of(all.get(number - 1));
    }

    // Expectations.

    private void expect(List<String> words) {
        List<String> leaders = running()
                .filter(server -> server.raft().isLeader())
                .map(server -> "S" + server.id())
                .toList();
        String who = leaders.isEmpty() ? "no server leads" : "the leader is " + String.join(" and ", leaders);
        List<Long> numbers =
                words.stream().skip(2).map(word -> (long) Move.numberOf(word)).toList();
        switch (words.getFirst()) {
            case "no" -> confirm(leaders.isEmpty(), who);
            case "leader" -> confirm(leads(server(words.get(1))), who);
            case "reads" ->
                confirm(
                        world.grantedReads() == Move.numberOf(words.get(1)),
                        world.grantedReads() + " reads were served");
            case "voters" -> {
                Configuration members = raft(server(words.get(1))).configuration();
                confirm(!members.isJoint() && numbers.equals(members.voters()), "the members are " + members);
            }
            case "term" -> {
                long term = world.server(server(words.get(1))).written().currentTerm();
                confirm(numbers.contains(term), "the term is " + term);
            }
            case "commit" -> {
                long index = raft(running(words.get(1))).log().commitIndex();
                confirm(numbers.contains(index), "the commit index is " + index);
            }
            default -> {
                List<Long> terms = world.server(server(words.get(1))).written().log().stream()
                        .map(LogEntry::term)
                        .toList();
                confirm(numbers.equals(terms), "the entries have the terms " + terms);
            }
        }
    }

    private static void confirm(boolean isTrue, String instead) {
        if (!isTrue) {
            throw new AssertionError("the expectation is wrong: " + instead);
        }
    }

    // Servers.

    /** The servers that are named; if only one is, all that it is not cut off from. */
    private List<Long> group(List<String> words) {
        List<Long> named = servers(words);
        return named.size() > 1
                ? named
                : world.servers().stream()
                        .map(ModelServer::id)
                        .filter(other -> !world.isCut(named.getFirst(), other))
                        .toList();
    }

    private List<Long> servers(List<String> words) {
        return words.stream().map(this::server).toList();
    }

    private long idOf(String word) {
        return word.equals(Move.LEADER)
                ? leader().orElseThrow(() -> new Script.Invalid(line, "no server leads now; elect one first"))
                        .self()
                : Move.serverOf(word);
    }

    private long server(String word) {
        long id = idOf(word);
        require(
                world.hasServer(id),
                "there is no S" + id + ", only " + world.servers().size()
                        + " servers; begin the script with 'servers N' to get more");
        return id;
    }

    private long other(List<String> link) {
        require(server(link.getFirst()) != server(link.getLast()), "a link joins two servers; name different ones");
        return server(link.getLast());
    }

    private long running(String word) {
        long id = server(word);
        require(world.server(id).isRunning(), "S" + id + " is down; 'restart " + id + "' starts it");
        return id;
    }

    private Stream<ModelServer> running() {
        return world.servers().stream().filter(ModelServer::isRunning);
    }

    private Optional<Raft> leader() {
        return running().map(ModelServer::raft).filter(Raft::isLeader).max(Comparator.comparingLong(Raft::currentTerm));
    }

    private boolean leads(long server) {
        return world.server(server).isRunning() && raft(server).isLeader();
    }

    private Raft raft(long server) {
        return world.server(server).raft();
    }

    private static Predicate<Message> among(List<Long> servers) {
        return message -> servers.contains(message.from()) && servers.contains(message.to());
    }

    private void require(boolean isPossible, String otherwise) {
        if (!isPossible) {
            throw new Script.Invalid(line, otherwise);
        }
    }

    private void act(Action action) {
        require(actions.size() < MAX_ACTIONS, "a run can have at most " + MAX_ACTIONS + " events; shorten the script");
        actions.add(action);
        perform.accept(action);
    }
}
