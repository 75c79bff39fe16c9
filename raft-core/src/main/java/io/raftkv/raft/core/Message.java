package io.raftkv.raft.core;

/**
 * The messages between servers. RequestVote and AppendEntries are the RPCs of P Figure 2, each with a request and a
 * response, and PreVote is the RPC of D 9.6. InstallSnapshot is the RPC of P Figure 13; its response is that of
 * AppendEntries. TimeoutNow is the RPC of D 3.10 and has no response. The other messages carry client requests from a
 * follower to its leader (D 6.2), and the results back. A {@link Notice} is for the node around the core.
 *
 * <p>Messages may be lost, duplicated, delayed and reordered. No rule relies on more than the content of the message
 * itself.
 */
public sealed interface Message
        permits RequestVote,
                RequestVoteResponse,
                PreVote,
                PreVoteResponse,
                AppendEntries,
                AppendEntriesResponse,
                ForwardedProposals,
                ProposalsRefused,
                ForwardedRead,
                ForwardedReadResponse,
                ForwardedChange,
                InstallSnapshot,
                TimeoutNow,
                Notice {

    /** Id of the server that sent it. */
    long from();

    /**
     * Id of the server that it is for. A server also votes for itself, and acknowledges its own entries, by message.
     */
    long to();

    /** The sender's {@code currentTerm}. */
    long term();

    /**
     * Whether the message may be sent only when everything that its sender has written so far would survive a power
     * loss. That holds for every message whose receiver relies on something that a crash of the sender could undo (P
     * Figure 2: persistent state is updated before responding). A denial promises nothing, and a term that the sender
     * then forgets does no harm at its receiver: a higher term is always safe. A leader's entries count only when its
     * own disk has them, too, so it need not wait for that before it sends them (D 10.2.1).
     */
    default boolean isSentWhenDurable() {
        return switch (this) {
            // The candidate could forget its term, its vote and the end of its log, campaign in the same term again,
            // and win with votes that it got for its former, longer log.
            case RequestVote ignored -> true;
            // The voter could forget its vote, and vote twice in one term (known bug vote-not-forced).
            case RequestVoteResponse response -> response.voteGranted();
            // The leader counts these entries towards a majority.
            case AppendEntriesResponse.Accepted ignored -> true;
            // No server relies on a pre-vote. But a server whose disk hangs cannot vote, not even for itself, so it
            // must neither start elections nor promise votes.
            case PreVote ignored -> true;
            case PreVoteResponse response -> response.voteGranted();

            case AppendEntriesResponse.Rejected ignored -> false;
            case AppendEntriesResponse.Stale ignored -> false;
            case AppendEntries ignored -> false;
            case InstallSnapshot ignored -> false;
            case TimeoutNow ignored -> false;
            case ForwardedProposals ignored -> false;
            case ProposalsRefused ignored -> false;
            case ForwardedRead ignored -> false;
            case ForwardedReadResponse ignored -> false;
            case ForwardedChange ignored -> false;
            case Notice ignored -> false;
        };
    }

    /** The size of the entries or proposals in this message, as {@link LogEntry#sizeInBytes()} counts it. */
    default long payloadBytes() {
        return 0;
    }
}
