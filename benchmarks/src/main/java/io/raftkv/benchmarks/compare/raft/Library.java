package io.raftkv.benchmarks.compare.raft;

import java.io.IOException;

/** The compared libraries. */
enum Library {
    /** This project's library. */
    RAFTKV("raft-kv"),
    /** The library that {@link RatioBounds} refer to. */
    JRAFT("SOFAJRaft"),
    /** Apache Ratis. */
    RATIS("Ratis");

    private final String title;

    Library(String title) {
        this.title = title;
    }

    /** The name in tables. */
    String title() {
        return title;
    }

    /** The name in options and directories. */
    String word() {
        return name().toLowerCase(java.util.Locale.ROOT);
    }

    /** Starts a member. The class path must be that of this library. */
    Contender start(Seat seat) throws IOException {
        return switch (this) {
            case RAFTKV -> RaftKvContender.start(seat);
            case JRAFT -> JRaftContender.start(seat);
            case RATIS -> RatisContender.start(seat);
        };
    }
}
