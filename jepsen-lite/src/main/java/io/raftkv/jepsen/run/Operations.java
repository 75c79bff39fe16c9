package io.raftkv.jepsen.run;

import io.raftkv.common.Internal;
import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.history.History;
import java.util.Collection;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Selects which of the seed's random operations the clients perform. Leaving one out does not change the others: each
 * begins at the same time, with the same arguments and at the same server.
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden
public sealed interface Operations {

    /** All operations for which a client has time. */
    Operations ALL = new All();

    /** See {@link #ALL}. */
    record All() implements Operations {
        @Override
        public boolean include(Start start) {
            return true;
        }
    }

    /** Only these operations, in the order in which they begin. */
    record Only(SortedSet<Start> starts) implements Operations {

        /** Copies the set. */
        public Only {
            starts = Collections.unmodifiableSortedSet(new TreeSet<>(starts));
        }

        @Override
        public boolean include(Start start) {
            return starts.contains(start);
        }
    }

    /**
     * The start of an operation, written as {@code 3481516123ns client 0}.
     *
     * @param atNanos nanoseconds since the start of the run
     * @param client its number, from 0
     */
    record Start(long atNanos, int client) implements Comparable<Start> {

        private static final String CLIENT = "ns client ";

        /**
         * Parses the text that {@link #toString} returns.
         *
         * @throws IllegalArgumentException if the text is malformed; the message describes the format
         * @hidden
         */
        @Internal
        public static Start parse(String text) {
            if (!text.matches("\\d{1,18}" + CLIENT + "\\d{1,9}")) {
                throw new IllegalArgumentException(
                        "'" + text + "' must be a time and a client, such as 3481516123ns client 0");
            }
            int unit = text.indexOf(CLIENT);
            return new Start(
                    Long.parseLong(text.substring(0, unit)), Integer.parseInt(text.substring(unit + CLIENT.length())));
        }

        @Override
        public int compareTo(Start other) {
            int byTime = Long.compare(atNanos, other.atNanos);
            return byTime == 0 ? Integer.compare(client, other.client) : byTime;
        }

        @Override
        public String toString() {
            return atNanos + CLIENT + client;
        }
    }

    /** Whether the clients perform this operation. */
    boolean include(Start start);

    /** Selects only these operations. */
    static Operations only(Collection<Start> starts) {
        return new Only(new TreeSet<>(starts));
    }

    /**
     * The distance between the process numbers of one client in a simulated run. A client continues under another
     * number after an operation with an unknown outcome. The last number of each round belongs to the reader at the
     * end.
     */
    static int processesPerRound(int clients) {
        return clients + 1;
    }

    /** The operations that this number of clients began in a simulated run, without the final reads. */
    static SortedSet<Start> begunIn(History history, int clients) {
        var begun = new TreeSet<Start>();
        for (var event : history.events()) {
            if (!event.isNemesis() && event.type() == EventType.INVOKE) {
                var start = new Start(event.timeNanos(), event.process() % processesPerRound(clients));
                if (start.client() < clients) {
                    begun.add(start);
                }
            }
        }
        return begun;
    }
}
