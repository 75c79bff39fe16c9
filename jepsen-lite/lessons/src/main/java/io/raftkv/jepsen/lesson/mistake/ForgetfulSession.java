package io.raftkv.jepsen.lesson.mistake;

import io.raftkv.jepsen.lesson.session.ReadSession;

/** Like {@link io.raftkv.jepsen.lesson.session.LatestSeen}, but with a bug. */
public final class ForgetfulSession implements ReadSession {

    private long seen;

    @Override
    public void wrote(long revision) {
        seen = Math.max(seen, revision);
    }

    @Override
    public boolean accept(long revision) {
        boolean isNewEnough = revision >= seen;
        seen = revision; // the mistake
        return isNewEnough;
    }
}
