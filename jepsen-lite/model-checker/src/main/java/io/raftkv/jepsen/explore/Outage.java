package io.raftkv.jepsen.explore;

import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.ConfigurationEntry;
import io.raftkv.raft.core.EntryType;
import java.util.ArrayList;
import java.util.List;

/** What is wrong with the server at this position during a whole {@link FairRun}. */
record Outage(Kind kind, int position) {

    static final Outage NONE = new Outage(Kind.NONE, -1);

    enum Kind {
        NONE,
        DOWN,
        /** It runs and sends, but receives nothing. */
        DEAF
    }

    /** No outage, each server down, and each leader deaf. Empty while a server is about to restart. */
    static List<Outage> all(GlobalState state) {
        for (LocalState server : state.servers()) {
            if (!server.isRunning()) {
                return List.of();
            }
        }
        var outages = new ArrayList<>(List.of(NONE));
        for (int position = 0; position < state.servers().length; position++) {
            outages.add(new Outage(Kind.DOWN, position));
            if (state.servers()[position].isLeader()) {
                outages.add(new Outage(Kind.DEAF, position));
            }
        }
        return List.copyOf(outages);
    }

    /**
     * Whether the other servers are sure to be a majority. While a new configuration is not committed, Raft may
     * need every server: the longest log can be that of a learner, whose vote only some candidates need.
     */
    boolean leavesMajority(GlobalState state) {
        if (kind == Kind.NONE) {
            return true;
        }
        ConfigurationEntry committed = state.history().guarantees().committedMembers();
        long missing = state.servers()[position].self();
        for (LocalState server : state.servers()) {
            boolean isChanging = server.seen().log().stream()
                    .filter(entry -> entry.type() == EntryType.CONFIGURATION && entry.index() > committed.index())
                    .anyMatch(entry -> !Configuration.decode(entry.payload()).equals(committed.configuration()));
            if (isChanging && (server.self() != missing || kind == Kind.DEAF)) {
                return false;
            }
        }
        return hasMajority(committed.configuration().voters(), missing)
                && hasMajority(committed.configuration().oldVoters(), missing);
    }

    /** Does not ask the core, whose idea of a majority may be the bug. */
    private static boolean hasMajority(List<Long> voters, long missing) {
        return voters.size() > 2 || !voters.contains(missing);
    }

    /** The same for runs that begin alike, apart from the names of the servers. */
    long hash(GlobalState state) {
        long least = Long.MAX_VALUE;
        for (int renaming = 0; renaming < state.history().hashes().length; renaming++) {
            long sum = state.history().guarantees().lastCommitted().index();
            for (int at = 0; at < state.servers().length; at++) {
                long weight = at != position ? 1 : kind == Kind.DEAF ? 31 : 0;
                sum += weight * state.servers()[at].hashes()[renaming];
            }
            least = Math.min(least, Fingerprints.mix(sum));
        }
        return least;
    }

    /** The whole run in one line of a way. */
    String text() {
        String but = switch (kind) {
            case NONE -> "";
            case DOWN -> ", except that server " + (position + 1) + " is down";
            case DEAF -> ", except that server " + (position + 1) + " receives nothing";
        };
        return "the messages on their way are lost; from now on everything works" + but;
    }
}
