package io.raftkv.raft.scenario.check;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;

/** Texts of {@link io.raftkv.raft.world.Script scripts} that fit any core. */
public final class FaultScripts {

    private static final String BEGIN = "servers 3; elect 1 2 3; sync 1 2 3; ";

    /** The known ways in which a wrong core gives its clients wrong answers. */
    public static final List<String> FOR_WRONG_ANSWERS = List.of(
            // A leader is elected without an acknowledged write.
            BEGIN + "write 1; sync 1 2; drop; restart 2; elect 3 2; sync 3 2",
            BEGIN + "write 1; drop; elect 2 3; sync 2 3",
            "servers 4; elect 1 2 3 4; sync 1 2 3 4; write 1; sync 1 2; drop; elect 3 4; sync 3 4",
            // A longer log of an earlier term stands for election.
            BEGIN + "write 1; write 1; write 1; drop; elect 2 3; write 2; sync 2 3; drop; restart 3; elect 1 3;"
                    + " sync 1 3",
            // A voter is asked twice in one term: after nothing, after a crash, and after a crash with a slow disk.
            "servers 3; elect 1 3; elect 2 3; write 1; sync 1 3; restart 3; write 2; sync 2 3",
            "servers 3; elect 1 3; restart 3; elect 2 3; write 1; sync 1 3; restart 3; write 2; sync 2 3",
            "servers 3; slow 3; elect 1 3; restart 3; elect 2 3; write 1; sync 1 3; restart 3; write 2; sync 2 3",
            // A candidate gets one vote in each of two elections, and a rival wins the second one.
            "servers 5; campaign 1 2; campaign 5 5; campaign 1 3; campaign 5 2 4; write 1; sync 1 3 4; drop; restart 3; restart 4; write 5; sync 5 2 4",
            // A leader returns after its entries were replaced. One follower has acknowledged the old ones.
            "servers 5; elect 1 2 3; sync 1 2 3 4 5; write 1; write 1; write 1; sync 1 2; drop; elect 5 3 4; sync 5 1 3 4; drop; elect 1 3 4; write 1; sync 1 3; drop; elect 5 2 4; write 5; sync 5 2 4",
            // A leader whose reads were confirmed in an earlier term is deposed again.
            "servers 5; elect 1 2 3; read 1; sync 1 2 3 4 5; elect 1 2 3; sync 1 2 3 4 5; elect 5 3 4; write 5; sync 5 3 4; read 1; sync 1 2",
            // P Figure 8.
            BEGIN + "write 1; drop; elect 3 2; drop; elect 1 2; commit 1 2; drop; elect 3 2; sync 3 2",
            // A crash undoes a write of a follower, and one of the leader.
            BEGIN + "slow 2; write 1; sync 1 2; drop; restart 2; elect 3 2; sync 3 2",
            BEGIN + "slow 1; write 2; sync 1 2; drop; restart 1; elect 3 1; sync 3 1",
            // A former leader has entries that nobody else has.
            BEGIN + "write 1; drop; restart 1; elect 2 3; sync 2 3",
            BEGIN + "write 1; drop; elect 2 3; sync 2 3; drop; write 2; sync 2 3; sync 2 1",
            // A request arrives again after a later one.
            BEGIN
                    + "write 1; write 1; copy 1 2; deliver 2 1 number 1; deliver 2 1 number 1; deliver 1 2 number 1; drop; elect 3 2; sync 3 2",
            BEGIN + "write 2; copy 2 1; sync 1 2 3",
            // Reads at a deposed leader, and at a new one.
            BEGIN + "elect 2 3; write 2; sync 2 3; read 1; sync 1 3",
            BEGIN + "write 1; commit 1 2; drop; elect 2 3; read 2; sync 2 3");

    /** Ordinary faults, after which a cluster must serve its clients again. */
    public static final List<String> FOR_OUTAGES = List.of(
            "servers 3; recover",
            BEGIN + "crash 1; recover",
            BEGIN + "write 1; sync 1 2; drop; elect 2 1; drop; recover",
            BEGIN + "write 1; write 1; drop; elect 2 3; write 2; sync 2 3; drop; elect 3 2; drop; recover",
            BEGIN + "write 1; sync 1 2; drop; compact 1; recover",
            BEGIN + "write 1; sync 1 2 3; restart 1; restart 2; restart 3; recover");

    private static final List<String> RANDOM_MOVES = List.of(
            "elect A B",
            "elect A B; write A; sync A B",
            "elect A B; write A; commit A B; drop",
            "elect A B; write A; drop",
            "write A; sync A B",
            "write A; copy A B",
            "read A; sync A B",
            "sync A B C",
            "restart A",
            "slow A",
            "compact A");

    private FaultScripts() {}

    /** A script of three servers that depends only on the seed. */
    public static String random(long seed) {
        var random = new SplittableRandom(seed);
        var script = new StringBuilder("servers 3");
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
