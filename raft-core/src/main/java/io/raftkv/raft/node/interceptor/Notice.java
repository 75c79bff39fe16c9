package io.raftkv.raft.node.interceptor;

import io.raftkv.raft.core.ForwardedRead;
import io.raftkv.raft.core.ForwardedReadResponse;
import io.raftkv.raft.core.Message;
import io.raftkv.raft.core.ProposalsRefused;
import io.raftkv.raft.core.Refusal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the interceptors of two servers tell each other. A notice travels as a message of the core that is harmless to a release
 * without that notice, so a cluster may mix releases. {@code raft.proto} documents the encodings. Any notice may be lost.
 */
sealed interface Notice {
    /** Added to an index, it is the read id of a {@link CommitQuestion}. The ids of other reads are random. */
    long QUESTION_BASE = 0x5ca1_ab1e_0000_0000L;

    /** The indexes that a question can name: more than a cluster reaches in years, and few of all possible read ids. */
    long QUESTION_RANGE = 1L << 48;

    /** The sender refuses writes for lack of disk space; see {@link FullPeers}. */
    record DiskFull() implements Notice {}

    /** The sender has stored committed entries that it has not applied for some time; see {@link ApplyLag}. */
    record ApplyingSlowly() implements Notice {}

    /** The sender's state differs from that of a majority, and it needs the leader's; see {@link StateRepair}. */
    record StateDiffers() implements Notice {}

    /**
     * Asks a leader how far its log is committed, because the sender knows that {@code index} is; see {@link LeaderCompleteness}.
     * The leader's core answers it like any read.
     */
    record CommitQuestion(long index) implements Notice {}

    /** The leader has confirmed its leadership after the question about {@code index}, and has committed up to {@code commitIndex}. */
    record CommitAnswer(long index, long commitIndex) implements Notice {}

    /** This notice as a response to a message. It carries that message's term, so it cannot make a leader step down. */
    default Message inResponseTo(Message received) {
        long from = received.to();
        long to = received.from();
        long term = received.term();
        return switch (this) {
            case DiskFull full -> new ProposalsRefused(from, to, term, List.of(), Refusal.TOO_MANY_UNCOMMITTED);
            case ApplyingSlowly slow -> new ForwardedReadResponse.Refused(from, to, term, 0);
            case StateDiffers differs -> new ForwardedReadResponse.Refused(from, to, term, 1);
            case CommitQuestion(long index) -> new ForwardedRead(from, to, term, QUESTION_BASE + index);
            case CommitAnswer(long index, long commitIndex) ->
                new ForwardedReadResponse.Granted(from, to, term, QUESTION_BASE + index, commitIndex);
        };
    }

    /** The notice that a message carries; null for an ordinary message. */
    static @Nullable Notice in(Message message) {
        return switch (message) {
            case ProposalsRefused refused when refused.numbers().isEmpty() -> new DiskFull();
            case ForwardedReadResponse.Refused refused when refused.readId() == 0 -> new ApplyingSlowly();
            case ForwardedReadResponse.Refused refused when refused.readId() == 1 -> new StateDiffers();
            case ForwardedRead read when isQuestion(read.readId()) -> new CommitQuestion(read.readId() - QUESTION_BASE);
            case ForwardedReadResponse.Granted read
            when isQuestion(read.readId()) -> new CommitAnswer(read.readId() - QUESTION_BASE, read.readIndex());
            default -> null;
        };
    }

    /** A random id may pass, too. So questions and answers also reach the core, and only an answer about the right index counts. */
    private static boolean isQuestion(long readId) {
        return Long.compareUnsigned(readId - QUESTION_BASE, QUESTION_RANGE) < 0;
    }
}
