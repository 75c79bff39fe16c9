package io.raftkv.jepsen.trace.internal;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The log of a server at one moment. It is immutable, and shares its entries with the log that it was made from, so a
 * step costs only the memory for its changes.
 */
public final class TracedLog {

    /** Stands for a term that the recording does not give. No entry has it. */
    public static final long UNKNOWN_TERM = 0;

    public static final TracedLog EMPTY = after(0, UNKNOWN_TERM);

    /** An entry. {@code command} is null if the recording does not give it. */
    public record Entry(long index, long term, @Nullable String command) {

        /** Whether the recording proves that the two entries differ. */
        boolean contradicts(Entry other) {
            return term != other.term || (command != null && other.command != null && !command.equals(other.command));
        }

        @Override
        public String toString() {
            return "entry " + index + " of term " + term
                    + (command == null ? "" : " (" + Quotes.shortened(command) + ")");
        }
    }

    /** Not a record, because comparing two of them by value would recurse through a whole log. */
    private static final class Link {
        final Entry entry;
        final @Nullable Link previous;

        Link(Entry entry, @Nullable Link previous) {
            this.entry = entry;
            this.previous = previous;
        }
    }

    private final Entry start;
    private final @Nullable Link last;

    private TracedLog(Entry start, @Nullable Link last) {
        this.start = start;
        this.last = last != null && last.entry.index() > start.index() ? last : null;
    }

    /** A log without entries after a snapshot, or with {@link #UNKNOWN_TERM} after entries that were not recorded. */
    public static TracedLog after(long index, long term) {
        return new TracedLog(new Entry(index, term, null), null);
    }

    /** The position before the first entry. If its term is known, it is the end of a snapshot. */
    public Entry start() {
        return start;
    }

    public long lastIndex() {
        return last == null ? start.index() : last.entry.index();
    }

    /** The entry at an index from that of {@link #start} to {@link #lastIndex}. */
    Entry at(long index) {
        Link link = linkAt(index);
        return link == null ? start : link.entry;
    }

    private @Nullable Link linkAt(long index) {
        Link link = index > start.index() ? last : null;
        while (link != null && link.entry.index() > index) {
            link = link.previous;
        }
        return link;
    }

    /** The entries after index {@code after}, up to and including {@code upTo}, as far as this log has them. */
    List<Entry> between(long after, long upTo) {
        var entries = new ArrayList<Entry>();
        long first = Math.max(after, start.index()) + 1;
        Link link = first > upTo ? null : linkAt(upTo);
        for (; link != null && link.entry.index() >= first; link = link.previous) {
            entries.add(link.entry);
        }
        return entries.reversed();
    }

    /** The last index up to which this log shares its entries with an earlier one, and at least that of {@link #start}. */
    long keptFrom(TracedLog earlier) {
        long index = Math.min(lastIndex(), earlier.lastIndex());
        Link own = linkAt(index);
        Link other = earlier.linkAt(index);
        while (own != null && other != null && own != other) {
            own = own.previous;
            other = other.previous;
        }
        return own != null && own == other ? Math.max(own.entry.index(), start.index()) : start.index();
    }

    public TracedLog append(long term, @Nullable String command) {
        return new TracedLog(start, new Link(new Entry(lastIndex() + 1, term, command), last));
    }

    /** Without the entry at an index and all later ones. */
    public TracedLog truncate(long fromIndex) {
        return fromIndex <= start.index()
                ? after(fromIndex - 1, UNKNOWN_TERM)
                : new TracedLog(start, linkAt(fromIndex - 1));
    }

    /** With a snapshot in place of the entries up to an index, which must not be before {@link #start}. */
    public TracedLog compact(long index, long term) {
        return new TracedLog(new Entry(index, term, null), last);
    }

    /** With these entries after {@link #start}. It shares those that have not changed. */
    public TracedLog withEntries(List<Entry> entries) {
        List<Entry> old = between(start.index(), lastIndex());
        int kept = 0;
        while (kept < Math.min(old.size(), entries.size()) && old.get(kept).equals(entries.get(kept))) {
            kept++;
        }
        TracedLog log = truncate(start.index() + kept + 1);
        for (Entry entry : entries.subList(kept, entries.size())) {
            log = log.append(entry.term(), entry.command());
        }
        return log;
    }
}
