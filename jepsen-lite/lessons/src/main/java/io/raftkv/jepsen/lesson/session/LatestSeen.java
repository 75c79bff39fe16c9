package io.raftkv.jepsen.lesson.session;

/**
 * Gives read-your-writes, because writes count as seen, and monotonic reads, because the remembered revision never
 * decreases.
 */
public final class LatestSeen implements ReadSession {

    private long seen;

    @Override
    public void wrote(long revision) {
        seen = Math.max(seen, revision);
    }

    @Override
    public boolean accept(long revision) {
        if (revision < seen) {
            return false;
        }
        seen = revision;
        return true;
    }
}
