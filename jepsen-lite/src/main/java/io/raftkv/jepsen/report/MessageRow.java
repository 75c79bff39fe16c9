package io.raftkv.jepsen.report;

import io.raftkv.common.Internal;

/** One event between servers, with its own row in the drawing. Times are nanoseconds since the start of the run. */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden
public sealed interface MessageRow {

    /** How useful a row is for finding a fault. */
    enum Weight {
        /** Always worth a row: losses, rejections, votes and faults. */
        NOTABLE,
        /** Normal messages. */
        ORDINARY,
        /** A repetition of the previous message. */
        ROUTINE
    }

    /** The effect of a note on its server. */
    enum Change {
        /** No change. */
        NONE,
        /** The server runs from now on. */
        STARTS,
        /** The server is down from now on. */
        STOPS
    }

    /** The time of the event. */
    long time();

    /** The usefulness of the row. */
    Weight weight();

    /** A description of the event. */
    String text();

    /**
     * A message that arrived or was lost.
     *
     * @param from id of the sending server
     * @param to id of the receiving server
     * @param text its content, shortened
     * @param loss why it did not arrive; empty if it did
     */
    record Arrow(long time, long from, long to, String text, String loss, Weight weight) implements MessageRow {

        /**
         * Whether the message never arrived.
         *
         * @hidden
         */
        @Internal
        public boolean isLost() {
            return !loss.isEmpty();
        }
    }

    /**
     * Any other event.
     *
     * @param server id of the server to which it happened; 0 if it concerns several
     */
    record Note(long time, long server, String text, Change change) implements MessageRow {

        @Override
        public Weight weight() {
            return Weight.NOTABLE;
        }
    }

    /**
     * A placeholder for rows that are not shown.
     *
     * @param text what they are, and how many
     */
    record LeftOut(long time, String text) implements MessageRow {

        @Override
        public Weight weight() {
            return Weight.ROUTINE;
        }
    }
}
