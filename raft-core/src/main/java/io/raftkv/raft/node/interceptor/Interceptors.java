package io.raftkv.raft.node.interceptor;

import io.raftkv.raft.core.Message;
import org.jspecify.annotations.Nullable;

/**
 * Everything that changes what the core receives or sends. The core's
 * {@code README.md} says why each is safe. {@code Pipeline.start} puts the first before the inbox, the {@code ConsensusLoop} calls the
 * methods below for the next six, and {@code EffectDispatcher.write} calls the last.
 *
 * @param wipedServer drops all messages until a server without data is confirmed to be new, before they reach the {@code Inbox}
 * @param completeness stops this server before a leader that lacks committed entries overwrites them
 * @param lostEntries drops the rejections of a follower that has lost acknowledged entries
 * @param space drops entries and refuses proposals that do not fit on the disk
 * @param pacing withholds ticks while an idle group quiesces; see {@link Quiescence}
 * @param elections delays ticks while votes are slow, and drops pre-votes that would split the vote
 * @param lag keeps votes and the leadership from servers that cannot apply their log yet
 * @param acks drops repeated acknowledgements, and answers heartbeats and rounds of reads without waiting for the disk
 */
public record Interceptors(
        WipedServerGuard wipedServer,
        LeaderCompleteness completeness,
        LostEntries lostEntries,
        DiskSpace space,
        Pacing pacing,
        ElectionTiming elections,
        ApplyLag lag,
        AckPolicy acks) {

    /** The part of a peer's message that the core receives; null if it is dropped. */
    public @Nullable Message inbound(Message message, long now) {
        completeness.check(message);
        return lostEntries.hear(message, now) && elections.admits(message) && lag.admits(message, now)
                ? space.admit(message)
                : null;
    }

    public boolean withholdsTicks(long now, boolean isBusy) {
        return pacing.quiesces(now, isBusy || !space.takesWrites());
    }
}
