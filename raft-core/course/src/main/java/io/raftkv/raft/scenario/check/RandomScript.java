package io.raftkv.raft.scenario.check;

import io.raftkv.raft.core.RaftConfig.Elections;
import io.raftkv.raft.world.Action;
import io.raftkv.raft.world.ModelServer;
import io.raftkv.raft.world.Move;
import io.raftkv.raft.world.RandomActions;
import io.raftkv.raft.world.Run;
import io.raftkv.raft.world.Script;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Draws moves for a running cluster. Groups of servers have any size, so no idea of a quorum is built in. Large moves make leaders
 * and commits frequent, and small ones reorder single messages.
 */
final class RandomScript {

    /** A and B are servers, L is one that believes that it leads, and each G is another group. */
    private static final List<String> MOVES = List.of(
            "elect A G",
            "elect A G; sync A G",
            "elect A G; write A; sync A G",
            "elect A G; write A; commit A G; drop",
            "elect A G; write A; drop",
            "elect A G; read A; sync A G",
            "elect A G; write A; sync A G; read L; sync L G",
            "elect A G; write A; sync A G; read B; sync L B G",
            "elect A G; write A; sync A G; read B; exchange L B",
            "campaign A G",
            "write L; sync L G",
            "write L; commit L G; drop",
            "write L; write L; copy L A",
            "write A; copy A L; sync L G",
            "read L; sync L G",
            "read A; sync L A G",
            "exchange G",
            "drop",
            "restart A",
            "restart A; restart B",
            "slow A",
            "fsync A",
            "compact A",
            "transfer L A; exchange L A G");

    private static final List<String> CHANGES = List.of("add L NEW; sync L NEW G", "remove L A; sync L G", "sync L");

    /** Five is the smallest cluster in which two quorums of different sizes make sense. */
    private static final List<Integer> SIZES = List.of(3, 5, 3, 5, 4, 5, 3, 5, 2, 6, 3, 4, 5, 7);

    private static final int DRAWS = 12;
    private static final int SMALL_MOVES_PER_DRAW = 30;

    private final RandomGenerator random;
    private final Script cluster;
    private final boolean changesMembers;
    private final boolean hasSmallMoves;

    RandomScript(long seed) {
        this.random = new SplittableRandom(seed).split();
        this.cluster = new Script(
                SIZES.get(Math.floorMod(seed, SIZES.size())),
                random.nextBoolean() ? Elections.WITH_PRE_VOTE : Elections.WITHOUT_PRE_VOTE,
                List.of());
        this.changesMembers = random.nextInt(4) == 0;
        this.hasSmallMoves = random.nextInt(3) == 0;
    }

    /** The script without its moves. */
    Script cluster() {
        return cluster;
    }

    /** Gives one move after the other to {@code play}, which must play it in {@code run}. */
    void draw(Run run, Consumer<Move> play) {
        for (int draws = 0; draws < DRAWS; draws++) {
            List<String> from = changesMembers && random.nextInt(3) == 0 ? CHANGES : MOVES;
            moves(draws == 0 ? "elect A; sync A G" : from.get(random.nextInt(from.size())), run)
                    .forEach(play);
            for (int count = hasSmallMoves ? random.nextInt(SMALL_MOVES_PER_DRAW) : 0; count > 0; count--) {
                Action action = RandomActions.choose(run, cluster.size(), random);
                if (changesMembers || !(action instanceof Action.Add || action instanceof Action.Remove)) {
                    play.accept(Script.moveFor(action, run));
                }
            }
        }
        // After an unfinished change of the members, even a correct Raft may stay without a leader.
        if (!changesMembers) {
            run.world().servers().stream()
                    .filter(server -> !server.isRunning())
                    .toList()
                    .forEach(server -> play.accept(Move.parse(0, "restart " + server.id())));
            play.accept(Move.parse(0, "recover 60000"));
        }
    }

    private List<Move> moves(String template, Run run) {
        List<Long> leaders = run.world().servers().stream()
                .filter(server -> server.isRunning() && server.raft().isLeader())
                .map(ModelServer::id)
                .toList();
        String text = template.replace("NEW", String.valueOf(cluster.size() + 1))
                .replace("A", String.valueOf(anyServer()))
                .replace("B", String.valueOf(anyServer()))
                .replace(
                        "L",
                        String.valueOf(leaders.isEmpty() ? anyServer() : leaders.get(random.nextInt(leaders.size()))));
        return Script.parse(Pattern.compile("G").matcher(text).replaceAll(_ -> anyGroup()))
                .moves();
    }

    private long anyServer() {
        return random.nextLong(1, cluster.size() + 1);
    }

    private String anyGroup() {
        var all = new ArrayList<>(IntStream.rangeClosed(1, cluster.size())
                .mapToObj(String::valueOf)
                .toList());
        Collections.shuffle(all, random);
        return String.join(" ", all.subList(0, random.nextInt(1, all.size() + 1)));
    }
}
