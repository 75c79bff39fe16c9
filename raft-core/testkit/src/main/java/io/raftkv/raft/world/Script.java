package io.raftkv.raft.world;

import io.raftkv.raft.core.RaftConfig.Elections;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * A situation as text, which a {@link ScriptedRun} plays. Line ends and semicolons separate its {@link Move moves}. Before the
 * first one, {@code servers N} and {@code pre-vote off} can change the cluster.
 *
 * @param size the number of servers
 */
public record Script(int size, Elections elections, List<Move> moves) {

    /** The explorer can show no more. */
    public static final int MAX_SIZE = 7;

    /** Thrown if a line is not a move, or is impossible when its turn comes. The message does not repeat the line's number. */
    public static final class Invalid extends RuntimeException {
        private static final long serialVersionUID = 1;

        private final int line;

        Invalid(int line, String why) {
            super(why);
            this.line = line;
        }

        /** The line, from 1. */
        public int line() {
            return line;
        }
    }

    /** Copies the list. */
    public Script {
        moves = List.copyOf(moves);
    }

    /**
     * The script with this text. Comments on consecutive lines become one move.
     *
     * @throws Invalid if a line is wrong, or if there is no move
     */
    public static Script parse(String text) {
        var script = new Script(3, Elections.WITH_PRE_VOTE, List.of());
        var moves = new ArrayList<Move>();
        boolean hasBegun = false;
        boolean followsComment = false;
        int number = 0;
        for (String line : split(text.replace("\r\n", "\n").replace('\r', '\n'), '\n')) {
            number++;
            int mark = line.indexOf('#');
            String code = mark < 0 ? line : line.substring(0, mark);
            boolean isOnlyComment = mark >= 0 && Move.wordsOf(code).isEmpty();
            if (mark >= 0) {
                String before = isOnlyComment && followsComment
                        ? moves.removeLast().arguments().getFirst() + "\n"
                        : "";
                moves.add(new Move(
                        number,
                        Move.Verb.COMMENT,
                        List.of(before + line.substring(mark + 1).strip())));
            }
            followsComment = isOnlyComment;
            for (String statement : split(code, ';')) {
                List<String> words = Move.wordsOf(statement.toLowerCase(Locale.ROOT));
                if (words.indexOf("servers") == 0 || words.indexOf("pre-vote") == 0) {
                    if (hasBegun) {
                        throw new Invalid(number, "'" + statement.strip() + "' must come before the first move");
                    }
                    script = script.with(words, number);
                } else if (!words.isEmpty()) {
                    moves.add(Move.parse(number, statement));
                    hasBegun = true;
                }
            }
        }
        if (!hasBegun) {
            throw new Invalid(1, "the script has no move; begin with one such as 'elect 1'");
        }
        return script.with(moves);
    }

    private Script with(List<String> setting, int line) {
        String value = setting.size() == 2 ? setting.getLast() : "";
        if (setting.getFirst().equals("servers")) {
            if (Move.numberOf(value) < 1 || Move.numberOf(value) > MAX_SIZE) {
                throw new Invalid(line, "write 'servers N', where N is from 1 to " + MAX_SIZE);
            }
            return new Script(Move.numberOf(value), elections, moves);
        }
        if (!value.equals("on") && !value.equals("off")) {
            throw new Invalid(line, "write 'pre-vote on' or 'pre-vote off'");
        }
        return new Script(size, value.equals("on") ? Elections.WITH_PRE_VOTE : Elections.WITHOUT_PRE_VOTE, moves);
    }

    /** The same cluster with other moves. */
    public Script with(List<Move> others) {
        return new Script(size, elections, others);
    }

    private static List<String> split(String text, char separator) {
        var parts = new ArrayList<String>();
        int begin = 0;
        for (int end = text.indexOf(separator); end >= 0; end = text.indexOf(separator, begin)) {
            parts.add(text.substring(begin, end));
            begin = end + 1;
        }
        parts.add(text.substring(begin));
        return parts;
    }

    /** The script that repeats these actions, up to the first one that fails. */
    public static Script of(int size, Elections elections, List<Action> actions) {
        Run run = Run.checkedBy(_ -> {}, size, elections, Run::letter, _ -> {});
        var moves = new ArrayList<Move>();
        try {
            for (Action action : actions) {
                moves.add(moveFor(action, run));
                run.act(action);
            }
        } catch (RuntimeException | AssertionError | StackOverflowError failure) {
            // The script fails in the same way.
        }
        return new Script(size, elections, moves);
    }

    /**
     * The move that makes an action happen in the current state of a run.
     *
     * @throws IllegalArgumentException if the action's message is not on its way
     */
    public static Move moveFor(Action action, Run run) {
        return Move.parse(
                0,
                switch (action) {
                    case Action.Deliver(long message) -> "deliver " + nameOf(message, run);
                    case Action.Duplicate(long message) -> "copy " + nameOf(message, run);
                    case Action.Lose(long message) -> "drop " + nameOf(message, run);
                    case Action.Timeout(long server) -> "timeout " + server;
                    case Action.Wait(long millis) -> "wait " + millis;
                    case Action.Propose(long server) -> "write " + server;
                    case Action.Read(long server) -> "read " + server;
                    case Action.Crash(long server) -> "crash " + server;
                    case Action.Restart(long server) -> "restart " + server;
                    case Action.Cut(long server, long other) -> "cut " + server + " " + other;
                    case Action.Connect(long server, long other) -> "connect " + server + " " + other;
                    case Action.SlowDisk(long server) -> "slow " + server;
                    case Action.Force(long server) -> "fsync " + server;
                    case Action.Compact(long server) -> "compact " + server;
                    case Action.Add(long server, long added) -> "add " + server + " " + added;
                    case Action.Remove(long server, long removed) -> "remove " + server + " " + removed;
                    case Action.Transfer(long server, long target) ->
                        "transfer " + server + (target == 0 ? "" : " " + target);
                });
    }

    private static String nameOf(long number, Run run) {
        World.Sent sent = run.find(number);
        long from = sent.message().from();
        long to = sent.message().to();
        List<World.Sent> all = run.messages(other -> other.from() == from && other.to() == to);
        return from + " " + to + (all.size() == 1 ? "" : " number " + (all.indexOf(sent) + 1));
    }

    /** The text, with a line for each move. */
    @Override
    public String toString() {
        var text = new StringBuilder("servers " + size + "\n");
        text.append(elections == Elections.WITHOUT_PRE_VOTE ? "pre-vote off\n" : "");
        moves.forEach(move -> text.append(move).append('\n'));
        return text.toString();
    }
}
