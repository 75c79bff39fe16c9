package io.raftkv.raft.sim;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The servers that a fault affects, determined when the fault happens. */
public sealed interface Target {

    /** One server, or the one that has replaced it since it was rebuilt. */
    record Server(long id) implements Target {
        @Override
        public List<Long> in(Cluster cluster) {
            long now = cluster.identityOf(id);
            return cluster.ids().contains(now) ? List.of(now) : List.of();
        }

        @Override
        public String toString() {
            return PREFIX + id;
        }
    }

    /** Several servers with something in common. */
    enum Group implements Target {
        /** All servers that currently consider themselves the leader. */
        LEADERS,

        /** All servers. */
        ALL;

        @Override
        public List<Long> in(Cluster cluster) {
            return this == LEADERS ? cluster.leaders() : cluster.ids();
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * One server by its part in a sequence of faults. The tester remembers who had each role. Elsewhere, a former role is the
     * present one.
     */
    enum Role implements Target {
        /** The server that leads now. */
        LEADER,

        /** The server that {@link #LEADER} has meant last. */
        FORMER_LEADER,

        /** A server that does not lead now. */
        FOLLOWER,

        /** The server that {@link #FOLLOWER} has meant last. */
        FORMER_FOLLOWER;

        @Override
        public List<Long> in(Cluster cluster) {
            List<Long> leaders = cluster.leaders();
            return cluster.ids().stream()
                    .filter(id -> leaders.contains(id) == (this == LEADER || this == FORMER_LEADER))
                    .limit(1)
                    .toList();
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** The prefix of a server's name, before its id. */
    String PREFIX = "S";

    /** The ids of the affected servers, in the order of {@link Cluster#ids}; may be empty. */
    List<Long> in(Cluster cluster);

    /**
     * Parses the result of {@link Object#toString}: {@code S3}, {@code leaders}, {@code all} or a role.
     *
     * @throws IllegalArgumentException if the text is something else
     */
    static Target parse(String text) {
        return Stream.<Target>concat(Stream.of(Group.values()), Stream.of(Role.values()))
                .filter(target -> target.toString().equals(text))
                .findFirst()
                .orElseGet(() -> new Server(parseServer(text)));
    }

    /**
     * Parses the name of one server, such as {@code S3}.
     *
     * @throws IllegalArgumentException if the text is something else
     */
    static long parseServer(String text) {
        if (!text.matches(PREFIX + "\\d+")) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not a server; expected leaders, all or a name such as S3");
        }
        return Long.parseLong(text.substring(PREFIX.length()));
    }
}
