package io.raftkv.common;

import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Numbers the commands of one client session, and knows which of them are still unanswered (dissertation, 6.3). Safe for
 * use by many threads.
 */
public final class SequenceNumbers {
    /**
     * The numbers that a command carries.
     *
     * @param number its own, from 1
     * @param answered the client no longer waits for any command up to this number, so the cluster may forget their results
     */
    public record Ticket(long number, long answered) {}

    private final int window;
    private final long maxKeptBytes;
    private final TreeSet<Long> unanswered = new TreeSet<>();
    private long last;

    /** The sizes of the results that the cluster must keep because an earlier command is unanswered, by number. */
    private final TreeMap<Long, Integer> kept = new TreeMap<>();

    private long keptBytes;

    /** Allows {@code window} numbers from the oldest unanswered command on. */
    public SequenceNumbers(int window) {
        this(window, Long.MAX_VALUE);
    }

    /** The window is also full while the results behind the oldest unanswered command have more than {@code maxKeptBytes}. */
    public SequenceNumbers(int window, long maxKeptBytes) {
        this.window = window;
        this.maxKeptBytes = maxKeptBytes;
    }

    /** Numbers the next command. Returns null if the window is full. */
    public synchronized @Nullable Ticket begin() {
        long answered = unanswered.isEmpty() ? last : unanswered.first() - 1;
        while (!kept.isEmpty() && kept.firstKey() <= answered) {
            keptBytes -= kept.pollFirstEntry().getValue();
        }
        if (last - answered >= window || keptBytes > maxKeptBytes) {
            return null;
        }
        unanswered.add(++last);
        return new Ticket(last, answered);
    }

    /** The command has its answer, or its client has given up. */
    public synchronized void end(Ticket ticket) {
        unanswered.remove(ticket.number());
    }

    /** Like {@link #end(Ticket)}, for a result of this size. Once for each ticket. */
    public synchronized void end(Ticket ticket, int resultBytes) {
        end(ticket);
        kept.put(ticket.number(), resultBytes);
        keptBytes += resultBytes;
    }
}
