package io.raftkv.raft.exercise.inside;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;

/** Scripts for a {@link ScriptedRun}. They name no message by its number, so they fit any core. */
final class FaultScripts {

    private static final String BEGIN = "3; elect 1 2 3; deliver 1 2 3; ";

    /** The known ways in which a wrong core gives its clients wrong answers. */
    static final List<String> FOR_WRONG_ANSWERS = List.of(
            // A leader is elected without an acknowledged write.
            BEGIN + "write 1; deliver 1 2; lose; restart 2; elect 3 2; deliver 3 2",
            BEGIN + "write 1; lose; elect 2 3; deliver 2 3",
            "4; elect 1 2 3 4; deliver 1 2 3 4; write 1; deliver 1 2; lose; elect 3 4; deliver 3 4",
            // A longer log of an earlier term stands for election.
            BEGIN + "write 1; write 1; write 1; lose; elect 2 3; write 2; deliver 2 3; lose; restart 3; elect 1 3;"
                    + " deliver 1 3",
            // A voter is asked twice in one term: after nothing, after a crash, and after a crash with a slow disk.
            "3; elect 1 3; elect 2 3; write 1; deliver 1 3; restart 3; write 2; deliver 2 3",
            "3; elect 1 3; restart 3; elect 2 3; write 1; deliver 1 3; restart 3; write 2; deliver 2 3",
            "3; slow 3; elect 1 3; restart 3; elect 2 3; write 1; deliver 1 3; restart 3; write 2; deliver 2 3",
            // A candidate gets one vote in each of two elections, and a rival wins the second one.
            "5; campaign 1 2; campaign 5; campaign 1 3; campaign 5 2 4; write 1; deliver 1 3 4; lose; restart 3; restart 4; write 5; deliver 5 2 4",
            // A leader returns after its entries were replaced. One follower has acknowledged the old ones.
            "5; elect 1 2 3; deliver 1 2 3 4 5; write 1; write 1; write 1; deliver 1 2; lose; elect 5 3 4; deliver 5 1 3 4; lose; elect 1 3 4; write 1; deliver 1 3; lose; elect 5 2 4; write 5; deliver 5 2 4",
            // A leader whose reads were confirmed in an earlier term is deposed again.
            "5; elect 1 2 3; read 1; deliver 1 2 3 4 5; elect 1 2 3; deliver 1 2 3 4 5; elect 5 3 4; write 5; deliver 5 3 4; read 1; deliver 1 2",
            // P Figure 8.
            BEGIN + "write 1; lose; elect 3 2; lose; elect 1 2; commit 1 2; lose; elect 3 2; deliver 3 2",
            // A crash undoes a write of a follower, and one of the leader.
            BEGIN + "slow 2; write 1; deliver 1 2; lose; restart 2; elect 3 2; deliver 3 2",
            BEGIN + "slow 1; write 2; deliver 1 2; lose; restart 1; elect 3 1; deliver 3 1",
            // A former leader has entries that nobody else has.
            BEGIN + "write 1; lose; restart 1; elect 2 3; deliver 2 3",
            BEGIN + "write 1; lose; elect 2 3; deliver 2 3; lose; write 2; deliver 2 3; deliver 2 1",
            // A request arrives again after a later one.
            BEGIN + "write 1; write 1; copy 1 2; next 2 1; next 2 1; next 1 2; lose; elect 3 2; deliver 3 2",
            BEGIN + "write 2; copy 2 1; deliver 1 2 3",
            // Reads at a deposed leader, and at a new one.
            BEGIN + "elect 2 3; write 2; deliver 2 3; read 1; deliver 1 3",
            BEGIN + "write 1; commit 1 2; lose; elect 2 3; read 2; deliver 2 3");

    /** Ordinary faults, after which a cluster must serve its clients again. */
    static final List<String> FOR_OUTAGES = List.of(
            "3; recover",
            BEGIN + "crash 1; recover",
            BEGIN + "write 1; deliver 1 2; lose; elect 2 1; lose; recover",
            BEGIN + "write 1; write 1; lose; elect 2 3; write 2; deliver 2 3; lose; elect 3 2; lose; recover",
            BEGIN + "write 1; deliver 1 2; lose; compact 1; recover",
            BEGIN + "write 1; deliver 1 2 3; restart 1; restart 2; restart 3; recover");

    private static final List<String> RANDOM_MOVES = List.of(
            "elect A B",
            "elect A B; write A; deliver A B",
            "elect A B; write A; commit A B; lose",
            "elect A B; write A; lose",
            "write A; deliver A B",
            "write A; copy A B",
            "read A; deliver A B",
            "deliver A B C",
            "restart A",
            "slow A",
            "compact A");

    private FaultScripts() {}

    /** A script of three servers that depends only on the seed. */
    static String random(long seed) {
        var random = new SplittableRandom(seed);
        var script = new StringBuilder("3");
        for (int move = 0; move < 10; move++) {
            var servers = new ArrayList<>(List.of("1", "2", "3"));
            Collections.swap(servers, 0, random.nextInt(3));
            Collections.swap(servers, 1, random.nextInt(1, 3));
            script.append("; ")
                    .append(RANDOM_MOVES
                            .get(random.nextInt(RANDOM_MOVES.size()))
                            .replace("A", servers.get(0))
                            .replace("B", servers.get(1))
                            .replace("C", servers.get(2)));
        }
        return script.toString();
    }
}
